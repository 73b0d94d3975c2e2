/**
 * Further bugs of the protocol, and faults of the simulated disks, network and applications. Only the
 * simulator runs them.
 */

import type { KnownBug, Replacement } from './known-bug.ts';

const disk = 'tools/verification/simulate/simulated-disk.ts';
const storage = 'tools/verification/simulate/simulated-storage.ts';
const messages = 'tools/verification/simulate/encoded-messages.ts';
const elections = 'spec/rules/elections.ts';
const preVote = 'spec/rules/pre-vote.ts';
const sessions = 'runtime/raft/sessions/session-machine.ts';
const expiry = 'runtime/server/backend/lease-expiry.ts';

/** The storage acknowledges a write at once if `condition` holds, but persists it only with the next. */
function confirmsEarly(condition: string): Replacement {
  const from = '    const failure = this.#disk.takeFailure();\n';
  return { path: storage, from, to: `    if (${condition}) return;\n${from}` };
}

const ofElections: readonly KnownBug[] = [
  {
    id: 'vote-before-durable',
    name: 'a vote is sent before it is durable',
    why: 'After a crash, the server can vote again in the same term.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    path: elections,
    from: "effects.send(event.from, { type: 'RequestVoteResponse'",
    to: "effects.sendAhead(event.from, { type: 'RequestVoteResponse'",
  },
  {
    id: 'votes-twice',
    name: 'a server grants its vote to every candidate of its term',
    why: 'Two candidates can win the same term.',
    simulation: { mode: 'cluster', firstSeed: 4 },
    changes: [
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
    ],
  },
  {
    id: 'pre-vote-adopts-term',
    name: 'a server adopts the term of a pre-vote that it grants',
    why: 'A pre-vote must not change the state of the voter.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    path: preVote,
    from: "  effects.send(event.from, { type: 'PreVoteResponse', from: state.id",
    to: `  state.currentTerm = event.term;
  state.votedFor = null;
  effects.saveTermAndVote(state.currentTerm, null);
  effects.send(event.from, { type: 'PreVoteResponse', from: state.id`,
  },
  {
    id: 'pre-votes-count-as-votes',
    name: 'a candidate counts its pre-votes as votes',
    why: 'A server grants pre-votes to several candidates.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    changes: [
      { path: elections, from: '  state.votesGranted = new Set();\n', to: '' },
      { path: elections, from: '  state.votesGranted.clear();\n', to: '' },
    ],
  },
  {
    id: 'voters-never-stand-again',
    name: 'a server that has voted for another one starts no election',
    why: 'In the end no server starts an election, so there is no leader.',
    simulation: { mode: 'cluster', firstSeed: 35 },
    path: 'spec/rules/reconfiguration.ts',
    from: 'mayBecomeCandidate({ id, configurations, commitIndex }: ServerState): boolean {\n',
    to: `mayBecomeCandidate({ id, configurations, commitIndex, votedFor }: ServerState): boolean {
  if (votedFor !== null && votedFor !== id) return false;
`,
  },
  {
    id: 'pre-vote-before-durable',
    name: 'a pre-vote response is sent before earlier writes are durable',
    why: 'The response names a term that a crash can undo.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    changes: [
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
    ],
  },
  {
    id: 'question-before-durable',
    name: 'pre-vote requests are sent before earlier writes are durable',
    why: 'The request names a term and a log that a crash can undo.',
    simulation: { mode: 'cluster', firstSeed: 8 },
    path: preVote,
    from: 'effects.send(voter, {',
    to: 'effects.sendAhead(voter, {',
  },
];

