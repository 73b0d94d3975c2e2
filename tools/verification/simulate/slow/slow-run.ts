/** Runs one seed in which all members and links work, but slowly. See README.md. */

import { defined } from '../../../../runtime/base/assert.ts';
import { RequestTimeoutError } from '../../../../runtime/base/errors.ts';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { DIRECTORY } from '../../../../runtime/groups/raft-host.ts';
import type { MachineStore } from '../../../../runtime/member/machines/machine-store.ts';
import { defaultRequestLimits, MAX_TIMEOUTS } from '../../../../runtime/raft/requests/request-limits.ts';
import { isLeader } from '../../../../spec/properties/cluster-view.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { HostProgram } from '../hosts/host-program.ts';
import { Recovery } from '../hosts/recovery.ts';
import type { Replica } from '../hosts/replica.ts';
import type { HostDependencies, SimulatedHost } from '../hosts/simulated-host.ts';
import type { WatchedGroup } from '../hosts/watched-groups.ts';
import { Workload } from '../hosts/workload.ts';
import { Bystanders } from './bystanders.ts';
import { ManyWriters, unmergedMap } from './many-writers.ts';
import {
  deadlinesOf,
  IMPORT,
  LARGE_BYTES,
  lockTtlMs,
  MAX_SYNC_TICKS,
  ONSET,
  type SlowPlan,
} from './slow-plan.ts';
import { notes } from './slow-programs.ts';

const CALM_TICKS = 5000;
const HUNG_TICKS = 1_000_000;
const { requestTimeoutMs } = defaultRequestLimits;

export class SlowRun {
  readonly #dependencies: HostDependencies;
  readonly #plan: SlowPlan;
  /** The term that each group must keep. */
  readonly #terms = new Map<WatchedGroup, number>();
  /** The member whose process or disk fails at the end. */
  #leaving: SimulatedHost | undefined;
  /** If all disks become slow at once, a leader may take its own for the only one until this tick. */
  #onsetEndTick = 0;
  /** The groups whose leader has yielded for that reason, until they have a new one. */
  readonly #yielding = new Set<WatchedGroup>();
  /** The last tick at which there was such a group. Calls that had begun by then may be late, or fail. */
  #yieldedTick = 0;

  constructor(dependencies: HostDependencies, plan: SlowPlan) {
    this.#dependencies = dependencies;
    this.#plan = plan;
  }

