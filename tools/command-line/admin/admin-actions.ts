/** Runs the commands of `raftchart admin`. Results go to stdout, and progress to stderr. */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { NoLeaderError, RaftError } from '../../../runtime/base/errors.ts';
import { isTooOldForPeer, OLD_PEER_STEP } from '../../../runtime/base/package-version.ts';
import { messageOf } from '../../../runtime/base/value-kinds.ts';
import { jsonLine, visibleText } from '../../../runtime/base/visible-text.ts';
import { checkBackup, saveBackup, shortfallOf } from '../../../runtime/node/backup/backup-contents.ts';
import type { BackupSink } from '../../../runtime/node/backup/backup-file.ts';
import { datedFileOf, pruneDatedFiles } from '../../../runtime/node/backup/dated-files.ts';
import { keptLines } from '../../../runtime/node/backup/kept-files.ts';
import { prunedLines } from '../../../runtime/node/backup/prune-files.ts';
import { restoreBackup } from '../../../runtime/node/backup/restore-backup.ts';
import type { RestoreProgress } from '../../../runtime/node/backup/restore-table.ts';
import type { AdminStatus } from '../../../runtime/node/client-port/admin/admin-status.ts';
import {
  type AdminOptions,
  askCluster,
  throwIfSeveralHistories,
} from '../../../runtime/node/clients/admin-client.ts';
import type {
  AdminOutput,
  AdminRequest,
  Collection,
  Entry,
} from '../../../runtime/node/clients/admin-protocol.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import { readTextFile } from '../../../runtime/node/text-files/read-text-file.ts';
import { isTlsSecret, SHORT_SECRET } from '../../../runtime/node/tls/shared-secrets.ts';
import { addressOf, isThisMachine } from '../../../runtime/node/transport/endpoint.ts';
import { CommandLineError } from '../../../runtime/server/command-line/command-errors.ts';
import { Output } from '../../lib/terminal/output.ts';
import { StatusLine } from '../../lib/terminal/status-line.ts';
import { bytesText } from '../top/table.ts';
import { type CallActorStore, listProblems, type Repair, repairActor } from './admin-actors.ts';
import { columns, contentsLines, statusLines, withCommandNames } from './admin-tables.ts';

interface Flags {
  readonly name?: string;
  readonly json?: boolean;
  readonly endpoints: string;
  readonly secretFile?: string;
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly tls?: boolean;
  readonly trustNetwork?: boolean;
  readonly prefix: string;
  readonly limit: number;
  readonly dataDir: string;
  readonly keep?: number;
  readonly allowMissing?: boolean;
  readonly allowDataLoss?: boolean;
}

interface Report {
  readonly json: unknown;
  readonly lines: readonly string[];
  readonly hasFailed?: boolean;
}

const progress = new StatusLine();
const show = (line: string) => progress.show(visibleText(line));
const onProgress = ({ bytes, totalBytes }: RestoreProgress) =>
  show(`Checking the backup: ${Math.floor((100 * bytes) / totalBytes)}%`);

const MOVE_AWAY = 'Once raftchart admin status shows no problems, move its dataDir away.';

const actorStoreAt =
  (flags: Flags): CallActorStore =>
  (call) =>
    ask(flags, { command: 'actors', ...call });

const repairing =
  (repair: Repair) =>
  ([address]: [string], flags: Flags): Promise<Report> =>
    repairActor(actorStoreAt(flags), repair, address, flags.name);

