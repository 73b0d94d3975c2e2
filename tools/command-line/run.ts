/** Runs a command as the whole process. It is also the entry point of the bundles of commands. */

import { exitOnBugs, reportFailure } from '../../runtime/server/command-line/command-errors.ts';
import { type Invocation, runCommandLine } from './program.ts';

export async function runAndExit(invocation: Invocation): Promise<void> {
  exitOnBugs();
  const exitCode = await runCommandLine(invocation).catch(reportFailure);
  // Exits even if a timer or socket is still open, but only after all output was written.
  process.stdout.write('', () => process.exit(exitCode));
}
