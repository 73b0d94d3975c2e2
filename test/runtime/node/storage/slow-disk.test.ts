import { expect, it } from 'vitest';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { MemoryFileSystem } from '../../../../tools/verification/fuzz/memory-file-system.ts';
import { entry, saving, vote, voting } from './entries.ts';
import { imageIn, storageIn } from './storage-directory.ts';

const withClock = (nowMs: () => number) => ({
  ...systemEnvironment,
  clock: { ...systemEnvironment.clock, nowMs },
});

it('small batches are written in the background while the disk is slow, so that the event loop is not blocked', async () => {
  const memory = new MemoryFileSystem('/data');
  let [nowMs, flushMs] = [0, 20];
  memory.beforeCall = (call) => {
    if (call === 'flush') nowMs += flushMs;
  };
  const storage = storageIn('/data', {
    environment: withClock(() => nowMs),
    files: memory,
    segmentBytes: 1 << 20,
  });
  await storage.open();
  await storage.write(voting(vote(1, null), [entry(1, 1)]));
  let last = 2;

  const whileSlow = storage.write(saving([entry(last, 1)]));
  await whileSlow;
  flushMs = 0;
  for (let write: unknown = whileSlow; write !== undefined; await write) {
    last += 1;
    write = storage.write(saving([entry(last, 1)]));
  }

  expect(whileSlow).toBeInstanceOf(Promise);
  expect(last).toBeGreaterThan(3);
  await storage.close();
  expect((await imageIn('/data', { files: memory, segmentBytes: 1 << 20 })).log).toHaveLength(last);
});

it('only the fsync of a large batch runs in the background, until writes become slow', async () => {
  const memory = new MemoryFileSystem('/data');
  let [nowMs, writeMs, backgroundWrites] = [0, 0, 0];
  const storage = storageIn('/data', {
    environment: withClock(() => nowMs),
    files: memory,
    segmentBytes: 1 << 20,
  });
  await storage.open();
  const large = (index: number) => entry(index, 1, new Uint8Array(10_000));
  await storage.write(voting(vote(1, null), [entry(1, 1)]));
  const write = memory.write.bind(memory);
  memory.write = (file, bytes, position) => {
    // The next segment is being filled with zeros meanwhile.
    if (bytes.subarray(0, 3).toString() === 'RCB') backgroundWrites += 1;
    return write(file, bytes, position);
  };
  memory.beforeCall = () => {
    nowMs += writeMs;
  };

  await storage.write(saving([large(2)]));
  writeMs = 20;
  await storage.write(saving([large(3)]));
  const beforeItNoticed = backgroundWrites;
  await storage.write(saving([large(4)]));

  expect([beforeItNoticed, backgroundWrites]).toEqual([0, 1]);
  await storage.close();
  expect((await imageIn('/data', { files: memory, segmentBytes: 1 << 20 })).log).toHaveLength(4);
});
