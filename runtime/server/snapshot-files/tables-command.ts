/** `raftchart tables`: recovers the tables of a cluster that has lost its majority. */
import { Command } from 'commander';
import { StorageLockedError } from '../../raft/storage/storage-errors.ts';
import { codeOf, messageOf } from '../../raft/value-kinds.ts';
import { CommandRefusedError, say } from '../command-line/command-errors.ts';
import { loadForCommand } from '../command-line/load-command.ts';

export function tablesCommand(): Command {
  return new Command('tables')
    .description('Save the tables of a stopped host. To back up a running cluster, call backUpTable.')
    .exitOverride()
    .addCommand(saveCommand());
}

function saveCommand(): Command {
  return new Command('save')
    .argument('<output-dir>')
    .description(
      'Write one file per table with the replicas of a stopped host, including possibly uncommitted entries.',
    )
    .requiredOption('--data-dir <path>', 'the directory of the stopped host')
    .exitOverride()
    .action(async (outputDir: string, { dataDir }: { readonly dataDir: string }) => {
      const { saveTables } = await loadForCommand(() => import('../../node/backup/save-tables.ts'));
      const tables = await saveTables({ dataDir, outputDir, onProgress: say }).catch((thrown) => {
        throw explainFailure(thrown, dataDir);
      });
      const lines = tables.map(({ name, file, keys, replicas, shards }) =>
        name === null
          ? `The directory of tables is damaged on this host. Saved the shards of all tables to ${file}: ` +
            `${keys} keys in ${replicas} replicas. Add this file to those of each table.`
          : `Saved "${name}" to ${file}: ${keys} keys in ${replicas} replicas. The table has ${shards} shards.`,
      );
      const next = 'Save every other host that is left, then pass all files of a table to restoreTable.';
      process.stdout.write(
        `${[...lines, tables.length > 0 ? next : 'This host knows no table.'].join('\n')}\n`,
      );
    });
}

function explainFailure(thrown: unknown, dataDir: string): unknown {
  const refused = (reason: string) =>
    new CommandRefusedError(`Cannot save the tables in ${dataDir}: ${reason}`, { cause: thrown });
  if (thrown instanceof StorageLockedError)
    return refused('a host is using it. Stop the host, or back up the running cluster with backUpTable.');
  if (codeOf(thrown) === '') return thrown;
  return refused(`${messageOf(thrown)}. Check the paths, and run this command as the user of the host.`);
}
