/** Watchers of the store: every event of their range, once, in order, and whole revisions at a time. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { KvCommand } from '../../../runtime/store/requests.ts';
import type { WatchedRange } from '../../../runtime/store/watch/change-reader.ts';
import type { Watcher } from '../../../runtime/store/watch/watchers.ts';
import { WorkMeter } from '../../../runtime/store/work-meter.ts';
import { answerTo, compact, del, key, put, txn } from './kv-driver.ts';
import { WatchedHistory } from './watched-history.ts';

const name = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), minLength: 1, maxLength: 2 });
const value = fc.string({ maxLength: 2 });
const rangeEnd = fc.constantFrom('', '\0', 'b', 'ba', 'c');

const anyPut = fc.tuple(name, value).map(([name, value]) => put(name, value));
const anyDeletion = fc.tuple(name, rangeEnd).map(([name, end]) => del(name, { rangeEnd: key(end) }));
/** Puts of different keys, and a deletion of others. */
const anyTxn = fc
  .tuple(fc.uniqueArray(fc.constantFrom('a', 'aa', 'ab', 'b'), { maxLength: 3 }), value)
  .map(([names, value]) =>
    txn([], [...names.map((each) => put(each, value)), del('ba', { rangeEnd: key('d') })]),
  );

const step = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({ do: fc.constant('apply'), command: fc.oneof(anyPut, anyDeletion, anyTxn) }),
  },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('compact'), back: fc.nat(4) }) },
  {
    weight: 3,
    arbitrary: fc.record({ do: fc.constant('watch'), name, rangeEnd, back: fc.integer({ min: -2, max: 8 }) }),
  },
  { weight: 6, arbitrary: fc.record({ do: fc.constant('read'), at: fc.nat(5), slices: fc.nat(4) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('resume'), at: fc.nat(5) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('wait'), ms: fc.constantFrom(100, 1000, 2000) }) },
  { weight: 1, arbitrary: fc.constant({ do: 'restore' }) },
) as fc.Arbitrary<Parameters<WatchedHistory['take']>[0]>;
const steps = fc.array(step, { maxLength: 80, size: 'max' });

describe('each watcher reads exactly the events of its range, in order and in whole revisions', () => {
  it('whatever is put, deleted or compacted, however slowly it reads, and wherever it resumes', () => {
    fc.assert(
      fc.property(steps, (steps) => {
        const history = new WatchedHistory();

        for (const each of steps) history.take(each);

        history.finish();
      }),
      { numRuns: 1000 },
    );
  });

  it('and a planted fault is found: a watcher that resumes one revision too late', () => {
    const { failed } = fc.check(
      fc.property(steps, (steps) => {
        const history = new WatchedHistory({ resumesAfter: 2 });
        for (const each of steps) history.take(each);
        history.finish();
      }),
      { numRuns: 1000 },
    );

    expect(failed).toBe(true);
  });
});

