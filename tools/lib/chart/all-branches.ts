/** One table of all transitions: those of the server's chart, and then those of the follower's chart. */

import type { Branch } from '../../../generated/branch.ts';
import { branches as followerBranches } from '../../../generated/follower-progress/branches.ts';
import { branches as serverBranches } from '../../../generated/server/branches.ts';

export const allBranches: readonly Branch[] = [
  ...serverBranches,
  ...followerBranches.map((branch) => ({
    ...branch,
    number: numberInAll(branch.number),
    state: `follower:${branch.state}`,
  })),
];

/** Converts a transition's number in the follower's chart to its number in `allBranches`. */
export function numberInAll(followerBranch: number): number {
  return serverBranches.length + followerBranch;
}
