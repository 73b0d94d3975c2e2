/** B85 to B98: responses to clients. */

import type { KnownBug } from './known-bug.ts';

const reads = 'spec/rules/reads.ts';
const leader = 'spec/machines/leader.ts';

export const clientBugs: readonly KnownBug[] = [
  {
    id: 'B85',
    name: 'a read is answered before the leader has committed an entry of its term',
    why: 'The leader does not know yet which entries earlier leaders have committed.',
    path: reads,
    from: 'Math.max(state.commitIndex, noopIndex) as LogIndex',
    to: 'Math.min(state.commitIndex, noopIndex + state.commitIndex) as LogIndex',
  },
  {
    id: 'B87',
    name: 'a leader answers reads without confirming its leadership',
    why: 'Another leader may have committed newer entries.',
    path: reads,
    from: '    if (read.round > confirmed && !leaseCovers(state, read, confirmed)) break;\n',
    to: '    if (read.round > confirmed + 1 && !leaseCovers(state, read, confirmed)) break;\n',
  },
  {
    id: 'B95',
    name: 'a leader that steps down drops its reads without an answer',
    why: 'The client waits for ever.',
    path: leader,
    from: "'refuseReads', 'resetLeaderState'",
    to: "'resetLeaderState'",
  },
  {
    id: 'B98',
    injectAs: 'proposals-outlive-leadership',
    name: 'a leader that steps down drops its proposals without an answer',
    why: 'The client waits for ever.',
    path: leader,
    from: "'announceFinalCommit', 'abandonProposals', 'abandonChange',",
    to: "'announceFinalCommit', 'abandonChange',",
  },
];