describe('a watcher that waits', () => {
  const all = {
    key: key('\0'),
    rangeEnd: key('\0'),
    prevKv: false,
    withoutPuts: false,
    withoutDeletions: false,
  };
  const meter = new WorkMeter(100);

  function readAll(watcher: Watcher): { events: number; slices: number } {
    let [events, slices] = [0, 0];
    while (!watcher.isWaiting) {
      const reading = watcher.read(meter);
      for (let done = false; !done; slices++) {
        meter.refill();
        const result = reading.next();
        done = result.done === true;
        events += result.value?.events.length ?? 0;
      }
    }
    return { events, slices };
  }

  it('is told once about a change, however many follow', () => {
    const machine = new KeyValueMachine();
    const told: Watcher[] = [];
    const watcher = machine.watchers.open({ ...all, key: key('a'), rangeEnd: key('') }, 2, (each) =>
      told.push(each),
    );
    readAll(watcher);

    for (const command of [put('b'), put('a'), put('a')]) answerTo(machine, command);

    expect(told).toEqual([watcher]);
    expect(readAll(watcher).events).toBe(2);
  });

  it('reads a revision with thousands of changes in slices, and gets it whole', () => {
    const later: (() => void)[] = [];
    const machine = new KeyValueMachine({ later: (work) => later.push(work) });
    const watcher = machine.watchers.open(all, 2, () => undefined);
    for (let at = 0; at < 5000; at++) answerTo(machine, put(`${at}`));
    readAll(watcher);

    answerTo(machine, del('\0', { rangeEnd: key('\0') }));
    while (later.length > 0) later.shift()?.();

    const { events, slices } = readAll(watcher);
    expect(events).toBe(5000);
    expect(slices).toBeGreaterThan(40);
  });

  it('shares its events with the watchers of the same range, until the store changes', () => {
    const machine = new KeyValueMachine();
    for (const command of [put('a'), put('a'), del('a')]) answerTo(machine, command);
    const eventsOf = (range: Partial<WatchedRange>, from = 2, until?: number) => {
      const watcher = machine.watchers.open({ ...all, ...range }, from, () => undefined);
      meter.refill();
      return watcher.read(meter, until).next().value?.events;
    };
    const differences: Parameters<typeof eventsOf>[] = [
      [{ key: key('b') }],
      [{ rangeEnd: key('a') }],
      [{ prevKv: true }],
      [{ withoutPuts: true }],
      [{ withoutDeletions: true }],
      [{}, 3],
      [{}, 2, 3],
    ];

    expect(eventsOf({})).toBe(eventsOf({}));
    for (const difference of differences) expect(eventsOf({})).not.toEqual(eventsOf(...difference));
    expect(eventsOf({})).toHaveLength(3);
    answerTo(machine, compact(4));
    expect(eventsOf({})).toBeUndefined();
  });

  describe('and is overtaken by a compaction', () => {
    function overtaken() {
      const [machine, clock] = [new KeyValueMachine(), new VirtualClock()];
      machine.watchers.clock = clock;
      const watcher = machine.watchers.open({ ...all, prevKv: true }, 2, () => undefined);
      readAll(watcher);
      for (const command of [put('a', '1'), put('a', '2'), del('a'), compact(4)]) answerTo(machine, command);
      return { machine, clock, watcher };
    }

    function readOnce(watcher: Watcher) {
      meter.refill();
      const { done, value } = watcher.read(meter).next();
      expect(done).toBe(true);
      return value;
    }

    it('gets every event with its previous pair for two seconds', () => {
      const { clock, watcher } = overtaken();

      clock.advance(1999);

      expect(readOnce(watcher)?.events.map(({ previous }) => previous?.modRevision)).toEqual([
        undefined,
        2,
        3,
      ]);
    });

    it('loses its events after two seconds, so that their memory is freed', () => {
      const { machine, clock, watcher } = overtaken();

      clock.advance(2000);

      expect([machine.historyBytes, readOnce(watcher)]).toEqual([0, undefined]);
    });

    it('retains the history only until it has read it', () => {
      const { machine, clock, watcher } = overtaken();

      readOnce(watcher);
      clock.advance(100);

      expect(machine.historyBytes).toBe(0);
    });

    it('does not let a new watcher start in that history', () => {
      const { machine } = overtaken();

      const late = machine.watchers.open(all, 2, () => undefined);

      expect(readOnce(late)).toBeUndefined();
    });
  });

  it('costs nothing when it is closed', () => {
    const machine = new KeyValueMachine();
    const told: Watcher[] = [];
    const watcher = machine.watchers.open(all, 2, (each) => told.push(each));
    readAll(watcher);

    watcher.close();
    answerTo(machine, put('a') satisfies KvCommand);

    expect([told, machine.watchers.count]).toEqual([[], 0]);
    expect(compact(2)).toBeDefined();
  });
});
