/** Saves the replicas in the data directory of a stopped host, for a cluster that has lost its majority. */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import type { NodeId } from '../../../generated/vocabulary.ts';
import { TABLE_VERSION } from '../../groups/host-versions.ts';
import { DIRECTORY } from '../../groups/raft-host.ts';
import { absentMachine } from '../../raft/absent-machine.ts';
import { restoreStateMachine } from '../../raft/effects/guarded-snapshots.ts';
import { DamagedSnapshotError } from '../../raft/errors.ts';
import { raisesVersion } from '../../raft/machine-version.ts';
import { invalidArgument } from '../../raft/option-checks.ts';
import { sealedEntryCodec } from '../../raft/storage/entry-codec.ts';
import { DamagedStorageError } from '../../raft/storage/storage-errors.ts';
import { decode } from '../../shared/maps/map-values.ts';
import { NodeMachine } from '../../shared/node-machine.ts';
import { keysWith, prefixOf, textOfKey } from '../../shared/store-keys.ts';
import { range } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { DEFAULT_PAGE_BYTES, encodePage } from '../../store/page-query.ts';
import type { KeyRange, RangeRequest } from '../../store/requests.ts';
import { decodeResult } from '../../store/result-encoding.ts';
import type { KvResult, RangeResult } from '../../store/results.ts';
import { SHARD_GROUP_PREFIX } from '../../tables/host-tables.ts';
import { readState, rowsOf, stateIn } from '../../tables/shard-state.ts';
import {
  activeShards,
  type Migration,
  type ShardRange,
  type TableRecord,
} from '../../tables/table-record.ts';
import { makeDirectory } from '../storage/file-system.ts';
import { readDirectory, type StoredData } from '../storage/read-directory.ts';
import { hasGroups, readGroup } from '../storage/shared-log/read-group.ts';
import { withoutSizeLimit } from '../storage/shared-log/record-size.ts';
import { SharedLog } from '../storage/shared-log/shared-log.ts';
import { systemClock } from '../system-clock.ts';
import { zlibChecksum } from '../transport/zlib-checksum.ts';
import { type BackupWriter, headerOf, type Section, writeBackup } from './backup-file.ts';

export interface SavedTable {
  /** Null if the host's replica of the directory is damaged. The file then has the shards of all tables. */
  readonly name: string | null;
  readonly file: string;
  readonly keys: number;
  /** The number of replicas that were saved, and of shards that the table has. */
  readonly replicas: number;
  readonly shards: number;
}

export interface SaveTablesOptions {
  readonly dataDir: string;
  /** Created if it is missing. */
  readonly outputDir: string;
  /** Receives a line for each replica, also for a damaged one, which is skipped. */
  readonly onProgress: (line: string) => void;
}

const ROWS_PER_PAGE = 500;

/**
 * Writes one file for each table. Applies each replica's whole log: the commit index is not stored, so
 * possibly uncommitted entries are included. Does not modify the data directory. Rejects with the errors of
 * `readDirectory`, and with BackupFileError.
 */
export async function saveTables(options: SaveTablesOptions): Promise<readonly SavedTable[]> {
  if (!hasGroups(options.dataDir)) throw noTables(options.dataDir);
  const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
  const save = async (data: StoredData) => {
    const { clusterId, nodeId } = data;
    const log = new SharedLog({ directory: options.dataDir, clusterId, nodeId, codec, clock: systemClock });
    const host = { ...options, identity: { clusterId, nodeId }, log };
    log.load(data);
    if (!log.groups.has(DIRECTORY)) throw noTables(options.dataDir);
    makeDirectory(options.outputDir);
    const directory = await replayIfIntact(host, DIRECTORY);
    if (directory === undefined) return [await saveWithoutDirectory(host)];
    const saved: SavedTable[] = [];
    for (const [name, record] of recordsIn(directory))
      if (record.isDropped !== true && record.restoring === undefined)
        saved.push(await saveTable(host, name, record));
    return saved;
  };
  // The shared log finds out which groups are affected by lost records.
  return await readDirectory(options.dataDir, withoutSizeLimit(codec), save, () => undefined);
}

interface StoppedHost extends SaveTablesOptions {
  readonly identity: Pick<StoredData, 'clusterId' | 'nodeId'>;
  readonly log: SharedLog;
}

/** The state of a replica after the last entry of its log. */
interface Replica extends Pick<Section, 'term' | 'index'> {
  readonly read: (request: RangeRequest) => KvResult | undefined;
}

type ShardReplica = Replica & Pick<Section, 'shard'>;

function replay({ dataDir, identity, log }: StoppedHost, name: string): Promise<Replica> {
  return readGroup({ directory: dataDir, identity, log, name }, async (storage) => {
    const stateMachine = new NodeMachine(
      absentMachine,
      { nowMs: () => 0, defer: (work) => work() },
      TABLE_VERSION,
    );
    const { snapshot, log: entries } = storage.image;
    const id = identity.nodeId as NodeId;
    if (snapshot !== null)
      await restoreStateMachine({ id, storage, clock: systemClock, stateMachine }, snapshot);
    let last = { term: snapshot?.lastIncludedTerm ?? 0, index: snapshot?.lastIncludedIndex ?? 0 };
    for (const entry of entries) {
      if (entry.index <= last.index) continue;
      if (raisesVersion(entry)) stateMachine.applyVersion(entry.command);
      if (entry.kind === 'command') stateMachine.apply(entry.command);
      last = entry;
    }
    const read = (request: RangeRequest) =>
      decodeResult(stateMachine.localStore.query(encodePage(request, DEFAULT_PAGE_BYTES)));
    return { term: last.term, index: last.index, read };
  });
}

