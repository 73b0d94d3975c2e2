/**
 * Bugs that are not in the list of bugs of real implementations, and faults of the simulated disks, network
 * and applications. Only the simulator runs them.
 */

import type { KnownBug, Replacement } from './known-bug.ts';

const disk = 'tools/verification/simulate/simulated-disk.ts';
const storage = 'tools/verification/simulate/simulated-storage.ts';
const messages = 'tools/verification/simulate/encoded-messages.ts';
const elections = 'spec/rules/elections.ts';
const preVote = 'spec/rules/pre-vote.ts';
const sessions = 'runtime/raft/sessions/session-machine.ts';
const expiry = 'runtime/server/backend/lease-expiry.ts';

function bug(name: string, why: string, ...changes: readonly Replacement[]): KnownBug {
  return { id: name, injectAs: name, name, why, changes };
}

/**
 * A bug in which the storage acknowledges a write at once if `condition` holds, but persists it only with the
 * next write.
 */
function confirmsEarly(name: string, why: string, condition: string): KnownBug {
  const from = '    const failure = this.#disk.takeFailure();\n';
  return bug(name, why, { path: storage, from, to: `    if (${condition}) return;\n${from}` });
}

const ofElections: readonly KnownBug[] = [
  bug('vote-before-durable', 'After a crash, the server can vote again in the same term.', {
    path: elections,
    from: "effects.send(event.from, { type: 'RequestVoteResponse'",
    to: "effects.sendAhead(event.from, { type: 'RequestVoteResponse'",
  }),
  bug(
    'votes-twice',
    'Two candidates can win the same term.',
    {
      path: elections,
      from: 'return state.votedFor === null || state.votedFor === event.candidateId;',
      to: 'return state.currentTerm === event.term;',
    },
    {
      path: elections,
      from: '  if (state.votedFor === null) {\n',
      to: '  if (state.votedFor !== event.candidateId) {\n',
    },
  ),
  bug('pre-vote-adopts-term', 'A pre-vote must not change the state of the voter.', {
    path: preVote,
    from: "  effects.send(event.from, { type: 'PreVoteResponse', from: state.id",
    to: `  state.currentTerm = event.term;
  state.votedFor = null;
  effects.saveTermAndVote(state.currentTerm, null);
  effects.send(event.from, { type: 'PreVoteResponse', from: state.id`,
  }),
  bug(
    'pre-votes-count-as-votes',
    'A server grants pre-votes to several candidates.',
    { path: elections, from: '  state.votesGranted = new Set();\n', to: '' },
    { path: elections, from: '  state.votesGranted.clear();\n', to: '' },
  ),
  bug('voters-never-stand-again', 'In the end no server starts an election, so there is no leader.', {
    path: 'spec/rules/reconfiguration.ts',
    from: 'mayBecomeCandidate({ id, configurations, commitIndex }: ServerState): boolean {\n',
    to: `mayBecomeCandidate({ id, configurations, commitIndex, votedFor }: ServerState): boolean {
  if (votedFor !== null && votedFor !== id) return false;
`,
  }),
  bug(
    'pre-vote-before-durable',
    'The response names a term that a crash can undo.',
    {
      path: preVote,
      from: "effects.send(event.from, { type: 'PreVoteResponse', from: state.id",
      to: "effects.sendAhead(event.from, { type: 'PreVoteResponse', from: state.id",
    },
    {
      path: preVote,
      from: "effects.send(event.from, { type: 'PreVoteResponse', from, term",
      to: "effects.sendAhead(event.from, { type: 'PreVoteResponse', from, term",
    },
  ),
  bug('question-before-durable', 'The request names a term and a log that a crash can undo.', {
    path: preVote,
    from: 'effects.send(voter, {',
    to: 'effects.sendAhead(voter, {',
  }),
];

