/**
 * One table of all transitions that the search can take: those of the cluster's charts and of the lock
 * request chart.
 */

import type { Branch } from '../../../generated/branch.ts';
import { branches } from '../../../generated/lock-request/branches.ts';
import { allBranches } from '../../lib/chart/all-branches.ts';

export const searchedBranches: readonly Branch[] = [
  ...allBranches,
  ...branches.map((branch) => ({
    ...branch,
    number: numberOfLockBranch(branch.number),
    state: `lock request:${branch.state}`,
  })),
];

/** Converts a transition's number in the lock request chart to its number in `searchedBranches`. */
export function numberOfLockBranch(branch: number): number {
  return allBranches.length + branch;
}

export const isLockBranch = (number: number) => number >= allBranches.length;

/** For example `follower.silent, AppendEntriesRequest, if termIsCurrent`. */
export const nameOfBranch = (branch: Branch) =>
  `${eventOfBranch(branch)}${branch.guard === null ? '' : `, if ${branch.guard}`}`;

export const eventOfBranch = ({ state, on }: Branch) => `${state === '' ? 'any state' : state}, ${on}`;
