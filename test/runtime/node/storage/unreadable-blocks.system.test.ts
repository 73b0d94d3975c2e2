/**
 * A disk has an unreadable block: other data stays readable, and no acknowledged entry disappears silently.
 */

import { expect, it } from 'vitest';
import { segmentName } from '../../../../runtime/node/storage/log/segment-header.ts';
import { StorageFailedError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { entries, legible, saving, vote, voting } from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';
import { storageIn } from './storage-directory.ts';

const BLOCK = 4096;
const segmentBytes = 8 * BLOCK;
const expected = legible({ ...vote(1, 'n1'), log: entries(1, 4) });

/** Four entries in separate blocks after the header. */
async function written(): Promise<MemoryDisk> {
  const memory = new MemoryDisk('/data');
  const storage = storageIn('/data', { files: memory, segmentBytes });
  await storage.open();
  await storage.write(voting(vote(1, 'n1')));
  for (const entry of entries(1, 4)) await storage.write(saving([entry]));
  await storage.close();
  return memory;
}

async function foundOn(files: MemoryDisk): Promise<unknown> {
  const storage = storageIn('/data', { files, segmentBytes });
  try {
    return legible(await storage.open());
  } finally {
    await storage.close();
  }
}

function withoutBlock(memory: MemoryDisk, ordinal: number, block: number): MemoryDisk {
  memory.unreadable.set(`/data/${segmentName(ordinal)}`, [block * BLOCK, (block + 1) * BLOCK]);
  return memory;
}

it.each([
  { what: 'after the next batch', ordinal: 1, block: 6 },
  { what: 'in the prepared segment', ordinal: 2, block: 3 },
])('the log can be opened with an unreadable block $what', async ({ ordinal, block }) => {
  const memory = withoutBlock(await written(), ordinal, block);

  expect(await foundOn(memory)).toEqual(expected);

  memory.unreadable.clear();
  expect(await foundOn(memory)).toEqual(expected);
});

it.each([0, 1, 2, 3, 4, 5])(
  'the log is rejected if block %i, which may have a batch, is unreadable',
  async (block) => {
    const memory = withoutBlock(await written(), 1, block);
    const before = memory.files();

    await expect(foundOn(memory)).rejects.toThrow(/Cannot open \/data: EIO/);
    await expect(foundOn(memory)).rejects.toBeInstanceOf(StorageFailedError);

    expect(memory.files().get(segmentName(1))).toEqual(before.get(segmentName(1)));
  },
);

it('the last batch is read from its second copy if the first one is unreadable', async () => {
  const memory = await written();
  memory.remove('/data/synced');
  await foundOn(memory);

  expect(await foundOn(withoutBlock(memory, 1, 4))).toEqual(expected);
});

it('an entry can be read although the next one is unreadable', async () => {
  const memory = await written();
  const storage = storageIn('/data', { files: memory, segmentBytes });
  const { log } = await storage.open();
  withoutBlock(memory, 1, 3);

  expect(Buffer.from(log[1]?.command ?? []).equals(entries(2, 1)[0]?.command ?? Buffer.alloc(0))).toBe(true);
  expect(() => log[2]?.command).toThrow(StorageFailedError);
  await storage.close();
});