const ofLogs: readonly KnownBug[] = [
  bug('half-commits', 'The other half can elect a leader that lacks the entry.', {
    path: 'spec/rules/quorum.ts',
    from: 'return numbers[majority(voters) - 1] ?? 0;',
    to: 'return numbers[Math.ceil(voters.length / 2) - 1] ?? 0;',
  }),
  bug('entries-without-what-comes-before', 'The follower cannot compare the logs, and accepts the entries.', {
    path: 'spec/rules/progress/sending.ts',
    from: 'return requestAfter(follower, leader, (follower.nextIndex - 1) as LogIndex, entries);',
    to: `const isLost = entries.length > 0 && follower.nextIndex % 8 === 0;
  return requestAfter(follower, leader, (isLost ? 0 : follower.nextIndex - 1) as LogIndex, entries);`,
  }),
  bug('commits-without-quorum', 'The leader counts copies that do not exist.', {
    path: 'spec/rules/commitment.ts',
    from: 'voter === state.id ? state.durableIndex : (state.followers.get(voter)?.matchIndex ?? (0 as LogIndex))',
    to: 'voter === null ? state.durableIndex : ((state.logStart.index + state.log.length) as LogIndex)',
  }),
  bug('leader-never-backs-off', 'A follower whose log differs never catches up.', {
    path: 'spec/rules/progress/answers.ts',
    from: 'return follower.matchIndex < event.prevLogIndex && event.prevLogIndex < follower.nextIndex;',
    to: 'return follower.matchIndex < 0;',
  }),
  bug('transport-alters-terms', 'Entries of earlier leaders arrive with the term of the message.', {
    path: messages,
    from: '  encode(message: PeerMessage): MessageInTransit {\n',
    to: `  encode(message: PeerMessage): MessageInTransit {
    if (message.type === 'AppendEntriesRequest')
      message = { ...message, entries: message.entries.map((entry) => ({ ...entry, term: message.term })) };
`,
  }),
  bug('codec-alters-a-bit', 'The last byte of each message is wrong.', {
    path: messages,
    from: 'return this.#writer.bytes().slice();',
    to: 'return this.#writer.bytes().map((byte, place, { length }) => (place === length - 1 ? byte ^ 1 : byte));',
  }),
];

const ofMembers: readonly KnownBug[] = [
  bug(
    'single-server-changes-too-early',
    'The bug of the first edition of the thesis: see spec/variants.',
    {
      path: 'spec/rules/reconfiguration.ts',
      from: 'sameVoters(configuration, next) ? next',
      to: `[...next.voters, ...configuration.voters].filter(
      (id) => !next.voters.includes(id) || !configuration.voters.includes(id),
    ).length <= 1 ? next`,
    },
    {
      path: 'spec/machines/leader.ts',
      from: "      { guard: not('ownTermIsCommitted'), actions: 'refuseEarlyChange' },\n",
      to: '',
    },
  ),
  bug(
    'caught-up-by-snapshot-unseen',
    'A learner that has received a snapshot is never promoted.',
    {
      path: 'spec/rules/progress/send-snapshot.ts',
      from: '  advanceMatchIndex(follower, event.lastIncludedIndex);\n',
      to: `  advanceMatchIndex(follower, event.lastIncludedIndex);
  Object.assign(follower, { hasSnapshot: true });
`,
    },
    {
      path: 'spec/rules/progress/answers.ts',
      from: 'const hasAnswered = leader.recentlyActive.has(follower.id);',
      to: "const hasAnswered = leader.recentlyActive.has(follower.id) && !('hasSnapshot' in follower);",
    },
  ),
];

const ofDisks: readonly KnownBug[] = [
  bug('entries-not-persisted', 'A write with several entries loses them.', {
    path: disk,
    from: 'for (const order of entries) this.#underWay',
    to: 'if (entries.length <= 1) for (const order of entries) this.#underWay',
  }),
  confirmsEarly('acknowledges-before-durable', 'As B41, caused by the disk.', 'batch !== null'),
  confirmsEarly('vote-without-sync', 'As B103, caused by the disk.', 'batch.entries.length === 0'),
  confirmsEarly('entries-without-sync', 'As B103, caused by the disk.', 'batch.termAndVote === null'),
  bug('emptied-disk', 'The server lost its disk, but keeps its id and its membership.', {
    path: disk,
    from: '    this.#held.settle(this.snapshot);\n',
    to: '    this.#hold({ currentTerm: 0 as Term, votedFor: null, snapshot: null, log: [] });\n',
  }),
  bug('lost-disk-trusted', 'Servers take part although their disk was lost or replaced by an older copy.', {
    path: 'tools/verification/simulate/simulated-server.ts',
    from: '    if (loss === null) return true;\n',
    to: '    if (loss !== undefined) return true;\n',
  }),
];

