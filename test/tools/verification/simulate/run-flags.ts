import { runTask, type SeedResult } from '../../../../tools/verification/simulate/batch.ts';
import { readCommandLine } from '../../../../tools/verification/simulate/command-line.ts';

/** Runs `npm run simulate -- --runs 1 FLAGS` in this process. */
export function runFlags(flags: string): Promise<SeedResult> {
  const settings = readCommandLine(flags.split(' '));
  return runTask(settings, settings);
}
