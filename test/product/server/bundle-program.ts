/**
 * Bundles `raftchart` before the tests of real processes. Servers then start in a third of the time, and the
 * tests start hundreds. test/product/command-line/log-output.system.test.ts and the run with mixed faults in
 * test/tools/verification/torture/torture.system.test.ts start servers from the separate files, which are
 * shipped.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type BuildOptions, build } from 'esbuild';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import {
  memberFlags,
  membersFrom,
  serverNames,
  toArguments,
} from '../../../runtime/server/command-line/start/members.ts';
import { ServerProcess } from '../../../runtime/server/command-line/start/server-process.ts';
import { PROGRAM } from './server-process.ts';

const folder = join(PROGRAM, '..');
const programPath = join(folder, 'program.js');

const options: BuildOptions = { bundle: true, platform: 'node', format: 'cjs', logLevel: 'warning' };
const asText = (values: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, JSON.stringify(value)]));

/** Each vitest project that starts servers runs this file, all in the same process. */
const shared = globalThis as { bundledProgram?: Promise<void> };

export function setup(): Promise<void> {
  shared.bundledProgram ??= bundleProgram();
  return shared.bundledProgram;
}

async function bundleProgram(): Promise<void> {
  await build({
    ...options,
    entryPoints: [join(import.meta.dirname, 'bundled-main.ts')],
    outfile: programPath,
    define: asText({
      'import.meta.url': pathToFileURL(programPath).href,
      'import.meta.dirname': folder,
    }),
    banner: { js: '((require) => {' },
    footer: { js: '})' },
  });
  await build({
    ...options,
    entryPoints: [join(import.meta.dirname, 'run-program.ts')],
    outfile: PROGRAM,
    define: asText({ programPath }),
  });
  // The second set of flags is the torture test's.
  await Promise.all([[], ['--expose-gc']].map(recordCodeCache));
}

/** Starts a server, so that the code cache contains the functions that servers need. */
async function recordCodeCache(execArgv: string[]): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'raftchart-bundle-'));
  const members = membersFrom(await freePortRun(2), serverNames(1));
  const flags = members.flatMap((member) => toArguments(memberFlags(member, members, directory)));
  const server: ServerProcess = new ServerProcess({
    entryPoint: PROGRAM,
    flags,
    logPath: join(directory, 'log'),
    execArgv,
    env: { RECORD_CODE_CACHE: 'true' },
    onReport: ({ kind }) => kind === 'leader' && server.signal('SIGTERM'),
  });
  const { code } = await server.ended;
  if (code !== 0) throw new Error(`The bundled server ended with code ${code}:\n${server.output}`);
  rmSync(directory, { recursive: true });
}