const actions = {
  async status(_: [], flags: Flags): Promise<Report> {
    await throwIfSeveralHistories(optionsOf(flags));
    const atLeader = askCluster<AdminStatus>(optionsOf(flags), { command: 'status', atLeader: true }, {}, 0);
    const status = await atLeader.catch((cause: unknown) => {
      if (!(cause instanceof NoLeaderError)) throw cause;
      return askCluster<AdminStatus>(optionsOf(flags), { command: 'status', atLeader: false }, {}, 0);
    });
    // @compat 0.6.0 Its greeting names no release, so the one before it is recognized only here.
    if (isTooOldForPeer(status.raftchartVersion))
      throw new CommandLineError(
        `Cannot show the status of ${status.member}: it runs raftchart ${status.raftchartVersion}. ${OLD_PEER_STEP}`,
      );
    return { json: status, lines: statusLines(status), hasFailed: status.problems.length > 0 };
  },

  async list(_: [], flags: Flags): Promise<Report> {
    const collections = await ask<readonly Collection[]>(flags, { command: 'list' });
    const rows = collections.map(({ kind, name, keys }) => [kind, name, keys]);
    return { json: collections, lines: columns(['KIND', 'NAME', 'KEYS'], rows) };
  },

  async get([kind, name, key]: [Collection['kind'], string, string?], flags: Flags): Promise<Report> {
    const { prefix, limit } = flags;
    // The next member sends all entries again if one loses its leader halfway.
    const values = new Map<string, unknown>();
    const entry = async (each: Entry) => show(`Reading: ${values.set(each.key, each.value).size} keys`);
    const request = { command: 'get', kind, name, key, prefix, limit } as const;
    const { hasMore } = await ask<{ hasMore: boolean }>(flags, request, { entry });
    const entries = [...values].map(([key, value]) => ({ key, value }));
    const rows = entries.map(({ key, value }) => [key, JSON.stringify(value)]);
    const hasFailed = key !== undefined && entries.length === 0;
    const more = hasMore ? ['', 'There are more keys. Raise --limit, or use --prefix.'] : [];
    const lines = hasFailed
      ? [`The ${kind} ${name} has no key ${key}.`]
      : [...columns(['KEY', 'VALUE'], rows), ...more];
    return { json: { entries, hasMore }, lines, hasFailed };
  },

  actors: (_: [], flags: Flags): Promise<Report> => listProblems(actorStoreAt(flags), flags.limit),
  'resume-actor': repairing('resume'),
  'skip-actor': repairing('skip'),
  'stop-actor': repairing('stop'),

  async 'add-member'([id, address]: [string, string], flags: Flags): Promise<Report> {
    await ask(flags, { command: 'add-member', id, address });
    const next = 'Start it with an empty dataDir and joinExisting: true. It votes once it has caught up.';
    return { json: { added: id }, lines: [`Added ${id}. ${next}`] };
  },

  async 'remove-member'([id]: [string], flags: Flags): Promise<Report> {
    await ask(flags, { command: 'remove-member', id });
    return {
      json: { removed: id },
      lines: [`Removed ${id}. Stop it if it is running. ${MOVE_AWAY}`],
    };
  },

  async 'retire-host'([id]: [string], flags: Flags): Promise<Report> {
    const interruption = new AbortController();
    process.once('SIGINT', () => interruption.abort());
    const output = { signal: interruption.signal, progress: show };
    const { isRetired } = await ask<{ isRetired: boolean }>(flags, { command: 'retire-host', id }, output);
    const line = isRetired ? `Retired ${id}. Shut it down. ${MOVE_AWAY}` : `${id} is active again.`;
    return { json: { retired: isRetired ? id : null }, lines: [line], hasFailed: !isRetired };
  },

  async 'remove-host'([id]: [string], flags: Flags): Promise<Report> {
    await ask(flags, { command: 'remove-host', id, allowDataLoss: flags.allowDataLoss === true });
    return { json: { removed: id }, lines: [`Removed ${id}. raftchart admin status shows the repair.`] };
  },

  async backup([path]: [string], flags: Flags): Promise<Report> {
    const { keep } = flags;
    if (/[/\\]$/.test(path) || (existsSync(path) && statSync(path).isDirectory()))
      throw new CommandLineError(
        `${path} is a directory. Name a file, such as ${join(path, 'shop.backup')}.`,
      );
    const file = keep === undefined ? path : datedFileOf(path, systemEnvironment.clock.unixMs());
    // An error, unlike the default of these signals, deletes the unfinished file.
    let outcome = 'is unchanged';
    const interrupted = new Promise<never>((_, reject) => {
      for (const signal of ['SIGINT', 'SIGTERM'])
        process.once(signal, () => reject(new CommandLineError(`Interrupted. ${file} ${outcome}.`)));
    });
    let step = '';
    const onStep = (line: string) => {
      step = line;
    };
    const download = (sink: BackupSink) => {
      const chunk: BackupSink = (bytes, offset) =>
        sink(bytes, offset).then(() => show(`${step}: ${bytesText(offset)}`));
      const request = { command: 'backup', checksGroups: true } as const;
      return Promise.race([ask(flags, request, { progress: onStep, chunk }), interrupted]);
    };
    const contents = await saveBackup(systemEnvironment, file, download, { onProgress });
    const lack = shortfallOf(file, contents, flags.allowMissing);
    const hasFailed = lack !== null;
    const result = lack ?? `Saved and checked ${file}.`;
    const lines = [...contentsLines(contents), '', ...keptLines(contents.kept), result];
    if (keep === undefined) return { json: contents, lines, hasFailed };
    outcome = 'is saved';
    const pruned = await Promise.race([pruneDatedFiles(systemEnvironment, path, file, keep), interrupted]);
    return { json: { ...contents, file, ...pruned }, lines: [...lines, ...prunedLines(pruned)], hasFailed };
  },

  async verify([files]: [string[]]): Promise<Report> {
    const contents = await checkBackup(systemEnvironment, files, { onProgress });
    return { json: contents, lines: [...contentsLines(contents), '', 'The files are intact.'] };
  },

  async restore([files]: [string[]], { dataDir, allowMissing = false }: Flags): Promise<Report> {
    const contents = await restoreBackup(files, dataDir, { allowMissing, onProgress });
    const next = 'Do the same for every other member, each before it starts.';
    return { json: contents, lines: [...contentsLines(contents), '', `${dataDir} has the backup. ${next}`] };
  },
};

