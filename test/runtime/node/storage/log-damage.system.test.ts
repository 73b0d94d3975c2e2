/** Truncated log files and flipped bits: acknowledged entries must never disappear silently. */

import { crc32 } from 'node:zlib';
import { beforeEach, describe, expect, it } from 'vitest';
import { VOTE_FILE } from '../../../../runtime/node/system/file-system.ts';
import type { DiskImage } from '../../../../runtime/raft/storage/storage.ts';
import { DamagedStorageError } from '../../../../runtime/raft/storage/storage-errors.ts';
import type { LogEntry } from '../../../../spec/vocabulary.ts';
import { MemoryFileSystem } from '../../../../tools/verification/fuzz/memory-file-system.ts';
import { entries, entry, legible, saving, vote } from './entries.ts';
import { type Files, flipped, recovered, storageIn, withFile } from './storage-directory.ts';

/** Enough for a header and batches of four blocks. */
const segmentBytes = 20_480;

const BLOCK = 4096;
const SECTOR = 512;

/**
 * The log after each of its batches. Recovery may return any of them, and the last one if nothing is missing.
 */
interface SmallLog {
  readonly files: Files;
  /** The files before the storage was closed. */
  readonly crashed: Files;
  readonly prefixes: readonly string[];
}

const textOf = (image: Parameters<typeof legible>[0]) => JSON.stringify(legible(image));

/**
 * Three segments: two with batches, of which one is large and one replaces entries, and a preallocated one.
 */
async function smallLog(): Promise<SmallLog> {
  const memory = new MemoryFileSystem('/data');
  const storage = storageIn('/data', { segmentBytes, files: memory });
  await storage.open();
  await storage.write({ termAndVote: vote(3, 'n2'), logStart: null, entries: [] });
  const orders = [
    entries(1, 2),
    entries(3, 1, { bytes: 5000 }),
    [entry(4, 2, Buffer.alloc(1100))],
    entries(5, 2, { term: 2 }),
    entries(4, 2, { term: 3, bytes: 20 }),
    [entry(6, 3, Buffer.alloc(700))],
  ];
  const log: LogEntry[] = [];
  const prefixes = [textOf({ ...vote(3, 'n2'), log })];
  for (const order of orders) {
    await storage.write(saving(order));
    log.splice((order[0]?.index ?? 1) - 1, log.length, ...order);
    prefixes.push(textOf({ ...vote(3, 'n2'), log }));
  }
  // After this turn the next segment is preallocated.
  await new Promise(setImmediate);
  const crashed = memory.files();
  await storage.close();
  return { files: memory.files(), crashed, prefixes };
}

const recover = (files: Files) => recovered(files, { segmentBytes });

/**
 * Bits of the sectors with data, and fewer of the others.
 * `npm run fuzz -- --exhaustive wal` flips all bits of a smaller log.
 */
function* someBits(files: Files, names: readonly string[]): Generator<{ name: string; bit: number }> {
  for (const name of names) {
    const bytes = files.get(name) ?? Buffer.alloc(0);
    for (let start = 0; start < bytes.length; start += SECTOR) {
      const isBlank = bytes.subarray(start, start + SECTOR).every((byte) => byte === 0);
      for (let bit = 8 * start; bit < 8 * (start + SECTOR); bit += isBlank ? 203 : 13) yield { name, bit };
    }
  }
}

/** Lengths around the ends of blocks, and some between them. */
function someLengths(): readonly number[] {
  const all = Array.from({ length: segmentBytes + 1 }, (_, length) => length);
  return all.filter((length) => length % 37 === 0 || (length + 3) % BLOCK < 6);
}

