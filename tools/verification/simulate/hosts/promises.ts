/**
 * Checks, while faults go on, that members tell the truth about themselves. They notice a change only after
 * a while, so a claim counts as false once it has been so for longer than any of their timeouts.
 */

import { DIRECTORY, RaftHost, SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import type { AdminStatus } from '../../../../runtime/node/client-port/admin/admin-status.ts';
import { SHARD_GROUP_PREFIX, tablesOf } from '../../../../runtime/tables/host-tables.ts';
import { activeShards } from '../../../../runtime/tables/table-record.ts';
import type { ClientProgram } from './client-program.ts';
import type { HostProgram } from './host-program.ts';
import type { Replica } from './replica.ts';
import type { HostDependencies, SimulatedHost } from './simulated-host.ts';

const SAMPLE_TICKS = 100;
/** A silent connection is given up after five or six seconds. */
const GRACE_TICKS = 8000;
/** The rest of a host's quota is for the history, and keeps a full host from flapping. */
const LIVE_SHARE = 0.8;

export class Promises {
  readonly #dependencies: HostDependencies;
  /** The statements that held in the last sample, with the tick since which they have. */
  #sinceTicks = new Map<string, number>();

  constructor(dependencies: HostDependencies) {
    this.#dependencies = dependencies;
    this.#sample();
  }

  /** Describes a member that is not ready, or returns null. */
  missingReadiness(): string | null {
    const host = this.#dependencies.hosts.find(({ isPresent, program }) => isPresent && !program?.isServing);
    if (host === undefined) return null;
    const { member } = host.program ?? {};
    const why = member instanceof RaftHost ? member.healthProblems : (member?.healthProblem ?? 'not open');
    return `${host.id} is not ready: ${JSON.stringify(why)}.`;
  }

  /** Runs `admin status`. It may report no problem only if every member was ready a moment ago. */
  async checkStatus(client: ClientProgram): Promise<readonly string[] | null> {
    const { world, hosts } = this.#dependencies;
    const askedTick = world.timeline.tick;
    const ask = () => client.admin<AdminStatus>({ command: 'status', atLeader: true });
    const outcome = await client.call('admin status', ask);
    if (typeof outcome === 'string') return null;
    const { problems, members } = outcome.result;
    const vouched = hosts.filter(
      ({ id }) => problems.length === 0 && members.some((member) => member.id === id),
    );
    for (const { id, program } of vouched) {
      const sinceTick = this.#sinceTicks.get(`${id} is not ready`) ?? askedTick;
      if (sinceTick < askedTick - GRACE_TICKS && !serves(program))
        world.fail('status', id, `admin status reports no problem, although ${id} has long not been ready.`);
    }
    return problems;
  }

  #sample(): void {
    const { world, hosts } = this.#dependencies;
    const { tick } = world.timeline;
    const before = this.#sinceTicks;
    this.#sinceTicks = new Map();
    const note = (statement: string) => {
      this.#sinceTicks.set(statement, before.get(statement) ?? tick);
      return tick - (before.get(statement) ?? tick);
    };
    for (const host of hosts) this.#sampleHost(host, note);
    world.timeline.after(SAMPLE_TICKS, null, () => this.#sample());
  }

  /** `note` records that a statement holds, and returns for how long it has. */
  #sampleHost(host: SimulatedHost, note: (statement: string) => number): void {
    const { world } = this.#dependencies;
    const { id, program, drive } = host;
    const isReady = program?.member.isReady() === true;
    if (host.isPresent && !serves(program) && !this.#servesRestored(host)) note(`${id} is not ready`);
    // A process that stands still cannot notice anything.
    if (program === null || Math.max(host.heldUntilTick, drive.stalledUntilTick) > world.timeline.tick)
      return;
    for (const reason of isReady ? this.#reasonsNotToServe(host) : [])
      if (note(`${id} ${reason}`) > GRACE_TICKS) world.fail('ready', id, `It is ready, although ${reason}.`);
    this.#checkHeldWrites(program);
    const waste = drive.errors.length === 0 && this.#wastedQuota(program);
    // Only the quota of tables depends on the reports of other hosts.
    const graceTicks = world.plan.deploys === null ? 2 * GRACE_TICKS : SAMPLE_TICKS;
    if (waste && note(`${id} wastes its quota`) > graceTicks) world.fail('space', id, waste);
  }

  /**
   * A restored host serves its groups a little before `openHost` resolves, because that polls for the end of
   * the restore. Until then there is no member to ask, so its replicas decide.
   */
  #servesRestored(host: SimulatedHost): boolean {
    const { world, groups } = this.#dependencies;
    if (!world.plan.isRestored || host.program !== null) return false;
    const hasLeader = ({ running, state }: Replica) => running && state.leaderId !== null;
    return groups.replicasOn(host.number).some(hasLeader) && this.#reasonsNotToServe(host).length === 0;
  }

  #reasonsNotToServe(host: SimulatedHost): readonly string[] {
    const { world, groups, hosts, wires } = this.#dependencies;
    const replicas = groups.replicasOn(host.number);
    const isSettled = (name: string) =>
      replicas.some((replica) => replica.name === name && (replica.running || replica.disk.isDamaged));
    const shards = [...(host.program?.records.values() ?? [])]
      .flatMap(activeShards)
      .filter(({ members }) => members.includes(host.id));
    const shardGroups = shards.map(({ id }) => `${SHARD_GROUP_PREFIX}${id}`);
    const missing = shardGroups.filter((name) => !isSettled(name));
    const served = [...shardGroups, ...world.plan.groups.map(({ name }) => name)];
    // An internal group that no program has used may never have had a leader.
    const isServed = ({ name, state }: Replica) =>
      served.includes(name) || ([DIRECTORY, SHARED_GROUP].includes(name) && state.lastApplied > 0);
    const leaderless = replicas.filter(
      (each) => each.running && each.state.leaderId === null && isServed(each),
    );
    const leaders = replicas.flatMap(({ running, state }) => (running ? [state.leaderId] : []));
    const lost = hosts.filter(
      (other) =>
        leaders.includes(other.id) && !(other.life && wires.isOpen(other, host) && wires.isOpen(host, other)),
    );
    return [
      ...missing.map((name) => `its replica of ${name} does not run`),
      ...leaderless.map(({ name }) => `it knows no leader of ${name}`),
      ...lost.map(({ id }) => `it cannot reach the leader ${id}`),
    ];
  }

  /**
   * A migration's target gets no other writes than the copy until it owns keys. Under faults the time of a
   * read would not show that the copy is held back, so this asks the host.
   */
  #checkHeldWrites({ id, host, records }: HostProgram): void {
    const { world, owners } = this.#dependencies;
    for (const { to } of [...records.values()].flatMap(({ underWay }) => underWay))
      if (tablesOf(host)?.attempts.holds.has(to) && !owners.ownsKeys(`${SHARD_GROUP_PREFIX}${to}`))
        world.fail('copy', id, `It holds back the rows that a migration copies to shard ${to}.`);
  }

  /** Describes a store that is full although its live data would leave room. */
  #wastedQuota({ host, openNodes, life }: HostProgram): string | false {
    const { world, owners, programs } = this.#dependencies;
    const { quotaBytes, deploys } = world.plan;
    if (quotaBytes === null || programs?.cramped.has(life)) return false;
    const shared = openNodes.get(SHARED_GROUP);
    const shards = [...openNodes].filter(([name]) => name.startsWith(SHARD_GROUP_PREFIX));
    // A scan holds the history that it needs.
    const isFull = deploys
      ? shared?.isStoreFull
      : tablesOf(host)?.space.isFull(host.id) && !shards.some(([name]) => owners.isHeld(name));
    const nodes = deploys ? [shared] : shards.map(([, node]) => node);
    const liveBytes = nodes.reduce((sum, node) => sum + (node?.sharedStore.local.dataBytes ?? 0), 0);
    return (
      isFull === true &&
      liveBytes < (deploys ? 1 : LIVE_SHARE) * quotaBytes &&
      `It is full with ${liveBytes} of ${quotaBytes} bytes.`
    );
  }
}

/** A host that closes is not ready, but its groups serve until it stops. */
function serves(program: HostProgram | null): boolean {
  const { member, isClosing } = program ?? {};
  if (!(isClosing && member instanceof RaftHost)) return member?.isReady() === true;
  return !member.isStopped && Object.keys(member.healthProblems).length === 0;
}
