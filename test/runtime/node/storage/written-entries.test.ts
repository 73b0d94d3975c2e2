/** Entries that were written long ago are read from the disk. */

import { resolve } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { crc32 } from 'node:zlib';
import { expect, it, vi } from 'vitest';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import { LogRecord } from '../../../../generated/vocabulary.ts';
import type { FileStorage } from '../../../../runtime/node/storage/file-storage.ts';
import { sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import { DamagedStorageError, StorageFailedError } from '../../../../runtime/raft/storage/storage-errors.ts';
import type { LogEntry } from '../../../../spec/vocabulary.ts';
import { entry, mark, saving, snapshotData, starting, takeSnapshot, vote, voting } from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';
import { storageIn } from './storage-directory.ts';

const codec = sealedEntryCodec(createPeerCodec((bytes, start, end) => crc32(bytes.subarray(start, end))));
const segmentBytes = 1 << 19;
const firstSegment = resolve('/data/log-000000000001.segment');

const commandOf = (index: number) => Buffer.alloc(3000, `command ${index} `);

/** Ten entries as a server has them in its log. */
const records = (first: number): LogEntry[] =>
  Array.from({ length: 10 }, (_, place) => new LogRecord(entry(first + place, 1), commandOf(first + place)));

const isRight = ({ index, command }: LogEntry) => commandOf(index).equals(command);

/** Writes batches of 10 entries, 1.2 MB in total. Only the last ones stay in memory. */
async function written() {
  const memory = new MemoryDisk('/data');
  const storage = storageIn('/data', { files: memory, codec, segmentBytes });
  await storage.open();
  const log = records(1);
  await storage.write(voting(vote(1, 'n1'), log.slice()));
  await write(storage, log, 40);
  return { memory, storage, log };
}

async function write(storage: FileStorage, log: LogEntry[], batches: number): Promise<void> {
  for (let batch = 1; batch < batches; batch += 1) {
    const added = records(log.length + 1);
    await storage.write(saving(added));
    log.push(...added);
  }
}

it('an old entry is read from the disk with its neighbours, and a new one from memory', async () => {
  const { memory, storage, log } = await written();
  const reading = vi.spyOn(memory, 'readSync');

  expect(log.slice(-50).every(isRight)).toBe(true);
  expect(reading).not.toHaveBeenCalled();

  expect(log.slice(0, 100).every(isRight)).toBe(true);
  expect(reading).toHaveBeenCalledOnce();
  expect(log.every(isRight)).toBe(true);
  await storage.close();
});

it('an old entry is sent to a follower exactly as it is stored on disk', async () => {
  const { storage, log } = await written();
  const copied: Uint8Array[] = [];

  codec.copySealed?.(log.slice(3, 25), (source, start, end) => copied.push(source.slice(start, end)));

  const sealed = [...records(1), ...records(11), ...records(21)].slice(3, 25).map(codec.sealed);
  expect(Buffer.concat(copied).equals(Buffer.concat(sealed))).toBe(true);
  expect(copied).toHaveLength(3);
  await storage.close();
});

it('an entry can be read even if its file region was read before the entry was written', async () => {
  const memory = new MemoryDisk('/data');
  const first = storageIn('/data', { files: memory, codec, segmentBytes });
  await first.open();
  await first.write(voting(vote(1, 'n1'), records(1)));
  await first.close();
  const storage = storageIn('/data', { files: memory, codec, segmentBytes });
  const log = [...(await storage.open()).log];
  const reading = vi.spyOn(memory, 'readSync');
  expect(log.every(isRight)).toBe(true);
  expect(reading).toHaveBeenCalled();

  await write(storage, log, 40);

  expect(log.every(isRight)).toBe(true);
  await storage.close();
});

it('an old entry that is corrupt or unreadable causes an error, and never returns wrong bytes', async () => {
  const { memory, storage, log } = await written();
  const file = memory.open(firstSegment, 'existing');
  memory.writeSync(file, Buffer.from([7]), 4096 + 5000);
  memory.close(file);
  memory.unreadable.set(resolve('/data/log-000000000002.segment'), [0, segmentBytes]);

  const [first, other, second] = [log[0], log[10], log[200]] as LogEntry[];

  expect(() => first?.command).toThrow(DamagedStorageError);
  expect(() => codec.sealed(first as LogEntry)).toThrow(DamagedStorageError);
  expect(isRight(other as LogEntry)).toBe(true);
  expect(() => second?.command).toThrow(StorageFailedError);
  await storage.close();
});

it('entries after a snapshot can be read when the segments before them are reused', async () => {
  const { storage, log } = await written();
  await takeSnapshot(storage, mark(250, 1), snapshotData(1000));

  await storage.write(starting(250, 1, { keepsRest: true }));
  await write(storage, log, 40);

  expect(log.slice(250).every(isRight)).toBe(true);
  await storage.close();
});

it('entries stay in memory if their codec cannot report their length', async () => {
  const { sealedLength: _, ...plain } = codec;
  const memory = new MemoryDisk('/data');
  const storage = storageIn('/data', { files: memory, codec: plain, segmentBytes });
  await storage.open();
  const log = records(1);
  await storage.write(voting(vote(1, 'n1'), log.slice()));
  await write(storage, log, 40);
  const reading = vi.spyOn(memory, 'readSync');

  expect(log.every(isRight)).toBe(true);
  expect(reading).not.toHaveBeenCalled();
  await storage.close();
});

it('entries that a snapshot covers do not stay in memory', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage: () => void = runInNewContext('gc');
  const storage = storageIn('/data', { files: new MemoryDisk('/data'), codec, segmentBytes });
  await storage.open();
  const written: WeakRef<LogEntry>[] = [];
  const write = async (first: number, writes: (added: LogEntry[]) => Promise<void> | void) => {
    const added = records(first);
    for (const record of added) written.push(new WeakRef(record));
    await writes(added);
  };
  await write(1, (added) => storage.write(voting(vote(1, 'n1'), added)));
  await write(11, (added) => storage.write(saving(added)));
  await write(21, (added) => storage.write(saving(added)));

  await takeSnapshot(storage, mark(15, 1), snapshotData(10));
  await storage.write(starting(15, 1, { keepsRest: true }));
  await new Promise(setImmediate);
  collectGarbage();

  const inMemory = written.map((record) => record.deref()?.index).filter((index) => index !== undefined);
  expect(inMemory).toEqual(Array.from({ length: 20 }, (_, place) => place + 11));
  await storage.close();
});
