/** Bugs in replication and commitment. */

import { type KnownBug, ONLY_DISRUPTS } from './known-bug.ts';

const append = 'spec/rules/append-entries.ts';
const commitment = 'spec/rules/commitment.ts';
const answers = 'spec/rules/progress/answers.ts';
const replication = 'spec/rules/replication.ts';
const durability = 'spec/rules/durability.ts';
const quorum = 'spec/rules/quorum.ts';
const leader = 'spec/machines/leader.ts';

const itsAnswer = `      /**
       * The leader records that the follower is active, and passes the response to the follower's own chart.
       * @paper §5.3, @thesis §6.2
       */`;

export const replicationBugs: readonly KnownBug[] = [
  {
    id: 'heartbeats-wait-for-apply',
    name: 'heartbeats wait until the state machine is idle',
    why: 'While the state machine is busy, the followers get no heartbeats and elect another leader.',
    hiddenFromSearch: ONLY_DISRUPTS,
    path: replication,
    from: '  const { hasExpressConnection = false } = state.flowLimits;',
    to: `  if (state.lastApplied < state.applyingIndex) return;
  const { hasExpressConnection = false } = state.flowLimits;`,
  },
  {
    id: 'commits-old-term-by-counting',
    name: 'entries of older terms are committed by counting copies',
    why: 'A later leader can overwrite them, as in Figure 8 of the paper.',
    simulation: { mode: 'cluster', firstSeed: 19 },
    path: commitment,
    from: 'index > state.commitIndex && termAt(state, index) === state.currentTerm',
    to: 'index > state.commitIndex',
  },
  {
    id: 'follower-commits-unverified',
    name: 'a follower commits entries that no request has verified',
    why: 'The end of its log may come from an old leader.',
    simulation: { mode: 'cluster', firstSeed: 46 },
    path: append,
    from: 'const commit = verifiedCommit(event);',
    to: 'const commit = Math.min(event.leaderCommit, lastLogIndex(state)) as LogIndex;',
  },
  {
    id: 'truncates-without-conflict',
    name: 'the end of the log is removed without a conflict',
    why: 'A delayed request removes entries that were acknowledged later.',
    simulation: { mode: 'cluster', firstSeed: 18 },
    path: append,
    from: '  const news = newEntries(state, event.entries);\n',
    to: '  newEntries(state, event.entries);\n  const news = event.entries;\n',
  },
  {
    id: 'empty-append-unchecked',
    name: 'an empty request is accepted without comparing the logs',
    why: 'The leader counts entries as matching that were never compared.',
    simulation: { mode: 'cluster', firstSeed: 8 },
    path: append,
    from: '  return event.prevLogIndex <= lastLogIndex(state) &&',
    to: '  if (event.entries.length === 0) return true;\n  return event.prevLogIndex <= lastLogIndex(state) &&',
  },
  {
    id: 'stale-rejection-moves-next-below-match',
    name: 'a stale rejection decreases nextIndex',
    why: 'nextIndex can fall to matchIndex or below.',
    simulation: { mode: 'cluster', firstSeed: 29 },
    changes: [
      {
        path: answers,
        from: '  return follower.matchIndex < event.prevLogIndex && event.prevLogIndex < follower.nextIndex;\n',
        to: '  return true;\n',
      },
      {
        path: answers,
        from: 'Math.max(follower.matchIndex + 1, Math.min(next, event.prevLogIndex)) as LogIndex',
        to: 'Math.max(1, Math.min(next, event.prevLogIndex)) as LogIndex',
      },
    ],
  },
  {
    id: 'acknowledgement-before-durable',
    name: 'a follower acknowledges before its entries are durable',
    why: 'After a power failure a committed entry can be on fewer disks than a majority.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: append,
    from: 'followCommit(state, event);\n  effects.send(',
    to: 'followCommit(state, event);\n  effects.sendAhead(',
  },
  {
    id: 'leader-counts-undurable-copy',
    name: 'a leader counts its own copy before it is durable',
    why: 'After a power failure a committed entry can be on fewer disks than a majority.',
    simulation: { mode: 'cluster', firstSeed: 3 },
    exploration: { bounds: 'replacement', violation: /^I8: / },
    path: commitment,
    from: 'voter === state.id ? state.durableIndex :',
    to: 'voter === state.id ? ((state.logStart.index + state.log.length) as LogIndex) :',
  },
  {
    id: 'saved-notice-by-index-only',
    name: 'EntriesSaved confirms any entry with the same index',
    why: 'The saved entry may have been replaced by one that is not durable yet.',
    simulation: { mode: 'cluster', firstSeed: 88 },
    changes: [
      {
        path: durability,
        from: 'event.currentTerm !== state.currentTerm || event.index <= state.durableIndex',
        to: 'event.index <= state.durableIndex',
      },
      {
        path: durability,
        from: 'return termAt(state, event.index) === event.term;',
        to: 'return termAt(state, event.index) > 0;',
      },
    ],
  },
  {
    id: 'copies-not-sorted',
    name: 'the commit index is taken from an unsorted list',
    why: 'It is the matchIndex of the server in the middle of the configuration.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: quorum,
    from: 'insertDescending(numbers, numberOf(voter));',
    to: 'numbers.push(numberOf(voter));',
  },
  {
    id: 'bytes-in-flight-leak',
    name: 'bytes that are no longer in flight are still counted',
    why: 'The window of a follower stays full, and in the end no proposal is accepted.',
    changes: [
      {
        path: 'spec/rules/progress/window.ts',
        from: '  follower.inFlight = [];\n  follower.inFlightBytes = 0;\n',
        to: '  follower.inFlight = [];\n',
      },
      {
        path: 'spec/rules/backlog.ts',
        from: '  state.uncommittedBytes -= bytes;\n',
        to: '  if (bytes === 0) state.uncommittedBytes = 0;\n',
      },
    ],
  },
  {
    id: 'commit-index-decreases',
    name: 'the commit index decreases',
    why: 'A delayed request has an older commit index.',
    path: append,
    from: '  if (commit > state.commitIndex) state.commitIndex = commit;\n',
    to: '  state.commitIndex = commit;\n',
  },
  {
    id: 'applies-one-page',
    name: 'entries are skipped when many are applied at once',
    why: 'The state machine gets a part of them, but all count as applied.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: commitment,
    from: '(state.applyingIndex + 1) as LogIndex, through));',
    to: '(state.applyingIndex + 1) as LogIndex, through).slice(0, 2));',
  },
  {
    id: 'applies-before-durable',
    name: 'entries are applied before they are on the disk of the server',
    why: 'After a crash the state machine is ahead of its log.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: commitment,
    from: 'return Math.min(state.commitIndex, state.durableIndex) as LogIndex;',
    to: 'return state.commitIndex;',
  },
  {
    id: 'snapshot-includes-unapplied',
    name: 'a snapshot includes entries that are still being applied',
    why: 'After a restart the state machine never gets them.',
    path: 'spec/rules/compaction.ts',
    from: '  const { lastApplied } = state;\n  const mark',
    to: '  const { applyingIndex: lastApplied } = state;\n  const mark',
  },
  {
    id: 'answers-swapped',
    name: 'results go to the wrong commands',
    why: 'Two results of one batch are swapped.',
    simulation: { mode: 'cluster', firstSeed: 3 },
    needsSimulator: true,
    path: 'runtime/raft/requests/client-requests.ts',
    from: 'this.#applier.resultAt(index)',
    to: 'this.#applier.resultAt(answer.index + answer.count - 1 - offset)',
  },
  {
    id: 'response-of-earlier-leadership',
    name: 'a response to an earlier leadership of the same server is accepted',
    why: 'The acknowledged entries may have been replaced.',
    changes: [
      {
        path: leader,
        from: `${itsAnswer}
      {
        guard: and(['termIsCurrent', 'sessionIsCurrent']),`,
        to: `${itsAnswer}
      {
        guard: 'sessionIsCurrent',`,
      },
      {
        path: replication,
        from: '  return state.followers.get(event.from)?.session === event.session;\n',
        to: '  return state.followers.has(event.from);\n',
      },
    ],
  },
];
