/** The commands for projects with their own charts. The `raftchart` binary delegates them to the kit. */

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
  if (hasOwnRaft && isRaftCommand(name)) return runRaftTool(project, name, rest);
  if (hasOwnRaft && name === 'start') return startOwnRaft(project, rest);
  let exitCode = 0;
  const end = (code: number) => {
    exitCode = code;
  };
  const program = new Command('raftchart').exitOverride();
  program.addCommand(newCommand({ raftchart }).exitOverride());
  try {
    if (name !== 'new' && !hasOwnRaft) await addProjectCommands(program, end);
    await program.parseAsync(words, { from: 'user' });
    return exitCode;
  } catch (thrown) {
    if (thrown instanceof CommanderError) return thrown.exitCode === 0 ? 0 : EXIT_USAGE;
    if (!isUserError(thrown)) throw thrown;
    say(thrown.message);
    return EXIT_FAILED;
  }
}

/** Imported lazily, because XState and the compiler take a second to load. */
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

/**
 * Errors that are printed without a stack, because their message is enough. This includes system call errors.
 */
const isUserError = (thrown: unknown): thrown is Error =>
  thrown instanceof CommandLineError ||
  (thrown instanceof Error && (thrown.name === 'SystemMistake' || 'syscall' in thrown));
