/** Saves the replicas in the data directory of a stopped host, for a cluster that has lost its majority. */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import type { NodeId } from '../../../../generated/vocabulary.ts';
import { TABLE_VERSION } from '../../../groups/host-versions.ts';
import { absentMachine } from '../../../raft/absent-machine.ts';
import { restoreStateMachine } from '../../../raft/effects/guarded-snapshots.ts';
import { DamagedSnapshotError } from '../../../raft/errors.ts';
import { raisesVersion } from '../../../raft/machine-version.ts';
import { invalidArgument } from '../../../raft/option-checks.ts';
import { sealedEntryCodec } from '../../../raft/storage/entry-codec.ts';
import { DamagedStorageError } from '../../../raft/storage/storage-errors.ts';
import { decode } from '../../../shared/maps/map-values.ts';
import { NodeMachine } from '../../../shared/node-machine.ts';
import { keysWith, prefixOf, textOfKey } from '../../../shared/store-keys.ts';
import { range } from '../../../store/build-requests.ts';
import type { ByteString } from '../../../store/byte-string.ts';
import { DEFAULT_PAGE_BYTES, encodePage } from '../../../store/page-query.ts';
import type { RangeRequest } from '../../../store/requests.ts';
import { decodeResult } from '../../../store/result-encoding.ts';
import type { KvResult, RangeResult } from '../../../store/results.ts';
import { SHARD_GROUP_PREFIX } from '../../../tables/host-tables.ts';
import { DIRECTORY } from '../../../tables/join.ts';
import { readState, rowsOf, stateIn } from '../../../tables/shard-state.ts';
import {
  activeShards,
  type Migration,
  type ShardRange,
  type TableRecord,
} from '../../../tables/table-record.ts';
import { makeDirectory } from '../../storage/file-system.ts';
import { readDirectory, type StoredData } from '../../storage/read-directory.ts';
import { hasGroups, readGroup } from '../../storage/shared-log/read-group.ts';
import { withoutSizeLimit } from '../../storage/shared-log/record-size.ts';
import { SharedLog } from '../../storage/shared-log/shared-log.ts';
import { systemClock } from '../../system-clock.ts';
import { zlibChecksum } from '../../transport/zlib-checksum.ts';
import { type BackupWriter, headerOf, type Section, writeBackup } from './backup-file.ts';

export interface SavedTable {
  readonly name: string;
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
    const saved: SavedTable[] = [];
    for (const [name, record] of recordsIn(await replay(host, DIRECTORY)))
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

function recordsIn(directory: Replica): readonly (readonly [string, TableRecord])[] {
  const prefix = prefixOf('map', 'tables');
  const { kvs } = directory.read(range(keysWith(prefix))) as RangeResult;
  return kvs.map(({ key, value }) => [textOfKey(key.slice(prefix.length) as ByteString), decode(value)]);
}

async function saveTable(host: StoppedHost, name: string, record: TableRecord): Promise<SavedTable> {
  const { identity, log, outputDir, onProgress } = host;
  const origin = JSON.stringify([identity.clusterId, name, record.firstVersion ?? 0]);
  const file = join(outputDir, `${fileNameOf(name)}.${fileNameOf(identity.nodeId)}.table`);
  const local = activeShards(record).filter(({ id }) => log.groups.has(SHARD_GROUP_PREFIX + id));
  const saved = { name, file, keys: 0, replicas: 0, shards: record.parts.length };
  makeDirectory(outputDir);
  return await writeBackup(file, { ...headerOf(name, record), origin }, async (writer) => {
    for (const [at, { id }] of local.entries()) {
      const title = `${name}: replica ${at + 1} of ${local.length}`;
      const replica = await replay(host, SHARD_GROUP_PREFIX + id).catch((cause) => {
        if (!(cause instanceof DamagedStorageError || cause instanceof DamagedSnapshotError)) throw cause;
        onProgress(`${title} is damaged and was skipped. Another host may have this shard.`);
      });
      if (replica === undefined) continue;
      const keys = await saveReplica(
        writer,
        { ...replica, shard: id },
        record.underWay.find(({ from }) => from === id),
      );
      saved.keys += keys;
      saved.replicas += 1;
      onProgress(`${title} has ${keys} keys.`);
    }
    return saved;
  });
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
  const rows = rowsOf(saved);
  let keys = 0;
  for (let key: ByteString | null = rows.key; key !== null; ) {
    const page = read(range({ ...rows, key }, { revision, limit: ROWS_PER_PAGE }));
    // The revision was compacted, so this replica cannot vouch for the range.
    if (page?.kind !== 'range') return 0;
    await writer.addRows(page.kvs);
    keys += page.kvs.length;
    key = page.more ? (`${page.kvs.at(-1)?.key}\0` as ByteString) : null;
  }
  await writer.endSection({ start, end, epoch, ...origin });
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
