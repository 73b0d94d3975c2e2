/** Backs up everything that a node or a cluster of hosts stores, while clients use it. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { NotLeaderError } from '../../base/errors.ts';
import { formatValue } from '../../base/format-value.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { kindOf } from '../../base/value-kinds.ts';
import { DIRECTORY, OWN_GROUPS, RaftHost, SHARED_GROUP } from '../../groups/raft-host.ts';
import { RaftNode } from '../../member/raft-node.ts';
import { validateSignal } from '../../raft/leadership/job-arguments.ts';
import { HostTables, tablesOfHosts } from '../../tables/host-tables.ts';
import { Table } from '../../tables/table.ts';
import { fromJson } from '../base/json.ts';
import type { History } from '../cluster/history.ts';
import { kindOfMachine } from '../data-directory/identity/machine-file.ts';
import { environmentOf } from '../system/system-environment.ts';
import { copyTable, pause, RETRY_MS } from './back-up-table.ts';
import { type BackUpResult, saveBackup } from './backup-contents.ts';
import { type BackupSink, BackupWriter, headerOf } from './backup-file.ts';
import { labelOf } from './backup-headers.ts';
import { historyOfGroup, markOfTables } from './take-mark.ts';

export interface BackUpProgress {
  /** What is being written, such as 'the table "orders"'. */
  readonly item: string;
  /** The items that are complete, and how many there are. */
  readonly items: number;
  readonly totalItems: number;
  /** The size of the file so far. */
  readonly bytes: number;
}

