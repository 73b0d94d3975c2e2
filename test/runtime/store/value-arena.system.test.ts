import fc from 'fast-check';
import { expect, it } from 'vitest';
import { DiskValues } from '../../../runtime/store/disk-values.ts';
import { type KeyRecord, KeyRecords, type StoredValue } from '../../../runtime/store/key-record.ts';
import { OlderVersions } from '../../../runtime/store/older-versions.ts';
import { ValueArena } from '../../../runtime/store/value-arena.ts';
import { key } from './kv-driver.ts';

const OWNERS = 300;
const change = fc.record({
  owner: fc.nat(OWNERS - 1),
  length: fc.constantFrom(0, 1, 100, 1000, 1000, 9000, 0),
  /** Whether the value before becomes that of an earlier version. */
  isKept: fc.boolean(),
});

it('values are correct after any sequence of writes, and need at most about twice their size', () => {
  fc.assert(
    fc.property(fc.array(change, { minLength: 500, maxLength: 2000, size: 'max' }), (changes) => {
      const { arena, older, anOwner } = emptyArena();
      const owners = Array.from({ length: OWNERS }, anOwner);
      const expected = new Map<KeyRecord, Uint8Array>();
      const kept = new Map<number, Uint8Array>();

      changes.forEach(({ owner: at, length, isKept }, step) => {
        const owner = owners[at] as KeyRecord;
        const value = new Uint8Array(length).fill(step);
        if (isKept) {
          older.add(owner);
          arena.handOver(owner);
          kept.set(owner.older, expected.get(owner) ?? new Uint8Array(0));
        }
        arena.assign(owner, value);
        expected.set(owner, value);
        if (step % 5 > 0) freeOne(kept, at, { arena, older });
      });

      const versions = [...kept.keys()].map((row) => older.read(row) as StoredValue);
      for (const [owner, value] of expected) expect(Buffer.compare(arena.valueOf(owner), value)).toBe(0);
      [...kept.values()].forEach((value, at) => {
        expect(Buffer.compare(arena.valueOf(versions[at] as StoredValue), value)).toBe(0);
      });
      const all = [...owners, ...versions];
      expect(arena.liveBytes).toBe(liveBytes(all));
      expect(heldBytes(all)).toBeLessThanOrEqual(arena.heldBytes);
      expect(heldBytes(all)).toBeLessThanOrEqual(2 * liveBytes(all) + 2 * 32 * 1024);
    }),
    { numRuns: 30 },
  );
});

it('a value that was read never changes, although the memory of others is used again', () => {
  const { arena, anOwner } = emptyArena();
  const owner = anOwner();
  const read: { readonly view: Uint8Array; readonly step: number }[] = [];

  for (let step = 0; step < 5000; step += 1) {
    arena.assign(owner, new Uint8Array(1000).fill(step));
    if (step % 100 === 0) read.push({ view: arena.valueOf(owner), step });
  }

  for (const { view, step } of read) expect(view).toEqual(new Uint8Array(1000).fill(step));
  expect(arena.heldBytes).toBeLessThanOrEqual(2 * 32 * 1024);
});

it('the memory of a value that was only borrowed is reused, also by another store', () => {
  const [one, other] = [emptyArena(), emptyArena()];
  const [owner, otherOwner] = [one.anOwner(), other.anOwner()];
  one.arena.assign(owner, new Uint8Array(1000));
  const { buffer } = one.arena.borrow(owner);

  for (let step = 0; step < 40; step += 1) one.arena.assign(owner, new Uint8Array(1000));
  other.arena.assign(otherOwner, new Uint8Array(1000));

  expect(other.arena.borrow(otherOwner).buffer).toBe(buffer);
});

it('a key that never changes does not keep the memory of other keys', () => {
  const { arena, anOwner } = emptyArena();
  const hot = anOwner();
  const cold: StoredValue[] = [];

  for (let i = 0; i < 200; i++) {
    const owner = anOwner();
    arena.assign(owner, new Uint8Array(100));
    cold.push(owner);
    for (let j = 0; j < 400; j++) arena.assign(hot, new Uint8Array(99 + (j % 2)));
  }

  expect(heldBytes(cold)).toBeLessThanOrEqual(2 * liveBytes(cold) + 2 * 32 * 1024);
});

interface ArenaWithRows {
  readonly arena: ValueArena;
  readonly older: OlderVersions;
}

function emptyArena() {
  const records = new KeyRecords();
  const older = new OlderVersions();
  let count = 0;
  const anOwner = () => {
    count += 1;
    const record = records.add(key(`k${count}`));
    record.setVersion(2, 2, 1);
    return record;
  };
  return { older, arena: new ValueArena(records, older), anOwner };
}

function freeOne(kept: Map<number, Uint8Array>, at: number, { arena, older }: ArenaWithRows): void {
  const row = [...kept.keys()][at];
  if (row === undefined) return;
  arena.releaseOlder(older.remove(row) as StoredValue);
  kept.delete(row);
}

function heldBytes(owners: readonly StoredValue[]): number {
  const chunks = new Set(
    owners.flatMap(({ chunk }) => (chunk === undefined || chunk instanceof DiskValues ? [] : [chunk])),
  );
  return [...chunks].reduce((sum, { bytes }) => sum + bytes.length, 0);
}

function liveBytes(owners: readonly StoredValue[]): number {
  return owners.reduce((sum, { chunk, length }) => sum + (chunk === undefined ? 0 : length), 0);
}
