/** Checks the invariants after each step of a run, and records the history that they need. */

import type { LogEntry, LogIndex, LogPosition, NodeId, Term } from '../vocabulary.ts';
import {
  type ClusterHistory,
  type ClusterView,
  type CommittedEntry,
  decidingConfigurations,
  entryIn,
  isLeader,
  lastIndexOf,
  logOf,
  type PreviousView,
  type SeenEntry,
  type ServerView,
  type StepView,
  seenEntryAt,
  termIn,
  unchangedThrough,
  voteIn,
} from './cluster-view.ts';
import { readsOf } from './invariant-reads.ts';
import { type Invariant, invariants, type Violation } from './invariants.ts';
import { aspect, ServerChanges } from './server-changes.ts';

type Writable<Shape> = { -readonly [Field in keyof Shape]: Shape[Field] };

interface RecordedView extends PreviousView {
  readonly sessions: Map<NodeId, number>;
  readonly matchIndexes: Map<NodeId, LogIndex>;
}

/** The aspects that a PreviousView is made of. */
const PREVIOUS_VIEW_ASPECTS = aspect.roleAndTerm | aspect.log | aspect.indexes | aspect.disk;

const UNSEEN: Readonly<PreviousView> = {
  running: false,
  role: 'UNSEEN',
  currentTerm: 0 as Term,
  votedFor: null,
  leaderId: null,
  commitIndex: 0 as LogIndex,
  lastApplied: 0 as LogIndex,
  applyingIndex: 0 as LogIndex,
  logStart: { index: 0 as LogIndex, term: 0 as Term },
  log: [],
  diskTerm: 0 as Term,
  diskVote: null,
  sessions: new Map(),
  matchIndexes: new Map(),
};

export class InvariantChecker implements ClusterHistory {
  readonly previousViews = new Map<NodeId, Writable<RecordedView>>();
  readonly leaders = new Map<Term, NodeId>();
  readonly votes = new Map<Term, Map<NodeId, NodeId>>();
  readonly seenEntries: SeenEntry[][] = [];
  readonly committed: CommittedEntry[] = [];
  readonly applied: LogEntry[] = [];
  readonly #invariants: readonly { readonly reads: number; readonly invariant: Invariant }[];
  readonly #serverChanges = new Map<NodeId, ServerChanges>();
  /** Increases with every change that the checks of other servers read. */
  #clusterChanges = 0;

  constructor(checked: readonly Invariant[] = invariants) {
    this.#invariants = checked.map((invariant) => ({ reads: readsOf(invariant.id), invariant }));
  }

  /**
   * Returns the first violation, or null. It must be called after every step of every server, starts and
   * crashes included. An invariant is checked only if an aspect that it reads has changed.
   */
  check(view: ClusterView): Violation | null {
    const { server } = view.step;
    const own = view.servers.get(server);
    if (own === undefined) return null;
    const before = this.previousViews.get(server) ?? UNSEEN;
    const changes = this.#changesOf(server);
    const changed = changes.update(own, view.step, this.#clusterChanges);
    for (const { reads, invariant } of this.#invariants) {
      const seen = (reads & changed) === 0 ? null : invariant.check(own, before, view, this);
      if (seen === null) continue;
      changes.reset();
      return { id: invariant.id, name: invariant.name, server, seen };
    }
    const committedBefore = this.committed.length;
    this.#record(own, view.step, changed);
    const isCommitting = this.committed.length > committedBefore;
    this.#clusterChanges = changes.finishStep(changed, this.#clusterChanges, isCommitting);
    return null;
  }

  /**
   * The server continues with an empty disk, so its history no longer counts. It must have been removed from
   * the cluster.
   */
  forget(server: NodeId): void {
    this.previousViews.delete(server);
    this.#serverChanges.delete(server);
    for (const votes of this.votes.values()) votes.delete(server);
  }

  #record(own: ServerView, step: StepView, changed: number): void {
    const previous = this.#previousViewOf(step.server);
    if (changed & aspect.sentMessages) this.#recordVotes(step);
    for (const entry of step.applied) this.applied[entry.index - 1] ??= entry;
    // Sessions are unique only within a term.
    if (!isLeader(previous) && previous.sessions.size > 0) previous.sessions.clear();
    if (changed & aspect.leaderState) recordProgress(own, previous);
    if ((changed & PREVIOUS_VIEW_ASPECTS) === 0) return;
    if (own.running) {
      if (isLeader(own)) this.leaders.set(own.state.currentTerm, step.server);
      this.#recordCommitted(own, lastIndexOf(previous));
    }
    this.#recordLog(own, previous);
    recordScalars(own, previous);
  }

