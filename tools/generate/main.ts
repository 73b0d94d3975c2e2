/** `npm run generate`: brings generated/ up to date with spec/. */

import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { reportFailure } from '../lib/script-command.ts';
import { type GenerateSettings, generateCommand, readCommandLine } from './command-line.ts';
import type { Emitter } from './generate.ts';
import { RunCache } from './run-cache.ts';
import { type Run, run } from './update-generated.ts';
import { watchSpec } from './watch.ts';

// The generator runs much code, each part briefly, and keeps most of what it allocates. So V8 gets less to
// optimize, and collects less often.
setFlagsFromString('--max-inlined-bytecode-size-cumulative=200 --semi-space-growth-factor=32');

const root = fileURLToPath(new URL('../..', import.meta.url));
const command = generateCommand();

/** Null if the command line is invalid, or only asks for help. */
function settingsOrNull(): GenerateSettings | null {
  try {
    return readCommandLine(process.argv.slice(2), command);
  } catch (cause) {
    reportFailure(command, cause);
    // Invalid flags and a refused specification have the same exit code.
    if (process.exitCode !== undefined) process.exitCode = 1;
    return null;
  }
}

const settings = settingsOrNull();
if (settings !== null) {
  const { isCheck, isStately, isWatch } = settings;
  const emitters = isStately ? [emitStandardFiles, emitStately] : [emitStandardFiles];
  const options = { root, isCheck, emitters, print: console.log };
  if (isWatch) await runOnChange(options);
  // Bypass the cache for --stately, because it does not track the files in dist/stately.
  else process.exitCode = await run({ ...options, cache: isStately ? undefined : new RunCache(root) });
}

/**
 * Runs the generator after each save, in this process, because loading it takes longer than a later run. It
 * uses no RunCache, whose key covers the tools on disk: they may differ by then from those that run here.
 */
async function runOnChange(options: Run): Promise<void> {
  console.log('Watching spec/. Press Ctrl+C to stop.');
  const { ReloadedSource } = await import('./reloaded-source.ts');
  // This hook comes last, because it would scan the 9 MB of the compiler.
  const { register } = await import('tsx/cjs/api');
  register();
  await watchSpec(join(root, 'spec'), () => run({ ...options, Source: ReloadedSource })).ended;
}

/** The emitters are imported on demand, because a cached run does not need them. */
async function emitStandardFiles(...[source, charts]: Parameters<Emitter>): ReturnType<Emitter> {
  const { emitters } = await import('./emitters.ts');
  return (await Promise.all(emitters.map((emit) => emit(source, charts)))).flat();
}

async function emitStately(...[, charts]: Parameters<Emitter>): ReturnType<Emitter> {
  const { statelyChartOf, writeStately } = await import('./emit-stately.ts');
  // In a project made from Raft, `root` is a hidden folder, whose spec/ links to the project's.
  writeStately(join(realpathSync(join(root, 'spec')), '../dist/stately'), charts.map(statelyChartOf));
  return [];
}
