import { describe, expect, it } from 'vitest';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import { GroupStorage } from '../../../../runtime/node/storage/shared-log/group-storage.ts';
import { SharedLog } from '../../../../runtime/node/storage/shared-log/shared-log.ts';
import { systemClock } from '../../../../runtime/node/system/system-clock.ts';
import { sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import type { DiskImage } from '../../../../runtime/raft/storage/storage.ts';
import {
  entries,
  entry,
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

interface Host {
  readonly log: SharedLog;
  group(name: string): GroupStorage;
}

async function hostOn(
  files: MemoryDisk,
  spareBytes = 20_000,
  { segmentBytes = 8192, codec = plainEntryCodec } = {},
): Promise<Host> {
  const place = { directory: '/data', files };
  const sizes = { segmentBytes, spareBytes };
  const log = new SharedLog({ ...place, ...identity, ...sizes, codec, clock: systemClock });
  await log.open();
  return {
    log,
    group: (name) => new GroupStorage({ ...place, identity, log, name, initialVoters: ['n1', 'n2'] }),
  };
}

async function imageOf(host: Host, name: string): Promise<DiskImage> {
  const storage = host.group(name);
  const image = await storage.open();
  await storage.close();
  return image;
}

const logBytes = (disk: MemoryDisk) =>
  [...disk.files()]
    .filter(([name]) => name.endsWith('.segment'))
    .reduce((sum, [, { length }]) => sum + length, 0);

describe('a shared log', () => {
  it('is rejected if its file was cut short after a crash', async () => {
    const disk = new MemoryDisk('/data');
    const storage = (await hostOn(disk, 20_000, { segmentBytes: 65_536 })).group('g');
    await storage.open();
    for (const each of entries(1, 5)) await storage.write(voting(vote(1, null), [each]));

    disk.truncate('/data/log-000000000001.segment', 16_384);

    await expect(hostOn(new MemoryDisk('/data', disk.files()))).rejects.toThrow('the file was cut short');
  });

  it('writes and syncs once for all groups that write in one turn', async () => {
    const disk = new MemoryDisk('/data');
    const host = await hostOn(disk, 20_000, { segmentBytes: 100_000 });
    const groups = await Promise.all(
      Array.from({ length: 20 }, async (_, at) => {
        const storage = host.group(`g${at}`);
        await storage.open();
        return storage;
      }),
    );
    const synced: string[] = [];
    disk.beforeCall = (call, path) => {
      if (call === 'flush' && path.includes('/log-')) synced.push(path);
    };

    await Promise.all(groups.map((storage) => storage.write(voting(vote(1, 'n1'), entries(1, 1)))));

    expect(synced).toHaveLength(1);
  });

  it('stays small with one busy group, and keeps the entries of idle ones', async () => {
    const disk = new MemoryDisk('/data');
    const host = await hostOn(disk);
    for (const name of ['idle', 'other']) {
      const idle = host.group(name);
      await idle.open();
      await idle.write(voting(vote(3, 'n2'), entries(1, 5)));
    }
    const busy = host.group('busy');
    await busy.open();
    await busy.write(voting(vote(1, null)));
    for (let index = 1; index <= 400; index += 4) {
      await busy.write(saving(entries(index, 4, { bytes: 500 })));
      await takeSnapshot(busy, mark(index + 2, 1), new Uint8Array(10));
      await busy.write(starting(index + 2, 1, { keepsRest: true }));
    }

    expect(logBytes(disk)).toBeLessThan(200_000);
    const restarted = await hostOn(new MemoryDisk('/data', disk.files()));
    for (const name of ['idle', 'other'])
      expect(legible(await imageOf(restarted, name))).toEqual(
        legible({ ...vote(3, 'n2'), log: entries(1, 5) }),
      );
    expect((await imageOf(restarted, 'busy')).log.map(({ index }) => index)).toEqual([400]);
  });

  it('counts the disk block of each small write, and copies many small records in one batch', async () => {
    const disk = new MemoryDisk('/data');
    const host = await hostOn(disk, 2 ** 18, { segmentBytes: 2 ** 16 });
    const group = host.group('small');
    await group.open();
    await group.write(voting(vote(1, null)));

    for (let index = 1; index <= 600; index += 1) await group.write(saving(entries(index, 1)));

    // The writes have taken 600 blocks, or 2.4 MB.
    expect(logBytes(disk)).toBeLessThan(2 ** 20);
    const restarted = await hostOn(new MemoryDisk('/data', disk.files()));
    expect(legible(await imageOf(restarted, 'small'))).toEqual(
      legible({ ...vote(1, null), log: entries(1, 600) }),
    );
  });

  it('removes the snapshot that a group was writing when the host crashed', async () => {
    const disk = new MemoryDisk('/data');
    const group = (await hostOn(disk)).group('crashed');
    await group.open();
    await group.write(voting(vote(1, null), entries(1, 1)));
    await group.createSnapshot(mark(1, 1)).append(new Uint8Array(2 ** 21));
    const unfinished = (files: MemoryDisk) =>
      files.list('/data/group-1').filter((name) => name.endsWith('.new'));
    const copy = new MemoryDisk('/data', disk.files());
    expect(unfinished(copy)).toHaveLength(1);

    await imageOf(await hostOn(copy), 'crashed');

    expect(unfinished(copy)).toEqual([]);
  });

  it('shrinks without further writes when a group is removed', async () => {
    const disk = new MemoryDisk('/data');
    const host = await hostOn(disk, 2 ** 16, { segmentBytes: 2 ** 16 });
    const group = host.group('large');
    await group.open();
    await group.write(voting(vote(1, null)));
    for (let index = 1; index <= 100; index += 1)
      await group.write(saving(entries(index, 1, { bytes: 20_000 })));
    await group.close();

    await host.log.remove('large');

    await expect.poll(() => logBytes(disk)).toBeLessThan(2 ** 19);
  });

  it('stays small with one busy group and 999 idle ones', async () => {
    const disk = new MemoryDisk('/data');
    const host = await hostOn(disk, 2 ** 20, { segmentBytes: 2 ** 18 });
    const names = Array.from({ length: 999 }, (_, at) => `idle ${at}`);
    const write = async (name: string) => {
      const idle = host.group(name);
      await idle.open();
      await idle.write(voting(vote(3, 'n2'), entries(1, 2)));
      await idle.close();
    };
    await Promise.all(names.map(write));
    const busy = host.group('busy');
    await busy.open();
    await busy.write(voting(vote(1, null)));

    let longest = 0;
    for (let index = 1; index <= 120; index += 1) {
      await busy.write(saving(entries(index, 1, { bytes: 30_000 })));
      await takeSnapshot(busy, mark(index, 1), new Uint8Array(10));
      await busy.write(starting(index, 1, { keepsRest: true }));
      longest = Math.max(longest, logBytes(disk));
    }

    expect(longest).toBeLessThan(3 * 2 ** 20);
    const restarted = await hostOn(new MemoryDisk('/data', disk.files()));
    expect(legible(await imageOf(restarted, 'idle 998'))).toEqual(
      legible({ ...vote(3, 'n2'), log: entries(1, 2) }),
    );
  });

  it('keeps the entries of an open group readable when their records are copied', async () => {
    const disk = new MemoryDisk('/data');
    const sizes = { segmentBytes: 2 ** 16, codec: sealedEntryCodec(createPeerCodec(zlibChecksum)) };
    const before = await hostOn(disk, 2 ** 20, sizes);
    const written = [1, 2, 3, 4].map((index) => entry(index, 1, new Uint8Array(2 ** 20).fill(index)));
    const idle = before.group('idle');
    await idle.open();
    for (const each of written) await idle.write(voting(vote(1, null), [each]));
    await idle.close();
    await before.log.close();
    const host = await hostOn(disk, 2 ** 20, sizes);
    const { log } = await host.group('idle').open();

    const busy = host.group('busy');
    await busy.open();
    await busy.write(voting(vote(1, null)));
    for (let index = 1; index <= 30; index += 1) {
      const command = new Uint8Array(2 ** 19).fill(index);
      await busy.write(saving([entry(index, 1, command)]));
      await takeSnapshot(busy, mark(index, 1), new Uint8Array(10));
      await busy.write(starting(index, 1, { keepsRest: true }));
    }

    expect(log.map(({ command }) => command[0])).toEqual([1, 2, 3, 4]);
  });

  it('loses nothing that was acknowledged if the power fails at any write', async () => {
    const disk = new MemoryDisk('/data');
    disk.remembersFlushes = true;
    const host = await hostOn(disk, 3000);
    const names = ['a', 'b', 'c'];
    const groups = new Map<string, GroupStorage>();
    for (const name of names) {
      const storage = host.group(name);
      await storage.open();
      await storage.write(voting(vote(9, null)));
      groups.set(name, storage);
    }
    const acknowledged = new Map(names.map((name) => [name, entries(1, 0)]));
    for (let round = 0; round < 90; round += 1) {
      const name = names[(round * round) % 3] as string;
      const log = acknowledged.get(name) ?? [];
      // Occasionally, a new leader overwrites the tail of the log.
      const first = round % 7 === 0 ? Math.max(1, log.length - 2) : log.length + 1;
      const added = entries(first, 3, { term: 1 + Math.floor(round / 20), bytes: 40 * (round % 9) });
      await groups.get(name)?.write(saving(added));
      acknowledged.set(name, [...log.slice(0, first - 1), ...added]);

      const restarted = await hostOn(new MemoryDisk('/data', disk.flushedFiles()), 3000);
      for (const [each, kept] of acknowledged)
        expect(legible(await imageOf(restarted, each))).toEqual(legible({ ...vote(9, null), log: kept }));
      await restarted.log.close();
    }
  });

  it('keeps idle groups, and no removed one, if the power fails while their records are copied', async () => {
    const disk = new MemoryDisk('/data');
    disk.remembersFlushes = true;
    const host = await hostOn(disk, 6000);
    const idleLog = entries(1, 12, { bytes: 100 });
    for (const name of ['idle', 'other', 'removed']) {
      const idle = host.group(name);
      await idle.open();
      for (const first of [0, 6]) await idle.write(voting(vote(3, 'n2'), idleLog.slice(first, first + 6)));
    }
    await host.log.remove('removed');
    const busy = host.group('busy');
    await busy.open();
    await busy.write(voting(vote(1, null)));
    const firstSegment = [...disk.files().keys()].find((name) => name.endsWith('.segment')) as string;
    const afterFailures: ReadonlyMap<string, Buffer>[] = [];
    disk.beforeCall = (call, path) => {
      if (call === 'open' || path.includes('/group-')) return;
      afterFailures.push(disk.filesWithoutWrittenBlocks(), disk.files());
    };

    for (let index = 1; index <= 12; index += 1) {
      await busy.write(saving(entries(index, 1, { bytes: 3000 })));
      await takeSnapshot(busy, mark(index, 1), new Uint8Array(10));
      await busy.write(starting(index, 1, { keepsRest: true }));
    }

    expect(disk.files().has(firstSegment)).toBe(false);
    for (const files of afterFailures) {
      const restarted = await hostOn(new MemoryDisk('/data', files));
      expect([...restarted.log.groups.keys()].sort()).toEqual(['busy', 'idle', 'other']);
      for (const name of ['idle', 'other'])
        expect(legible(await imageOf(restarted, name))).toEqual(legible({ ...vote(3, 'n2'), log: idleLog }));
      await restarted.log.close();
    }
  });

  it('rejects the name of a removed group, even after its records are gone', async () => {
    const disk = new MemoryDisk('/data');
    const host = await hostOn(disk, 2000);
    const removed = host.group('old');
    await removed.open();
    await removed.write(voting(vote(1, null), entries(1, 3)));
    await removed.close();
    await host.log.remove('old');

    const busy = host.group('new');
    await writeUntilShortened(busy);
    const restarted = await hostOn(new MemoryDisk('/data', disk.files()));

    expect([...restarted.log.groups.keys()]).toEqual(['new']);
    await expect(restarted.group('old').open()).rejects.toThrow(/was removed from this host/);
  });
});
