/** A disk for snapshot tests, and its contents after a restart. */

import { createHash } from 'node:crypto';
import type { Storage } from '../../../runtime/raft/storage/storage.ts';
import { legibleEntry, wholeSnapshot } from '../node/storage/entries.ts';
import { MemoryDisk } from '../node/storage/memory-disk.ts';
import type { StorageHarness } from './storage.contract.ts';

/** Snapshots are compared by digest, because a diff of two large ones is unreadable. */
export const digestOf = (data: Uint8Array) => createHash('sha256').update(data).digest('hex');

/** A disk that can be made full. */
export interface SnapshotHarness extends StorageHarness {
  /** If true, no file can grow from now on. */
  setFull(isFull: boolean): void;
  /** As afterCrash; later calls use the restarted server. */
  restart(): Storage;
}

/** `restart` replaces the disk by its durable contents; `afterCrash` opens a copy of them. */
export function onMemoryDisk(storageOn: (files: MemoryDisk) => Storage): SnapshotHarness {
  let disk: MemoryDisk | null = null;
  const restart = () => {
    disk = new MemoryDisk('/data', disk?.files());
    return storageOn(disk);
  };
  return {
    restart,
    afterCrash: () => (disk === null ? restart() : storageOn(new MemoryDisk('/data', disk.files()))),
    setFull(isFull) {
      if (disk !== null) disk.capacityBytes = isFull ? disk.usedBytes : Number.POSITIVE_INFINITY;
    },
  };
}

/** The contents after a crash and a restart. */
export async function found(harness: SnapshotHarness) {
  const next = harness.afterCrash();
  const { snapshot, log, currentTerm, votedFor } = await next.open();
  const data = snapshot === null ? null : digestOf(wholeSnapshot(next));
  const kept = log.filter(({ index }) => index > (snapshot?.lastIncludedIndex ?? 0)).map(legibleEntry);
  const first = log[0]?.index ?? null;
  await next.close();
  return { upTo: snapshot?.lastIncludedIndex ?? 0, snapshot, data, first, kept, currentTerm, votedFor };
}
