// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';
import { activatingBranches } from './activating-branches.ts';
import { cancellingBranches } from './cancelling-branches.ts';
import { cleaningUpBranches } from './cleaning-up-branches.ts';
import { migrationBranches } from './migration-branches.ts';
import { preparingBranches } from './preparing-branches.ts';
import { recordingBranches } from './recording-branches.ts';
import { sealingBranches } from './sealing-branches.ts';

/** Every branch of the chart: its number is its position. StepEffects.took() names it. */
export const branches: readonly Branch[] = [
  ...migrationBranches,
  ...preparingBranches,
  ...cancellingBranches,
  ...sealingBranches,
  ...activatingBranches,
  ...cleaningUpBranches,
  ...recordingBranches,
].map((branch, number) => ({ number, ...branch }));
