/** Clients that use locks, `whileLeading` and maps, rarely enough for their groups to quiesce in between. */

import { type RaftHost, SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import type { Leadership } from '../../../../runtime/raft/leadership/job-run.ts';
import { openMap } from '../../../../runtime/shared/maps/shared-map.ts';
import type { RaftNode } from '../../../../runtime/shared/raft-node.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { LockCheck } from '../lock-clients.ts';
import type { HostProgram } from './host-program.ts';
import type { PlannedGroup } from './hosts-plan.ts';
import type { Workload } from './workload.ts';

const MAX_THINK_TICKS = 5000;
/** Two lock TTLs: the minimum and the default. With the default, renewals are seconds apart. */
export const LOCK_TTLS_MS = [1200, 10_000] as const;
/** How often a job checks that it is still the only holder. */
const ACT_TICKS = 100;

interface Job<Node = RaftNode> {
  readonly program: HostProgram;
  readonly node: Node;
  readonly check: LockCheck;
  readonly ticks: number;
}

export class GroupClients {
  readonly #workload: Workload;
  /** By the name of the group. */
  readonly #checks = new Map<string, LockCheck>();
  /** The keys whose writes the shared group has acknowledged. Each is written once. */
  readonly #acknowledged: string[] = [];

  constructor(workload: Workload) {
    const { world } = workload;
    this.#workload = workload;
    for (const group of world.plan.groups) {
      const fail = (id: string, host: string | null, seen: string) =>
        world.fail(id, host, `${group.name}: ${seen}`);
      this.#checks.set(group.name, new LockCheck({ fail }));
      const thinkTicks = group.use === 'rivals' ? MAX_THINK_TICKS / 10 : MAX_THINK_TICKS;
      workload.repeat(group.name, thinkTicks, (program, random) => this.#use(group, program, random));
    }
    if (world.plan.life === null) return;
    const check = new LockCheck(world);
    workload.repeat(SHARED_GROUP, MAX_THINK_TICKS / 5, (program, random) =>
      this.#useShared(check, program, random),
    );
  }

  /** Holds a lock for longer than its TTL. Resolves with true if it was never lost. */
  async keepLock(name: string, program: HostProgram): Promise<boolean> {
    const [, ttlMs] = LOCK_TTLS_MS;
    const outcome = await this.#lock(this.#jobIn(name, program, 1.2 * ttlMs), ttlMs);
    return typeof outcome !== 'string' && outcome.result;
  }

  /** Reads the maps of all groups on this host. Resolves with null if the call fails. */
  async readMaps(program: HostProgram): Promise<unknown> {
    const nodes = [...program.nodes].sort(([one], [other]) => (one < other ? -1 : 1));
    const read = () =>
      Promise.all(nodes.map(async ([name, node]) => [name, await openMap(node, 'map').entries()]));
    const outcome = await program.call('read the maps', read);
    return typeof outcome === 'string' ? null : outcome.result;
  }

  /** Fails the run if this host cannot read a write that the shared group has acknowledged. */
  async checkSharedMap(program: HostProgram): Promise<void> {
    const expected = [...this.#acknowledged];
    if (expected.length === 0) return;
    const read = () => Promise.all(expected.map((key) => openMap(program.host, 'map').get(key)));
    const outcome = await program.call('read the shared map', read);
    const lost = expected.find((key, at) => typeof outcome === 'string' || outcome.result[at] !== key);
    if (lost !== undefined) this.#workload.world.fail('shared', program.host.id, `The key ${lost} is lost.`);
  }

  async #useShared(check: LockCheck, program: HostProgram, random: SeededRandom): Promise<void> {
    // The host may not have opened its log yet.
    if (program.table === null) return;
    const { host } = program;
    const key = `${this.#workload.world.timeline.tick}`;
    const outcome = await program.call('set', () => openMap(host, 'map').set(key, key));
    if (typeof outcome === 'string') return;
    this.#acknowledged.push(key);
    await this.#lock(
      { program, node: host, check, ticks: random.between(1, 300) },
      random.pick(LOCK_TTLS_MS),
    );
  }

  async #use({ name, use }: PlannedGroup, program: HostProgram, random: SeededRandom): Promise<void> {
    if (!program.nodes.has(name)) return;
    const job = this.#jobIn(name, program, random.between(1, random.pick([300, 3000])));
    const { node } = job;
    if (use === 'locks') await this.#lock(job, random.pick(LOCK_TTLS_MS));
    else if (use === 'map') await program.call('set', () => openMap(node, 'map').set('key', job.ticks));
    else if (use !== 'idle') this.#lead(job, use === 'rivals');
  }

  #jobIn(name: string, program: HostProgram, ticks: number): Job {
    const [node, check] = [program.nodes.get(name) as RaftNode, this.#checks.get(name) as LockCheck];
    return { program, node, check, ticks };
  }

  #lock(job: Job<RaftNode | RaftHost>, ttlMs: number) {
    const request = () => job.node.locks.request('job', { ttlMs }, (lock) => this.#work(job, lock));
    return job.program.call('lock', request);
  }

  /**
   * Starts a `whileLeading` job without awaiting it, because on a follower it may wait forever. A group with
   * such a waiting job never quiesces.
   */
  #lead(job: Job, mayWait: boolean): void {
    const { node, program } = job;
    void program.call('whileLeading', async () => {
      if (node.isStopped || node.hasLeaderJobs) return;
      if (!(mayWait || node.status().leaderId === node.id)) return;
      void node.whileLeading((leadership) => this.#work(job, leadership));
    });
  }

  /** Resolves with true if the job held the lock or the leadership throughout. */
  async #work({ program, check, ticks }: Job<unknown>, held: Leadership): Promise<boolean> {
    const { timeline } = this.#workload.world;
    const holder = { id: program.host.id };
    const isHeld = () => program.life.isAlive && held.isHeld();
    const endTick = timeline.tick + ticks;
    check.begin(holder, { token: held.token, isHeld });
    while (timeline.tick < endTick && !held.signal.aborted && isHeld()) {
      await program.sleep(ACT_TICKS);
      check.act(holder);
    }
    check.end(holder);
    return timeline.tick >= endTick && isHeld();
  }
}
