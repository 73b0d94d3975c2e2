/** `raftchart start` in a project created with `--from raft`: runs a cluster with the project's spec. */

import { build } from 'esbuild';
import { prepareTools, refreshGenerated, runProgram } from './raft-tools.ts';

/**
 * Where the bundle is written. It must be the same path as in the repository, because the binary locates the
 * inspector relative to itself.
 */
const PROGRAM = 'dist/tools/command-line/main.js';

/** Resolves with the exit code when the cluster has stopped. */
export async function startOwnRaft(project: string, args: readonly string[]): Promise<number> {
  const folder = prepareTools(project);
  if (!(await refreshGenerated(folder))) return 1;
  await build({
    absWorkingDir: folder,
    entryPoints: ['tools/command-line/main.ts'],
    outfile: PROGRAM,
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
    logLevel: 'warning',
  });
  return runProgram(project, [`.raftchart/${PROGRAM}`, 'start', ...args]);
}
