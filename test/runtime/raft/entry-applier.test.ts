/** Applying committed entries to a slow state machine. */

import { expect, it } from 'vitest';
import type { LogEntry, LogIndex, Term } from '../../../generated/vocabulary.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { EntryApplier } from '../../../runtime/raft/effects/entry-applier.ts';
import { MachineWatch } from '../../../runtime/raft/effects/machine-watch.ts';
import { bytesOf, textOf } from './node-cluster.ts';

function entriesBetween(first: number, last: number): LogEntry[] {
  return Array.from({ length: last - first + 1 }, (_, place) => ({
    index: (first + place) as LogIndex,
    term: 1 as Term,
    kind: 'command',
    command: bytesOf(String(first + place)),
    configuration: null,
  }));
}

/** Only the state machine needs time: this long for each command. */
class SpecFixture {
  readonly clock = new VirtualClock();
  readonly applied: string[] = [];
  /** The events for the core, in order. */
  readonly told: number[] = [];
  readonly failures: unknown[] = [];
  readonly applier: EntryApplier;
  #spentMs = 0;

  constructor(commandMs: number, onApplied: (index: number) => void = () => {}) {
    const { clock } = this;
    const ownClock = {
      nowMs: () => this.#spentMs,
      startTimer: clock.startTimer.bind(clock),
      defer: clock.defer.bind(clock),
    };
    this.applier = new EntryApplier({
      clock: ownClock,
      isAwaited: () => true,
      watch: new MachineWatch({ clock: ownClock, onProblem: () => {} }),
      stateMachine: {
        apply: (command) => {
          if (textOf(command) === 'bad') throw new Error('It does not understand.');
          this.#spentMs += commandMs;
          this.applied.push(textOf(command));
          return bytesOf(`result ${textOf(command)}`);
        },
        query: (request) => request,
      },
      onApplied: ({ index }) => {
        this.told.push(index);
        onApplied(index);
      },
      onFailure: (cause) => this.failures.push(cause),
    });
  }

  enqueue(first: number, last: number): void {
    this.applier.enqueue(entriesBetween(first, last));
  }
}

it('a quick command is applied right after the step that ordered it, not within it', () => {
  const shop = new SpecFixture(0.01);

  shop.enqueue(1, 200);
  const within = shop.applied.length;
  shop.applier.advance();

  expect(within).toBe(0);
  expect(shop.told).toEqual([200]);
});

it('long work is applied in slices, with other work between them', () => {
  const shop = new SpecFixture(4);
  const others: number[] = [];

  shop.enqueue(1, 6);
  shop.applier.advance();
  shop.clock.defer(() => others.push(shop.applied.length));
  shop.clock.runDeferred();

  expect(shop.told).toEqual([2, 4, 6]);
  expect(others).toEqual([4]);
  expect(shop.applied).toEqual(['1', '2', '3', '4', '5', '6']);
});

it('quick commands do not read the clock each time, and a slice is hardly longer for it', () => {
  const shop = new SpecFixture(0.05);

  shop.enqueue(1, 1000);
  shop.applier.advance();

  expect(shop.told).toEqual([128]);
});

it('entries that are ordered during a slice wait for their turn', () => {
  const shop = new SpecFixture(10);
  shop.enqueue(1, 2);
  shop.applier.advance();

  shop.enqueue(3, 3);
  shop.applier.advance();
  const before = shop.told.slice();
  shop.clock.runDeferred();

  expect(before).toEqual([1]);
  expect(shop.told).toEqual([1, 2, 3]);
});

it('every result is available when the core gets EntriesApplied for its entry', () => {
  const results: string[] = [];
  const shop = new SpecFixture(4, (index) => {
    for (const one of [index - 1, index]) results.push(textOf(shop.applier.resultAt(one) as Uint8Array));
  });

  shop.enqueue(1, 3);
  shop.enqueue(4, 4);
  shop.applier.advance();
  shop.clock.runDeferred();

  expect(results).toEqual(['result 1', 'result 2', 'result 3', 'result 4']);
});

it('entries that a snapshot includes are not applied', () => {
  const shop = new SpecFixture(10);
  shop.enqueue(1, 5);
  shop.applier.advance();

  shop.applier.forget();
  shop.enqueue(9, 9);
  shop.clock.runDeferred();

  expect(shop.applied).toEqual(['1', '9']);
  expect(shop.told).toEqual([1, 9]);
});

it('a state machine that throws stops the node, and gets no more calls', () => {
  const shop = new SpecFixture(1);
  const [entry] = entriesBetween(1, 1) as [LogEntry];
  shop.applier.enqueue([{ ...entry, command: bytesOf('bad') }, ...entriesBetween(2, 2)]);

  shop.applier.advance();
  shop.applier.advance();
  shop.clock.runDeferred();

  expect(shop.failures).toHaveLength(1);
  expect([shop.applied, shop.told]).toEqual([[], []]);
});
