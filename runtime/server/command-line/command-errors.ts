/** Command-line errors and their exit codes. */

import { RaftError } from '../../base/errors.ts';
import { isError } from '../../base/value-kinds.ts';
import { visibleLines } from '../../base/visible-text.ts';

/** EX_SOFTWARE from sysexits.h: a bug in raftchart rather than a usage error. */
export const EXIT_BUG = 70;
/** The command line is invalid. */
export const EXIT_USAGE = 2;
/** The command line is valid, but the command cannot be executed. */
export const EXIT_REFUSED = 1;
/** The server was removed from its cluster. A service manager should not start it again. */
export const EXIT_REMOVED = 3;

/** A `raftchart` command cannot be executed. The message says what failed, why, and what to do next. */
export class CommandLineError extends RaftError {
  /** @internal */
  static override readonly hasLines = true;
  /** Error names are frozen, because logs and stack traces show them. */
  override readonly name = 'CommandRefusedError';
}

/** The server stops because it is no longer a member. */
export class ServerRemovedError extends RaftError {
  override readonly name = 'ServerRemovedError';
}

/** Prints a human-readable message. The prefix distinguishes it from the JSON log lines. */
export function say(text: string): void {
  // Without a listener, a closed pipe or terminal would crash the process.
  if (process.stderr.listenerCount('error') === 0) process.stderr.on('error', () => {});
  process.stderr.write(`raftchart: ${visibleLines(text)}\n`);
}

/** Prints the error and returns the exit code. Only bugs get a stack trace. */
export function reportFailure(thrown: unknown): number {
  if (thrown instanceof RaftError) {
    say(thrown.message);
    return thrown instanceof ServerRemovedError ? EXIT_REMOVED : EXIT_REFUSED;
  }
  const stack = isError(thrown) ? (thrown.stack ?? thrown.message) : String(thrown);
  say(`This is a bug in raftchart, please report it: ${stack}`);
  return EXIT_BUG;
}

/** Exits with an error message on any uncaught exception. */
export function exitOnBugs(): void {
  const exit = (thrown: unknown) => {
    reportFailure(thrown);
    process.exit(EXIT_BUG);
  };
  process.on('uncaughtException', exit);
  process.on('unhandledRejection', exit);
}
