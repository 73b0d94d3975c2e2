/** Checks the invariants of the specification after every step of every server. */

import type { Timeout } from '../../../generated/server/role.ts';
import type {
  Configuration,
  LogEntry,
  NodeId,
  PeerMessage,
  ServerEvent,
  ServerMessage,
  ServerState,
  Term,
} from '../../../generated/vocabulary.ts';
import {
  type CommittedEntry,
  type DiskView,
  lastIndexOf,
  nameOfEvent,
  type ServerView,
} from '../../../spec/properties/cluster-view.ts';
import { InvariantChecker } from '../../../spec/properties/invariant-checker.ts';
import { invariants } from '../../../spec/properties/invariants.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import { allBranches } from '../../lib/chart/all-branches.ts';
import { checkConfiguration, type LoggedConfiguration } from './configuration-check.ts';
import { LeaseCheck, type LeasingServer } from './leader-lease-check.ts';
import type { BasicPlan } from './plan.ts';
import type { World } from './world.ts';

/** The fields of a server that the checks read. */
export interface WatchedServer extends ServerView, LeasingServer {
  readonly id: NodeId;
  readonly state: Readonly<ServerState>;
  readonly disk: DiskView;
}

type WatchedWorld = Pick<World<BasicPlan>, 'plan' | 'timeline' | 'fail'>;

/** The prime of the FNV hash. */
const prime = 0x0100_0193;

interface Step {
  server: NodeId;
  event: string | null;
  sent: { readonly to: NodeId; readonly message: ServerMessage }[];
  applied: LogEntry[];
  touchedTimers: boolean;
}

export class ClusterWatch {
  /** The number of steps of the core, over all servers. */
  steps = 0;
  /** A hash of the whole run. Two runs with the same digest took the same steps. */
  digest = 0;
  /** The index after which `committed` has entries. It is 0 unless the group was restored from a backup. */
  firstIndex = 0;
  readonly branchCounts = new Int32Array(allBranches.length);
  readonly #world: WatchedWorld;
  readonly #watch: InvariantChecker;
  readonly #stickiness = new Stickiness();
  readonly #leaseCheck = new LeaseCheck();
  readonly #servers = new Map<NodeId, WatchedServer>();
  readonly #configurations: LoggedConfiguration[] = [];
  #seenCommitted = 0;
  /** The messages, applied entries and timers of each server since its last step. */
  readonly #pending = new Map<NodeId, Step>();

  constructor(world: WatchedWorld) {
    this.#world = world;
    this.#watch = new InvariantChecker(invariants.filter(({ isHarm }) => isHarm || !world.plan.onlyHarm));
  }

  add(server: WatchedServer): void {
    this.#servers.set(server.id, server);
    this.#pending.set(server.id, emptyStep(server.id));
  }

  onSend(server: WatchedServer, to: NodeId, message: PeerMessage): void {
    if (message.type === 'ForwardRequest' || message.type === 'ForwardResponse') return;
    this.#stepOf(server).sent.push({ to, message });
  }

  onApply(server: WatchedServer, entries: readonly LogEntry[]): void {
    const { applied } = this.#stepOf(server);
    for (const entry of entries) applied.push(entry);
  }

  onTimer(server: WatchedServer): void {
    this.#stepOf(server).touchedTimers = true;
  }

  /** `branch` is the number in `allBranches`. */
  onBranch(branch: number): void {
    this.branchCounts[branch] = (this.branchCounts[branch] as number) + 1;
  }

  /** All entries that a server has known to be committed, in log order. */
  get committed(): readonly CommittedEntry[] {
    return this.#watch.committed;
  }

