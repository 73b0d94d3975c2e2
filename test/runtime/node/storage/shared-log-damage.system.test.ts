import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { FileStorage } from '../../../../runtime/node/storage/file-storage.ts';
import { GroupStorage } from '../../../../runtime/node/storage/shared-log/group-storage.ts';
import { SharedLog } from '../../../../runtime/node/storage/shared-log/shared-log.ts';
import { systemClock } from '../../../../runtime/node/system/system-clock.ts';
import { DamagedStorageError } from '../../../../runtime/raft/storage/storage-errors.ts';
import {
  entries,
  legible,
  mark,
  saving,
  starting,
  takeSnapshot,
  vote,
  voting,
  writeUntilShortened,
} from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';
import { plainEntryCodec } from './plain-entry-codec.ts';

const identity = { clusterId: 'orchard', nodeId: 'n1' };
const place = { ...identity, directory: '/data', codec: plainEntryCodec, clock: systemClock };
const BLOCK_BYTES = 4096;
const segment = 'log-000000000001.segment';

async function openLog(files: MemoryDisk, sizes = { segmentBytes: 2 ** 17 }): Promise<SharedLog> {
  const log = new SharedLog({ ...place, ...sizes, files });
  await log.open();
  return log;
}

const groupIn = (log: SharedLog, files: MemoryDisk, name: string) =>
  new GroupStorage({ directory: '/data', files, identity, log, name, initialVoters: ['n1'] });

/** What the group has on the disk, or 'rejected' if it is damaged. */
async function readGroup(log: SharedLog, files: MemoryDisk, name: string): Promise<unknown> {
  const storage = groupIn(log, files, name);
  try {
    return legible(await storage.open());
  } catch (cause) {
    if (cause instanceof DamagedStorageError) return 'refused';
    throw cause;
  } finally {
    await storage.close();
  }
}

function copyOf(disk: MemoryDisk, change: (log: Buffer) => void, name = segment): MemoryDisk {
  const files = new Map([...disk.files()].map(([path, bytes]) => [path, Buffer.from(bytes)]));
  change(files.get(name) as Buffer);
  return new MemoryDisk('/data', files);
}

function withDamage(disk: MemoryDisk, blocks: readonly number[], name = segment): MemoryDisk {
  const damage = (log: Buffer) => {
    for (const block of blocks) log.fill(0xa5, block * BLOCK_BYTES, (block + 1) * BLOCK_BYTES);
  };
  return copyOf(disk, damage, name);
}

/** Each write has its own block: first the writes that open the groups, and then one for each name. */
async function written(order: readonly string[]) {
  const disk = new MemoryDisk('/data');
  const log = await openLog(disk);
  const groups = new Map<string, GroupStorage>();
  const lengths = new Map<string, number>();
  for (const name of new Set(order)) {
    const storage = groupIn(log, disk, name);
    await storage.open();
    groups.set(name, storage);
  }
  const opened = groups.size;
  for (const name of order) {
    const length = lengths.get(name) ?? 0;
    const added = entries(length + 1, 1);
    await groups.get(name)?.write(length === 0 ? voting(vote(1, 'n1'), added) : saving(added));
    lengths.set(name, length + 1);
  }
  await log.close();
  const whole = (name: string) => legible({ ...vote(1, 'n1'), log: entries(1, lengths.get(name) ?? 0) });
  return { disk, opened, whole };
}

describe('an old segment of a shared log that was cut short by one batch', () => {
  const sizes = { segmentBytes: 2 * BLOCK_BYTES };
  const second = segment.replace('1', '2');

  /** Each segment has one batch. The second one has the vote of group a. */
  async function cutAt(end: number, { isRemoved = false } = {}): Promise<MemoryDisk> {
    const disk = new MemoryDisk('/data');
    const log = await openLog(disk, sizes);
    await log.save(await log.openGroup('a', ['n1']), voting(vote(1, 'n1')));
    await log.openGroup('b', ['n1']);
    if (isRemoved) await log.remove('a');
    await log.close();
    disk.truncate(resolve('/data', second), end);
    return disk;
  }

  it.each([0, 1000, BLOCK_BYTES, BLOCK_BYTES + 20])('is refused if it ends at byte %i', async (end) => {
    const disk = await cutAt(end);

    await expect(openLog(disk, sizes)).rejects.toThrow(/2\.segment.*the file was cut short/);
  });

  it('is accepted if the groups of that batch have been removed', async () => {
    const log = await openLog(await cutAt(BLOCK_BYTES, { isRemoved: true }), sizes);

    expect([...log.groups.keys()]).toEqual(['b']);
    await log.close();
  });
});

