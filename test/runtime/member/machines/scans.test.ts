/** The scans of maps and typed machines: their results against a sorted array, and the work that they do. */

import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { StateMap } from '../../../../runtime/calls/machines/machine-signatures.ts';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import type { EntryRange } from '../../../../runtime/calls/store-keys.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { OrderedKeys } from '../../../../runtime/store/ordered-keys.ts';
import { anyScan, expectedKeys, KEYS } from '../../calls/maps/scan-model.ts';
import { MachineCluster } from './machine-cluster.ts';

type Step = { set: string[] } | { delete: EntryRange } | { scan: EntryRange };

const keyOf = (number: number) => String(number).padStart(5, '0');
const COUNT = 1000;

function drain(items: StateMap<number>, reverse: boolean): void {
  const first = () => items.keys({ limit: 1, reverse })[0];
  for (let key = first(); key !== undefined; key = first()) items.delete(key);
}

/** Each loop gets a map with COUNT entries. */
const loops: Record<string, (items: StateMap<number>, reverse: boolean) => void> = {
  'takes the first entry and deletes it': drain,
  'numbers new entries with size, and drains them'(items, reverse) {
    for (let left = COUNT; left > 0; left--) items.set(keyOf(items.size), 0);
    drain(items, reverse);
  },
  'pages with after, and changes each entry'(items, reverse) {
    const next = (after?: string) => items.keys({ after, limit: 1, reverse })[0];
    for (let key = next(); key !== undefined; key = next(key)) items.set(key, 1);
  },
  'scans from each of the keys that it has deleted'(items, reverse) {
    const keys = items.keys({ reverse });
    for (const key of keys) items.delete(key);
    for (const after of keys) items.keys({ after, limit: 1, reverse });
  },
};

const machine = defineMachine({
  name: 'scans',
  state: { before: map<number>(), items: map<number>(), later: map<number>() },
  commands: {
    run: ({ before, items, later }, steps: Step[]) =>
      steps.map((step) => {
        for (const other of [before, later]) other.set('a', 0);
        if ('set' in step) for (const key of step.set) items.set(key, 0);
        if ('delete' in step) for (const key of items.keys(step.delete)) items.delete(key);
        return 'scan' in step ? items.keys(step.scan) : items.size;
      }),
    loop: ({ items }, { name, reverse }: { name: string; reverse: boolean }) => loops[name]?.(items, reverse),
  },
  queries: { keys: ({ items }, scan: EntryRange) => items.keys(scan) },
});

function runOnModel(model: Set<string>, step: Step): string[] | number {
  if ('set' in step) for (const key of step.set) model.add(key);
  if ('delete' in step) for (const key of expectedKeys(model, step.delete)) model.delete(key);
  return 'scan' in step ? expectedKeys(model, step.scan) : model.size;
}

async function open() {
  const cluster = await MachineCluster.open({ machines: [machine] });
  return { cluster, ...openMachine(cluster.node('n1'), machine) };
}

it('scans and sizes agree with a sorted array, over stored, pending and batched changes', async () => {
  const { cluster, commands, queries, state } = await open();
  const step = fc.oneof(
    fc.record({ set: fc.array(fc.constantFrom(...KEYS), { maxLength: 80, size: 'max' }) }),
    fc.record({ delete: anyScan }),
    fc.record({ scan: anyScan }),
  );
  const burst = fc.array(fc.array(step), { minLength: 1, maxLength: 24, size: 'max' });
  const model = new Set<string>();

  for (const [calls, scan] of fc.sample(fc.tuple(burst, anyScan), { numRuns: 40, seed: 1 })) {
    const results = await cluster.until(Promise.all(calls.map((steps) => commands.run(steps))));
    const [keys, entries] = await cluster.until(Promise.all([queries.keys(scan), state.items.entries(scan)]));

    expect(results).toEqual(calls.map((steps) => steps.map((each) => runOnModel(model, each))));
    expect([keys, [...entries.keys()]]).toEqual([expectedKeys(model, scan), expectedKeys(model, scan)]);
  }
});

it.each(['prefix', 'from', 'to', 'after'])('a lone surrogate is refused as %s', (option) => {
  const state = { before: new Map(), items: new Map(), later: new Map() };

  expect(() => machine.queries.keys(state, { [option]: '😀'.slice(0, 1) })).toThrow(/lone surrogate/);
});

describe.each([false, true])('with reverse: %s', (reverse) => {
  /** Counts the keys that are taken from an index, or from the changes of a command. */
  async function openCounted() {
    const opened = await open();
    const set = Array.from({ length: COUNT }, (_, at) => keyOf(at));
    await opened.cluster.until(opened.commands.run([{ set }]));
    const slices = vi.spyOn(OrderedKeys.prototype, 'slice');
    onTestFinished(() => slices.mockRestore());
    const keysRead = () => slices.mock.results.reduce((sum, { value }) => sum + 1 + value.length, 0);
    return { ...opened, keysRead };
  }

  it.each(Object.keys(loops))('a command that %s reads each key a few times', async (name) => {
    const { cluster, commands, keysRead } = await openCounted();

    await cluster.until(commands.loop({ name, reverse }));

    expect(keysRead()).toBeLessThan(30 * COUNT);
  });

  it('a page of a query or a map reads only its own keys', async () => {
    const { cluster, queries, state, keysRead } = await openCounted();
    const page = { after: keyOf(reverse ? COUNT - 2 : 1), limit: 3, reverse };

    await cluster.until(Promise.all([queries.keys(page), state.items.entries(page)]));

    expect(keysRead()).toBeLessThan(30);
  });
});