  /** All committed configurations, in log order. */
  get committedConfigurations(): readonly LoggedConfiguration[] {
    const { committed } = this.#watch;
    for (; this.#seenCommitted < committed.length; this.#seenCommitted += 1) {
      const { index, configuration } = (committed[this.#seenCommitted] as CommittedEntry).entry;
      if (configuration !== null) this.#configurations.push({ index, configuration });
    }
    return this.#configurations;
  }

  /** Undefined until an entry is committed. */
  get lastCommitted(): LogEntry | undefined {
    return this.#watch.committed.at(-1)?.entry;
  }

  /**
   * Called when a server is replaced by a machine with an empty disk. No quorum depends on it at that point.
   */
  remove({ id }: WatchedServer): void {
    this.#servers.delete(id);
    this.#pending.delete(id);
    this.#watch.forget(id);
    this.#stickiness.forget(id);
  }

  /**
   * Checks the invariants after a step. `event` is null if the server has started or crashed. After a crash,
   * the pending effects of the step are dropped.
   */
  onStep(server: WatchedServer, event: ServerEvent | Timeout | null): void {
    if (this.#world.plan.isRestored && this.committed.length === 0) this.#beginAtSnapshot(server);
    const step = this.#stepOf(server);
    if (!server.running) this.#clear(step);
    step.event = event === null ? null : nameOfEvent(event);
    if (event !== null) this.steps += 1;
    this.#updateDigest(server);
    const violation = this.#watch.check({ servers: this.#servers, step });
    if (violation !== null)
      this.#world.fail(violation.id, violation.server, `${violation.name}: ${violation.seen}`);
    const leaseViolation = this.#leaseCheck.check(server, this.#servers.values(), this.#world.timeline.tick);
    if (leaseViolation !== null) this.#world.fail('lease', server.id, leaseViolation);
    if (!this.#world.plan.onlyHarm) this.#checkInternalInvariants(server, event);
    this.#clear(step);
  }

  /** The history of a restored group begins with the snapshot that its first voter has written alone. */
  #beginAtSnapshot({ id, disk: { snapshot } }: WatchedServer): void {
    if (snapshot === null) return;
    const { lastIncludedIndex: index, lastIncludedTerm: term, configuration } = snapshot;
    // An array has at most 2^32 elements, but its methods work on an object with any safe length.
    const committed: CommittedEntry[] = Object.assign(Object.create(Array.prototype), { length: index - 1 });
    const entry = { index, term, configuration } as LogEntry;
    committed.push({ entry, in: term, by: [simpleConfiguration([id])] });
    Object.assign(this.#watch, { committed });
    this.#seenCommitted = this.firstIndex = index;
    this.#configurations.push({ index, configuration });
  }

  /** Checks internal invariants that are not listed in spec/properties/invariants.ts. */
  #checkInternalInvariants(server: WatchedServer, event: ServerEvent | Timeout | null): void {
    const stickinessViolation = this.#stickiness.check(server, event);
    if (stickinessViolation !== null) this.#world.fail('stickiness', server.id, stickinessViolation);
    if (!server.running) return;
    const configurationViolation = checkConfiguration(server.state, this.committedConfigurations);
    if (configurationViolation !== null) this.#world.fail('configuration', server.id, configurationViolation);
  }

  #stepOf(server: WatchedServer): Step {
    return this.#pending.get(server.id) as Step;
  }

  #clear(step: Step): void {
    if (step.sent.length > 0) step.sent = [];
    if (step.applied.length > 0) step.applied = [];
    step.touchedTimers = false;
  }

  #updateDigest({ state, role, disk }: WatchedServer): void {
    let sum = Math.imul(this.digest ^ this.#world.timeline.tick, prime);
    sum = Math.imul(sum ^ role.length, prime);
    sum = Math.imul(sum ^ state.currentTerm, prime);
    sum = Math.imul(sum ^ lastIndexOf(state), prime);
    sum = Math.imul(sum ^ state.commitIndex, prime);
    sum = Math.imul(sum ^ state.logStart.index, prime);
    sum = Math.imul(sum ^ memberCount(state.configuration), prime);
    this.digest = Math.imul(sum ^ lastIndexOf(disk), prime);
  }
}

/** The number of members. In a joint configuration, a voter of both sets counts once. */
function memberCount({ voters, oldVoters, learners }: Configuration): number {
  let count = voters.length + learners.length;
  for (const voter of oldVoters) if (!voters.includes(voter)) count += 1;
  return count;
}

function emptyStep(server: NodeId): Step {
  return { server, event: null, sent: [], applied: [], touchedTimers: false };
}

/**
 * Checks leader stickiness: a leader, or a server in contact with one, ignores the term of a vote request
 * unless the election was forced. @thesis §4.2.3
 */
class Stickiness {
  /** The term of each server that led or heard a leader after its last step; null for the others. */
  readonly #terms = new Map<NodeId, Term | null>();

  forget(server: NodeId): void {
    this.#terms.delete(server);
  }

  /** Called after every step. Returns a description of the violation, or null. */
  check({ id, role, state }: WatchedServer, event: ServerEvent | Timeout | null): string | null {
    const currentTerm = this.#terms.get(id) ?? null;
    const knowsLeader = role.startsWith('follower.hearing') || role.startsWith('leader');
    this.#terms.set(id, knowsLeader ? state.currentTerm : null);
    if (currentTerm === null || event?.type !== 'RequestVoteRequest' || event.mayDisruptLeader) return null;
    if (currentTerm === state.currentTerm) return null;
    return `It hears the leader of term ${currentTerm}, but adopted term ${state.currentTerm} of ${event.from}.`;
  }
}
