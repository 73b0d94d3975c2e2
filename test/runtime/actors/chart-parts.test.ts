/** The hash by which a process tells whether a part of a chart was edited. */

import { expect, it } from 'vitest';
import { and, assign, createMachine, not, raise, sendTo } from 'xstate';
import {
  findInlineAction,
  hashOf,
  inlineActionsOf,
  obstaclesIn,
} from '../../../runtime/actors/chart-parts.ts';

function parts(): unknown[] {
  const circular = { self: {} };
  circular.self = circular;
  return [
    ...['remind', 'expire'].flatMap((type) => [raise({ type }), sendTo('child', { type }), not(type), type]),
    assign({ count: 1 }),
    assign({ count: () => 1 }),
    assign({ count: () => 2 }),
    and(['one', 'two']),
    and(['one', () => true]),
    ...[1n, 2n, circular].map((params) => ({ type: 'charge', params })),
  ];
}

it('is the same for the same source, and differs otherwise', () => {
  const hashes = parts().map(hashOf);

  expect(parts().map(hashOf)).toEqual(hashes);
  expect(new Set(hashes).size).toBe(hashes.length);
});

it('an inline action is not taken for a new one beside the named action that has replaced it', () => {
  const [before] = inlineActionsOf(createMachine({ id: 'm', entry: () => 'charge' })).values();
  const after = createMachine({ id: 'm', entry: ['charge', () => 'count'] });

  expect(findInlineAction(after, before as NonNullable<typeof before>)).toBeUndefined();
});

it('one of two inline actions with the same source is found beside a new named action', () => {
  const mail = (text: string) => () => text;
  const [hello, goodbye] = [mail('hello'), mail('goodbye')];
  const chart = (entry: unknown[]) =>
    createMachine({ id: 'm', entry, initial: 'a', states: { a: { exit: goodbye } } } as never);
  const [before] = inlineActionsOf(chart([hello])).values();

  expect(findInlineAction(chart(['count', hello]), before as NonNullable<typeof before>)).toBe(hello);
});

it('an action that two states share is not taken for what replaces it in one, and survives a third', () => {
  const notify = () => 'notify';
  const chart = (b: unknown, c?: unknown) =>
    createMachine({
      id: 'm',
      initial: 'a',
      states: { a: { entry: notify }, b: { entry: b }, c: { entry: c } },
    } as never);
  const [before] = inlineActionsOf(chart(notify)).values();
  const findIn = (machine: ReturnType<typeof chart>) =>
    findInlineAction(machine, before as NonNullable<typeof before>);

  expect([findIn(chart(() => 'refund')), findIn(chart(notify, notify))]).toEqual([undefined, notify]);
});

it('closures of one source are refused in one state, and not taken for each other elsewhere', () => {
  const mail = (text: string) => () => text;
  const [welcome] = inlineActionsOf(createMachine({ id: 'm', entry: mail('welcome') })).values();
  const after = createMachine({ id: 'm', exit: mail('goodbye') });

  expect(findInlineAction(after, welcome as NonNullable<typeof welcome>)).toBeUndefined();
  expect(obstaclesIn(createMachine({ id: 'm', entry: mail('one'), exit: mail('two') }))).toEqual([
    expect.stringContaining('the same source code'),
  ]);
});

it('a wildcard of a parent counts as an onError for the machines that it may spawn', () => {
  const child = createMachine({ entry: () => 'mail' });

  expect(obstaclesIn(createMachine({ id: 'm', on: { '*': {} } }, { actors: { child } }))).toEqual([
    expect.stringContaining('declare it async'),
  ]);
});
