/** Errors of the command line: a message for a person and an exit code for a script. */

import { RaftError } from '../../raft/errors.ts';
import { isError } from '../../raft/value-kinds.ts';

/** EX_SOFTWARE of sysexits.h: a bug of this program, not a mistake of its user. */
export const EXIT_BUG = 70;
/** The command line is invalid. */
export const EXIT_USAGE = 2;
/** The command line is valid, but the command cannot be executed. */
export const EXIT_REFUSED = 1;
/** The server was removed from its cluster. A service manager should not start it again. */
export const EXIT_REMOVED = 3;

/** The message says what failed, why, and what to do next. */
export class CommandRefusedError extends RaftError {
  override readonly name = 'CommandRefusedError';
}

/** The server stops because it is no longer a member. */
export class ServerRemovedError extends RaftError {
  override readonly name = 'ServerRemovedError';
}

/** Prints a message for people. The prefix tells it from the JSON lines of the log. */
export function say(text: string): void {
  // Without a listener, a closed pipe or terminal would end the program.
  if (process.stderr.listenerCount('error') === 0) process.stderr.on('error', () => {});
  process.stderr.write(`raftchart: ${text}\n`);
}

/**
 * Prints the reason for ending the program and returns the exit code. A stack trace is printed only for bugs.
 */
export function reportFailure(thrown: unknown): number {
  if (thrown instanceof RaftError) {
    say(thrown.message);
    return thrown instanceof ServerRemovedError ? EXIT_REMOVED : EXIT_REFUSED;
  }
  const stack = isError(thrown) ? (thrown.stack ?? thrown.message) : String(thrown);
  say(`This is a bug in raftchart, please report it: ${stack}`);
  return EXIT_BUG;
}

/** Ends the program with an error message after any uncaught exception. */
export function exitOnBugs(): void {
  const exit = (thrown: unknown) => {
    reportFailure(thrown);
    process.exit(EXIT_BUG);
  };
  process.on('uncaughtException', exit);
  process.on('unhandledRejection', exit);
}
