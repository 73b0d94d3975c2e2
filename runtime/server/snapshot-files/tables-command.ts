/** `raftchart tables`: recovers the data of a cluster of hosts that has lost its majority. */
import { pathToFileURL } from 'node:url';
import { Command } from 'commander';
import { codeOf, messageOf } from '../../base/value-kinds.ts';
import { visibleText } from '../../base/visible-text.ts';
import { StorageLockedError } from '../../raft/storage/storage-errors.ts';
import { CommandLineError, say } from '../command-line/command-errors.ts';
import { loadForCommand } from '../command-line/load-command.ts';

export function tablesCommand(): Command {
  return new Command('tables')
    .description('Save the data of a stopped host. To back up a running cluster, run raftchart admin backup.')
    .exitOverride()
    .addCommand(saveCommand());
}

interface SaveFlags {
  readonly dataDir: string;
  readonly machines?: readonly string[];
}

function saveCommand(): Command {
  return new Command('save')
    .argument('<output-dir>')
    .description(
      'Write the replicas of a stopped host, including possibly uncommitted entries: one file per table, and ' +
        'one with maps, typed machines and groups.',
    )
    .requiredOption('--data-dir <path>', 'the directory of the stopped host')
    .option('--machines <modules...>', 'modules that export stateMachineOf(group), or typed machines')
    .exitOverride()
    .action(save);
}

async function save(outputDir: string, { dataDir, machines: modules = [] }: SaveFlags): Promise<void> {
  const { saveTables } = await loadForCommand(() => import('../../node/backup/save-tables.ts'));
  const { keptLines } = await loadForCommand(() => import('../../node/backup/kept-files.ts'));
  const { loadMachinesOfHost } = await loadForCommand(() => import('../../node/open/load-machines.ts'));
  const code = await loadMachinesOfHost(modules.map((path) => pathToFileURL(path).href));
  const onProgress = (line: string) => say(visibleText(line));
  const { tables, restoring, groups } = await saveTables({ dataDir, outputDir, ...code, onProgress }).catch(
    (thrown) => {
      throw explainFailure(thrown, dataDir);
    },
  );
  const lines = tables.map(({ name, file, keys, replicas, shards }) =>
    name === null
      ? `The directory of tables is damaged on this host. Saved the shards of all tables to ${file}: ` +
        `${keys} keys in ${replicas} replicas. Add this file to those of each table.`
      : `Saved "${name}" to ${file}: ${keys} keys in ${replicas} replicas. The table has ${shards} shards.`,
  );
  if (tables.length === 0) lines.push('This host knows no table.');
  if (groups === null) lines.push('This host has no maps, typed machines or groups.');
  for (const item of groups?.items ?? []) lines.push(`Saved ${item} to ${groups?.file}.`);
  for (const skipped of groups?.skipped ?? []) lines.push(`NOT SAVED: ${skipped}`);
  for (const name of restoring) lines.push(`NOT SAVED: the table "${name}": it was being restored.`);
  for (const saved of [...tables, groups]) lines.push(...keptLines(saved?.kept ?? null));
  lines.push(
    'Save every other host that is left, then pass all files and your last backup to raftchart admin restore.',
  );
  process.stdout.write(`${lines.map(visibleText).join('\n')}\n`);
}

function explainFailure(thrown: unknown, dataDir: string): unknown {
  const refused = (reason: string) =>
    new CommandLineError(`Cannot save the tables in ${dataDir}: ${reason}`, { cause: thrown });
  if (thrown instanceof StorageLockedError)
    return refused(
      'a host is using it. Stop the host, or back up the running cluster with raftchart admin backup.',
    );
  if (codeOf(thrown) === '') return thrown;
  return refused(`${messageOf(thrown)}. Check the paths, and run this command as the user of the host.`);
}
