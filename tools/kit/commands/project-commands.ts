/** The commands for projects with their own charts. The `raftchart` binary delegates them to the kit. */

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Command, CommanderError } from 'commander';
import { CommandLineError, EXIT_USAGE, say } from '../../../runtime/server/command-line/command-errors.ts';
import { newCommand } from './new/new-command.ts';
import { isRaftCommand, runRaftTool } from './raft/raft-tools.ts';
import { startOwnRaft } from './raft/start-own-raft.ts';

export interface ProjectInvocation {
  /** The name of the command, and its arguments. */
  readonly words: readonly string[];
  /** The folder of the raftchart package, which is packed into new projects. */
  readonly raftchart: string;
  /** The project was created with `--from raft`. */
  readonly hasOwnRaft: boolean;
}

/** The command itself failed, so there is no verdict. */
const EXIT_FAILED = 2;

/** Resolves with the exit code. */
export async function runProjectCommand({
  words,
  raftchart,
  hasOwnRaft,
}: ProjectInvocation): Promise<number> {
  const project = process.cwd();
  const [name = '', ...rest] = words;
  let exitCode = 0;
  const end = (code: number) => {
    exitCode = code;
  };
  const program = new Command('raftchart').exitOverride();
  program.addCommand(newCommand({ raftchart }).exitOverride());
  try {
    if (hasOwnRaft && isRaftCommand(name)) return await runRaftTool(project, name, rest);
    if (hasOwnRaft && name === 'start') return await startOwnRaft(project, rest);
    if (name !== 'new' && !hasOwnRaft) {
      rejectOtherXState(project, name);
      await addProjectCommands(program, end);
    }
    await program.parseAsync(words, { from: 'user' });
    return exitCode;
  } catch (thrown) {
    if (thrown instanceof CommanderError) return thrown.exitCode === 0 ? 0 : EXIT_USAGE;
    if (isStackOverflow(thrown)) say(`Cannot ${name}: ${tooDeep}`);
    else if (isUserError(thrown)) say(thrown.message);
    else throw thrown;
    return EXIT_FAILED;
  }
}

const tooDeep =
  'the stack has overflowed, because a chart or a value is nested too deeply, or a function calls itself ' +
  'without end.\n  Fix: Check a smaller instance, or store a list as an array instead of nested objects.';

/** Also if it is only the cause: the advice for other errors of loading would mislead. */
const isStackOverflow = (thrown: unknown): boolean =>
  thrown instanceof Error &&
  (thrown.message === 'Maximum call stack size exceeded' ||
    (thrown instanceof CommandLineError && isStackOverflow(thrown.cause)));

/** Imported lazily, because XState and TypeScript take a second to load. */
async function addProjectCommands(program: Command, end: (exitCode: number) => void): Promise<void> {
  const { exploreCommand, simulateCommand } = await import('./explore-command.ts');
  const { generateCommand } = await import('./generate-command.ts');
  const { inspectCommand } = await import('./inspect-command.ts');
  const { verifyCommand } = await import('./verify-command.ts');
  const { acceptTypeScript } = await import('./load-system.ts');
  acceptTypeScript(process.cwd());
  const make = [verifyCommand, exploreCommand, simulateCommand, generateCommand, inspectCommand];
  for (const command of make) program.addCommand(command(end).exitOverride());
}

/** Must precede the import of the commands, which fails with another major version of XState. */
function rejectOtherXState(project: string, command: string): void {
  // Without the `actionExecutor` of 5.19, the model checker would run custom actions. The inspector imports
  // the `getInitialMicrosteps` of 5.27.
  const oldest = command === 'inspect' ? '5.27.0' : '5.19.0';
  let version: string;
  try {
    ({ version } = createRequire(join(project, 'system.ts'))('xstate/package.json'));
  } catch {
    // Only some commands need XState in this folder, and they say so.
    return;
  }
  const isTooNew = Number.parseInt(version, 10) > 5;
  if (!isTooNew && version.localeCompare(oldest, 'en', { numeric: true }) >= 0) return;
  throw new CommandLineError(
    `Cannot ${command}: it needs XState ${isTooNew ? '5' : `${oldest} or later`}, and this project has ` +
      `${version}. ${isTooNew ? 'Install it' : 'Upgrade it'}: npm install xstate@5`,
  );
}

/**
 * Errors that are printed without a stack, because their message is enough. This includes system call errors.
 */
const isUserError = (thrown: unknown): thrown is Error =>
  thrown instanceof CommandLineError ||
  (thrown instanceof Error && (thrown.name === 'SystemMistake' || 'syscall' in thrown));
