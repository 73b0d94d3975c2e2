#!/usr/bin/env node
/** The entry point of `raftchart`. The server commands are in runtime/server/, the others in tools/. */

import { fileURLToPath } from 'node:url';
import { reportFailure } from '../../runtime/server/command-line/command-errors.ts';
import { loadForCommand } from '../../runtime/server/command-line/load-command.ts';
import { withImpliedCommand } from './implied-command.ts';
import { currentServeBundle } from './serve-bundle.ts';

const words = withImpliedCommand(process.argv.slice(2));
// The bundle has no source map, so `node --enable-source-maps` runs the separate modules.
const bundle =
  words[0] === 'serve' && !process.sourceMapsEnabled ? currentServeBundle(import.meta.url) : null;
const load = (): Promise<typeof import('./run.ts')> =>
  bundle === null ? import('./run.ts') : import(bundle);
const { runAndExit } = await loadForCommand(load).catch((thrown: unknown) =>
  process.exit(reportFailure(thrown)),
);
await runAndExit({ entryPoint: fileURLToPath(import.meta.url), words });
