/** One table of all transitions that the search can take, in all charts. */

import { branches as admissionBranches } from '../../../generated/admission/branches.ts';
import type { Branch } from '../../../generated/branch.ts';
import { branches as lockBranches } from '../../../generated/lock-request/branches.ts';
import { branches as migrationBranches } from '../../../generated/migration/branches.ts';
import { allBranches } from '../../lib/chart/all-branches.ts';

/** Each has a checker of its own. The server's chart includes that of a follower's progress. */
export const allCharts = ['server', 'lock request', 'migration', 'admission'] as const;
export type ChartName = (typeof allCharts)[number];

const named = (chart: ChartName, branches: readonly Branch[]) =>
  branches.map((branch) => ({ ...branch, state: `${chart}:${branch.state}` }));

export const searchedBranches: readonly Branch[] = [
  ...allBranches,
  ...named('lock request', lockBranches),
  ...named('migration', migrationBranches),
  ...named('admission', admissionBranches),
].map((branch, number) => ({ ...branch, number }));

/** These convert a transition's number in its chart to its number in `searchedBranches`. */
export const numberOfLockBranch = (branch: number) => allBranches.length + branch;
export const numberOfMigrationBranch = (branch: number) => numberOfLockBranch(lockBranches.length) + branch;
export const numberOfAdmissionBranch = (branch: number) =>
  numberOfMigrationBranch(migrationBranches.length) + branch;

export const chartOf = ({ state }: Pick<Branch, 'state'>): ChartName =>
  allCharts.find((chart) => state.startsWith(`${chart}:`)) ?? 'server';

/** For example `follower.silent, AppendEntriesRequest, if termIsCurrent`. */
export const nameOfBranch = (branch: Branch) =>
  `${eventOfBranch(branch)}${branch.guard === null ? '' : `, if ${branch.guard}`}`;

export const eventOfBranch = ({ state, on }: Branch) => `${state === '' ? 'any state' : state}, ${on}`;
