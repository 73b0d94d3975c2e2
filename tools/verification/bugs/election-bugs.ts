/** Bugs in votes, elections and pre-vote. */

import { type KnownBug, NEEDS_LASTING_FAULT, ONLY_DISRUPTS } from './known-bug.ts';

const elections = 'spec/rules/elections.ts';
const preVote = 'spec/rules/pre-vote.ts';
const restriction = 'spec/rules/election-restriction.ts';
const machine = 'spec/machines/server.machine.ts';
const follower = 'spec/machines/follower.ts';
const leader = 'spec/machines/leader.ts';

const savedVote = `    state.votedFor = event.candidateId;
    effects.saveTermAndVote(state.currentTerm, state.votedFor);
`;
const campaignSave =
  '  effects.saveTermAndVote(state.currentTerm, state.votedFor);\n}\n\n/** Asks all other voters';
const lastTerms = `  if (event.lastLogTerm !== ownTerm) return event.lastLogTerm > ownTerm;
  return event.lastLogIndex >= lastLogIndex(state);
`;
const hearingPreVote = `\
        PreVoteRequest: { actions: 'refusePreVote' },
`;
const hearingVote = `\
          { guard: and(['termIsNewer', not('mayDisruptLeader')]), actions: 'refuseVote' },
`;
const followerPreVote = `      { guard: and(['termIsNewer', 'logIsUpToDate']), actions: 'grantPreVote' },
`;
const grant = `  effects.send(event.from, { type: 'PreVoteResponse', from: state.id, term: event.term, voteGranted: true });
`;
const phantomContact = `    AppendEntriesResponse: [
      /** The response carries a newer term. @paper §5.1, Figure 2 */
      { guard: 'termIsNewer', target: '.follower', actions: 'adoptTerm' },
`;

