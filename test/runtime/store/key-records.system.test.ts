import fc from 'fast-check';
import { expect, it } from 'vitest';
import { type KeyRecord, KeyRecords } from '../../../runtime/store/key-record.ts';
import { KeyValueStore } from '../../../runtime/store/key-value-store.ts';
import { del, key, put } from './kv-driver.ts';

const KEYS = 1500;
/** Runs are long enough to fill and to empty whole blocks. */
const run = fc.record({
  adds: fc.boolean(),
  start: fc.nat(KEYS),
  stride: fc.constantFrom(1, 1, 7),
  count: fc.nat(KEYS),
});
type Run = typeof run extends fc.Arbitrary<infer Value> ? Value : never;

const fieldsOf = (record: KeyRecord) =>
  [record.modRevision, record.createRevision, record.version, record.older, record.olderCount].join();

const changesOf = (runs: readonly Run[]) =>
  runs.flatMap(({ adds, start, stride, count }) =>
    Array.from({ length: count }, (_, step) => ({ adds, name: key(`k${(start + step * stride) % KEYS}`) })),
  );

function keysKeepTheirFields(runs: readonly Run[]): void {
  const records = new KeyRecords();
  const expected = new Map<string, string>();
  let peak = 0;

  for (const [step, { adds, name }] of changesOf(runs).entries()) {
    const record = records.get(name) ?? records.add(name);
    expect(fieldsOf(record)).toBe(expected.get(name) ?? '0,0,0,0,0');
    record.setVersion(2 ** 40 + step, 2 ** 33 + step, step);
    record.addOlder(2 ** 35 + step);
    expected.set(name, fieldsOf(record));
    peak = Math.max(peak, expected.size);
    expect(record.row).toBeLessThan(peak);
    if (adds) continue;
    records.remove(record);
    expected.delete(name);
  }
}

it('keys keep their fields while the rows of others are freed and reused, and a new key starts empty', () => {
  fc.assert(fc.property(fc.array(run, { minLength: 4, maxLength: 12 }), keysKeepTheirFields), {
    numRuns: 10,
    endOnFailure: true,
  });
});

it('a reader of an earlier revision does not see the key that has taken the row of a compacted one', () => {
  const store = new KeyValueStore();
  const command = (change: () => unknown) => {
    store.begin();
    change();
  };
  for (const name of ['kept', 'old']) command(() => store.put(put(name, name)));
  command(() => store.deleteRange(del('old')));
  store.compact(store.revision);
  const hold = store.hold();
  const [old] = store.recordsFrom(key('old'), 1) as [KeyRecord];

  store.sweep(100);
  for (const value of ['first', 'second']) command(() => store.put(put('new', value)));

  expect(store.latest(key('new'))?.row).toBe(old.row);
  expect(store.versionsOf(old, hold).next()).toBeUndefined();
});