const ofLogs: readonly KnownBug[] = [
  {
    id: 'half-commits',
    name: 'half of the voters can commit an entry',
    why: 'The other half can elect a leader that lacks the entry.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: 'spec/rules/quorum.ts',
    from: 'return numbers[majority(voters) - 1] ?? 0;',
    to: 'return numbers[Math.ceil(voters.length / 2) - 1] ?? 0;',
  },
  {
    id: 'entries-without-what-comes-before',
    name: 'some requests with entries have a prevLogIndex of 0',
    why: 'The follower cannot compare the logs, and accepts the entries.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: 'spec/rules/progress/sending.ts',
    from: 'return requestAfter(follower, leader, (follower.nextIndex - 1) as LogIndex, entries);',
    to: `const isLost = entries.length > 0 && follower.nextIndex % 8 === 0;
  return requestAfter(follower, leader, (isLost ? 0 : follower.nextIndex - 1) as LogIndex, entries);`,
  },
  {
    id: 'commits-without-quorum',
    name: 'a leader assumes that every voter has its whole log',
    why: 'The leader counts copies that do not exist.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: 'spec/rules/commitment.ts',
    from: 'voter === state.id ? state.durableIndex : (state.followers.get(voter)?.matchIndex ?? (0 as LogIndex))',
    to: 'voter === null ? state.durableIndex : ((state.logStart.index + state.log.length) as LogIndex)',
  },
  {
    id: 'leader-never-backs-off',
    name: 'a leader ignores every rejection of its entries',
    why: 'A follower whose log differs never catches up.',
    simulation: { mode: 'cluster', firstSeed: 33 },
    path: 'spec/rules/progress/answers.ts',
    from: 'return follower.matchIndex < event.prevLogIndex && event.prevLogIndex < follower.nextIndex;',
    to: 'return follower.matchIndex < 0;',
  },
  {
    id: 'transport-alters-terms',
    name: 'the transport overwrites the terms of entries',
    why: 'Entries of earlier leaders arrive with the term of the message.',
    simulation: { mode: 'cluster', firstSeed: 4 },
    path: messages,
    from: '  encode(message: PeerMessage): MessageInTransit {\n',
    to: `  encode(message: PeerMessage): MessageInTransit {
    if (message.type === 'AppendEntriesRequest')
      message = { ...message, entries: message.entries.map((entry) => ({ ...entry, term: message.term })) };
`,
  },
  {
    id: 'codec-alters-a-bit',
    name: 'the codec flips a bit of each message',
    why: 'The last byte of each message is wrong.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    path: messages,
    from: 'return this.#writer.bytes().slice();',
    to: 'return this.#writer.bytes().map((byte, place, { length }) => (place === length - 1 ? byte ^ 1 : byte));',
  },
];

const ofMembers: readonly KnownBug[] = [
  {
    id: 'single-server-changes-too-early',
    name: 'a single voter is changed before the leader has committed an entry of its term',
    why: 'The bug of the first edition of the thesis: see spec/variants.',
    simulation: { mode: 'cluster', firstSeed: 9 },
    changes: [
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
    ],
  },
  {
    id: 'caught-up-by-snapshot-unseen',
    name: 'a learner that has installed a snapshot never counts as caught up',
    why: 'A learner that has received a snapshot is never promoted.',
    simulation: { mode: 'cluster', firstSeed: 190 },
    changes: [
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
    ],
  },
];

const ofDisks: readonly KnownBug[] = [
  {
    id: 'entries-not-persisted',
    name: 'the disk stores only writes of a single entry',
    why: 'A write with several entries loses them.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: disk,
    from: 'for (const order of entries) this.#underWay',
    to: 'if (entries.length <= 1) for (const order of entries) this.#underWay',
  },
  {
    id: 'acknowledges-before-durable',
    name: 'the disk acknowledges every write before it is durable',
    why: 'After a power failure a committed entry can be on fewer disks than a majority.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    ...confirmsEarly('batch !== null'),
  },
  {
    id: 'vote-without-sync',
    name: 'the disk does not sync a write without entries',
    why: 'After a crash, the server can vote again in the same term.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    ...confirmsEarly('batch.entries.length === 0'),
  },
  {
    id: 'entries-without-sync',
    name: 'the disk does not sync a write without term and vote',
    why: 'A crash loses entries that were acknowledged.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    ...confirmsEarly('batch.termAndVote === null'),
  },
  {
    id: 'emptied-disk',
    name: 'a crash empties the disk',
    why: 'The server lost its disk, but keeps its id and its membership.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: disk,
    from: '    this.#held.settle(this.snapshot);\n',
    to: '    this.#hold({ currentTerm: 0 as Term, votedFor: null, snapshot: null, log: [] });\n',
  },
  {
    id: 'lost-disk-trusted',
    name: 'a server whose disk has lost data is admitted',
    why: 'Servers take part although their disk was lost or replaced by an older copy.',
    simulation: { mode: 'cluster', firstSeed: 38 },
    path: 'tools/verification/simulate/simulated-server.ts',
    from: '    if (loss === null) return true;\n',
    to: '    if (loss !== undefined) return true;\n',
  },
];