export const electionBugs: readonly KnownBug[] = [
  {
    id: 'votes-not-persisted',
    name: 'a vote is granted that was not written',
    why: 'After a crash the server can vote again, for another candidate, in the same term.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    path: elections,
    from: savedVote,
    to: '    state.votedFor = event.candidateId;\n',
  },
  {
    id: 'campaign-before-durable',
    name: 'vote requests are sent before term and vote are durable',
    why: 'After a crash the candidate can vote for another server in a term in which it was a candidate.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    path: elections,
    from: 'effects.send(voter, {',
    to: 'effects.sendAhead(voter, {',
  },
  {
    id: 'vote-written-before-term',
    name: 'the vote is cleared on the disk before the term is increased',
    why: 'After a crash between the two writes the server can vote again in the old term.',
    simulation: { mode: 'cluster', firstSeed: 8 },
    needsSimulator: true,
    changes: [
      {
        path: 'runtime/raft/effects/ordered-effects.ts',
        from: '  #stopped = false;\n',
        to: '  #stopped = false;\n  #writtenTerm = 0 as Term;\n',
      },
      {
        path: 'runtime/raft/effects/ordered-effects.ts',
        from: '      return this.#storage.write(ordered.batch) ?? undefined;\n',
        to: `      const { batch } = ordered;
      const { termAndVote } = batch;
      const earlier = this.#writtenTerm;
      if (termAndVote === null || earlier === 0 || termAndVote.currentTerm === earlier) {
        if (termAndVote !== null) this.#writtenTerm = termAndVote.currentTerm;
        return this.#storage.write(batch) ?? undefined;
      }
      this.#writtenTerm = termAndVote.currentTerm;
      const first = { termAndVote: { ...termAndVote, currentTerm: earlier }, logStart: null, entries: [] };
      return Promise.resolve(this.#storage.write(first)).then(() => this.#storage.write(batch));
`,
      },
    ],
  },
  {
    id: 'candidate-forgets-its-vote',
    name: 'the vote is cleared without a newer term',
    why: 'A server that follows a leader of its own term forgets its vote in this term.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: 'spec/rules/append-entries.ts',
    from: '  state.leaderId = event.leaderId;\n',
    to: '  state.leaderId = event.leaderId;\n  state.votedFor = null;\n',
  },
  {
    id: 'repeated-vote-counts-again',
    name: 'votes are counted, not voters',
    why: 'A response that arrives twice counts twice.',
    simulation: { mode: 'cluster', firstSeed: 26 },
    changes: [
      {
        path: elections,
        from: 'state.votesGranted.add(event.from);',
        to: 'state.votesGranted.add((event.from + state.votesGranted.size) as typeof event.from);',
      },
      {
        path: 'spec/rules/quorum.ts',
        from: '  return count >= majority(voters);',
        to: '  return Math.max(count, servers.size) >= majority(voters);',
      },
    ],
  },
  {
    id: 'up-to-date-compares-separately',
    name: 'a log is up to date only if its last term and its last index are both as high',
    why: 'A shorter log with a newer last term is refused. With some logs no server can be elected.',
    simulation: { mode: 'cluster', firstSeed: 64 },
    path: restriction,
    from: lastTerms,
    to: '  return event.lastLogTerm >= ownTerm && event.lastLogIndex >= lastLogIndex(state);\n',
  },
  {
    id: 'up-to-date-if-longer-or-later',
    name: 'a log is up to date if its last term or its last index is as high',
    why: 'A longer log with an older last term wins, although committed entries can be missing.',
    simulation: { mode: 'cluster', firstSeed: 30 },
    path: restriction,
    from: lastTerms,
    to: '  return event.lastLogTerm >= ownTerm || event.lastLogIndex >= lastLogIndex(state);\n',
  },
  {
    id: 'no-up-to-date-check',
    name: 'every log is up to date',
    why: 'A server that lacks committed entries can be elected.',
    simulation: { mode: 'cluster', firstSeed: 15 },
    path: restriction,
    from: lastTerms,
    to: '  return ownTerm >= 0;\n',
  },
  {
    id: 'half-elects',
    name: 'half of the servers is a majority',
    why: 'With an even number of servers, each half can decide alone.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    path: 'spec/rules/quorum.ts',
    from: 'Math.floor(voters.length / 2) + 1',
    to: 'Math.ceil(voters.length / 2)',
  },
  {
    id: 'grants-pre-votes-under-leader',
    name: 'a server grants pre-votes although it hears from a leader',
    why: 'A server that returns can depose a leader that all others can reach.',
    simulation: { mode: 'cluster', firstSeed: 48 },
    hiddenFromSearch: ONLY_DISRUPTS,
    path: follower,
    from: hearingPreVote,
    to: '',
  },
  {
    id: 'votes-under-leader',
    name: 'a server adopts the terms of candidates although it hears from a leader',
    why: 'A removed server can depose a leader that all others can reach.',
    simulation: { mode: 'cluster', firstSeed: 10 },
    path: follower,
    from: hearingVote,
    to: '',
  },
  {
    id: 'equal-election-timeouts',
    name: 'all election timeouts are equal',
    why: 'Servers that start an election at the same time do so again and again, and split the votes.',
    hiddenFromSearch: 'The search chooses which timer fires first, and ignores durations.',
    path: 'spec/timers.ts',
    from: 'electionTimeoutMs * (1 + random())',
    to: 'electionTimeoutMs * (1 + 0 * random())',
  },
  {
    id: 'pre-vote-carries-own-term',
    name: 'a pre-vote is answered with the term of the voter',
    why: 'The sender ignores the response as stale, and never starts an election.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    path: preVote,
    from: 'term: event.term, voteGranted: true',
    to: 'term: state.currentTerm, voteGranted: true',
  },
  {
    id: 'pre-vote-uses-up-vote',
    name: 'a pre-vote uses up the vote',
    why: 'A pre-vote must not change the state of the voter.',
    path: preVote,
    from: grant,
    to: `${grant}  state.votedFor = event.candidateId;\n`,
  },
  {
    id: 'pre-vote-restarts-timer',
    name: 'a pre-vote restarts the election timer',
    why: 'A pre-vote must not change the state of the voter.',
    simulation: { mode: 'cluster', firstSeed: 1 },
    hiddenFromSearch: ONLY_DISRUPTS,
    path: follower,
    from: followerPreVote,
    to: followerPreVote.replace("actions: 'grant", "target: 'follower', reenter: true, actions: 'grant"),
  },
  {
    id: 'pre-candidate-keeps-leader',
    name: 'a pre-candidate still knows its old leader',
    why: 'It redirects clients to a leader that does not respond.',
    hiddenFromSearch: 'Clients are sent to a leader that does not respond. The search has no such clients.',
    path: preVote,
    from: '  state.leaderId = null;\n  state.votesGranted',
    to: '  state.votesGranted',
  },
  {
    id: 'pre-candidate-keeps-votes',
    name: 'a pre-candidate does not start the count with its own vote',
    why: 'It counts the votes of the previous round.',
    path: preVote,
    from: '  state.votesGranted = new Set([state.id]);\n',
    to: '',
  },
  {
    id: 'leads-without-majority',
    name: 'a leader without a majority does not step down',
    why: 'Its heartbeats keep the servers that it reaches from electing another leader.',
    simulation: { mode: 'cluster', firstSeed: 57 },
    hiddenFromSearch: NEEDS_LASTING_FAULT,
    path: leader,
    from: "guard: not('quorumIsActive'),",
    to: "guard: and([not('quorumIsActive'), 'ownDiskLags']),",
  },
  {
    id: 'newer-term-in-answer-overlooked',
    name: 'responses to AppendEntries are not checked for a newer term',
    why: 'A deposed leader does not step down, and counts rejections as support.',
    simulation: { mode: 'cluster', firstSeed: 6 },
    path: machine,
    from: phantomContact,
    to: '    AppendEntriesResponse: [\n',
  },
  {
    id: 'campaign-before-write',
    name: 'term and vote are written after the vote requests are sent',
    why: 'After a crash the candidate can vote for another server in the same term.',
    changes: [
      { path: elections, from: campaignSave, to: '}\n\n/** Asks all other voters' },
      {
        path: elections,
        from: `      isByOperator: cause === 'operator',
    });
  }
`,
        to: `      isByOperator: cause === 'operator',
    });
  }
  effects.saveTermAndVote(state.currentTerm, state.votedFor);
`,
      },
    ],
  },
];
