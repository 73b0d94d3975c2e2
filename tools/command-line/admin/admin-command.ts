/** The flags of `raftchart admin`, which operates programs that use the library. */

import { Argument, Command, InvalidArgumentError, Option } from 'commander';
import { loadForCommand } from '../../../runtime/server/command-line/load-command.ts';
import type { AdminAction } from './admin-actions.ts';

export function adminCommand(end: (exitCode: number) => void): Command {
  const admin = new Command('admin')
    .description(
      'Operate a program that uses the library: status, members, keys, actors, backup and restore.',
    )
    .exitOverride();
  const local = (usage: string, description: string) => {
    const command = admin.command(usage).description(description).option('--json', 'print JSON');
    return command.action(async () => {
      const { runAction } = await loadForCommand(() => import('./admin-actions.ts'));
      end(await runAction(command.name() as AdminAction, command.processedArgs, command.opts()));
    });
  };
  const remote = (usage: string, description: string) => withConnectionFlags(local(usage, description));
  remote('status', 'Show the members, hosts and tables. The exit code is 1 if there is a problem.');
  remote('list', 'List the maps, the maps of typed machines, and the tables.');
  remote('get', 'Print one key, or many. The exit code is 1 if the key does not exist.')
    .addArgument(new Argument('<kind>').choices(['map', 'machine', 'table']))
    .argument('<name>', 'for a machine: its name and that of the map, as in inventory.stock')
    .argument('[key]')
    .option('--prefix <text>', 'only the keys that start with this', '')
    .option('--limit <count>', 'the maximum number of keys', countOf, 100);
  addActorCommands(remote);
  remote(
    'add-member <id> <address>',
    'Add a node with a new id and its peer address. It votes once it has caught up.',
  );
  remote('remove-member <id>', 'Remove a node.');
  remote('retire-host <id>', 'Move everything off a running host, and remove it. Ctrl-C takes that back.');
  remote('remove-host <id>', 'Remove a host that is gone for good.').option(
    '--allow-data-loss',
    'even if data has no quorum without it',
  );
  remote('backup <file>', 'Save everything that the running cluster stores, and check the file.')
    .option('--allow-missing', 'exit with 0 even if the backup lacks some groups')
    .option('--keep <count>', 'add the date to the name, and delete older files beyond this count', countOf);
  local('verify <files...>', 'Check a backup, and list its contents.');
  local(
    'restore <files...>',
    'Put a backup into the empty data directory of a member. Run it for every member.',
  )
    .requiredOption('--data-dir <path>', "the member's dataDir")
    .option('--allow-missing', 'even if the files lack groups, tables or key ranges');
  return admin;
}

function addActorCommands(remote: (usage: string, description: string) => Command): void {
  remote('actors', 'List the problems of durable actors. The exit code is 1 if there is one.').option(
    '--limit <count>',
    'the maximum number of problems',
    countOf,
    100,
  );
  remote('resume-actor <chart/id>', 'Retry the problems of an actor now.');
  remote('skip-actor <chart/id>', 'Give up the problems of an actor.').option(
    '--name <name>',
    'only those of this action or promise',
  );
  remote('stop-actor <chart/id>', 'End an actor, and discard its pending actions.');
}

function withConnectionFlags(command: Command): Command {
  const flag = (usage: string, variable: string, text: string) =>
    new Option(usage, text).env(`RAFTCHART_ADMIN_${variable}`);
  return command
    .addOption(
      flag(
        '--endpoints <list>',
        'ENDPOINTS',
        'client ports as host:port, separated by commas',
      ).makeOptionMandatory(),
    )
    .addOption(
      flag('--secret-file <file>', 'SECRET_FILE', 'has an admin secret; or set RAFTCHART_ADMIN_SECRET'),
    )
    .addOption(flag('--cacert <file>', 'CACERT', 'the CA of the members, in PEM'))
    .addOption(flag('--cert <file>', 'CERT', 'the client certificate, in PEM'))
    .addOption(flag('--key <file>', 'KEY', 'the private key of --cert'))
    .option('--tls', 'use TLS with the public CAs')
    .option(
      '--trust-network',
      'send the secret in the clear to a member that does not take it as a TLS secret',
    );
}

function countOf(text: string): number {
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Write a whole number of at least 1.');
}
