/** `raftchart snapshot`: files like those of `etcdctl snapshot save`. */
import { Command, Option } from 'commander';
import { visibleText } from '../../base/visible-text.ts';
import { type UserFlags, userOf, withUserFlags } from '../command-line/client/client-settings.ts';
import { say } from '../command-line/command-errors.ts';
import { loadForCommand } from '../command-line/load-command.ts';
import { readSetting, wholeNumber } from '../command-line/settings/setting-type.ts';
import { shellWord } from '../command-line/shell-word.ts';
import { restoreCommand } from './restore-command.ts';
import type { StatusForm } from './snapshot-status.ts';

/** Adds `snapshot` and its subcommands. `entryPoint` is the file that is forked for each server. */
export function addSnapshotCommands(program: Command, entryPoint: string): void {
  const snapshot = new Command('snapshot')
    .description(
      'Save, check, restore, rehearse or export snapshots. To back up a running server, use etcdctl ' +
        'snapshot save.',
    )
    .exitOverride();
  snapshot.addCommand(statusCommand());
  snapshot.addCommand(restoreCommand());
  snapshot.addCommand(saveCommand());
  snapshot.addCommand(rehearseCommand(entryPoint));
  snapshot.addCommand(exportCommand());
  program.addCommand(snapshot);
}

interface StatusFlags {
  readonly writeOut: StatusForm;
  readonly skipHashCheck?: boolean;
}

function statusCommand(): Command {
  const forms: readonly StatusForm[] = ['simple', 'table', 'json', 'fields'];
  return new Command('status')
    .argument('<file>')
    .description('Check the file; print its hash, revision, total keys and total size.')
    .addOption(new Option('-w, --write-out <form>', 'output format').choices(forms).default('simple'))
    .option('--skip-hash-check', 'accept a file whose checksum is missing or wrong')
    .exitOverride()
    .action(async (path: string, { writeOut, skipHashCheck }: StatusFlags) => {
      const { snapshotStatus, statusText } = await loadForCommand(() => import('./snapshot-status.ts'));
      process.stdout.write(`${statusText(snapshotStatus(path, skipHashCheck), writeOut)}\n`);
    });
}

interface SaveFlags {
  readonly dataDir: string;
  readonly etcdKeysOnly?: boolean;
}

function saveCommand(): Command {
  return new Command('save')
    .argument('<file>')
    .description(
      'Save the data of a stopped server, including possibly uncommitted entries. ' +
        'For a running server, use etcdctl snapshot save.',
    )
    .requiredOption('--data-dir <path>', 'the directory of the stopped server')
    .option('--etcd-keys-only', 'save even if the server has maps of the library, which the file then lacks')
    .exitOverride()
    .action(async (path: string, { dataDir, ...options }: SaveFlags) => {
      const { saveDirectory } = await loadForCommand(() => import('./saved-directory.ts'));
      const { server, revision, last } = await saveDirectory(dataDir, path, options);
      process.stdout.write(
        `Saved revision ${revision} of ${visibleText(server)} to ${path}. The last entry in its log ` +
          `has term ${last.term} and index ${last.index}.\n` +
          'If several servers are left, save each of them, and continue with the one whose term is ' +
          'highest; if terms are equal, the one with the highest index.\n',
      );
    });
}

function exportCommand(): Command {
  return new Command('export')
    .argument('<file>', 'a snapshot of raftchart')
    .argument('<output>', 'the file to write')
    .description('Convert a snapshot to a file for etcdutl snapshot restore.')
    .option('--password-file <path>', 'lines of user:password, for the users whose password raftchart hashed')
    .exitOverride()
    .action(async (from: string, to: string, { passwordFile }: { readonly passwordFile?: string }) => {
      const { exportSnapshot } = await loadForCommand(() => import('./etcd/export-store.ts'));
      const { revision, warnings } = await exportSnapshot({ from, to, passwordFile });
      for (const warning of warnings) say(warning);
      process.stdout.write(
        `Exported revision ${revision} to ${to}. Restore it for each server of etcd:\n` +
          `etcdutl snapshot restore ${shellWord(to)} --name … --data-dir … --initial-cluster …\n`,
      );
    });
}

interface RehearsalFlags extends UserFlags {
  readonly nodes: string;
  readonly workDir?: string;
}

function rehearseCommand(entryPoint: string): Command {
  return withUserFlags(
    new Command('rehearse'),
    'optional: a user in the snapshot with the root role, whose password is then checked too',
  )
    .argument('<file>')
    .description(
      'Restore the file to a temporary local cluster, and check that its servers have the same data. ' +
        'For scheduled jobs: the exit code is 0 only if every check passes.',
    )
    .option('--nodes <count>', 'number of servers', '3')
    .option('--work-dir <path>', 'parent of the temporary data (default: the system temporary directory)')
    .exitOverride()
    .action(async (path: string, { nodes, workDir, ...flags }: RehearsalFlags) => {
      const count = readSetting(wholeNumber('count', 1, 9), nodes, '--nodes');
      const { rehearse } = await loadForCommand(() => import('./rehearsal.ts'));
      const directory = workDir === undefined ? {} : { directory: workDir };
      const options = { path, entryPoint, nodes: count, user: userOf(flags), ...directory };
      const { revision, totalKey, hash } = await rehearse(options);
      process.stdout.write(
        `Restored ${path} to a temporary cluster of ${count}. It has revision ${revision}, ${totalKey} ` +
          `keys and the hash ${hash} of the file, and accepts puts.\n`,
      );
    });
}
