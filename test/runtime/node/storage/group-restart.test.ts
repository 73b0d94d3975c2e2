/** What a host reads when it starts, and what it does about damage that it has not read yet. */

import { describe, expect, it, vi } from 'vitest';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import { GroupStorage } from '../../../../runtime/node/storage/shared-log/group-storage.ts';
import { SharedLog } from '../../../../runtime/node/storage/shared-log/shared-log.ts';
import { snapshotName } from '../../../../runtime/node/storage/snapshots/snapshot-format.ts';
import { systemClock } from '../../../../runtime/node/system/system-clock.ts';
import { type EntryCodec, sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import { DamagedStorageError } from '../../../../runtime/raft/storage/storage-errors.ts';
import {
  entries,
  legibleEntry,
  mark,
  snapshotData,
  takeSnapshot,
  vote,
  voting,
  wholeSnapshot,
} from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';

const identity = { clusterId: 'orchard', nodeId: 'n1' };
const peersCodec = sealedEntryCodec(createPeerCodec(zlibChecksum));
const data = snapshotData(300_000);
const logged = () => entries(1, 20, { bytes: 10_000 });

async function hostOn(files: MemoryDisk, codec = peersCodec) {
  const place = { directory: '/data', files };
  const log = new SharedLog({ ...identity, ...place, codec, segmentBytes: 2 ** 15, clock: systemClock });
  await log.open();
  const group = (name = 'a') => new GroupStorage({ ...place, identity, log, name, initialVoters: ['n1'] });
  return { log, group };
}

/** The files of a host with one group, which has 20 entries and a snapshot. */
async function written(snapshot = mark(5, 1)): Promise<Map<string, Buffer>> {
  const disk = new MemoryDisk('/data');
  const { log, group } = await hostOn(disk);
  const storage = group();
  await storage.open();
  for (const entry of logged()) await storage.write(voting(vote(1, 'n1'), [entry]));
  await takeSnapshot(storage, snapshot, data);
  await storage.close();
  await log.close();
  return new Map([...disk.files()].map(([name, bytes]) => [name, Buffer.from(bytes)]));
}

it('a group opens without reading its entries or its snapshot, which its restore reads once', async () => {
  const files = new MemoryDisk('/data', await written());
  const { group } = await hostOn(files);
  const reads = vi.spyOn(files, 'readSync');
  const storage = group();

  const { log } = await storage.open();
  const restored = wholeSnapshot(storage, 2 ** 16);

  const readBytes = reads.mock.results.reduce((sum, { value }) => sum + value, 0);
  expect(readBytes).toBeLessThan(1.1 * data.length);
  expect(restored.equals(data)).toBe(true);
  expect(log.map(legibleEntry)).toEqual(logged().map(legibleEntry));
});

it('a host reads its log once to open it', async () => {
  const stored = await written();
  const files = new MemoryDisk('/data', stored);
  const reads = vi.spyOn(files, 'readSync');

  await hostOn(files);

  const segments = [...stored].filter(([name]) => name.endsWith('.segment'));
  const logBytes = segments.reduce((sum, [, { length }]) => sum + length, 0);
  expect(reads.mock.results.reduce((sum, { value }) => sum + value, 0)).toBeLessThan(1.4 * logBytes);
});

it('a host does not decode small entries, which could fill its heap, before their group opens', async () => {
  const disk = new MemoryDisk('/data');
  const before = await hostOn(disk);
  const storage = before.group();
  await storage.open();
  await storage.write(voting(vote(1, 'n1'), entries(1, 200, { bytes: 8 })));
  await storage.close();
  await before.log.close();
  const open = vi.fn(peersCodec.open);

  const { group } = await hostOn(disk, { ...peersCodec, open });

  expect(open.mock.calls.length).toBeLessThan(200);
  expect((await group().open()).log).toHaveLength(200);
});

it('an entry that cannot be decoded is refused by its own group, and not by the host', async () => {
  const isEntryOfGroup = (bytes: Uint8Array, offset: number) => {
    const opened = peersCodec.open(bytes, offset, bytes.length);
    return 'entry' in opened && opened.entry.command.length === 10_000;
  };
  const open: EntryCodec['open'] = (bytes, offset, end) =>
    isEntryOfGroup(bytes, offset) ? { refusal: 'nonsense' } : peersCodec.open(bytes, offset, end);

  const { group } = await hostOn(new MemoryDisk('/data', await written()), { ...peersCodec, open });

  await expect(group('a').open()).rejects.toThrow(DamagedStorageError);
  await expect(group('b').open()).resolves.toMatchObject({ log: [] });
});

describe('a damaged block in the snapshot of a group', () => {
  const pathOf = (position: ReturnType<typeof mark>) => `group-1/${snapshotName(position)}`;
  const damage = { name: 'DamagedStorageError', expected: expect.stringContaining('block 4 of 5') };

  async function damaged(snapshot: ReturnType<typeof mark>, otherFile?: string): Promise<MemoryDisk> {
    const files = await written(snapshot);
    const bytes = files.get(pathOf(snapshot)) as Buffer;
    if (otherFile !== undefined) files.set(otherFile, Buffer.from(bytes));
    bytes.fill(0xa5, bytes.length - 100);
    return new MemoryDisk('/data', files);
  }

  it('is refused by the restore', async () => {
    const storage = (await hostOn(await damaged(mark(5, 1)))).group();

    await storage.open();

    expect(() => wholeSnapshot(storage)).toThrow(expect.objectContaining(damage));
  });

  it.each([pathOf(mark(3, 1)), `${pathOf(mark(9, 1))}.1.new`])(
    'is refused before %s is deleted',
    async (path) => {
      const files = await damaged(mark(5, 1), path);
      const { group } = await hostOn(files);

      await expect(group().open()).rejects.toMatchObject(damage);

      expect(files.files().has(path)).toBe(true);
    },
  );

  it('is refused before it replaces a log that does not continue it', async () => {
    const { log, group } = await hostOn(await damaged(mark(30, 1)));

    await expect(group().open()).rejects.toMatchObject(damage);

    expect(log.groups.get('a')?.summary).toMatchObject({ before: 0, last: 20 });
  });
});
