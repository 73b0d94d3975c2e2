// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';
import { admissionBranches } from './admission-branches.ts';
import { applicantBranches } from './applicant-branches.ts';
import { forcingBranches } from './forcing-branches.ts';
import { memberBranches } from './member-branches.ts';
import { startingBranches } from './starting-branches.ts';

/** Every branch of the chart: its number is its position. StepEffects.took() names it. */
export const branches: readonly Branch[] = [
  ...admissionBranches,
  ...startingBranches,
  ...applicantBranches,
  ...memberBranches,
  ...forcingBranches,
].map((branch, number) => ({ number, ...branch }));
