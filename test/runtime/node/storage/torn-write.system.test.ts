/** A crash during a write: each sector has either its old or its new content. */

import { describe, expect, it } from 'vitest';
import { DISK_BLOCK_BYTES, SECTOR_BYTES } from '../../../../runtime/node/storage/sectors.ts';
import type { LogEntry } from '../../../../spec/vocabulary.ts';
import { failure } from '../../../../tools/verification/fuzz/memory-file-system.ts';
import { entries, entry, legible, saving, vote } from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';
import { type Files, recovered, storageIn } from './storage-directory.ts';

interface Torn {
  readonly before: Files;
  readonly after: Files;
  readonly segmentBytes: number;
  readonly log: readonly LogEntry[];
  readonly last: readonly LogEntry[];
}

/** The files before and after the last write. */
async function tornBy(
  segmentBytes: number,
  log: readonly LogEntry[],
  last: readonly LogEntry[],
): Promise<Torn> {
  const memory = new MemoryDisk('/data');
  const storage = storageIn('/data', { segmentBytes, files: memory });
  await storage.open();
  await storage.write({ termAndVote: vote(1, 'n1'), logStart: null, entries: [] });
  for (const each of log) await storage.write(saving([each]));
  await storage.close();
  const again = storageIn('/data', { segmentBytes, files: memory });
  await again.open();
  const before = memory.files();
  await again.write(saving(last));
  const after = memory.files();
  await again.close();
  return { before, after, segmentBytes, log, last };
}

/** The changed sectors, as [file, offset]. */
function changedSectors({ before, after }: Pick<Torn, 'before' | 'after'>): [string, number][] {
  const changed: [string, number][] = [];
  for (const [name, bytes] of after) {
    const old = before.get(name) ?? Buffer.alloc(0);
    for (let at = 0; name.endsWith('.segment') && at < bytes.length; at += SECTOR_BYTES) {
      if (!bytes.subarray(at, at + SECTOR_BYTES).equals(old.subarray(at, at + SECTOR_BYTES)))
        changed.push([name, at]);
    }
  }
  return changed;
}

/** All subsets if there are few sectors, otherwise pseudo-random ones. */
function* subsets(count: number): Generator<(position: number) => boolean> {
  if (count <= 10)
    for (let set = 0; set < 2 ** count; set += 1) yield (position) => (set & (1 << position)) !== 0;
  else
    for (let seed = 1; seed <= 600; seed += 1)
      yield (position) => Math.imul(seed * 40_503 + position, 2_654_435_761) < 0;
}

async function everySubset(torn: Torn): Promise<void> {
  const sectors = changedSectors(torn);
  const whole = legible({ ...vote(1, 'n1'), log: [...torn.log, ...torn.last] });
  const without = legible({ ...vote(1, 'n1'), log: torn.log });
  let cuts = 0;
  for (const arrived of subsets(sectors.length)) {
    const files = new Map(torn.before);
    sectors.forEach(([name, at], position) => {
      if (!arrived(position)) return;
      const bytes = Buffer.from(files.get(name) ?? Buffer.alloc(0));
      const grown = bytes.length > at ? bytes : Buffer.concat([bytes], at + SECTOR_BYTES);
      torn.after.get(name)?.copy(grown, at, at, at + SECTOR_BYTES);
      files.set(name, grown);
    });
    const { image, refusal, files: left } = await recovered(files, { segmentBytes: torn.segmentBytes });

    if (image === null) throw refusal;
    const isWhole = sectors.every((_, position) => arrived(position));
    if (!isWhole) cuts += 1;
    expect(legible(image)).toEqual(isWhole ? whole : without);
    expect(await canContinue(left, torn)).toBe(true);
  }
  expect(cuts).toBeGreaterThan(0);
}

