import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import { LogRecord } from '../../../../generated/vocabulary.ts';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import { RecentEntries } from '../../../../runtime/node/storage/log/recent-entries.ts';
import { GroupStorage } from '../../../../runtime/node/storage/shared-log/group-storage.ts';
import { SharedLog } from '../../../../runtime/node/storage/shared-log/shared-log.ts';
import { systemClock } from '../../../../runtime/node/system/system-clock.ts';
import { sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import type { LogEntry } from '../../../../spec/vocabulary.ts';
import { entry, mark, saving, starting, takeSnapshot, vote, voting } from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';

const identity = { clusterId: 'orchard', nodeId: 'n1' };
const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));

async function openGroup(name: string, files: MemoryDisk, log: SharedLog): Promise<GroupStorage> {
  const storage = new GroupStorage({ directory: '/data', files, identity, log, name, initialVoters: ['n1'] });
  await storage.open();
  await storage.write(voting(vote(1, 'n1')));
  return storage;
}

async function openLog(files: MemoryDisk): Promise<SharedLog> {
  const place = { ...identity, directory: '/data', files, segmentBytes: 2 ** 16 };
  const log = new SharedLog({ ...place, codec, clock: systemClock });
  await log.open();
  return log;
}

const record = (index: number, bytes: number): LogEntry =>
  new LogRecord(entry(index, 1), Buffer.alloc(bytes, `command ${index} `));

it('evicts the oldest writes above a limit, but never the last one', () => {
  const released: number[] = [];
  const recent = new RecentEntries<{ at: number; byteLength: number }>(100, ({ at }) => released.push(at));

  for (let at = 1; at <= 3000; at += 1) recent.add({ at, byteLength: 30 });
  expect(released).toEqual(Array.from({ length: 2997 }, (_, place) => place + 1));

  recent.forget(({ at }) => at === 2999);
  recent.add({ at: 3001, byteLength: 40 });
  expect(released).toHaveLength(2997);
  recent.add({ at: 3002, byteLength: 1000 });
  expect(released.slice(2997)).toEqual([2998, 3000, 3001]);
});

it('reads entries of a group from the shared log when 16 MiB were written after them', async () => {
  const files = new MemoryDisk('/data');
  const group = await openGroup('orders', files, await openLog(files));
  const written = Array.from({ length: 40 }, (_, at) => record(at + 1, 2 ** 19));

  for (const each of written) await group.write(saving([each]));

  const isOnDisk = written.map((each) => (each as LogRecord).isOnDisk);
  expect([isOnDisk.slice(0, 8), isOnDisk.slice(-30)]).toEqual([
    new Array(8).fill(true),
    new Array(30).fill(false),
  ]);
  expect(
    written.every(({ index, command }) => Buffer.alloc(2 ** 19, `command ${index} `).equals(command)),
  ).toBe(true);
});

it('forgets the entries of a group that its snapshot covers, and keeps those of others', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage: () => void = runInNewContext('gc');
  const files = new MemoryDisk('/data');
  const log = await openLog(files);
  const [one, other] = [await openGroup('one', files, log), await openGroup('other', files, log)];
  const written: (readonly [string, WeakRef<LogEntry>])[] = [];
  const write = async (name: string, group: GroupStorage, index: number) => {
    const added = record(index, 100);
    written.push([`${name} ${index}`, new WeakRef(added)]);
    await group.write(saving([added]));
  };
  for (const index of [1, 2, 3]) {
    await write('one', one, index);
    await write('other', other, index);
  }

  await takeSnapshot(one, mark(2, 1), new Uint8Array(10));
  await one.write(starting(2, 1, { keepsRest: true }));
  await new Promise(setImmediate);
  collectGarbage();

  const inMemory = written.flatMap(([name, reference]) => (reference.deref() === undefined ? [] : [name]));
  expect(inMemory).toEqual(['other 1', 'other 2', 'one 3', 'other 3']);
});