export type AdminAction = keyof typeof actions;

/** Resolves with the exit code. */
export async function runAction(name: AdminAction, words: unknown[], flags: Flags): Promise<number> {
  const { json, lines, hasFailed } = await actions[name](words as never, flags).finally(() =>
    progress.clear(),
  );
  const output = new Output(process.stdout);
  for (const line of flags.json ? [jsonLine(json)] : lines.map(visibleText)) await output.writeLine(line);
  await output.flush();
  return hasFailed === true ? 1 : 0;
}

async function ask<Result>(
  flags: Flags,
  request: AdminRequest,
  output?: Partial<AdminOutput>,
): Promise<Result> {
  await throwIfSeveralHistories(optionsOf(flags));
  return await askCluster<Result>(optionsOf(flags), request, output).catch((cause: unknown) => {
    if (cause instanceof RaftError) cause.message = withCommandNames(cause.message);
    throw cause;
  });
}

/** No flag takes the secret itself, because other users can see the command line. */
function optionsOf({ endpoints, secretFile, cacert, cert, key, tls, trustNetwork }: Flags): AdminOptions {
  if ((cert === undefined) !== (key === undefined))
    throw new CommandLineError('--cert and --key belong together. Give both.');
  const files = { trustedCaFile: cacert, ...(cert && key && { certFile: cert, keyFile: key }) };
  const secret = secretFile === undefined ? process.env.RAFTCHART_ADMIN_SECRET : secretIn(secretFile);
  const options = {
    environment: systemEnvironment,
    endpoints: endpoints.split(',').map((endpoint) => endpoint.trim()),
    secret,
    trustNetwork,
  };
  if (tls === true || (cacert ?? cert) !== undefined) return { ...options, tls: files };
  // A port with a TLS secret takes the secrets of operators as keys too. One on loopback may have no TLS.
  if (isTlsSecret(secret)) return { ...options, tls: { secret }, trustLoopback: true };
  if (secret !== undefined) checkPlaintextSecret(secret, options);
  return options;
}

/** Such a secret is more often a mistake than one for a port without TLS. */
function checkPlaintextSecret(secret: string, { endpoints, trustNetwork }: AdminOptions): void {
  const next = 'Check --secret-file or RAFTCHART_ADMIN_SECRET.';
  if (secret.trim() === '') throw new CommandLineError(`Cannot use the admin secret: it is empty. ${next}`);
  if (trustNetwork || endpoints.every((each) => isThisMachine(addressOf('a member', each).host))) return;
  throw new CommandLineError(
    `${SHORT_SECRET} ${next} If the port has a certificate, pass its CA with --cacert. If it has no ` +
      'TLS, and the network is private, --trust-network sends the secret in the clear.',
  );
}

function secretIn(path: string): string {
  try {
    return readTextFile(path).trim();
  } catch (cause) {
    const message = `Cannot use --secret-file ${path}: ${messageOf(cause)}. Name a readable file with the secret.`;
    throw new CommandLineError(message, { cause });
  }
}
