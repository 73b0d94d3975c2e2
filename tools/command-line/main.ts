#!/usr/bin/env node
/** The entry point of `raftchart`. The server commands are in runtime/server/, the others in tools/. */

import { fileURLToPath } from 'node:url';
import { reportFailure } from '../../runtime/server/command-line/command-errors.ts';
import { loadForCommand } from '../../runtime/server/command-line/load-command.ts';
import { currentBundle } from './command-bundle.ts';
import { withImpliedCommand } from './implied-command.ts';

const words = withImpliedCommand(process.argv.slice(2));
// A bundle has no source map, so `node --enable-source-maps` runs the separate modules.
const bundle = process.sourceMapsEnabled ? null : currentBundle(words[0] ?? '', import.meta.url);
const load = (): Promise<typeof import('./run.ts')> =>
  bundle === null ? import('./run.ts') : import(bundle);
const { runAndExit } = await loadForCommand(load).catch((thrown: unknown) =>
  process.exit(reportFailure(thrown)),
);
await runAndExit({ entryPoint: fileURLToPath(import.meta.url), words });