const ofSnapshots: readonly KnownBug[] = [
  bug('snapshot-omits-a-key', 'A server that starts from the snapshot differs from the others.', {
    path: 'runtime/store/snapshot-source.ts',
    from: '      yield record;\n',
    to: "      if (record.key !== 'k0') yield record;\n",
  }),
  bug('snapshot-acknowledged-before-durable', 'After a crash, the follower lacks entries that count.', {
    path: 'spec/rules/install-snapshot.ts',
    from: '  if (isWhole(incomingSnapshot)) effects.saveSnapshot(mark);\n  else',
    to: `  if (isWhole(incomingSnapshot)) effects.saveSnapshot(mark);
  if (isWhole(incomingSnapshot)) reportSnapshotInstalled(state, event, effects);
  else`,
  }),
  bug('log-purged-before-snapshot-is-durable', 'After a crash, the entries are on no disk.', {
    path: 'spec/rules/compaction.ts',
    from: '  effects.takeSnapshot(mark);\n',
    to: `  effects.takeSnapshot(mark);
  effects.saveLogStart({ index: lastApplied, term: mark.lastIncludedTerm }, true);
`,
  }),
  bug(
    'snapshot-without-sync',
    'As B103: the snapshot was renamed, but its directory was not synced. A crash loses both it and the log.',
    {
      path: disk,
      from: '  #whole: WholeSnapshot | null = null;\n',
      to: '  #whole: WholeSnapshot | null = null;\n  #previous: WholeSnapshot | null = null;\n',
    },
    {
      path: disk,
      from: '    if (succeeded) this.#whole = this.#committing;\n',
      to: '    if (succeeded) [this.#previous, this.#whole] = [this.#whole, this.#committing];\n',
    },
    {
      path: disk,
      from: '    this.#held.settle(this.snapshot);\n',
      to: '    this.#whole = this.#previous;\n',
    },
  ),
];

/** @thesis §6.3 */
const ofSessions: readonly KnownBug[] = [
  bug('sessions-left-out-of-snapshot', 'A server that starts from a snapshot has no sessions.', {
    path: sessions,
    from: 'new SessionSource(this.table.encode(), source)',
    to: 'new SessionSource(new SessionTable(this.maxSessions).encode(), source)',
  }),
  bug('duplicate-call-applied-again', 'A call that is repeated takes effect twice.', {
    path: sessions,
    from: 'this.table.isNew(command))',
    to: "(this.table.isNew(command) || this.table.repeat(command).status === 'done'))",
  }),
  bug('call-of-expired-session-applied', 'The call may have taken effect before the session expired.', {
    path: sessions,
    from: 'this.table.isNew(command))',
    to: "(this.table.isNew(command) || this.table.repeat(command).status === 'expired'))",
  }),
];

/** Bugs in store leases, request limits and locks. */
const ofOwners: readonly KnownBug[] = [
  bug('lease-renewed-without-majority', 'The next leader may end the lease early.', {
    path: expiry,
    from: '    await node.read(ANY_READ);\n',
    to: '',
  }),
  bug('lease-ignores-clock-drift', 'A leader with a fast clock does not wait longer.', {
    path: expiry,
    from: 'const DRIFT_MS_PER_SECOND = 50;',
    to: 'const DRIFT_MS_PER_SECOND = 0;',
  }),
  bug('lease-never-expires', 'No server ends the lease of a client that has stopped.', {
    path: expiry,
    from: '    if (this.#isRevoking) return;\n',
    to: '    if (!this.#isRevoking) return;\n',
  }),
  bug('request-of-any-size', 'A command beyond the documented limit enters the log.', {
    path: 'runtime/raft/requests/request-limits.ts',
    from: 'bytes > maxRequestBytes',
    to: 'false',
  }),
  bug('shared-lock-beside-exclusive', 'A reader sees the unfinished work of a writer.', {
    path: 'spec/rules/locks.ts',
    from: "one === 'exclusive' || other === 'exclusive'",
    to: "one === 'exclusive'",
  }),
  bug('lock-trusted-after-pause', 'Another process may have the lock meanwhile.', {
    path: 'tools/verification/simulate/lock-clients.ts',
    from: 'this.#locks.get(server)?.isHeld() === true',
    to: 'this.#locks.get(server)?.signal.aborted === false',
  }),
];

export const unlistedBugs: readonly KnownBug[] = [
  ...ofElections,
  ...ofLogs,
  ...ofMembers,
  ...ofDisks,
  ...ofSnapshots,
  ...ofSessions,
  ...ofOwners,
];
