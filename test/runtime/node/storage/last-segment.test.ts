/** An interrupted write in a new segment must not hide damage to acknowledged batches in the previous one. */

import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { DISK_BLOCK_BYTES, SECTOR_BYTES } from '../../../../runtime/node/storage/sectors.ts';
import { DamagedStorageError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { entries, saving, vote } from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';
import { type Files, flipped, recovered, storageIn, withFile } from './storage-directory.ts';

const [first, second] = ['log-000000000001.segment', 'log-000000000002.segment'];
const segmentBytes = 4 * DISK_BLOCK_BYTES;
/** The offset of the third and last batch in the first segment. */
const lastBatchAt = 3 * DISK_BLOCK_BYTES;

/**
 * Three entries fill the first segment. The fourth is in the next one, and its first sector was not written.
 */
async function cutOffInNextSegment(): Promise<Files> {
  const memory = new MemoryDisk('/data');
  const storage = storageIn('/data', { segmentBytes, files: memory });
  await storage.open();
  await storage.write({ termAndVote: vote(1, 'n1'), logStart: null, entries: [] });
  for (const each of entries(1, 3, { bytes: 1500 })) await storage.write(saving([each]));
  const synced = memory.readAll(resolve('/data/synced'));
  await storage.write(saving(entries(4, 1, { bytes: 1500 })));
  const files = withFile(memory.files(), 'synced', synced);
  await storage.close();
  const torn = Buffer.from(files.get(second) ?? []);
  torn.fill(0, DISK_BLOCK_BYTES, DISK_BLOCK_BYTES + SECTOR_BYTES);
  return withFile(files, second, torn);
}

describe('an interrupted write in a new segment', () => {
  it('does not change the batches of the previous segment', async () => {
    const { image } = await recovered(await cutOffInNextSegment(), { segmentBytes });

    expect(image?.log).toHaveLength(3);
  });

  it('does not hide damage to the last acknowledged batch', async () => {
    const files = await cutOffInNextSegment();
    const damaged = flipped(files.get(first) ?? Buffer.alloc(0), 8 * (lastBatchAt + 1000));

    const { refusal } = await recovered(withFile(files, first, damaged), { segmentBytes });

    expect(refusal).toBeInstanceOf(DamagedStorageError);
    expect(refusal?.message).toContain(first);
  });

  it('does not hide that the last acknowledged batch is unreadable', async () => {
    const memory = new MemoryDisk('/data', await cutOffInNextSegment());
    memory.unreadable.set(resolve(`/data/${first}`), [lastBatchAt, lastBatchAt + 1]);

    const opening = storageIn('/data', { segmentBytes, files: memory }).open();

    await expect(opening).rejects.toThrow('EIO');
  });
});
