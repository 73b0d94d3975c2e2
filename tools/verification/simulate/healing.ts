/**
 * Checks that the cluster recovers when the faults end: the liveness properties L1 to L5 and I19, each with a
 * deadline. README.md in this folder lists them.
 */

import { lastIndexOf, sameMembers } from '../../../spec/properties/cluster-view.ts';
import { isJoint, votes } from '../../../spec/rules/membership.ts';
import { formatConfiguration } from '../../trace/format-message.ts';
import { latestOf, type Membership } from './membership.ts';
import type { Nemesis } from './nemesis.ts';
import type { Operator } from './operator.ts';
import type { SimulatedClients } from './simulated-clients.ts';
import type { SimulatedServer } from './simulated-server.ts';
import type { World } from './world.ts';

/**
 * The deadlines for electing a leader and for converging, in minimum election timeouts after the faults end.
 */
export const leaderWithin = 40;
export const convergedWithin = 80;

/** A fault-free phase that ends when a condition holds. */
export interface FaultFreePhase {
  /** True if the condition holds. Fails the simulation if the deadline has passed. */
  isOver(): boolean;
}

export interface HealingDependencies {
  readonly nemesis: Nemesis;
  readonly clients: SimulatedClients;
  readonly operator: Operator;
  readonly membership: Membership;
}

export class Healing implements FaultFreePhase {
  readonly #world: World;
  readonly #dependencies: HealingDependencies;
  readonly #beganTick: number;
  readonly #callsBefore: number;
  /** Additional time for lagging followers: each batch or snapshot chunk takes a round trip. */
  readonly #catchUpTicks: number;
  #leaderTick: number | null = null;

  constructor(world: World, dependencies: HealingDependencies, servers: readonly SimulatedServer[]) {
    const { plan, timeline } = world;
    this.#world = world;
    this.#dependencies = dependencies;
    this.#beganTick = timeline.tick;
    this.#callsBefore = dependencies.clients.history.operations.length;
    const batches = Math.max(...servers.map(({ disk }) => disk.log.length)) / plan.maxBatchEntries;
    const chunks =
      Math.max(...servers.map(({ disk }) => disk.snapshot?.bytes ?? 0)) / plan.compactionLimits.pieceBytes;
    this.#catchUpTicks = Math.ceil(batches + 2 * chunks) * 4 + plan.requestTimeoutMs * 1.5;
  }

