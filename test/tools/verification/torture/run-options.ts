/** The options that all runs in tests share. */

import type { RunOptions } from '../../../../tools/verification/torture/driver.ts';
import type { TortureOptions } from '../../../../tools/verification/torture/torture.ts';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { PROGRAM } from '../../../product/server/server-process.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

/** A run that is as short as its kind allows. */
export const shortRun = (): RunOptions => ({
  directory: newDirectory(),
  seed: 1,
  forMs: 0,
  printProgress: () => {},
});

export const serverRun = (schedule: TortureOptions['schedule']): TortureOptions => ({
  ...shortRun(),
  serverCount: 3,
  clientCount: 6,
  schedule,
  longTimeoutMs: HUNG_MS,
  minCalls: 100,
  memoryCheckMs: 0,
  injectedBug: null,
  traces: false,
  program: PROGRAM,
  signal: new AbortController().signal,
});
