/** Whatever the shared log writes, it can read: while it runs, and after a restart. */

import { describe, expect, it, vi } from 'vitest';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import { type LogEntry, LogRecord } from '../../../../generated/vocabulary.ts';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import { FileStorage } from '../../../../runtime/node/storage/file-storage.ts';
import { GroupStorage } from '../../../../runtime/node/storage/shared-log/group-storage.ts';
import { storedBytesOf, withoutSizeLimit } from '../../../../runtime/node/storage/shared-log/log-size.ts';
import { SharedLog, type SharedLogOptions } from '../../../../runtime/node/storage/shared-log/shared-log.ts';
import { systemClock } from '../../../../runtime/node/system/system-clock.ts';
import { sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import { DiskFullError, StorageFailedError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { entry, mark, saving, starting, takeSnapshot, vote, voting } from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';

const MEBIBYTE = 2 ** 20;
const identity = { clusterId: 'orchard', nodeId: 'n1' };
const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
const place = { ...identity, directory: '/data', segmentBytes: 2 ** 16, codec };

const groupIn = (log: SharedLog, files: MemoryDisk, name = 'a') =>
  new GroupStorage({ directory: '/data', files, identity, log, name, initialVoters: [] });

async function openGroup(
  files: MemoryDisk,
  limits: Pick<SharedLogOptions, 'recordBytes' | 'spareBytes'> = {},
) {
  const log = new SharedLog({ ...place, ...limits, files, clock: systemClock });
  await log.open();
  const group = groupIn(log, files);
  return { log, group, image: await group.open() };
}

const copyOf = (disk: MemoryDisk) => new MemoryDisk('/data', disk.files());
const commandOf = (index: number, bytes: number) => Buffer.alloc(bytes, `command ${index} `);

function entriesOf(first: number, count: number, bytes: number): LogEntry[] {
  const indexes = Array.from({ length: count }, (_, at) => first + at);
  return indexes.map((index) => new LogRecord(entry(index, 1), commandOf(index, bytes)));
}

function intactIndexes(entries: readonly LogEntry[], bytes: number): number[] {
  return entries
    .filter(({ index, command }) => commandOf(index, bytes).equals(command))
    .map(({ index }) => index);
}

/** Replaces the only entry of a group again and again, which fills several segments with obsolete records. */
async function causeCompactions(group: GroupStorage): Promise<void> {
  for (let count = 0; count < 60; count += 1) await group.write(voting(vote(1, null), entriesOf(1, 1, 9000)));
}

describe('a shared log', () => {
  it.each([
    ['many entries that are saved at once', 50, 100_000, {}],
    ['entries of the maximum size', 2, 4 * MEBIBYTE, {}],
    ['a record of 5 MB, as version 0.1.0 wrote it', 50, 100_000, { recordBytes: Number.POSITIVE_INFINITY }],
    ['a record of more than 16 MiB', 2000, 10_000, { recordBytes: Number.POSITIVE_INFINITY }],
  ])('opens again with %s', async (_, count, bytes, limits) => {
    const disk = new MemoryDisk('/data');
    const { group } = await openGroup(disk, limits);

    await group.write(voting(vote(1, 'n1'), entriesOf(1, count, bytes)));

    const { image } = await openGroup(copyOf(disk));
    expect(image.votedFor).toBe('n1');
    expect(intactIndexes(image.log, bytes)).toHaveLength(count);
  });

  it('reads from disk the entries of a learner that has caught up in large writes', async () => {
    const { group } = await openGroup(new MemoryDisk('/data'));
    await group.write(voting(vote(1, null)));
    const writes = [1, 601, 1201, 1801].map((first) => entriesOf(first, 600, 10_000));

    for (const entries of writes) await group.write(saving(entries));

    const [oldest = []] = writes;
    expect(oldest[0]).toHaveProperty('isOnDisk', true);
    expect(intactIndexes(oldest, 10_000)).toHaveLength(600);
  });

  it('keeps a recent entry in memory, but not its record', async () => {
    const { log, group } = await openGroup(new MemoryDisk('/data'));
    const first = entriesOf(1, 1, 100);

    await group.write(voting(vote(1, null), first));
    await group.write(saving(entriesOf(2, 1, 100)));

    expect(first[0]).toHaveProperty('isOnDisk', false);
    expect(log.groups.get('a')?.extentsUpTo(log.lastRecord)[0]?.record).toHaveProperty('isOnDisk', true);
  });

  it('evicts the records that the server no longer needs, and can still read them', async () => {
    const { group } = await openGroup(new MemoryDisk('/data'));
    await group.write(voting(vote(1, null)));
    const writes = [1, 3, 5].map((first) => entriesOf(first, 2, 1000));
    for (const entries of writes) await group.write(saving(entries));

    group.evict(3);

    const entries = writes.flat() as LogRecord[];
    expect(entries.filter(({ isOnDisk }) => isOnDisk).map(({ index }) => index)).toEqual([1, 2]);
    expect(intactIndexes(entries, 1000)).toHaveLength(6);
  });

  it('evicts a record that was copied, although the copy is gone too', async () => {
    const disk = new MemoryDisk('/data');
    const { log, group } = await openGroup(disk, { spareBytes: 20_000 });
    const busy = groupIn(log, disk, 'busy');
    await busy.open();
    const entries = entriesOf(1, 2, 1000);
    await group.write(voting(vote(1, null), entries));
    await causeCompactions(busy);
    await takeSnapshot(group, mark(1, 1), new Uint8Array(10));
    await group.write(starting(1, 1, { keepsRest: true }));
    await causeCompactions(busy);

    group.evict(2);

    expect(intactIndexes(entries.slice(1), 1000)).toEqual([2]);
  });

  it('rejects writes once a compaction cannot read an entry that it must copy', async () => {
    const disk = new MemoryDisk('/data');
    const { log, group } = await openGroup(disk, { spareBytes: 20_000 });
    const busy = groupIn(log, disk, 'busy');
    await busy.open();
    await group.write(voting(vote(1, null), entriesOf(1, 2, 1000)));
    const [segment] = disk
      .list('/data')
      .filter((name) => name.endsWith('.segment'))
      .sort();

    disk.unreadable.set(`/data/${segment}`, [0, place.segmentBytes]);

    await expect(causeCompactions(busy)).rejects.toThrow(/Cannot read an entry from .*segment/);
    await expect(group.write(voting(vote(2, null)))).rejects.toThrow(StorageFailedError);
  });

  it('knows the size of the live records, while entries are replaced, dropped and copied', async () => {
    const disk = new MemoryDisk('/data');
    const { log, group } = await openGroup(disk, { spareBytes: 20_000 });
    const miscounted = ({ groups, lastRecord }: SharedLog) =>
      [...groups.values()].map((each) =>
        each
          .extentsUpTo(lastRecord)
          .reduce((rest, { record }) => rest - storedBytesOf(record), each.liveBytes),
      );
    await group.write(voting(vote(1, null)));

    for (let index = 1; index <= 100; index += 2) {
      await group.write(saving(entriesOf(index, 4, 100)));
      if (index === 21) {
        await takeSnapshot(group, mark(11, 1), new Uint8Array(10));
        await group.write(starting(11, 1, { keepsRest: true }));
      }
      expect(miscounted(log)).toEqual([0]);
    }

    expect(miscounted((await openGroup(copyOf(disk))).log)).toEqual([0]);
  });

  it('reads only the records of a group that shares its batches with many others', async () => {
    const disk = new MemoryDisk('/data');
    const open = async (files: MemoryDisk) => {
      const log = new SharedLog({ ...place, segmentBytes: 2 ** 22, files, clock: systemClock });
      await log.open();
      return (name: number) =>
        new GroupStorage({ directory: '/data', files, identity, log, name: `${name}`, initialVoters: [] });
    };
    const groups = [...new Array(40).keys()].map(await open(disk));
    await Promise.all(groups.map((group) => group.open()));
    for (let index = 1; index <= 10; index += 1)
      await Promise.all(groups.map((group) => group.write(voting(vote(1, null), entriesOf(index, 1, 9000)))));
    const copy = copyOf(disk);
    const groupAt = await open(copy);
    const reads = vi.spyOn(copy, 'readSync');

    // The displaced bytes of the last group's records are in a later sector than those of the first.
    for (const name of [1, 39])
      expect(intactIndexes((await groupAt(name).open()).log, 9000)).toHaveLength(10);

    // The log has 3.6 MB.
    expect(reads.mock.results.reduce((sum, { value }) => sum + value, 0)).toBeLessThan(1_000_000);
  });

  it('splits a large write into bounded records, and syncs them together', async () => {
    const disk = new MemoryDisk('/data');
    const { group } = await openGroup(disk);
    let syncs = 0;
    disk.beforeCall = (call, path) => {
      if (call === 'flush' && path.endsWith('.segment')) syncs += 1;
    };

    await group.write(voting(vote(1, 'n1'), entriesOf(1, 100, 100_000)));

    const { log } = await new FileStorage({ ...place, files: copyOf(disk) }).open();
    expect(Math.max(...log.map(LogRecord.sizeOf))).toBeLessThanOrEqual(MEBIBYTE);
    expect(syncs).toBe(1);
  });

  it('opens a group on a full disk, with the vote that the log had no space for', async () => {
    const disk = new MemoryDisk('/data');
    const { group } = await openGroup(disk);
    await group.write(voting(vote(1, null)));
    disk.capacityBytes = disk.usedBytes;
    const fill = async () => {
      for (let index = 1; ; index += 1) await group.write(saving(entriesOf(index, 1, 10)));
    };
    await expect(fill()).rejects.toThrow(DiskFullError);
    await group.write(voting(vote(2, 'n2')));
    const copy = copyOf(disk);
    const log = new SharedLog({ ...place, files: copy, clock: systemClock });
    await log.open();
    vi.spyOn(log, 'save').mockRejectedValue(new DiskFullError('/data', 'entries', 'ENOSPC'));

    const image = await groupIn(log, copy).open();

    expect(image).toMatchObject(vote(2, 'n2'));
  });

  it('rejects a large record that is damaged', () => {
    const [large] = entriesOf(1, 1, 5 * MEBIBYTE);
    const bytes = codec.sealed(large as LogEntry).slice();
    const open = () => withoutSizeLimit(codec).open(bytes, 0, bytes.length);
    expect(open()).toHaveProperty('next', bytes.length);

    bytes[MEBIBYTE] = 0;

    expect(open()).toHaveProperty('refusal');
  });
});