  async run(): Promise<void> {
    const { world, hosts, groups } = this.#dependencies;
    const recovery = new Recovery(this.#dependencies);
    const workAfter = (tick: number) => () => (world.timeline.tick < tick ? '' : recovery.missingWork());
    world.healed = true;
    for (const host of hosts) host.start();
    await this.#await('L1', 2 * CALM_TICKS, workAfter(CALM_TICKS));
    for (const group of groups.byName.values()) this.#terms.set(group, termOf(group));
    // The slowness lasts to the end of the run.
    world.healed = false;
    const followers = hosts.filter(({ number }) => !groups.replicasOn(number).some(isLeader));
    const { slowDisks, syncTicks, syncShares } = this.#plan;
    // A leader yields if its disk is much slower than the others, so only those of followers differ.
    for (const host of { none: [], all: hosts, followers, one: followers.slice(0, 1) }[slowDisks])
      this.#slowDown(host, syncTicks * (slowDisks === 'followers' ? defined(syncShares[host.number]) : 1));
    if (slowDisks === 'all') this.#onsetEndTick = world.timeline.tick + ONSET.ticks + 2 * syncTicks;
    this.#startClients();
    const { ticks, workTicks } = world.plan;
    await this.#await('L2', ticks + workTicks, workAfter(world.timeline.tick + ticks));
    if (world.failure === null) await this.#import(recovery);
    if (world.failure === null)
      await (this.#plan.ending === 'import' ? this.#hangHolder() : this.#replaceLeader());
  }

  async #import(recovery: Recovery): Promise<void> {
    const { world, hosts } = this.#dependencies;
    const groups = [...this.#terms.keys()];
    const writers = new ManyWriters(this.#dependencies, this.#firstGroup);
    const old = this.#firstLeader;
    // Writes may fail if there is no leader for a request timeout, or until a distant member has caught up.
    const { ending, near } = this.#plan;
    const hasNearMajority = near.length === 0 || 2 * (near.length - 1) > hosts.length;
    const kills =
      ending === 'import' && deadlinesOf(this.#plan).takeover < requestTimeoutMs && hasNearMajority;
    const survivors = hosts.filter((host) => !kills || host !== old);
    const ttlMs = lockTtlMs(world.plan, old.number, kills);
    const bystanders = new Bystanders(survivors, this.#firstGroup.name, ttlMs);
    await this.#await('lock', IMPORT.maxTicks, () => (bystanders.waitingCount > 0 ? 'No job begins.' : null));
    writers.start(this.#plan, survivors);
    if (kills) {
      const missingHalf = () => (writers.pendingCount > IMPORT.values / 2 ? writers.missing() : null);
      await this.#await('import', IMPORT.maxTicks, missingHalf);
      for (const group of groups) if (leaderOf(group)?.id === old.id) this.#terms.delete(group);
      old.crashAndRestart();
    }
    await this.#await('import', IMPORT.maxTicks, () => writers.missing());
    // Members may lag for long after the last write.
    const { name, replicas } = this.#firstGroup;
    const index = Math.max(...replicas.map(({ state }) => state.commitIndex));
    const missingEntries = () => (replicas.some(({ state }) => state.lastApplied < index) ? name : null);
    await this.#await('import', IMPORT.maxTicks, missingEntries);
    bystanders.end();
    await this.#await('import', IMPORT.maxTicks, () => writers.missing() ?? recovery.missingWork());
  }

  /** The leader confirms the renewals of a follower whose disk hangs. Its lock must move nevertheless. */
  async #hangHolder(): Promise<void> {
    const { world, hosts } = this.#dependencies;
    const leader = this.#firstLeader;
    const holder = defined(hosts.find((host) => host !== leader));
    const ttlMs = lockTtlMs(world.plan, holder.number, true);
    const bystanders = new Bystanders([], this.#firstGroup.name, ttlMs);
    let hasMoved = false;
    this.#leaving = holder;
    void bystanders.request(holder, 'hung', () => {
      this.#slowDown(holder, HUNG_TICKS);
      void bystanders.request(leader, 'hung', () => (hasMoved = true));
      return new Promise(() => {});
    });
    // The first chunks of a snapshot need no sync, so they count as progress once.
    const maxTicks = ONSET.ticks + 2 * MAX_TIMEOUTS * requestTimeoutMs + 4 * ttlMs;
    await this.#await('hung', maxTicks, () => (hasMoved ? null : `${holder.id} still has the lock.`));
  }

  get #firstGroup(): WatchedGroup {
    return defined([...this.#dependencies.groups.byName.values()][0]);
  }

  get #firstLeader(): SimulatedHost {
    return defined(this.#dependencies.hosts.find(({ id }) => id === leaderOf(this.#firstGroup)?.id));
  }

  #slowDown({ drive }: SimulatedHost, syncTicks: number): void {
    drive.syncTicks = Math.min(syncTicks, ONSET.syncTicks);
    this.#dependencies.world.timeline.after(ONSET.ticks, null, () => Object.assign(drive, { syncTicks }));
  }

  #startClients(): void {
    const { world, hosts } = this.#dependencies;
    const workload = new Workload(world, hosts);
    const write = (program: HostProgram, make: () => Promise<unknown>) => {
      const beganTick = world.timeline.tick;
      const fail = (error: unknown) =>
        beganTick > this.#yieldedTick && world.fail('write', program.id, `${error}`);
      return program.call('write', () => make().catch(fail));
    };
    const set = (key: string, bytes: number) => (program: HostProgram, random: SeededRandom) => {
      const map = unmergedMap(nodeOf(program, random), 'map');
      return write(program, () => map.set(key, 'x'.repeat(bytes)));
    };
    for (const key of ['a', 'b', 'c']) workload.repeat(key, 200, set(key, 10));
    // A burst fills the narrowest link for up to 8 s.
    workload.repeat('large', 15_000, async (program, random) => {
      for (let left = random.pick([1, 2, 5]); left > 0; left -= 1)
        void set('z', LARGE_BYTES)(program, random);
    });
    if (world.plan.deploys !== null)
      workload.repeat('typed', 200, (program) =>
        write(program, () => openMachine(program.member, notes).commands.touch('a')),
      );
    workload.repeat('reads', 100, (program, random) => this.#read(program, random));
    workload.start(world.plan.ticks);
  }

  async #read(program: HostProgram, random: SeededRandom): Promise<void> {
    const { world, groups } = this.#dependencies;
    const [name, node] = random.pick(usedNodes(program));
    const leader = leaderOf(defined(groups.byName.get(name)));
    if (leader === undefined) return;
    const isAtFollower = leader.id !== node.id;
    const isTyped = node.hasTypedMachines && random.chance(0.5);
    const comparesClocks = () => isTyped && !(node.sharedStore.local as MachineStore).time.isCurrent;
    const { read, forwarding } = deadlinesOf(this.#plan);
    const beganTick = world.timeline.tick;
    let waitsForLog = comparesClocks();
    // By then the leader has chosen the read index. A follower that lags must wait for its entries.
    world.timeline.after(read, null, () => {
      waitsForLog ||=
        comparesClocks() || (isAtFollower && node.status().lastApplied < leader.state.commitIndex);
    });
    const get = () =>
      isTyped ? openMachine(node, notes).queries.timeOf('a') : openMap(node, 'map').get('a');
    const fail = (seen: string) => beganTick > this.#yieldedTick && world.fail('read', node.id, seen);
    await program.call('read', () =>
      get().catch((error) => error instanceof RequestTimeoutError || fail(`${error}`)),
    );
    const ticks = world.timeline.tick - beganTick;
    if (!waitsForLog && ticks > read + (isAtFollower ? forwarding : 0))
      fail(`A read took ${ticks} ms. The leader is ${leader.id}.`);
  }

  /** Each group that the member leads must get a successor, and the others must keep their leaders. */
  async #replaceLeader(): Promise<void> {
    const { world, hosts } = this.#dependencies;
    const groups = [...this.#terms.keys()];
    const old = this.#firstLeader;
    const survivors = hosts.filter((host) => host !== old);
    const pending = new Set(groups.filter((group) => leaderOf(group)?.id === old.id));
    const check = this.#plan.ending === 'kill' ? 'takeover' : 'transfer';
    this.#leaving = old;
    if (check === 'takeover') for (const group of pending) this.#terms.delete(group);
    if (check === 'takeover') old.crash();
    else this.#slowDown(old, this.#plan.ending === 'slowDisk' ? MAX_SYNC_TICKS : HUNG_TICKS);
    const deadlines = deadlinesOf(this.#plan);
    const hasty = new Set<string>();
    const maxTicks = () => deadlines[check] + hasty.size * deadlines.election;
    await this.#await(check, maxTicks, () => {
      for (const group of pending)
        for (const replica of group.replicas) if (this.#isHasty(group, replica)) hasty.add(replica.id);
      // The writes go on all the time, because a leader notices a slow disk only by them.
      for (const group of world.timeline.tick % 20 === 0 ? pending : []) {
        const isForSuccessor = !this.#terms.has(group);
        // A write waits for a snapshot that its member receives, however soon the successor has taken it.
        const host = survivors.find(({ id }) => !receivesSnapshot(group, id)) ?? survivors[0];
        const program = host?.program as HostProgram;
        // The earlier of these writes may fill the window for longer than the successor needs.
        const map = unmergedMap(
          defined(program.openNodes.get(group.name)),
          'map',
          isForSuccessor && check === 'transfer',
        );
        void program.call('set', () => map.set('a', '').then(() => isForSuccessor && pending.delete(group)));
      }
      return pending.size === 0 ? null : `No successor of ${old.id} has taken a write.`;
    });
  }

  /** Whether the member has given an election up while one with a slower disk still writes its vote. */
  #isHasty({ replicas }: WatchedGroup, { id, role, state }: Replica): boolean {
    const { hosts } = this.#dependencies;
    const syncTicksOf = (member: string) => defined(hosts.find((host) => host.id === member)).drive.syncTicks;
    const isWriting = ({ state: { currentTerm, votedFor }, disk }: Replica) =>
      currentTerm === state.currentTerm && (disk.currentTerm < currentTerm || disk.votedFor !== votedFor);
    return (
      role.startsWith('preCandidate') &&
      state.votedFor !== null &&
      replicas.some((other) => other.running && isWriting(other) && syncTicksOf(other.id) > syncTicksOf(id))
    );
  }

  /** Advances the simulation until `missing` returns null, and checks the leaders after each tick. */
  async #await(id: string, limit: number | (() => number), missing: () => string | null): Promise<void> {
    const { world } = this.#dependencies;
    for (let ticks = 0; world.failure === null && missing() !== null; ticks += 1) {
      if (ticks >= (typeof limit === 'number' ? limit : limit()))
        world.fail(id, null, `After ${ticks} ms: ${missing()}`);
      await world.advance(1, world.plan.eagerTurns);
      for (const [group, term] of this.#terms) this.#checkLeader(group, term);
    }
  }

  #checkLeader(group: WatchedGroup, term: number): void {
    const { world } = this.#dependencies;
    const { tick } = world.timeline;
    const leader = leaderOf(group);
    if (leader?.state.transfer && tick < this.#onsetEndTick) this.#yielding.add(group);
    if (this.#yielding.has(group)) {
      this.#yieldedTick = tick;
      if (leader?.state.transfer !== null || leader.state.currentTerm < termOf(group)) return;
      this.#yielding.delete(group);
      this.#terms.set(group, termOf(group));
    } else if (leader === undefined || termOf(group) !== term) {
      // The target of a transfer raises its term before the leader learns of it.
      if (leader?.state.transfer && leader.id === this.#leaving?.id) this.#terms.delete(group);
      else world.fail('deposed', null, `${group.name} has lost its leader of term ${term}.`);
    }
  }
}

const usedNodes = ({ openNodes }: HostProgram) => [...openNodes].filter(([name]) => name !== DIRECTORY);
const nodeOf = (program: HostProgram, random: SeededRandom) => random.pick(usedNodes(program))[1];
const leaderOf = ({ replicas }: WatchedGroup) => replicas.find(isLeader);
const receivesSnapshot = ({ replicas }: WatchedGroup, member: string) =>
  replicas.some(({ id, state }) => id === member && state.incomingSnapshot !== null);
const termOf = ({ replicas }: WatchedGroup) => Math.max(...replicas.map(({ state }) => state.currentTerm));