/** True if the server can write to the recovered log and open it again. */
async function canContinue(files: Files, { segmentBytes }: Torn): Promise<boolean> {
  const memory = new MemoryDisk('/data', files);
  const storage = storageIn('/data', { segmentBytes, files: memory });
  const { log } = await storage.open();
  const next = entry(log.length + 1, 1, 'next');
  await storage.write(saving([next]));
  await storage.close();
  const { image } = await recovered(memory.files(), { segmentBytes });
  return (
    image !== null &&
    JSON.stringify(legible(image)) === JSON.stringify(legible({ ...image, log: [...log, next] }))
  );
}

describe('a torn write', () => {
  it('of a small batch leaves exactly what was acknowledged', async () => {
    await everySubset(await tornBy(24_576, entries(1, 2), entries(3, 3, { bytes: 700 })));
  });

  it('of a command of zeros leaves exactly what was acknowledged', async () => {
    await everySubset(await tornBy(24_576, entries(1, 1), [entry(2, 1, Buffer.alloc(3000))]));
  });

  it('of the very first batch leaves an empty log', async () => {
    await everySubset(await tornBy(12_288, [], entries(1, 2, { bytes: 900 })));
  });

  it('of the first batch in a later segment leaves the earlier segments', async () => {
    await everySubset(await tornBy(16_384, entries(1, 3, { bytes: 300 }), entries(4, 2, { bytes: 1300 })));
  });

  it('of a batch larger than a segment leaves exactly what was acknowledged', async () => {
    await everySubset(await tornBy(8192, entries(1, 1, { bytes: 300 }), entries(2, 4, { bytes: 1900 })));
  });

  it('of a batch of many sectors leaves exactly what was acknowledged', async () => {
    await everySubset(await tornBy(65_536, entries(1, 3), entries(4, 40, { bytes: 256 })));
  });

  it('of a batch larger than a segment is still discarded if its repair was interrupted', async () => {
    const segmentBytes = 8192;
    const { before, after } = await tornBy(segmentBytes, entries(1, 1), entries(2, 4, { bytes: 1900 }));
    const name = 'log-000000000002.segment';
    const torn = Buffer.from(after.get(name) ?? []).fill(0, segmentBytes);
    const disk = new MemoryDisk('/data', new Map([...before, [name, torn]]));
    disk.beforeCall = (call, path) => {
      if (call === 'write' && path.endsWith(name)) throw failure('EIO', path);
    };
    await expect(storageIn('/data', { segmentBytes, files: disk }).open()).rejects.toThrow('EIO');

    const { image } = await recovered(disk.files(), { segmentBytes });

    expect(image?.log).toHaveLength(1);
  });

  it('is durably zeroed, even if the first sync of the zeros fails and the process exits', async () => {
    const segmentBytes = 24_576;
    const { before, after } = await tornBy(segmentBytes, entries(1, 2), entries(3, 3, { bytes: 2000 }));
    const [[name, offset] = ['', 0], ...rest] = changedSectors({ before, after });
    const torn = Buffer.from(after.get(name) ?? []);
    torn.fill(0, offset, offset + SECTOR_BYTES);
    const disk = new MemoryDisk('/data', new Map([...before, [name, torn]]));
    disk.remembersFlushes = true;
    disk.beforeCall = (call, path) => {
      if (call === 'flush' && path.endsWith(name)) throw failure('EIO', path);
    };
    await expect(storageIn('/data', { segmentBytes, files: disk }).open()).rejects.toThrow('EIO');
    disk.beforeCall = () => undefined;

    const storage = storageIn('/data', { segmentBytes, files: disk });
    await storage.open();
    await storage.close();

    expect(rest).not.toEqual([]);
    // The last complete batch was rewritten in the first block of the torn one.
    const left = disk
      .flushedFiles()
      .get(name)
      ?.subarray(offset + DISK_BLOCK_BYTES);
    expect(left?.every((byte) => byte === 0)).toBe(true);
    const { image } = await recovered(disk.flushedFiles(), { segmentBytes });
    expect(image?.log).toHaveLength(2);
  });
});
