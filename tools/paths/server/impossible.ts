/**
 * The unreachable transitions and guard outcomes of a server, with reasons. The tests fail if one is reached.
 */

import type { Impossible } from '../branch-coverage.ts';

/** Transitions that no events lead to. */
export const impossibleTransitions: readonly Impossible[] = [];

const rolesHandleCurrentTerm =
  'every role has its own branch for the current term, and the preceding branch handles newer terms';

/** Conditions that are never decisive. They stay in the chart because they make it easier to read. */
export const impossibleDecisions: readonly Impossible[] = [
  {
    title: 'termIsOlder fails and decides server RequestVoteRequest [termIsOlder]',
    reason: rolesHandleCurrentTerm,
  },
  {
    title: 'termIsOlder fails and decides server AppendEntriesRequest [termIsOlder]',
    reason: rolesHandleCurrentTerm,
  },
  {
    title: 'termIsOlder fails and decides server InstallSnapshotRequest [termIsOlder]',
    reason: rolesHandleCurrentTerm,
  },
  {
    title: 'oldLeaseMayBeInForce holds and decides server always [oldLeaseMayBeInForce]',
    reason: 'it holds only at boot, where transitions are observed but guards are not',
  },
];