  #changesOf(server: NodeId): ServerChanges {
    const known = this.#serverChanges.get(server);
    if (known !== undefined) return known;
    const changes = new ServerChanges();
    this.#serverChanges.set(server, changes);
    return changes;
  }

  #previousViewOf(server: NodeId): Writable<RecordedView> {
    const known = this.previousViews.get(server);
    if (known !== undefined) return known;
    const previous = { ...UNSEEN, log: [], sessions: new Map(), matchIndexes: new Map() };
    this.previousViews.set(server, previous);
    return previous;
  }

  #recordVotes({ server, sent }: StepView): void {
    for (const one of sent) {
      const candidate = voteIn(one);
      if (candidate === null) continue;
      const votes = this.votes.get(one.message.term) ?? new Map<NodeId, NodeId>();
      this.votes.set(one.message.term, votes.set(server, candidate));
    }
  }

  #recordLog(own: ServerView, previous: PreviousView): void {
    const log = logOf(own);
    if (log.logStart.index !== previous.logStart.index) realign(previous, log.logStart);
    const kept = unchangedThrough(log, previous);
    const keptCount = kept - log.logStart.index;
    if (previous.log.length > keptCount) previous.log.length = keptCount;
    for (let index = kept + 1; index <= lastIndexOf(log); index += 1) {
      const entry = entryIn(log, index) as LogEntry;
      previous.log.push(entry);
      if (seenEntryAt(this.seenEntries, index, entry.term) !== undefined) continue;
      const place = { entry, prevLogTerm: termIn(log, index - 1) };
      const known = this.seenEntries[index - 1];
      if (known === undefined) this.seenEntries[index - 1] = [place];
      else known.push(place);
    }
  }

  #recordCommitted({ state }: ServerView, lastIndexBefore: number): void {
    const { currentTerm, commitIndex } = state;
    if (commitIndex <= this.committed.length) return;
    const by = decidingConfigurations(state, lastIndexBefore);
    for (let index = this.committed.length + 1; index <= commitIndex; index += 1) {
      this.committed.push({ entry: entryIn(state, index) as LogEntry, in: currentTerm, by });
    }
  }
}

/**
 * Makes the recorded log begin where the server's log begins. After a crash, that may be earlier than before.
 */
function realign(previous: Writable<PreviousView>, logStart: LogPosition): void {
  const { index } = previous.logStart;
  const isWithin = logStart.index > index && logStart.index <= index + previous.log.length;
  previous.log = isWithin ? previous.log.slice(logStart.index - index) : [];
  previous.logStart = logStart;
}

/** Followers that are gone stay recorded. Their progress is compared only if the same session continues. */
function recordProgress({ state }: ServerView, { sessions, matchIndexes }: RecordedView): void {
  for (const [id, { session, matchIndex }] of state.followers) {
    sessions.set(id, session);
    matchIndexes.set(id, matchIndex);
  }
}

function recordScalars({ running, role, state, disk }: ServerView, previous: Writable<PreviousView>): void {
  previous.running = running;
  previous.role = running ? role : 'down';
  previous.currentTerm = running ? state.currentTerm : disk.currentTerm;
  previous.votedFor = running ? state.votedFor : disk.votedFor;
  previous.leaderId = running ? state.leaderId : null;
  previous.commitIndex = running ? state.commitIndex : (0 as LogIndex);
  previous.lastApplied = running ? state.lastApplied : (0 as LogIndex);
  previous.applyingIndex = running ? state.applyingIndex : (0 as LogIndex);
  previous.diskTerm = disk.currentTerm;
  previous.diskVote = disk.votedFor;
}
