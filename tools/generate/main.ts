/** `npm run generate`: brings generated/ up to date with spec/. */

import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { reportFailure } from '../lib/script-command.ts';
import { type GenerateSettings, generateCommand, readCommandLine } from './command-line.ts';
import type { Emitter } from './generate.ts';
import { RunCache } from './run-cache.ts';
import { run } from './update-generated.ts';
import { generateOnChange } from './watch.ts';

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
if (settings?.isWatch) {
  const flags = { check: settings.isCheck, stately: settings.isStately };
  await generateOnChange(root, [...process.execArgv, fileURLToPath(import.meta.url)], flags);
} else if (settings !== null) {
  const { isCheck, isStately } = settings;
  const emitters = isStately ? [emitStandardFiles, emitStately] : [emitStandardFiles];
  // Bypass the cache for --stately, because it does not track the files in dist/stately.
  const cache = isStately ? undefined : new RunCache(root);
  process.exitCode = await run({ root, isCheck, emitters, print: console.log, cache });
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
