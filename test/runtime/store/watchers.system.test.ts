/** What watchers cost, and what they retain. `swarm/` compares their events with a model. */
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { KvCommand } from '../../../runtime/store/requests.ts';
import type { WatchedRange } from '../../../runtime/store/watch/change-reader.ts';
import type { Watcher } from '../../../runtime/store/watch/watchers.ts';
import { WorkMeter } from '../../../runtime/store/work-meter.ts';
import { answerTo, compact, del, key, put } from './kv-driver.ts';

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

    it('keeps them beyond two seconds while it advances', () => {
      const { clock, watcher } = overtaken();
      clock.advance(1500);
      meter.refill();
      watcher.read(meter, 2).next();

      clock.advance(1500);

      expect(readOnce(watcher)?.events).toHaveLength(2);
    });

    it('is compacted if only a previous pair is lost', () => {
      const { clock, watcher } = overtaken();
      meter.refill();
      watcher.read(meter, 3).next();

      clock.advance(2200);

      expect([watcher.next, readOnce(watcher)]).toEqual([4, undefined]);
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

  it('is woken for a change that is compacted before the dispatch continues', () => {
    const later: (() => void)[] = [];
    const machine = new KeyValueMachine({ later: (work) => later.push(work) });
    const first = machine.watchers.open(all, 2, () => undefined);
    for (let at = 0; at < 1500; at++) answerTo(machine, put(`${at}`));
    // The dispatch of this deletion is deferred, and loses its cursor with the last watcher.
    answerTo(machine, del('\0', { rangeEnd: key('\0') }));
    first.close();
    answerTo(machine, put('other'));
    const watcher = machine.watchers.open(
      { ...all, key: key('a'), rangeEnd: key('') },
      1504,
      () => undefined,
    );
    readAll(watcher);

    answerTo(machine, put('a'));
    for (let at = 0; at < 1500; at++) answerTo(machine, put('other'));
    answerTo(machine, compact(3004));
    for (let at = 0; at < 400; at++) answerTo(machine, put('other'));
    while (later.length > 0) later.shift()?.();

    expect([watcher.isWaiting, watcher.next]).toEqual([false, 1504]);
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
