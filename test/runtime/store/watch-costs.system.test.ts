/** Watchers cost the number of changes plus the number of their events. The work is counted, not timed. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { KeyEvent, WatchedRange } from '../../../runtime/store/watch/change-reader.ts';
import type { Watcher } from '../../../runtime/store/watch/watchers.ts';
import { WorkMeter } from '../../../runtime/store/work-meter.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { wholeOf, writeAll } from '../contracts/snapshot-pieces.ts';
import { answerTo, compact, del, key, put } from './kv-driver.ts';

class CountingMeter extends WorkMeter {
  units = 0;

  override countItems(count: number): void {
    this.units += count;
  }

  override get isSpent(): boolean {
    return false;
  }
}

function range(from: string, to = '', filters: Partial<WatchedRange> = {}): WatchedRange {
  const plain = { prevKv: false, withoutPuts: false, withoutDeletions: false };
  return { key: key(from), rangeEnd: key(to), ...plain, ...filters };
}

function readAll(watcher: Watcher, meter: CountingMeter): KeyEvent[] {
  const events: KeyEvent[] = [];
  while (!watcher.isWaiting) {
    const batch = watcher.read(meter).next().value;
    if (!batch) throw new Error(`Revision ${watcher.next} is compacted.`);
    events.push(...batch.events);
  }
  return events;
}

describe('1,000 watchers of 40,000 changes', () => {
  const [WATCHERS, CHANGES] = [1000, 40_000];
  /** Scanning the history once for each watcher takes 2,500,000 units. */
  const MAX_UNITS = 2 * CHANGES + 50 * WATCHERS;

  function putAll(machine: KeyValueMachine): void {
    for (let at = 0; at < CHANGES; at++) answerTo(machine, put(`${at % WATCHERS}/${at}`));
  }

  it.each<[string, (at: number) => WatchedRange, number]>([
    ['one key each', (at) => range(`${at}/${at}`), WATCHERS],
    ['a prefix each, whose changes are far apart', (at) => range(`${at}/`, `${at}0`), CHANGES],
    ['wide ranges in which nothing changes', (at) => range(`a${at}`, '\0'), 0],
    ['all keys, without the puts', (at) => range('\0', `a${at}`, { withoutPuts: true }), 0],
  ])('resume with %s', (_, rangeOf, eventCount) => {
    const [machine, meter] = [new KeyValueMachine(), new CountingMeter(0)];
    putAll(machine);

    const watchers = Array.from({ length: WATCHERS }, (_, at) =>
      machine.watchers.open(rangeOf(at), 2, () => {}),
    );
    const events = watchers.flatMap((watcher) => readAll(watcher, meter));

    expect(events).toHaveLength(eventCount);
    expect(meter.units).toBeLessThan(MAX_UNITS + eventCount);
  });

  it('find their own keys in one deletion', () => {
    const [machine, meter] = [new KeyValueMachine(), new CountingMeter(0)];
    putAll(machine);
    const open = (at: number) => machine.watchers.open(range(`${at}/${at}`), CHANGES + 2, () => {});
    const watchers = Array.from({ length: WATCHERS }, (_, at) => open(at));
    for (const watcher of watchers) readAll(watcher, meter);

    answerTo(machine, del('\0', { rangeEnd: key('\0') }));

    expect(watchers.flatMap((watcher) => readAll(watcher, meter))).toHaveLength(WATCHERS);
    expect(meter.units).toBeLessThan(MAX_UNITS);
  });
});

it('a change wakes only the watchers whose filters let it pass', () => {
  const machine = new KeyValueMachine();
  const woken: string[] = [];
  for (const filter of ['withoutPuts', 'withoutDeletions'])
    readAll(
      machine.watchers.open(range('a', 'b', { [filter]: true }), 2, () => woken.push(filter)),
      new CountingMeter(0),
    );

  answerTo(machine, put('a'));
  woken.push('then');
  answerTo(machine, del('a'));

  expect(woken).toEqual(['withoutDeletions', 'then', 'withoutPuts']);
});

it('watchers get the same events from a sorted history as from a list of the changes', () => {
  const run = (seed: number) => {
    const random = new SeededRandom(seed);
    const machine = new KeyValueMachine();
    const keyCount = random.pick([5, 300, 5000]);
    const anyKey = () => `${random.below(keyCount)}`;
    const live = new Set<string>();
    // The index of a change is its revision.
    const changes = [undefined, undefined] as ({ name: string; kind: string } | undefined)[];
    const change = (name: string) => {
      const kind = random.chance(0.3) && live.delete(name) ? 'delete' : 'put';
      if (kind === 'put') live.add(name);
      answerTo(machine, kind === 'put' ? put(name) : del(name));
      changes.push({ name, kind });
    };
    const compare = (from: number) => {
      const [start, withoutPuts, withoutDeletions] = [anyKey(), random.chance(0.3), random.chance(0.3)];
      const end = random.pick([`${start}\0`, `${start}\0`, `${start}3`, `${start}~`, '~']);
      const watcher = machine.watchers.open(
        range(start, end, { withoutPuts, withoutDeletions }),
        from,
        () => {},
      );
      const actual = readAll(watcher, new CountingMeter(0)).map(({ pair }) => pair.modRevision);
      watcher.close();
      const isWanted = ({ name = '', kind = '' } = {}) =>
        name >= start && name < end && !(kind === 'put' ? withoutPuts : withoutDeletions);
      expect(actual.join()).toBe(
        [...changes.keys()].filter((at) => at >= from && isWanted(changes[at])).join(),
      );
    };

    for (let [round, compacted] = [0, 1]; round < 3; round++) {
      for (let left = random.pick([200, 3000, 12_000]); left > 0; left--) change(anyKey());
      if (random.chance(0.3)) writeAll(machine.restore(), [wholeOf(machine.snapshot())]);
      for (let left = 50; left > 0; left--)
        compare(compacted + 1 + random.below((changes.length - compacted) >> 1));
      compacted += 1 + random.below((changes.length - compacted) >> 1);
      answerTo(machine, compact(compacted));
    }
  };

  fc.assert(fc.property(fc.noShrink(fc.nat()), run), { numRuns: 4 });
});
