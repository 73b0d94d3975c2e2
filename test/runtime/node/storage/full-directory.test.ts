/** On some file systems, syncing the directory entry of a new segment can fail because the disk is full. */

import { expect, it } from 'vitest';
import { DiskFullError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { failure, MemoryFileSystem } from '../../../../tools/verification/fuzz/memory-file-system.ts';
import { entries, legible, saving, vote, voting } from './entries.ts';
import { recovered, storageIn } from './storage-directory.ts';

const segmentBytes = 16_384;

it.each([
  { what: 'an ordinary segment', bytes: 300 },
  { what: 'a larger segment, which replaces the prepared one', bytes: 9000 },
])(
  'a disk with no space for the directory entry of $what rejects entries, and resumes later',
  async ({ bytes }) => {
    const disk = new MemoryFileSystem('/data');
    const storage = storageIn('/data', { files: disk, segmentBytes });
    await storage.open();
    await storage.write(voting(vote(1, 'n1')));
    let count = 0;
    const append = async () => {
      await storage.write(saving(entries(count + 1, 2, { bytes })));
      count += 2;
    };
    for (const call of ['flushDirectory', 'rename'] as const) {
      disk.beforeCall = (called, path) => {
        if (called === call) throw failure('ENOSPC', path);
      };
      const filling = async () => {
        for (;;) await append();
      };
      await expect(filling()).rejects.toBeInstanceOf(DiskFullError);

      disk.beforeCall = () => undefined;
      for (let more = 0; more < 5; more += 1) await append();
    }
    await storage.close();

    const { image, openCount } = await recovered(disk.files(), { segmentBytes });
    expect(legible(image ?? { ...vote(0, null), log: [] })).toEqual(
      legible({ ...vote(1, 'n1'), log: entries(1, count, { bytes }) }),
    );
    expect([openCount, disk.openCount]).toEqual([0, 0]);
  },
);
