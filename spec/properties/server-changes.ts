/**
 * Finds the aspects of a server that changed in a step. An invariant that reads none of them need not be
 * checked again.
 */

import type { PlacedConfiguration, ServerState } from '../state.ts';
import type { Configuration, LogEntry, LogPosition, NodeId, SnapshotMetadata } from '../vocabulary.ts';
import type { ServerView, StepView } from './cluster-view.ts';

/** The aspects that an invariant can read, as bits. */
export const aspect = {
  /** Whether the server runs, its role, term, vote and known leader. */
  roleAndTerm: 1 << 0,
  log: 1 << 1,
  /** commitIndex, lastApplied, applyingIndex, durableIndex. */
  indexes: 1 << 2,
  snapshot: 1 << 3,
  /** The configurations in the server's state. */
  configurations: 1 << 4,
  /** Everything on the server's disk. */
  disk: 1 << 5,
  /**
   * The progress of the followers. It is changed in place, so it counts as changed whenever there are
   * followers.
   */
  leaderState: 1 << 6,
  sentMessages: 1 << 7,
  appliedEntries: 1 << 8,
  /** The event was a PreVoteRequest. */
  preVoteRequest: 1 << 9,
  /**
   * The role, term, log or configurations of any server, or the committed entries, since this server's last
   * step.
   */
  cluster: 1 << 10,
  /** Always set, for data whose changes are not tracked. */
  alwaysChanged: 1 << 11,
  /** The event was the end of a leader's heartbeat interval. */
  heartbeatTimeout: 1 << 12,
} as const;

export const ALL_ASPECTS = (1 << 13) - 1;

const READ_FOR_OTHERS = aspect.roleAndTerm | aspect.log | aspect.configurations;

export class ServerChanges {
  /** False if the next step must report all aspects. */
  #isComplete = false;
  #running = false;
  #role = '';
  #currentTerm = 0;
  #votedFor: NodeId | null = null;
  #leaderId: NodeId | null = null;
  #logStart: LogPosition | null = null;
  #log: readonly LogEntry[] | null = null;
  #lastIndex = 0;
  #lastEntry: LogEntry | undefined = undefined;
  #commitIndex = 0;
  #lastApplied = 0;
  #applyingIndex = 0;
  #durableIndex = 0;
  #snapshot: SnapshotMetadata | null = null;
  #configuration: Configuration | null = null;
  #configurations: readonly PlacedConfiguration[] | null = null;
  #latest: PlacedConfiguration | undefined = undefined;
  #diskChanges = 0;
  /** The number of changes in the whole cluster at this server's last step. */
  #clusterChanges = -1;

  /** Returns the aspects that have changed, and remembers the new values. After a violation, call reset(). */
  update(own: ServerView, step: StepView, clusterChanges: number): number {
    const { changes } = own.disk;
    const isNew = !this.#isComplete;
    this.#isComplete = changes !== undefined;
    const changed = this.#updateState(own) | this.#updateDisk(changes) | aspectsOfStep(step);
    const cluster =
      clusterChanges !== this.#clusterChanges || (changed & (READ_FOR_OTHERS | aspect.indexes)) !== 0;
    return isNew ? ALL_ASPECTS : changed | (cluster ? aspect.cluster : 0);
  }

  /** Ends a step without a violation. Returns the new number of changes in the whole cluster. */
  finishStep(changed: number, clusterChanges: number, isCommitting: boolean): number {
    const concernsOthers = isCommitting || (changed & READ_FOR_OTHERS) !== 0;
    this.#clusterChanges = concernsOthers ? clusterChanges + 1 : clusterChanges;
    return this.#clusterChanges;
  }

  reset(): void {
    this.#isComplete = false;
  }

  #updateState({ running, role, state }: ServerView): number {
    const leaderState = state.followers.size > 0 ? aspect.leaderState : 0;
    return (
      this.#updateRoleAndTerm(running, role, state) |
      this.#updateLog(state) |
      this.#updateIndexes(state) |
      this.#updateConfigurations(state) |
      this.#updateSnapshot(state) |
      leaderState
    );
  }

  #updateRoleAndTerm(running: boolean, role: string, state: Readonly<ServerState>): number {
    const { currentTerm, votedFor, leaderId } = state;
    if (
      running === this.#running &&
      role === this.#role &&
      currentTerm === this.#currentTerm &&
      votedFor === this.#votedFor &&
      leaderId === this.#leaderId
    )
      return 0;
    this.#running = running;
    this.#role = role;
    this.#currentTerm = currentTerm;
    this.#votedFor = votedFor;
    this.#leaderId = leaderId;
    return aspect.roleAndTerm;
  }

  /** Entries never change, so a log with the same length and last entry is unchanged. @paper §5.3 */
  #updateLog({ log, logStart }: Readonly<ServerState>): number {
    const lastEntry = log.length === 0 ? undefined : log[log.length - 1];
    const lastIndex = logStart.index + log.length;
    if (
      log === this.#log &&
      logStart === this.#logStart &&
      lastIndex === this.#lastIndex &&
      lastEntry === this.#lastEntry
    )
      return 0;
    this.#log = log;
    this.#logStart = logStart;
    this.#lastIndex = lastIndex;
    this.#lastEntry = lastEntry;
    return aspect.log;
  }

  #updateIndexes({ commitIndex, lastApplied, applyingIndex, durableIndex }: Readonly<ServerState>): number {
    if (
      commitIndex === this.#commitIndex &&
      lastApplied === this.#lastApplied &&
      applyingIndex === this.#applyingIndex &&
      durableIndex === this.#durableIndex
    )
      return 0;
    this.#commitIndex = commitIndex;
    this.#lastApplied = lastApplied;
    this.#applyingIndex = applyingIndex;
    this.#durableIndex = durableIndex;
    return aspect.indexes;
  }

  #updateConfigurations({ configuration, configurations }: Readonly<ServerState>): number {
    const latest = configurations.length === 0 ? undefined : configurations[configurations.length - 1];
    if (
      configuration === this.#configuration &&
      configurations === this.#configurations &&
      latest === this.#latest
    )
      return 0;
    this.#configuration = configuration;
    this.#configurations = configurations;
    this.#latest = latest;
    return aspect.configurations;
  }

  #updateSnapshot({ snapshot }: Readonly<ServerState>): number {
    if (snapshot === this.#snapshot) return 0;
    this.#snapshot = snapshot;
    return aspect.snapshot;
  }

  #updateDisk(changes: number | undefined): number {
    if (changes === this.#diskChanges) return 0;
    this.#diskChanges = changes ?? 0;
    return aspect.disk;
  }
}

function aspectsOfStep({ event, sent, applied }: StepView): number {
  return (
    aspect.alwaysChanged |
    (sent.length > 0 ? aspect.sentMessages : 0) |
    (applied.length > 0 ? aspect.appliedEntries : 0) |
    (event === 'PreVoteRequest' ? aspect.preVoteRequest : 0) |
    (event === 'heartbeatInterval' ? aspect.heartbeatTimeout : 0)
  );
}