export interface BackUpOptions {
  /** On a host: backs up the rest, even if some of your groups are not open there. Default: false. */
  readonly allowMissing?: boolean | undefined;
  /** Ends the backup, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: BackUpProgress) => void) | undefined;
}

const backUpOptions: TypesOf<BackUpOptions> = { allowMissing: 'flag', signal: 'any', onProgress: 'function' };

/** Until this long after a start, a host that is not connected may well be running. */
const FIRST_DIAL_MS = 5000;

/** A node in a worker thread writes its backup there. */
interface NodeInThread {
  backUpInThread(file: string, options: BackUpOptions): Promise<BackUpResult>;
}

/**
 * Writes the maps, the typed machines and the snapshot of the `stateMachine` to `file`, all at one point of
 * the log, and then checks the file. On a host, it adds every table and group. The backup has every write
 * that was acknowledged before this call. `file` is complete or unchanged afterwards. If the previous
 * file has data that the new one lacks, it stays beside it: see `kept` in the result.
 *
 * Rejects with BackupFileError if the file cannot be written, with InvalidOptionsError if data would be left
 * out, with NotLeaderError if another host does not list its groups, with TableDroppedError if a table is
 * dropped meanwhile, and with the errors of `read`. See docs/library/backup.md.
 */
export async function backUp(
  source: RaftHost | Pick<RaftNode, 'reconfigure'>,
  file: string,
  options: BackUpOptions = {},
): Promise<BackUpResult> {
  validateOptions('backUp', options, backUpOptions);
  validateSignal('backUp', options.signal);
  if (typeof file !== 'string' || file === '')
    throw invalidArgument(`Cannot write a backup to ${formatValue(file)}. Pass the path of a file.`);
  if (source instanceof RaftNode || source instanceof RaftHost)
    return await saveBackup(environmentOf(source), file, (sink) => streamBackup(source, sink, options));
  const inThread: Partial<NodeInThread> = Object(source);
  if (inThread.backUpInThread !== undefined) return await inThread.backUpInThread(file, options);
  throw invalidArgument(
    `Cannot back up ${kindOf(source)}. Pass the result of await openNode() or openHost().`,
  );
}

/** Like `backUp`, but passes the bytes of the file to `sink`. */
export async function streamBackup(source: RaftNode | RaftHost, sink: BackupSink, options: BackUpOptions) {
  const { signal, onProgress, allowMissing } = options;
  const createdMs = environmentOf(source).clock.unixMs();
  const { groups, tables, restoring, missing, directory } =
    source instanceof RaftHost
      ? await dataOf(source, createdMs, allowMissing === true)
      : {
          groups: new Map([[SHARED_GROUP, source]]),
          tables: [],
          restoring: [],
          missing: [],
          directory: null,
        };
  if (missing.length > 0 && allowMissing !== true) throw missingGroups(source.id, missing);
  let progress = { item: 'the header', items: -1, totalItems: groups.size + tables.length };
  const writer = new BackupWriter((bytes, offset) => {
    signal?.throwIfAborted();
    if (progress.items >= 0) onProgress?.({ ...progress, bytes: offset + bytes.length });
    return sink(bytes, offset);
  });
  const beginItem = (item: string) => {
    progress = { ...progress, item, items: progress.items + 1 };
  };
  const cluster = source instanceof RaftHost ? source.clusterId : undefined;
  await writer.begin({
    member: source.id,
    cluster,
    createdMs,
    directory,
    missing: missing.map((group) => ({ group })),
    restoring,
  });
  for (const [group, node] of groups) {
    beginItem(labelOf({ group }));
    const history = await historyOfGroup(source, node);
    await copyGroup(group, await node.captureState(signal), history, writer);
  }
  // A drop fails the backup. Without the table, it would lack rows that have been moved elsewhere. If it
  // began again, it could fall between the drop and a `restoreTable`, and replace the file that this needs.
  for (const { name, access } of tables) {
    beginItem(labelOf({ name }));
    await writer.beginItem(headerOf(name, access.record()));
    await copyTable(access, writer, (source as RaftHost).clock);
  }
  await writer.end();
}

async function copyGroup(
  group: string,
  { source, status, stateMachine }: Awaited<ReturnType<RaftNode['captureState']>>,
  history: History | null,
  writer: BackupWriter,
): Promise<void> {
  try {
    const { currentTerm: term, lastApplied: index, configuration } = status;
    const machine = kindOfMachine(stateMachine);
    const { voters, learners, futureVoters } = configuration;
    await writer.beginItem({ group, term, index, voters, learners, futureVoters, machine, history });
    await writer.addSnapshot(source);
  } finally {
    source.close();
  }
}

async function dataOf(host: RaftHost, createdMs: number, allowMissing: boolean) {
  const names = await groupsOfCluster(host, allowMissing);
  const groups = new Map<string, RaftNode>();
  // A host that has neither group is outside their cluster. If it opened one, it would found that again.
  const isInCluster = host.hasGroup(DIRECTORY) || host.hasGroup(SHARED_GROUP);
  const mayOpen = (name: string) => isInCluster && names.includes(name);
  if (mayOpen(SHARED_GROUP)) groups.set(SHARED_GROUP, await host.openSharedGroup());
  for (const [name, node] of host.openNodes) if (!name.startsWith(OWN_GROUPS)) groups.set(name, node);
  const isMissing = (name: string) =>
    name.startsWith(OWN_GROUPS)
      ? [DIRECTORY, SHARED_GROUP].includes(name) && !isInCluster
      : !groups.has(name);
  const missing = names.filter(isMissing);
  if (!mayOpen(DIRECTORY)) return { groups, missing, tables: [], restoring: [], directory: null };
  // A backup is no use of the internal groups, or the next one would need them.
  const tables = tablesOfHosts.get(host) ?? (await HostTables.of(host));
  const directory = await markOfTables(tables, createdMs);
  const records = [...tables.directory.tables].filter(([, record]) => !record.isDropped);
  return {
    groups,
    missing,
    directory,
    tables: records.flatMap(([name, { restoring }]) => (restoring ? [] : new Table(tables, name))),
    restoring: records.flatMap(([name, { restoring }]) => (restoring ? name : [])),
  };
}

/** A group need not have a replica on this host. A host that is down adds none. */
async function groupsOfCluster(host: RaftHost, allowMissing: boolean): Promise<readonly string[]> {
  const { id, links, clock, dialledMs } = host;
  const known = [...(Object.keys(host.peers) as NodeId[]), ...links.neighbours];
  const isDialling = () => !host.isStopped && known.some((peer) => peer !== id && !links.isReachable(peer));
  while (clock.nowMs() < dialledMs + FIRST_DIAL_MS && isDialling()) await pause(clock, RETRY_MS);
  const ask = (peer: NodeId) =>
    links.calls.call(peer, 'groups', new Uint8Array(0)).then(fromJson, () => {
      if (allowMissing) return [];
      // With this class, `raftchart admin` goes on to the next host. The fault may be this one's.
      throw new NotLeaderError(
        `Cannot back up everything on ${id}: ${peer} was connected, but has not listed its groups. ` +
          'Try again, or use another host.',
      );
    });
  const others = await Promise.all(links.neighbours.filter((peer) => links.isReachable(peer)).map(ask));
  // An empty replica may be stale. So a quorum decides, unless the operator has given that up.
  const own = host.hasInternalEntries && !host.hasLeftDirectory ? host.storedGroups : host.groupsToBackUp;
  return [...new Set([...own, ...(others.flat() as string[])])];
}

function missingGroups(host: string, names: readonly string[]) {
  return invalidArgument(
    `Cannot back up everything on ${host}: these groups are not open there: ${names.map(formatValue).join(', ')}. ` +
      'Use a host that has them all. Or set allowMissing (--allow-missing), and back up their hosts too. ' +
      'If you no longer use a group, call removeGroup on each host that lists it.',
  );
}
