/** Reads a group from the data directory of a stopped host, without writing to it. */

import { existsSync } from 'node:fs';
import { continuesSnapshot } from '../../../raft/storage/snapshot-continuity.ts';
import { StorageFailedError } from '../../../raft/storage/storage-errors.ts';
import type { Environment } from '../../system/environment.ts';
import { readingFileSystem } from '../../system/file-system.ts';
import type { StoredData } from '../read-directory.ts';
import { SnapshotDirectory } from '../snapshots/snapshot-directory.ts';
import type { GroupLog } from './group-log.ts';
import { type GroupStorageOptions, lostRecords, missingEntries, snapshotDirectory } from './group-storage.ts';

/** Tells the directory of a host from that of a node, whose log would look like a damaged shared log. */
export function hasGroups(directory: string): boolean {
  return existsSync(directory) && readingFileSystem.list(directory).some((name) => name.startsWith('group-'));
}

/**
 * Passes what `GroupStorage.open` would return to `use`, which may read the snapshot until its promise
 * settles. The group must exist in `log`. Rejects with DamagedStorageError.
 */
export async function readGroup<Result>(
  files: Environment['files'],
  options: Pick<GroupStorageOptions, 'directory' | 'identity' | 'log' | 'name'>,
  use: (data: Pick<StoredData, 'image' | 'readSnapshot'>) => Promise<Result>,
): Promise<Result> {
  const group = options.log.groups.get(options.name) as GroupLog;
  if (group.isDamaged) throw lostRecords(options.directory, group);
  const directory = snapshotDirectory(options.directory, group);
  const snapshots = new SnapshotDirectory(
    { files, directory, identity: options.identity },
    {
      throwIfUnusable: () => undefined,
      fail: (cause) => new StorageFailedError(`Cannot write to ${directory}: it is only read.`, { cause }),
    },
  );
  try {
    // The host may have stopped after it logged a new group, but before it created the group's directory.
    if (files.exists(directory)) snapshots.open();
    snapshots.assertNoGap(group.before);
    const entries = group.open();
    if (entries === undefined) throw missingEntries(directory, group);
    const { metadata: snapshot } = snapshots;
    const isContinued = snapshot === null || continuesSnapshot(snapshot, { before: group.before, entries });
    const { currentTerm, votedFor } = group;
    const image = { currentTerm, votedFor, snapshot, log: isContinued ? entries : [] };
    return await use({ image, readSnapshot: (offset, maxBytes) => snapshots.read(offset, maxBytes) });
  } finally {
    await snapshots.close();
  }
}
