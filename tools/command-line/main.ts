#!/usr/bin/env node
/** The entry point of `raftchart`. The server commands are in runtime/server/, the others in tools/. */

import { fileURLToPath } from 'node:url';
import { exitOnBugs, reportFailure } from '../../runtime/server/command-line/command-errors.ts';
import { runCommandLine } from './program.ts';

exitOnBugs();
const entryPoint = fileURLToPath(import.meta.url);
const exitCode = await runCommandLine({ entryPoint, words: process.argv.slice(2) }).catch(reportFailure);
// Exits even if a timer or socket is still open, but only after all output was written.
process.stdout.write('', () => process.exit(exitCode));