describe('damage in a shared log', () => {
  const order = ['a', 'b', 'c', 'b', 'a', 'c', 'c', 'b'];

  it('affects only the groups whose records are unreadable, whichever write is hit', async () => {
    const { disk, opened, whole } = await written(order);

    for (let block = 1; block < opened + order.length; block += 1) {
      const damaged = block <= opened ? ['a', 'b', 'c'][block - 1] : order[block - opened - 1];
      const files = withDamage(disk, [block]);
      const log = await openLog(files);
      for (const name of ['a', 'b', 'c'])
        expect([block, name, await readGroup(log, files, name)]).toEqual([
          block,
          name,
          name === damaged ? 'refused' : whole(name),
        ]);
      await log.close();
    }
  });

  it('rejects all groups if it cannot tell whose records are lost', async () => {
    const { disk, opened } = await written(order);
    const last = opened + order.length;

    for (const blocks of [[last], [4, 5], [1, 2, 3]])
      await expect(openLog(withDamage(disk, blocks))).rejects.toThrow(DamagedStorageError);
  });

  it('detects a lost write on every start, even if the next write was interrupted', async () => {
    const { disk, opened } = await written(order);
    const busy = groupIn(await openLog(disk), disk, 'a');
    await busy.open();
    await busy.write(saving(entries(3, 1, { bytes: 3000 })));
    const lost = (opened + order.length) * BLOCK_BYTES;
    const files = copyOf(disk, (log) => {
      log.fill(0, lost, lost + BLOCK_BYTES).fill(0, lost + 1.5 * BLOCK_BYTES, lost + 2 * BLOCK_BYTES);
    });

    await expect(openLog(files)).rejects.toThrow(DamagedStorageError);
    await expect(openLog(withDamage(files, []))).rejects.toThrow(DamagedStorageError);
  });

  it('keeps rejecting a group that has written since, while the others continue', async () => {
    const { disk, opened } = await written(order);
    const files = withDamage(disk, [opened + 2, opened + 6]);
    const log = await openLog(files);
    const kept = groupIn(log, files, 'a');
    await kept.open();
    await kept.write(saving(entries(3, 1)));
    await kept.close();
    await log.close();

    const again = await openLog(files);

    expect(await readGroup(again, files, 'a')).toEqual(legible({ ...vote(1, 'n1'), log: entries(1, 3) }));
    expect([await readGroup(again, files, 'b'), await readGroup(again, files, 'c')]).toEqual([
      'refused',
      'refused',
    ]);
  });

  it('is remembered after the damaged records are compacted, until the group is removed', async () => {
    const { disk, opened, whole } = await written(order);
    const before = await openLog(disk);
    for (const [name, term] of [
      ['b', 5],
      ['c', 1],
    ] as const) {
      const storage = groupIn(before, disk, name);
      await storage.open();
      await storage.write(voting(vote(term, 'n1')));
      await storage.close();
    }
    await before.close();
    const files = withDamage(disk, [opened + order.length + 1]);
    const sizes = { segmentBytes: 2 ** 13, spareBytes: 2000 };
    const log = await openLog(files, sizes);
    const busy = groupIn(log, files, 'busy');
    await writeUntilShortened(busy);
    await log.close();
    expect(files.files().has(segment)).toBe(false);

    const again = await openLog(files, sizes);
    expect(await readGroup(again, files, 'a')).toEqual(whole('a'));
    expect(await readGroup(again, files, 'b')).toBe('refused');
    await again.remove('b');
    await expect(groupIn(again, files, 'b').open()).rejects.toThrow('was removed from this host');
  });

  it('never shortens the log in silence, wherever a file is cut between two compactions', async () => {
    const sizes = { segmentBytes: 2 ** 15, spareBytes: 2000 };
    const disk = new MemoryDisk('/data');
    const log = await openLog(disk, sizes);
    const busy = groupIn(log, disk, 'busy');
    await busy.open();
    await busy.write(voting(vote(1, null)));
    let openedCount = 0;

    for (let index = 1; index < 40; index += 1) {
      await busy.write(saving(entries(index, 1, { bytes: index % 3 === 0 ? 6000 : 500 })));
      await takeSnapshot(busy, mark(index, 1), new Uint8Array(10));
      await busy.write(starting(index, 1, { keepsRest: true }));
      const { lastRecord } = log;
      const files = new Map([...disk.files()].map(([name, bytes]) => [name, Buffer.from(bytes)]));
      const [first] = [...files.keys()].filter((name) => name.endsWith('.segment')).sort() as [string];
      for (let end = BLOCK_BYTES + 1000; end < sizes.segmentBytes; end += BLOCK_BYTES) {
        const cut = new Map([...files].map(([name, bytes]) => [name, Buffer.from(bytes)]));
        cut.set(first, (cut.get(first) as Buffer<ArrayBuffer>).subarray(0, end));
        const again = await openLog(new MemoryDisk('/data', cut), sizes).catch((cause) =>
          cause instanceof DamagedStorageError ? null : Promise.reject(cause),
        );
        if (again === null) continue;
        openedCount += 1;
        expect(again.lastRecord, `write ${index}, cut at ${end}`).toBeGreaterThanOrEqual(lastRecord);
        await again.close();
      }
    }

    await log.close();
    expect(openedCount).toBeGreaterThan(0);
  });

  it('opens again after any compaction, whichever batch it has lost', async () => {
    const sizes = { segmentBytes: 4 * BLOCK_BYTES, onLostEntries: () => undefined };
    const storageOn = (files: MemoryDisk) =>
      new FileStorage({ ...identity, ...sizes, directory: '/data', codec: plainEntryCodec, files });
    const lastIndex = 10;
    const disk = new MemoryDisk('/data');
    const intact = storageOn(disk);
    await intact.open();
    await intact.write(voting(vote(1, null)));
    for (let index = 1; index <= lastIndex; index += 1) await intact.write(saving(entries(index, 1)));
    await intact.close();

    for (let lost = 0; lost < lastIndex - 1; lost += 1)
      for (let checkpoint = 1; checkpoint < lastIndex; checkpoint += 1) {
        const name = segment.replace('1', String(1 + Math.floor(lost / 3)));
        const files = withDamage(disk, [1 + (lost % 3)], name);
        const [damaged, again] = [storageOn(files), storageOn(files)];
        await damaged.open();
        await takeSnapshot(damaged, mark(checkpoint, 1), new Uint8Array(10));
        await damaged.write(starting(checkpoint, 1, { keepsRest: true }));
        await damaged.close();

        const { log } = await again.open();
        expect(log.at(-1)?.index, `entry ${lost + 1} lost, checkpoint ${checkpoint}`).toBe(lastIndex);
        await again.close();
      }
  });

  it('opens again after a compaction, if it has lost a second copy at the start of a segment', async () => {
    const storageOn = (files: MemoryDisk) =>
      new FileStorage({
        ...identity,
        segmentBytes: 4 * BLOCK_BYTES,
        directory: '/data',
        codec: plainEntryCodec,
        files,
      });
    const disk = new MemoryDisk('/data');
    const killed = storageOn(disk);
    await killed.open();
    await killed.write(voting(vote(1, null), entries(1, 1)));
    for (const index of [2, 3]) await killed.write(saving(entries(index, 1)));
    // The first segment is full, so the start after a kill repeats the last batch in the second.
    const restartedDisk = new MemoryDisk('/data', disk.files());
    const restarted = storageOn(restartedDisk);
    await restarted.open();
    for (const index of [4, 5]) await restarted.write(saving(entries(index, 1)));
    await Promise.all([killed.close(), restarted.close()]);

    const files = withDamage(restartedDisk, [1], segment.replace('1', '2'));
    const [damaged, again] = [storageOn(files), storageOn(files)];
    await damaged.open();
    await takeSnapshot(damaged, mark(3, 1), new Uint8Array(10));
    await damaged.write(starting(3, 1, { keepsRest: true }));
    await damaged.close();

    expect((await again.open()).log.at(-1)?.index).toBe(5);
    await again.close();
  });

  it('does not resurrect a removed group', async () => {
    const { disk, opened } = await written(['a', 'b']);
    const log = await openLog(disk);
    await log.remove('a');
    const other = groupIn(log, disk, 'b');
    await other.open();
    await other.write(saving(entries(2, 1)));
    await log.close();

    const files = withDamage(disk, [opened + 3]);
    const again = await openLog(files);

    expect([...again.groups.keys()]).toEqual(['b']);
    await expect(groupIn(again, files, 'a').open()).rejects.toThrow('was removed from this host');
  });

  it('affects only the groups of a write that the host’s snapshot partly covers', async () => {
    const disk = new MemoryDisk('/data');
    const sizes = { segmentBytes: 2 ** 16, spareBytes: 128_000 };
    const log = await openLog(disk, sizes);
    const pair = ['a', 'b'].map((name) => groupIn(log, disk, name));
    for (const group of pair) await group.open();
    await Promise.all(pair.map((group) => group.write(voting(vote(1, 'n1')))));
    for (let index = 1; index < 40; index += 1) {
      // The log is cut after the first record of a batch, which is charged with the padding before it.
      const save = (group: GroupStorage, at: number) =>
        group.write(saving(entries(index, 1, { bytes: at === 0 ? 600 : 100 })));
      await Promise.all(pair.map(save));
      for (const group of pair) await takeSnapshot(group, mark(index, 1), new Uint8Array(10));
      await Promise.all(pair.map((group) => group.write(starting(index, 1, { keepsRest: true }))));
    }
    await log.close();
    const first = [...disk.files().keys()].filter((name) => name.endsWith('.segment')).sort()[0] as string;
    const damaged = new Set<string>();

    for (let block = 2; block < sizes.segmentBytes / BLOCK_BYTES; block += 1) {
      const { groups } = await openLog(withDamage(disk, [block], first), sizes);
      damaged.add([...groups.values()].flatMap(({ name, isDamaged }) => (isDamaged ? [name] : [])).join());
    }

    expect([first === segment, [...damaged]]).toEqual([false, ['', 'a,b']]);
  });
});
