/** `raftchart snapshot export`: converts a snapshot to a file that etcd can restore. */
import { existsSync } from 'node:fs';
import { create, toBinary } from '@bufbuild/protobuf';
import { defined } from '../../../base/assert.ts';
import { type ByteString, bytesOf } from '../../../store/byte-string.ts';
import { LOST_CHANGES } from '../../../store/compacted-list.ts';
import type { KeyVersion } from '../../../store/key-record.ts';
import type { KeyValueStore } from '../../../store/key-value-store.ts';
import type { LeaseTable } from '../../../store/lease-table.ts';
import type { KeyValue } from '../../../store/results.ts';
import { keyValueMessage } from '../../api/etcd/watch/watch-translation.ts';
import { KeyValueSchema } from '../../api/protocol/kv_pb.ts';
import { StoredLeaseSchema } from '../../api/protocol/storage_pb.ts';
import { CommandLineError } from '../../command-line/command-errors.ts';
import { type Entry, writeBoltFile } from '../bolt/bolt-writer.ts';
import { FileReader } from '../file-reader.ts';
import { progressOf } from '../progress.ts';
import { replaceFile } from '../replace-file.ts';
import { readSnapshotFile } from '../snapshot-file.ts';
import {
  BUCKET,
  CLUSTER_BUCKETS,
  encodeChangeId,
  FINISHED_COMPACTION,
  int64Bytes,
  SCHEDULED_COMPACTION,
} from './etcd-schema.ts';
import { authBuckets, readPasswords } from './export-auth.ts';

const FIRST_KEY = '' as ByteString;

export interface ExportOptions {
  readonly from: string;
  readonly to: string;
  /** A file with lines of the form `user:password`. */
  readonly passwordFile: string | undefined;
}

/** Rejects with CommandLineError. */
export async function exportSnapshot({ from, to, passwordFile }: ExportOptions) {
  // The file may be the input, or the only backup from before a migration.
  if (existsSync(to))
    throw new CommandLineError(`Cannot export to ${to}: it exists. Name another file, or move it away.`);
  const passwords = passwordFile === undefined ? new Map<ByteString, string>() : readPasswords(passwordFile);
  const { state, warnings: ofSource } = readSnapshotFile({ path: from, skipsHashCheck: false });
  const { store, auth } = state;
  const { buckets: ofAuth, warnings } = await authBuckets(auth, passwords);
  const buckets = {
    ...Object.fromEntries(CLUSTER_BUCKETS.map((name) => [name, []])),
    ...ofAuth,
    [BUCKET.changes]: changeEntries(store),
    [BUCKET.leases]: leaseEntries(store.leases),
    [BUCKET.meta]: metaEntries(store),
  };
  await replaceFile(to, (write, file) => {
    const bytes = writeBoltFile(buckets, write);
    // The meta pages come first in the file but are written last, so the hash needs a second pass.
    write(bytes, new FileReader(file, bytes).sha256());
  });
  return { revision: store.revision, warnings: [...ofSource, ...warnings] };
}

function metaEntries({ compactRevision: revision }: KeyValueStore): Entry[] {
  if (revision < 0) return [];
  const id = encodeChangeId({ revision, index: 0, isDeletion: false });
  return [FINISHED_COMPACTION, SCHEDULED_COMPACTION].map((name) => [Buffer.from(name), id]);
}

function* leaseEntries(leases: LeaseTable): Generator<Entry> {
  for (const name of leases.namesFrom(FIRST_KEY, leases.count)) {
    const { id, ttl } = defined(leases.named(name));
    yield [
      int64Bytes(id),
      toBinary(StoredLeaseSchema, create(StoredLeaseSchema, { ID: id, TTL: BigInt(ttl) })),
    ];
  }
}

interface Change {
  readonly key: ByteString;
  readonly revision: number;
  /** Undefined for a deletion. */
  readonly pair: KeyValue | undefined;
}

function* changeEntries(store: KeyValueStore): Generator<Entry> {
  const progress = progressOf('Writing the history for etcd', store.revision);
  let [last, index] = [0, 0];
  for (const { key, revision, pair } of changesOf(store)) {
    progress(revision);
    index = revision === last ? index + 1 : 0;
    last = revision;
    const record = pair === undefined ? create(KeyValueSchema, { key: bytesOf(key) }) : keyValueMessage(pair);
    yield [
      encodeChangeId({ revision, index, isDeletion: pair === undefined }),
      toBinary(KeyValueSchema, record),
    ];
  }
}

/** In revision order: the older versions that were current at the compacted revision, then the history. */
function* changesOf(store: KeyValueStore): Generator<Change> {
  const { compactRevision } = store;
  const older = store.keysFrom(FIRST_KEY, undefined).flatMap((key) => {
    const revision = store.versionAt(key, compactRevision)?.modRevision ?? compactRevision;
    return revision < compactRevision ? [{ key, revision }] : [];
  });
  for (const { key, revision } of older.sort((one, other) => one.revision - other.revision))
    yield { key, revision, pair: store.pair(key, store.versionAt(key, revision) as KeyVersion) };
  for (
    const changes = store.changesFrom(compactRevision);
    changes.revision <= store.revision;
    changes.advance()
  ) {
    const { revision, key, isDeletion } = changes;
    if (key === LOST_CHANGES.key) continue;
    const version = isDeletion ? undefined : store.putAt(key, revision);
    // A put is gone if the compacted revision has also deleted its key.
    if (isDeletion || version !== undefined)
      yield { key, revision, pair: version && store.pair(key, version) };
  }
}
