/** On startup, a server rewrites the last batch. The disk may have no space for this. */

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import type { FileStorageOptions } from '../../../../runtime/node/storage/file-storage.ts';
import { DiskFullError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { entries, legible, saving, vote, voting } from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';
import { storageIn } from './storage-directory.ts';

const segmentBytes = 16_384;
const MEBIBYTE = 1024 * 1024;

/**
 * The state after a server was killed when its only segment was full, on a disk with no space for another.
 */
async function filledDisk(options: Partial<FileStorageOptions> = {}): Promise<MemoryDisk> {
  const memory = new MemoryDisk('/data');
  const storage = storageIn('/data', { files: memory, segmentBytes, ...options });
  await storage.open();
  await storage.write(voting(vote(1, 'n1'), entries(1, 1)));
  memory.capacityBytes = 0;
  for (const entry of entries(2, 2)) await storage.write(saving([entry]));
  const left = new Map([...memory.files()].filter(([name]) => name !== 'log-000000000002.segment'));
  const disk = new MemoryDisk('/data', left);
  disk.capacityBytes = disk.usedBytes + 8000;
  await storage.close();
  return disk;
}

it('a server with a full disk starts, and writes again when it has free space', async () => {
  const disk = await filledDisk();
  const storage = storageIn('/data', { files: disk, segmentBytes });

  expect(legible(await storage.open())).toEqual(legible({ ...vote(1, 'n1'), log: entries(1, 3) }));

  const more = saving(entries(4, 1));
  await expect((async () => storage.write(more))()).rejects.toBeInstanceOf(DiskFullError);
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await storage.write(more);
  await storage.close();
});

it('a server with a full disk does not start after a failed sync, and says what to do', async () => {
  const disk = await filledDisk();
  disk.remove(resolve('/data/synced'));

  const storage = storageIn('/data', { files: disk, segmentBytes });

  await expect(storage.open()).rejects.toThrow(
    /Its disk is full: free some space, then start the server again/,
  );
  await storage.close();
  expect(disk.openCount).toBe(0);
});

async function unsyncedDisk(options: Partial<FileStorageOptions> = {}): Promise<MemoryDisk> {
  const disk = await filledDisk(options);
  disk.remove(resolve('/data/synced'));
  return disk;
}

it.each([
  ['in a new directory', async () => new MemoryDisk('/data')],
  ['in the directory of an earlier one', () => unsyncedDisk()],
  ['in the directory of one with a slow disk', () => unsyncedDisk({ synchronousBytes: 0 })],
])('a start %s names the space that it needs, which is enough for two segments', async (_, makeDisk) => {
  const disk = await makeDisk();
  const { usedBytes } = disk;
  disk.capacityBytes = usedBytes + 8000;
  const options = { files: disk, segmentBytes: MEBIBYTE };

  const refusal = await storageIn('/data', options).open().then(String, String);
  const [, needed] = /data needs (\d+) MiB of free space, and 0\.0 MiB are free/.exec(refusal) ?? [];
  expect(Number(needed)).toBeGreaterThan(1);
  disk.capacityBytes = usedBytes + Number(needed) * MEBIBYTE;
  const storage = storageIn('/data', options);
  const last = (await storage.open()).log.length;
  await storage.write(voting(vote(8, 'n1'), entries(last + 1, 1, { bytes: 700_000 })));

  await expect((async () => storage.write(saving(entries(last + 2, 1, { bytes: 500_000 }))))()).resolves.toBe(
    undefined,
  );
  await storage.close();
});
