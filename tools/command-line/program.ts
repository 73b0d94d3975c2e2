/** Defines all commands of `raftchart`, and runs one. */

import { Command, CommanderError } from 'commander';
import { packageVersion } from '../../runtime/base/package-version.ts';
import { EXIT_USAGE } from '../../runtime/server/command-line/command-errors.ts';
import { serveCommand, startCommand } from '../../runtime/server/command-line/server-commands.ts';
import { addSnapshotCommands } from '../../runtime/server/snapshot-files/snapshot-commands.ts';
import { tablesCommand } from '../../runtime/server/snapshot-files/tables-command.ts';
import { adminCommand } from './admin/admin-command.ts';
import { authCommand } from './auth-command.ts';
import { judgeCommand, validateTraceCommand } from './judging-commands.ts';
import { projectCommands, runInKit, runsOwnRaft } from './kit-commands.ts';
import { startInspector } from './start-inspector.ts';
import { topCommand, traceCommand, upgradeCommand } from './viewing-commands.ts';

export interface Invocation {
  /** The path of this program. `start` runs it again for each server. */
  readonly entryPoint: string;
  /** The command-line arguments, without the program name. */
  readonly words: readonly string[];
}

/** Resolves with the exit code. Rejects with a RaftError if the command fails. */
export async function runCommandLine({ entryPoint, words }: Invocation): Promise<number> {
  let exitCode = 0;
  const end = (code: number) => {
    exitCode = code;
  };
  const program = new Command('raftchart')
    .description('A replicated key-value store with the API of etcd v3, and tools that check it.')
    .version(packageVersion())
    .exitOverride();
  program.addCommand(startCommand({ entryPoint, inspect: startInspector }, end));
  program.addCommand(serveCommand());
  addSnapshotCommands(program, entryPoint);
  program.addCommand(adminCommand(end));
  program.addCommand(tablesCommand());
  program.addCommand(judgeCommand(end));
  program.addCommand(validateTraceCommand(end));
  program.addCommand(topCommand());
  program.addCommand(upgradeCommand());
  program.addCommand(authCommand());
  program.addCommand(traceCommand());
  for (const command of projectCommands(end)) program.addCommand(command);
  if (runsOwnRaft(words)) return runInKit(words);
  try {
    await program.parseAsync(words, { from: 'user' });
    return exitCode;
  } catch (thrown) {
    if (!(thrown instanceof CommanderError)) throw thrown;
    return thrown.exitCode === 0 ? 0 : EXIT_USAGE;
  }
}