  /** True if the cluster has recovered. Fails the simulation if a deadline has passed. */
  isOver(): boolean {
    const { timeline, plan } = this.#world;
    const timeouts = (timeline.tick - this.#beganTick) / plan.electionTimeoutMs;
    const { reached } = this.#dependencies.nemesis;
    if (this.#leaderTick === null && reached.some(({ role }) => role.startsWith('leader')))
      this.#leaderTick = timeline.tick;
    if (this.#leaderTick === null && timeouts > leaderWithin)
      this.#world.fail('L1', null, `No leader ${leaderWithin} election timeouts after the faults ended.`);
    if (this.#hasCurrentLeader(reached) && this.#hasProgress()) this.#dependencies.clients.stop();
    if (this.#hasConverged(reached)) {
      for (const { machine } of reached) machine?.recordNow();
      return true;
    }
    const late = timeline.tick - this.#catchUpTicks - this.#beganTick;
    if (late > convergedWithin * plan.electionTimeoutMs) this.#failDeadline(reached);
    return this.#world.failure !== null;
  }

  /**
   * True if no reachable server has a newer term than the leader. Until then clients must keep running,
   * because only their requests reveal a leader that cannot commit.
   */
  #hasCurrentLeader(reached: readonly SimulatedServer[]): boolean {
    const term = this.#dependencies.membership.leaderOf(reached)?.state.currentTerm;
    return term !== undefined && reached.every(({ state }) => state.currentTerm <= term);
  }

  /** True if the cluster has served a few calls since the faults ended. */
  #hasProgress(): boolean {
    const { operations } = this.#dependencies.clients.history;
    let served = 0;
    for (let index = this.#callsBefore; index < operations.length; index += 1)
      if (operations[index]?.outcome === 'ok') served += 1;
    return served >= 3;
  }

  get #openCalls(): number {
    return this.#dependencies.clients.openCount;
  }

  #hasConverged(reached: readonly SimulatedServer[]): boolean {
    const { clients, operator } = this.#dependencies;
    const openCount = this.#openCalls + clients.leaseCount + operator.openCount;
    if (this.#leaderTick === null || openCount > 0 || !this.#hasProgress()) return false;
    return !operator.owesVote(reached) && this.#disagreement(reached) === null;
  }

  /** The first reason why the members have not recovered or do not agree; null if there is none. */
  #disagreement(reached: readonly SimulatedServer[]): string | null {
    const leader = this.#dependencies.membership.leaderOf(reached);
    if (leader === undefined) return 'there is no leader';
    const { configuration } = leader.state;
    if (isJoint(configuration)) return 'the configuration is still joint';
    if (!votes(configuration, leader.id)) return `${leader.id} leads without a vote`;
    const other = reached.find(
      (one) =>
        !isIdle(one) ||
        lastIndexOf(one.state) !== lastIndexOf(leader.state) ||
        !sameMembers(latestOf(one).configuration, configuration),
    );
    return other === undefined ? null : `${other.id} has open work, or differs from ${leader.id}`;
  }

  #failDeadline(reached: readonly SimulatedServer[]): void {
    const { clients, operator, membership } = this.#dependencies;
    const states = reached.map(
      ({ id, role, state }) =>
        `${id} ${role} ${state.lastApplied}/${lastIndexOf(state)} of ${formatConfiguration(state.configuration)}`,
    );
    const text = `${convergedWithin} election timeouts after the faults ended: ${states.join(', ')}`;
    const fail = (id: string, seen: string) => this.#world.fail(id, null, `${seen} ${text}.`);
    const leader = membership.leaderOf(reached);
    if (!this.#hasProgress()) fail('L1', 'No progress');
    else if (leader !== undefined && isJoint(leader.state.configuration))
      fail('L3', 'A joint configuration is not left');
    else if (this.#openCalls > 0) fail('L4', `${this.#openCalls} calls are not answered`);
    else if (clients.leaseCount > 0) fail('L5', `${clients.leaseCount} leases have not ended`);
    else if (operator.openCount > 0) fail('L4', `${operator.openCount} operators wait`);
    else if (operator.owesVote(reached)) fail('L4', 'A learner was not promoted');
    else if (reached.some(hasPendingWork)) fail('I19', 'No client sends requests, but something is pending');
    else fail('L2', `No agreement, ${this.#disagreement(reached)}`);
  }
}

/**
 * True if the server still has work for clients or other servers: pending requests, a snapshot, a membership
 * change or a transfer.
 */
function hasPendingWork({ node, state, running }: SimulatedServer): boolean {
  if (!running || node === null) return false;
  const { takingSnapshot, incomingSnapshot, pendingChange, transfer, lastApplied } = state;
  const isReceiving = incomingSnapshot !== null && incomingSnapshot.mark.lastIncludedIndex > lastApplied;
  if (takingSnapshot !== null || isReceiving || pendingChange !== null || transfer !== null) return true;
  return node.status().openRequests > 0;
}

function isIdle(server: SimulatedServer): boolean {
  const { running, state } = server;
  const last = lastIndexOf(state);
  return running && state.lastApplied === last && state.durableIndex === last && !hasPendingWork(server);
}

/**
 * The duration of `StableLeaderCheck`, in election timeouts. The servers that are cut off from the leader
 * start several elections meanwhile.
 */
const stableFor = 16;

/** Checks that a leader with a quorum keeps its leadership, although some servers are cut off from it. */
export class StableLeaderCheck implements FaultFreePhase {
  readonly #world: World;
  readonly #untilTick: number;
  readonly #maxTerms: ReadonlyMap<SimulatedServer, number>;

  /** `served` are the servers that stay in contact with the leader. */
  constructor(world: World, servers: readonly SimulatedServer[], served: readonly SimulatedServer[]) {
    this.#world = world;
    this.#untilTick = world.timeline.tick + stableFor * world.plan.electionTimeoutMs;
    // Votes that were granted earlier may still arrive. So each server that is cut off may start one
    // election, and the others that are cut off may adopt its term.
    const latest = Math.max(...servers.map(({ state }) => state.currentTerm));
    const most = latest + servers.length - served.length;
    this.#maxTerms = new Map(
      servers.map((one) => [one, served.includes(one) ? one.state.currentTerm : most]),
    );
  }

  isOver(): boolean {
    const world = this.#world;
    for (const [{ id, state }, most] of this.#maxTerms)
      if (state.currentTerm > most)
        world.fail(
          'L1',
          id,
          `Its term is ${state.currentTerm}, although a quorum follows the leader. At most ${most} is allowed.`,
        );
    return world.failure !== null || world.timeline.tick >= this.#untilTick;
  }
}
