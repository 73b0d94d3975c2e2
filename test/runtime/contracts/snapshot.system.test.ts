import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import { crc32 } from '../../../runtime/base/checksum.ts';
import type { FileStorageOptions } from '../../../runtime/node/storage/file-storage.ts';
import { sealedEntryCodec } from '../../../runtime/raft/storage/entry-codec.ts';
import { MemoryStorage } from '../../../runtime/raft/storage/memory-storage.ts';
import { storageIn } from '../node/storage/storage-directory.ts';
import { describeFullDisk } from './full-disk.contract.ts';
import { describeSnapshots } from './snapshot.contract.ts';
import type { SnapshotHarness } from './snapshot-harness.ts';
import { onMemoryDisk } from './snapshot-harness.ts';

function inMemory(completeWhen?: (complete: () => void) => void): SnapshotHarness {
  let disk: MemoryStorage | null = null;
  const afterCrash = () => {
    const image = disk?.crash();
    const next = new MemoryStorage({ ...(image && { image }), ...(completeWhen && { completeWhen }) });
    disk ??= next;
    return next;
  };
  return {
    afterCrash,
    restart() {
      disk = afterCrash();
      return disk;
    },
    setFull(isFull) {
      if (disk !== null) disk.isFull = isFull;
    },
  };
}

const onFiles = (options: Partial<FileStorageOptions>) =>
  onMemoryDisk((files) => storageIn('/data', { ...options, files }));

const disks: Readonly<Record<string, () => SnapshotHarness>> = {
  MemoryStorage: () => inMemory(),
  'MemoryStorage that completes later': () => inMemory(queueMicrotask),
  FileStorage: () => onFiles({}),
  'FileStorage in the background': () => onFiles({ synchronousBytes: 0 }),
  "FileStorage with the peers' codec": () => onFiles({ codec: sealedEntryCodec(createPeerCodec(crc32)) }),
};

for (const [name, makeHarness] of Object.entries(disks)) {
  describeSnapshots(name, makeHarness);
  describeFullDisk(name, makeHarness);
}
