/** The input of the invariants: the state of every server, the last step, and the history of the run. */

import type { ServerMessage } from '../messages.ts';
import type { ServerState } from '../state.ts';
import type {
  Configuration,
  LogEntry,
  LogIndex,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from '../vocabulary.ts';

/** A log, beginning after the position that a snapshot covers. */
export interface LogView {
  readonly logStart: LogPosition;
  readonly log: readonly LogEntry[];
}

/** What would remain if the power failed now. */
export interface DiskView extends LogView {
  readonly currentTerm: Term;
  readonly votedFor: NodeId | null;
  readonly snapshot: SnapshotMetadata | null;
  /**
   * Increases with every change of the disk. If it is absent, changes are not tracked, and every invariant is
   * checked after every step.
   */
  readonly changes?: number;
}

export interface ServerView {
  /** False from a crash to the restart. Only the disk is valid then. */
  readonly running: boolean;
  /** The state of the chart as a path: 'follower.hearing'. */
  readonly role: string;
  readonly state: Readonly<ServerState>;
  readonly disk: DiskView;
}

/** A message that has left a server. Messages that wait for the disk are not included. */
export interface SentMessage {
  readonly to: NodeId;
  readonly message: ServerMessage;
}

/** The last step: one server handled an event, started or crashed. */
export interface StepView {
  readonly server: NodeId;
  /** The name of the event, see nameOfEvent; null for a start and for a crash. */
  readonly event: string | null;
  /** In the order in which they were sent. */
  readonly sent: readonly SentMessage[];
  readonly applied: readonly LogEntry[];
  readonly touchedTimers: boolean;
}

/** The type of the event; for an expired timer, the name of the timer. */
export const nameOfEvent = ({ type, timer }: { readonly type: string; readonly timer?: string }) =>
  timer ?? type;

/** May refer to live objects, so no part of it may be kept. */
export interface ClusterView {
  readonly servers: ReadonlyMap<NodeId, ServerView>;
  readonly step: StepView;
}

/** A server after its previous step. Between a crash and the restart, it shows the disk. */
export interface PreviousView {
  running: boolean;
  role: string;
  currentTerm: Term;
  votedFor: NodeId | null;
  leaderId: NodeId | null;
  commitIndex: LogIndex;
  lastApplied: LogIndex;
  applyingIndex: LogIndex;
  logStart: LogPosition;
  log: LogEntry[];
  diskTerm: Term;
  diskVote: NodeId | null;
  /** The session and the matchIndex of each follower, if the server led. */
  sessions: ReadonlyMap<NodeId, number>;
  matchIndexes: ReadonlyMap<NodeId, LogIndex>;
}

/** An entry that some log had, with the term before it. Logs that have the entry must agree on both. */
export interface SeenEntry {
  readonly entry: LogEntry;
  readonly prevLogTerm: Term;
}

/** An entry that a server knew to be committed. */
export interface CommittedEntry {
  readonly entry: LogEntry;
  /** The term of the first server that knew it. */
  readonly in: Term;
  /** One of these configurations decided the commit, see decidingConfigurations. */
  readonly by: readonly Configuration[];
}

/** The history of the run, as far as the checks need it. */
export interface ClusterHistory {
  readonly previousViews: ReadonlyMap<NodeId, Readonly<PreviousView>>;
  readonly leaders: ReadonlyMap<Term, NodeId>;
  /** The candidate that each voter voted for, per term. Only votes that were sent are included. */
  readonly votes: ReadonlyMap<Term, ReadonlyMap<NodeId, NodeId>>;
  /** seenEntries[i] has the entries that logs had at index i + 1, one per term. */
  readonly seenEntries: readonly (readonly SeenEntry[])[];
  /** committed[i] has index i + 1. */
  readonly committed: readonly CommittedEntry[];
  readonly applied: readonly LogEntry[];
}

export const isLeader = ({ running, role }: Pick<ServerView, 'running' | 'role'>) =>
  running && role.startsWith('leader');
export const formatPosition = (index: number, term: Term) => `${index}@${term}`;

/** Includes the pre-vote. */
export const isCandidate = ({ running, role }: Pick<ServerView, 'running' | 'role'>) =>
  running && (role.startsWith('candidate') || role.startsWith('preCandidate'));

/** The log that a server continues with: after a crash, the one on its disk. */
export const logOf = ({ running, state, disk }: ServerView): LogView =>
  running ? state : survivingLog(disk);

/**
 * The log that a server starts with. If the snapshot goes beyond the log, or the log belongs to another
 * history, the log is dropped. @paper §7
 */
export function survivingLog(disk: DiskView): LogView {
  const { snapshot, logStart } = disk;
  if (snapshot === null || snapshot.lastIncludedIndex <= logStart.index) return disk;
  const { lastIncludedIndex: index, lastIncludedTerm: term } = snapshot;
  return termIn(disk, index) === term ? disk : { logStart: { index, term }, log: [] };
}

export const lastIndexOf = ({ logStart, log }: LogView): number => logStart.index + log.length;

/** Undefined if a snapshot has replaced the entry, or if it does not exist. */
export const entryIn = ({ logStart, log }: LogView, index: number): LogEntry | undefined =>
  log[index - logStart.index - 1];

export function termIn(view: LogView, index: number): Term {
  return index === view.logStart.index ? view.logStart.term : (entryIn(view, index)?.term ?? (0 as Term));
}

/** True if the entry is in the log, or a snapshot covers it. */
export function holds(view: LogView, entry: LogEntry): boolean {
  return entry.index <= view.logStart.index || sameEntry(entryIn(view, entry.index), entry);
}

export function seenEntryAt(
  seenEntries: ClusterHistory['seenEntries'],
  index: number,
  term: Term,
): SeenEntry | undefined {
  return seenEntries[index - 1]?.find(({ entry }) => entry.term === term);
}

export function sameEntry(one: LogEntry | undefined, other: LogEntry | undefined): boolean {
  if (one === other) return true;
  if (one === undefined || other === undefined || one.term !== other.term || one.kind !== other.kind)
    return false;
  if (!sameMembers(one.configuration, other.configuration)) return false;
  const { command } = other;
  if (one.command === command) return true;
  return one.command.length === command.length && one.command.every((byte, place) => byte === command[place]);
}

export function sameMembers(one: Configuration | null, other: Configuration | null): boolean {
  if (one === other) return true;
  if (one === null || other === null) return false;
  const lists = ['voters', 'oldVoters', 'learners', 'futureVoters'] as const;
  return lists.every(
    (list) =>
      one[list].length === other[list].length && one[list].every((id, place) => id === other[list][place]),
  );
}

/**
 * The highest index up to which the log has not changed. Entries that a snapshot replaced count as unchanged.
 */
export function unchangedThrough({ log, logStart }: LogView, before: LogView): number {
  const start = logStart.index;
  const startBefore = before.logStart.index;
  const logBefore = before.log;
  const known = Math.max(start, startBefore);
  let index = Math.min(start + log.length, startBefore + logBefore.length);
  while (index > known && !sameEntry(log[index - start - 1], logBefore[index - startBefore - 1])) index -= 1;
  return index;
}

/** The latest configuration of a server; after a crash, the latest on its disk. */
export function configurationOf({ running, state, disk }: ServerView): Configuration {
  if (running) return state.configuration;
  const last = disk.log.findLast(({ configuration }) => configuration !== null)?.configuration;
  const beginning = state.configurations[0]?.configuration ?? state.configuration;
  return last ?? disk.snapshot?.configuration ?? beginning;
}

/**
 * The configurations that may have decided a commit in this step. When a leader commits one configuration, it
 * may append the next, and commit more with it, in the same step. @paper §6
 */
export function decidingConfigurations(
  state: ServerView['state'],
  lastIndexBefore: number,
): readonly Configuration[] {
  const first = state.configurations.findLastIndex(({ index }) => index <= lastIndexBefore);
  return state.configurations.slice(Math.max(0, first)).map(({ configuration }) => configuration);
}

/**
 * The candidate that this message is a vote for, or null. A request for votes shows that the sender voted for
 * itself.
 */
export function voteIn({ to, message }: SentMessage): NodeId | null {
  if (message.type === 'RequestVoteRequest') return message.candidateId;
  return message.type === 'RequestVoteResponse' && message.voteGranted ? to : null;
}

/** Returns a description of the violation by the server that made the step, or null. */
export type Check = (
  own: ServerView,
  before: Readonly<PreviousView>,
  view: ClusterView,
  past: ClusterHistory,
) => string | null;
