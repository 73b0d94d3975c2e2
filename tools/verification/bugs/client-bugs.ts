/** Bugs in responses to clients. */

import type { KnownBug } from './known-bug.ts';

const reads = 'spec/rules/reads.ts';
const leader = 'spec/machines/leader.ts';

export const clientBugs: readonly KnownBug[] = [
  {
    id: 'read-before-own-commit',
    name: 'a read is answered before the leader has committed an entry of its term',
    why: 'The leader does not know yet which entries earlier leaders have committed.',
    path: reads,
    from: 'Math.max(state.commitIndex, noopIndex) as LogIndex',
    to: 'Math.min(state.commitIndex, noopIndex + state.commitIndex) as LogIndex',
  },
  {
    id: 'read-without-quorum',
    name: 'a leader answers reads without confirming its leadership',
    why: 'Another leader may have committed newer entries.',
    path: reads,
    from: '    if (read.round > confirmed && !leaseCovers(state, read, confirmed)) break;\n',
    to: '    if (read.round > confirmed + 1 && !leaseCovers(state, read, confirmed)) break;\n',
  },
  {
    id: 'reads-outlive-leadership',
    name: 'a leader that steps down drops its reads without an answer',
    why: 'The client waits for ever.',
    path: leader,
    from: "'refuseReads', 'resetLeaderState'",
    to: "'resetLeaderState'",
  },
  {
    id: 'proposals-outlive-leadership',
    name: 'a leader that steps down drops its proposals without an answer',
    why: 'The client waits for ever.',
    simulation: { mode: 'cluster', firstSeed: 8 },
    path: leader,
    from: "'announceFinalCommit', 'abandonProposals', 'abandonChange',",
    to: "'announceFinalCommit', 'abandonChange',",
  },
];