const ofSnapshots: readonly KnownBug[] = [
  {
    id: 'snapshot-omits-a-key',
    name: 'a snapshot of the store omits one key',
    why: 'A server that starts from the snapshot differs from the others.',
    simulation: { mode: 'cluster', firstSeed: 5 },
    path: 'runtime/store/snapshot-source.ts',
    from: '      yield record;\n',
    to: "      if (record.key !== 'k0') yield record;\n",
  },
  {
    id: 'snapshot-acknowledged-before-durable',
    name: 'a follower acknowledges a snapshot before it is durable',
    why: 'After a crash, the follower lacks entries that count.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: 'spec/rules/install-snapshot.ts',
    from: '  if (isWhole(incomingSnapshot)) effects.saveSnapshot(mark);\n  else',
    to: `  if (isWhole(incomingSnapshot)) effects.saveSnapshot(mark);
  if (isWhole(incomingSnapshot)) reportSnapshotInstalled(state, event, effects);
  else`,
  },
  {
    id: 'log-purged-before-snapshot-is-durable',
    name: 'the log is compacted before the snapshot is durable',
    why: 'After a crash, the entries are on no disk.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: 'spec/rules/compaction.ts',
    from: '  effects.takeSnapshot(mark);\n',
    to: `  effects.takeSnapshot(mark);
  effects.saveLogStart({ index: lastApplied, term: mark.lastIncludedTerm }, true);
`,
  },
  {
    id: 'snapshot-without-sync',
    name: 'a snapshot is renamed, but its directory is not synced',
    why: 'A crash loses both the snapshot and the log.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    changes: [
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
    ],
  },
];

/** @thesis §6.3 */
const ofSessions: readonly KnownBug[] = [
  {
    id: 'sessions-left-out-of-snapshot',
    name: 'a snapshot omits the client sessions',
    why: 'A server that starts from a snapshot has no sessions.',
    simulation: { mode: 'cluster', firstSeed: 3 },
    path: sessions,
    from: 'new SessionSource(this.table.encode(), source)',
    to: 'new SessionSource(new SessionTable(this.maxSessions).encode(), source)',
  },
  {
    id: 'duplicate-call-applied-again',
    name: 'a session does not deduplicate a completed call',
    why: 'A call that is repeated takes effect twice.',
    simulation: { mode: 'cluster', firstSeed: 7 },
    path: sessions,
    from: 'this.table.isNew(command))',
    to: "(this.table.isNew(command) || this.table.repeat(command).status === 'done'))",
  },
  {
    id: 'call-of-expired-session-applied',
    name: 'a call of an expired session is applied',
    why: 'The call may have taken effect before the session expired.',
    simulation: { mode: 'cluster', firstSeed: 4 },
    path: sessions,
    from: 'this.table.isNew(command))',
    to: "(this.table.isNew(command) || this.table.repeat(command).status === 'expired'))",
  },
];

/** Bugs in store leases, request limits and locks. */
const ofOwners: readonly KnownBug[] = [
  {
    id: 'lease-renewed-without-majority',
    name: 'a leader renews a lease of the store without confirming its leadership',
    why: 'The next leader may end the lease early.',
    simulation: { mode: 'cluster', firstSeed: 280 },
    path: expiry,
    from: '    await node.read(ANY_READ);\n',
    to: '',
  },
  {
    id: 'lease-ignores-clock-drift',
    name: 'a lease of the store expires without a margin for clock drift',
    why: 'A leader with a fast clock does not wait longer.',
    simulation: { mode: 'cluster', firstSeed: 33 },
    path: expiry,
    from: 'const DRIFT_MS_PER_SECOND = 50;',
    to: 'const DRIFT_MS_PER_SECOND = 0;',
  },
  {
    id: 'lease-never-expires',
    name: 'expired leases of the store are not revoked',
    why: 'No server ends the lease of a client that has stopped.',
    simulation: { mode: 'cluster', firstSeed: 33 },
    path: expiry,
    from: '    if (this.#isRevoking) return;\n',
    to: '    if (!this.#isRevoking) return;\n',
  },
  {
    id: 'request-of-any-size',
    name: 'the size of a request is not checked',
    why: 'A command beyond the documented limit enters the log.',
    simulation: { mode: 'cluster', firstSeed: 53 },
    path: 'runtime/raft/requests/request-limits.ts',
    from: 'bytes > maxRequestBytes',
    to: 'false',
  },
  {
    id: 'shared-lock-beside-exclusive',
    name: 'a shared and an exclusive request hold a lock at the same time',
    why: 'A reader sees the unfinished work of a writer.',
    simulation: { mode: 'cluster', firstSeed: 88 },
    path: 'spec/rules/locks.ts',
    from: "one === 'exclusive' || other === 'exclusive'",
    to: "one === 'exclusive'",
  },
  {
    id: 'lock-trusted-after-pause',
    name: 'a client trusts its lock until its timer fires, even after a pause',
    why: 'Another process may have the lock meanwhile.',
    simulation: { mode: 'cluster', firstSeed: 88 },
    path: 'tools/verification/simulate/lock-clients.ts',
    from: 'this.#locks.get(server)?.isHeld() === true',
    to: 'this.#locks.get(server)?.signal.aborted === false',
  },
];

export const clusterBugs: readonly KnownBug[] = [
  ...ofElections,
  ...ofLogs,
  ...ofMembers,
  ...ofDisks,
  ...ofSnapshots,
  ...ofSessions,
  ...ofOwners,
];
