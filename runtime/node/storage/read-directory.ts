/** Reads the data directory of a stopped server without writing to it, not even a lock file. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { EntryCodec } from '../../raft/storage/entry-codec.ts';
import { continuesSnapshot } from '../../raft/storage/snapshot-continuity.ts';
import type { DiskImage, Storage } from '../../raft/storage/storage.ts';
import {
  type DamagedStorageError,
  StorageFailedError,
  StorageLockedError,
} from '../../raft/storage/storage-errors.ts';
import { type FileSystem, readingFileSystem } from '../system/file-system.ts';
import { throwIfInUse } from '../system/lock/directory-lock.ts';
import { readLog } from './log/log-recovery.ts';
import { SnapshotDirectory } from './snapshots/snapshot-directory.ts';
import { SyncRecord } from './sync-record.ts';
import { VoteFile } from './vote-file.ts';

export interface StoredData extends Pick<Storage, 'readSnapshot'> {
  readonly clusterId: string;
  readonly nodeId: string;
  /** What `FileStorage.open` would return. */
  readonly image: DiskImage;
}

type OnLostEntries = ((damage: DamagedStorageError) => void) | null;

/**
 * Passes the data to `use`, which may read the snapshot and the commands until its promise settles. Rejects
 * with StorageLockedError if a server is using the directory or starts to, with DamagedStorageError, or with
 * an I/O error. `onLostEntries` is as in FileStorageOptions.
 */
export async function readDirectory<Result>(
  directory: string,
  codec: EntryCodec,
  use: (data: StoredData) => Promise<Result>,
  onLostEntries: OnLostEntries = null,
): Promise<Result> {
  return await whileUnused(directory, () =>
    readUnlocked({ files: readingFileSystem, directory }, codec, use, onLostEntries),
  );
}

/** Rejects with StorageLockedError if a server uses the directory before `read` has settled. */
export async function whileUnused<Result>(directory: string, read: () => Promise<Result>): Promise<Result> {
  throwIfInUse(readingFileSystem, directory);
  const before = fingerprintOf(directory);
  // Without a lock, a server may have written concurrently. Both a result and an error are then meaningless.
  return await read().finally(() => {
    if (fingerprintOf(directory) === before) return;
    throwIfInUse(readingFileSystem, directory);
    const error = new StorageLockedError(directory, 0);
    error.message = `Cannot read ${directory}: it changed while it was read. Stop the server that uses it.`;
    throw error;
  });
}

/** Like `readDirectory`, for a caller that knows that no server uses the directory. */
export async function readUnlocked<Result>(
  { files, directory }: { readonly files: FileSystem; readonly directory: string },
  codec: EntryCodec,
  use: (data: StoredData) => Promise<Result>,
  onLostEntries: OnLostEntries,
): Promise<Result> {
  const { clusterId, nodeId, currentTerm, votedFor, firstSegment, sequence } = VoteFile.read(
    files,
    directory,
  );
  const location = { files, directory, identity: { clusterId, nodeId } };
  const snapshots = new SnapshotDirectory(location, {
    throwIfUnusable: () => undefined,
    fail: (cause) => new StorageFailedError(`Cannot write to ${directory}: it is open read-only.`, { cause }),
  });
  try {
    snapshots.open();
    const syncs = new SyncRecord(files, directory);
    const settings = { codec, currentTerm, firstSegment, isNew: sequence === 1, onLostEntries, syncs };
    const { before, log } = readLog(location, settings).replay;
    snapshots.assertNoGap(before);
    const { metadata: snapshot } = snapshots;
    const isContinued = snapshot === null || continuesSnapshot(snapshot, { before, entries: log });
    const image = { currentTerm, votedFor, snapshot, log: isContinued ? log : [] };
    return await use({
      clusterId,
      nodeId,
      image,
      readSnapshot: (offset, maxBytes) => snapshots.read(offset, maxBytes),
    });
  } finally {
    await snapshots.close();
  }
}

/** Changes with every write to a file in the directory. */
function fingerprintOf(directory: string): string {
  const describe = (name: string) => {
    const stats = statSync(join(directory, name), { throwIfNoEntry: false });
    return stats?.isFile() === true ? [`${name} ${stats.size} ${stats.mtimeMs}`] : [];
  };
  return readingFileSystem.list(directory).toSorted().flatMap(describe).join('\n');
}
