/** Bugs that let a leader rely on its lease after its followers have become free to vote. */

import type { KnownBug } from './known-bug.ts';

const leases = 'spec/rules/leases.ts';
const reads = 'spec/rules/reads.ts';
const follower = 'spec/machines/follower.ts';

export const leaseBugs: readonly KnownBug[] = [
  {
    id: 'lease-not-checked-on-read',
    name: 'the lease is not checked when a read arrives',
    why: 'A leader that was suspended answers reads after its lease has expired.',
    path: leases,
    from: 'confirmedRound === readRound && atMs - roundBeganMs < promisedLeaseMs(state, leaseLimits)',
    to: 'confirmedRound === readRound && promisedLeaseMs(state, leaseLimits) > 0',
  },
  {
    id: 'lease-counts-from-the-answer',
    name: 'a lease starts after its heartbeats were sent',
    why: 'The promise of a follower starts when it receives the heartbeat, not when the leader gets the response.',
    simulation: { mode: 'cluster', firstSeed: 20 },
    path: reads,
    from: '  const { token, count, atMs = null } = event;\n',
    to: `  const { token, count, atMs = null } = event;
  if (state.roundBeganMs !== null) state.roundBeganMs = atMs;
`,
  },
  {
    id: 'lease-without-drift-margin',
    name: 'a lease lasts a whole election timeout, without a margin for clock drift',
    why: 'With a fast clock, a follower is free to vote before the lease ends on a slow clock.',
    path: leases,
    from: '(minimumElectionTimeoutMs * (1 - clockDrift)) / (1 + clockDrift)',
    to: 'minimumElectionTimeoutMs * (clockDrift >= 0 ? 1 : 0)',
  },
  {
    id: 'restart-forgets-lease',
    name: 'a server votes immediately after its start',
    why: 'It has forgotten its promise, but the leader still relies on it.',
    path: 'spec/boot.ts',
    from: '    mayHaveGrantedLease: leaseLimits !== null && currentTerm > 0,',
    to: '    mayHaveGrantedLease: false,',
  },
  {
    id: 'lease-ignores-shorter-promise',
    name: "a lease lasts for the leader's own election timeout",
    why: 'A follower with a shorter one elects another leader meanwhile.',
    path: leases,
    from: 'promiseMs > 0 && promiseMs < shortestMs',
    to: 'promiseMs < 0 && promiseMs < shortestMs',
  },
  {
    id: 'restart-shortens-promise',
    name: 'a server that restarts with a shorter election timeout does not wait',
    why: 'The leader still relies on the longer promise.',
    path: leases,
    from: 'Math.max(0, last.minimumElectionTimeoutMs - withheldMs)',
    to: 'Math.min(0, last.minimumElectionTimeoutMs - withheldMs)',
  },
  {
    id: 'read-relies-on-yielding-promise',
    name: 'a leader serves lease reads although a voter lacks that option',
    why: 'That voter lets an operator replace the leader at any time.',
    path: leases,
    from: '  if (someVoterYields(state)) return false;',
    to: '  if (someVoterYields(state) && atMs < 0) return false;',
  },
  {
    id: 'operator-ends-binding-promise',
    name: "a server with lease reads votes in an operator's election",
    why: 'The candidate lacks that option, but the leader relies on this promise.',
    path: 'spec/rules/elections.ts',
    from: 'event.isByOperator === true && leasesBindOperators(state)',
    to: 'event.term < 0 && leasesBindOperators(state)',
  },
  {
    id: 'newer-term-ends-lease',
    name: 'a promise to a leader ends with its term',
    why: 'A delayed message with a newer term frees the vote for the next candidate.',
    path: follower,
    from: "        RequestVoteResponse: { guard: and(['leasesAreEnabled', 'termIsNewer']), actions: 'adoptTerm' },\n",
    to: '',
  },
  {
    id: 'refused-connection-ends-lease',
    name: 'a refused connection ends a promise',
    why: 'The leader may be alive behind a firewall, and rely on its lease.',
    path: 'spec/rules/takeover.ts',
    from: "(leaseWish !== 'no' || uptimeMs",
    to: "(leaseWish === 'unknown' || uptimeMs",
  },
  {
    id: 'chunk-asks-for-no-lease',
    name: 'a chunk of a snapshot says that its leader wants no lease',
    why: 'The leader counts the response for its lease, although the follower has promised nothing.',
    path: 'spec/rules/progress/send-snapshot.ts',
    from: 'leaseWish: leader.leaseWish,',
    to: "leaseWish: 'no',",
  },
  {
    id: 'restart-trusts-stale-lease-wish',
    name: 'a server that has just restarted believes that it owes no lease',
    why: 'The message that says so may be older than a promise that the server has forgotten.',
    path: 'spec/rules/takeover.ts',
    from: 'uptimeMs < leaseLimits.minimumElectionTimeoutMs',
    to: 'uptimeMs < 0',
  },
  {
    id: 'lease-outlives-a-transfer',
    name: 'a lease stays valid during a leadership transfer',
    why: 'Followers vote for the target of a transfer although they hear from the leader.',
    simulation: { mode: 'cluster', firstSeed: 20 },
    path: leases,
    from: '  state.leaseIsRevoked = state.leaseLimits !== null;',
    to: '  state.leaseIsRevoked = false;',
  },
];