/** Resolves with undefined if the replica is damaged. */
function replayIfIntact(host: StoppedHost, name: string): Promise<Replica | undefined> {
  return replay(host, name).catch((cause: unknown) => {
    if (cause instanceof DamagedStorageError || cause instanceof DamagedSnapshotError) return undefined;
    throw cause;
  });
}

/** Yields nothing if the revision was compacted. Revision 0 is the latest one. */
function* pagesOf({ read }: Pick<Replica, 'read'>, keys: KeyRange, revision = 0) {
  for (let key: ByteString | null = keys.key; key !== null; ) {
    const page = read(range({ ...keys, key }, { revision, limit: ROWS_PER_PAGE }));
    if (page?.kind !== 'range') return;
    yield page.kvs;
    key = page.more ? (`${page.kvs.at(-1)?.key}\0` as ByteString) : null;
  }
}

function recordsIn(directory: Replica): readonly (readonly [string, TableRecord])[] {
  const prefix = prefixOf('map', 'tables');
  const pairs = [...pagesOf(directory, keysWith(prefix))].flat();
  return pairs.map(({ key, value }) => [textOfKey(key.slice(prefix.length) as ByteString), decode(value)]);
}

async function saveTable(host: StoppedHost, name: string, record: TableRecord): Promise<SavedTable> {
  const { clusterId: cluster, nodeId } = host.identity;
  const origin = JSON.stringify([cluster, name, record.firstVersion ?? 0]);
  const file = join(host.outputDir, `${fileNameOf(name)}.${fileNameOf(nodeId)}.table`);
  const shards = activeShards(record).map(({ id }) => id);
  const counts = await writeBackup(file, { ...headerOf(name, record), origin, cluster, shards }, (writer) =>
    saveShards(host, writer, { label: name, shards, migrations: record.underWay }),
  );
  return { name, file, ...counts, shards: record.parts.length };
}

/** A shard does not know its table. The restore learns that from the files of the other hosts. */
async function saveWithoutDirectory(host: StoppedHost): Promise<SavedTable> {
  const { clusterId: cluster, nodeId } = host.identity;
  const file = join(host.outputDir, `${fileNameOf(nodeId)}.shards`);
  const groups = [...host.log.groups.keys()].filter((name) => name.startsWith(SHARD_GROUP_PREFIX));
  const shards = groups.map((name) => Number(name.slice(SHARD_GROUP_PREFIX.length)));
  const counts = await writeBackup(file, { cluster }, (writer) =>
    saveShards(host, writer, { label: 'unknown table', shards, migrations: [] }),
  );
  return { name: null, file, ...counts, shards: shards.length };
}

interface ShardsToSave {
  /** For the lines of progress. */
  readonly label: string;
  readonly shards: readonly number[];
  readonly migrations: readonly Migration[];
}

async function saveShards(
  host: StoppedHost,
  writer: BackupWriter,
  { label, shards, migrations }: ShardsToSave,
) {
  const local = shards.filter((id) => host.log.groups.has(SHARD_GROUP_PREFIX + id));
  const counts = { keys: 0, replicas: 0 };
  for (const [at, shard] of local.entries()) {
    const title = `${label}: replica ${at + 1} of ${local.length}`;
    const replica = await replayIfIntact(host, SHARD_GROUP_PREFIX + shard);
    if (replica === undefined) {
      host.onProgress(`${title} is damaged and was skipped. Another host may have this shard.`);
      continue;
    }
    const outgoing = migrations.find(({ from }) => from === shard);
    const keys = await saveReplica(writer, { ...replica, shard }, outgoing);
    counts.keys += keys;
    counts.replicas += 1;
    host.onProgress(`${title} has ${keys} keys.`);
  }
  return counts;
}

/** Saves the range that the replica owns, and the one that `outgoing` has sealed. Returns the key count. */
async function saveReplica(writer: BackupWriter, replica: ShardReplica, outgoing: Migration | undefined) {
  const response = replica.read(readState);
  const state = stateIn(response);
  if (state === undefined) return 0;
  const owned =
    state.places === null
      ? 0
      : await saveRange(writer, replica, { ...state.places, epoch: state.handover, revision: 0 });
  if (outgoing?.number !== state.handover) return owned;
  // The source may have begun to delete these rows, so read them as they were when it was sealed.
  const revision = (response as RangeResult).kvs[0]?.modRevision ?? 0;
  return (
    owned + (await saveRange(writer, replica, { ...outgoing.places, epoch: outgoing.number - 1, revision }))
  );
}

interface SavedRange extends ShardRange {
  readonly epoch: number;
  /** 0 means the latest one. */
  readonly revision: number;
}

async function saveRange(writer: BackupWriter, { read, ...origin }: ShardReplica, saved: SavedRange) {
  const { start, end, epoch, revision } = saved;
  let [keys, pages] = [0, 0];
  for (const rows of pagesOf({ read }, rowsOf(saved), revision)) {
    await writer.addRows(rows);
    keys += rows.length;
    pages += 1;
  }
  // Without a page, the revision was compacted, and this replica cannot vouch for the range.
  if (pages > 0) await writer.endSection({ start, end, epoch, ...origin });
  return keys;
}

/** A name that is not safe in a path gets a hash, so that different names keep different files. */
function fileNameOf(name: string): string {
  if (/^[a-z0-9][a-z0-9_-]{0,63}$/.test(name)) return name;
  const hash = createHash('sha256').update(name).digest('hex').slice(0, 8);
  return `${name.replace(/[^\w-]+/g, '_').slice(0, 64)}~${hash}`;
}

function noTables(dataDir: string) {
  return invalidArgument(
    `Cannot save the tables in ${dataDir}: it is not the data directory of a host with tables. Correct ` +
      '--data-dir. For a server of raftchart serve, use raftchart snapshot save.',
  );
}