describe('a damaged log', () => {
  let log: SmallLog;
  let names: string[];

  beforeEach(async () => {
    log = await smallLog();
    names = [...log.files.keys()].filter((name) => name.endsWith('.segment'));
  });

  const bytesOf = (name: string) => log.files.get(name) ?? Buffer.alloc(0);

  const prefixOf = (image: DiskImage | null) => (image === null ? -1 : log.prefixes.indexOf(textOf(image)));

  it('consists of two used segments and a preallocated one, and can be opened', async () => {
    const { image, openCount } = await recover(log.files);

    expect(names).toHaveLength(3);
    expect(prefixOf(image)).toBe(6);
    expect(openCount).toBe(0);
  });

  const without = (files: Files, ...missing: string[]) =>
    new Map([...files].filter(([name]) => !missing.includes(name)));

  it.each(['a clean stop', 'a crash', 'a power failure'])(
    'with a truncated last segment is rejected after %s, unless the log visibly ends before the cut',
    async (ending) => {
      const [, name = ''] = names;
      const running = ending === 'a crash' ? log.crashed : without(log.crashed, 'synced');
      const files = ending === 'a clean stop' ? log.files : running;
      for (const length of someLengths()) {
        const { image, refusal } = await recover(withFile(files, name, bytesOf(name).subarray(0, length)));

        const isNamed = refusal instanceof DamagedStorageError && refusal.path.endsWith(name);
        const expected = length < 4 * BLOCK + SECTOR ? 'rejected' : 6;
        expect(isNamed ? 'rejected' : prefixOf(image), `after ${length} bytes`).toBe(expected);
      }
    },
  );

  it('without its newest segments is rejected, after a clean stop and after a crash', async () => {
    for (const files of [log.files, log.crashed]) {
      const { refusal } = await recover(without(files, ...names.slice(1)));

      expect(refusal).toBeInstanceOf(DamagedStorageError);
    }
  });

  it('whose last batch is zeroed is rejected after a clean stop', async () => {
    const [, name = ''] = names;

    const { refusal } = await recover(
      withFile(log.files, name, Buffer.from(bytesOf(name)).fill(0, 3 * BLOCK)),
    );

    expect(refusal?.message).toContain('although batch 6 was synced');
  });

  it('with a truncated preallocated segment opens normally', async () => {
    const [, , name = ''] = names;
    for (const length of [0, 1, 700, segmentBytes - 1]) {
      const { image } = await recover(withFile(log.files, name, bytesOf(name).subarray(0, length)));
      expect(prefixOf(image), `after ${length} bytes`).toBe(6);
    }
  });

  it('with a truncated earlier segment is rejected, unless only zeros are missing', async () => {
    const [name = ''] = names;
    const writtenBytes = bytesOf(name).findLastIndex((byte) => byte !== 0) + 1;
    expect(
      (await recover(withFile(log.files, name, bytesOf(name).subarray(0, writtenBytes)))).image,
    ).toBeTruthy();
    for (const length of someLengths().filter((each) => each < writtenBytes)) {
      const { refusal, openCount } = await recover(
        withFile(log.files, name, bytesOf(name).subarray(0, length)),
      );

      expect(refusal, `after ${length} bytes`).toBeInstanceOf(DamagedStorageError);
      expect(openCount).toBe(0);
    }
  });

  it('with a flipped bit in any byte is rejected with its path, or opens unchanged', async () => {
    let refusals = 0;
    for (const { name, bit } of someBits(log.files, names)) {
      const { image, refusal } = await recover(withFile(log.files, name, flipped(bytesOf(name), bit)));

      if (refusal !== null) refusals += 1;
      const isTyped = refusal instanceof DamagedStorageError && refusal.path.endsWith(name);
      if (!(isTyped || prefixOf(image) === 6))
        expect.fail(`bit ${bit} of ${name} gives ${refusal ?? prefixOf(image)}`);
    }
    expect(refusals).toBeGreaterThan((8 * 4000) / 13);
  });

  it.each([512, BLOCK])(
    'with %i lost bytes is rejected wherever they were acknowledged, except in the last batch before a crash',
    async (lostBytes) => {
      const outcomes = new Set<string>();
      for (const name of names.slice(0, 2)) {
        for (let at = 0; at < segmentBytes; at += lostBytes) {
          const lost = Buffer.from(bytesOf(name)).fill(0, at, at + lostBytes);
          const { image, refusal } = await recover(withFile(log.crashed, name, lost));

          const isLastBatch = name === names[1] && at >= 3 * BLOCK;
          const isUnwritten = lost.equals(bytesOf(name));
          const outcome = refusal?.name ?? `kept ${prefixOf(image)}`;
          const allowed = isUnwritten ? 'kept 6' : isLastBatch ? 'kept 5' : 'DamagedStorageError';
          expect(outcome, `${name} without the ${lostBytes} bytes at ${at}`).toBe(allowed);
          outcomes.add(outcome);
        }
      }
      expect(outcomes).toEqual(new Set(['DamagedStorageError', 'kept 5', 'kept 6']));
    },
  );

  it('with garbage in the block being written is rejected, like garbage in its last batch', async () => {
    const [, name = ''] = names;
    for (const at of [4 * BLOCK, 3 * BLOCK]) {
      const garbled = Buffer.from(bytesOf(name)).fill(0xa5, at, at + BLOCK);

      const { refusal } = await recover(withFile(log.crashed, name, garbled));

      expect(refusal).toMatchObject({ offset: at, actual: 'a sector whose checksum is wrong' });
    }
  });

  it('with a flipped bit in an unwritten region opens unchanged', async () => {
    const [, active = '', prepared = ''] = names;
    const blankFrom = bytesOf(active).findLastIndex((byte) => byte !== 0) + BLOCK;
    const places = [
      [active, blankFrom * 8 + 3],
      [prepared, 8 * 700],
      [prepared, 8 * 2 * BLOCK],
    ] as const;
    for (const [name, bit] of places) {
      const { image } = await recover(withFile(log.files, name, flipped(bytesOf(name), bit)));

      expect(prefixOf(image)).toBe(6);
    }
  });

  it('is rejected if a segment is missing: the first, a middle one, all of them', async () => {
    for (const missing of [names.slice(0, 1), names.slice(1, 2), names]) {
      const { refusal } = await recover(new Map([...log.files].filter(([name]) => !missing.includes(name))));

      expect(refusal, missing.join()).toBeInstanceOf(DamagedStorageError);
    }
  });

  it('is rejected if an entry has a later term than the saved one', async () => {
    const memory = new MemoryFileSystem('/data');
    const other = storageIn('/data', { segmentBytes, files: memory });
    await other.open();
    await other.write({ termAndVote: vote(2, null), logStart: null, entries: [] });
    await other.close();

    const { refusal } = await recover(
      withFile(log.files, VOTE_FILE, memory.files().get(VOTE_FILE) ?? Buffer.alloc(0)),
    );

    expect(refusal).toBeInstanceOf(DamagedStorageError);
    expect(refusal?.message).toContain('of term 3');
  });

  it('is rejected, without creating a file, if a header with a valid checksum has a wrong size', async () => {
    const [, name = ''] = names;
    for (const size of [2 ** 49, 2 ** 53, 2 ** 32, 513, 0]) {
      const lying = Buffer.from(bytesOf(name));
      lying.writeUInt32LE(size % 2 ** 32, 12);
      lying.writeUInt32LE(Math.floor(size / 2 ** 32), 16);
      lying.writeUInt32LE(crc32(lying.subarray(0, 508)), 508);

      const { refusal } = await recover(withFile(log.files, name, lying));

      expect(refusal, `${size} bytes`).toBeInstanceOf(DamagedStorageError);
    }
  });

  it('is rejected if two segments are swapped', async () => {
    const [one = '', other = ''] = names;

    const { refusal } = await recover(
      withFile(withFile(log.files, one, bytesOf(other)), other, bytesOf(one)),
    );

    expect(refusal).toBeInstanceOf(DamagedStorageError);
  });

  it('is not changed when it is rejected', async () => {
    const [name = ''] = names;
    const damaged = withFile(log.files, name, flipped(bytesOf(name), 8 * (BLOCK + 88)));

    const { refusal, files } = await recover(damaged);

    expect(refusal).toBeInstanceOf(DamagedStorageError);
    expect(files).toEqual(damaged);
  });
});
