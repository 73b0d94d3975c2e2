/** Only the compiler checks this file: it fails if a line below `@ts-expect-error` compiles. */

import { expectTypeOf, it } from 'vitest';
import { z } from 'zod';
import type { OpenedMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import type { Json } from '../../../../runtime/calls/machines/plain-json.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import type { inventory } from './inventory.ts';

type Opened = OpenedMachine<typeof inventory>;

it('a caller gets the argument and result types of the definition', () => {
  type Order = { readonly id: string; readonly sku: string; readonly count: number };
  expectTypeOf<Parameters<Opened['commands']['reserve']>>().toEqualTypeOf<[order: Order]>();
  expectTypeOf<Opened['commands']['reserve']>().returns.toEqualTypeOf<Promise<number>>();
  expectTypeOf<Opened['queries']['skus']>().returns.toEqualTypeOf<Promise<string[]>>();
  expectTypeOf<Opened['state']['stock']['get']>().returns.toEqualTypeOf<Promise<number | undefined>>();

  void (async ({ commands, queries, state }: Opened) => {
    await commands.restock({ sku: 'pear' });
    await commands.time();
    await commands.time(undefined, { signal: AbortSignal.abort() });
    await Promise.all([{ sku: 'pear' }].map(commands.restock));
    await queries.skus();
    await queries.holdCount();
    // @ts-expect-error There is no such command.
    await commands.restok({ sku: 'pear' });
    // @ts-expect-error The schema asks for a number.
    await commands.restock({ sku: 'pear', count: '1' });
    // @ts-expect-error The argument is missing.
    await commands.discard();
    // @ts-expect-error The query has no argument.
    await queries.holdCount(1);
    // @ts-expect-error Only commands change the state.
    await state.stock.set('pear', 1);
  });
});

it('Json keeps what JSON keeps, also in recursive types', () => {
  type Tree = number | Tree[] | { [key: string]: Tree };
  expectTypeOf<{ a: [1, { b: 2 }] }>().toExtend<Json<Tree>>();
  expectTypeOf<Json<{ at: Date; tags: string[]; pair: [1, 'a'] }>>().toEqualTypeOf<{
    readonly at: never;
    readonly tags: readonly string[];
    readonly pair: readonly [1, 'a'];
  }>();
});

void (() => {
  const state = { times: map<{ at: Date }>(), carts: map<{ items: string[] }>() };
  const machine = defineMachine({
    name: 'valid',
    state,
    schemas: { count: z.string().transform((text) => text.length), size: z.string() },
    commands: {
      count: (_state, length) => length.toFixed(),
      // @ts-expect-error JSON would turn the date into a string.
      date: ({ times }) => times.set('a', { at: new Date() }),
      // @ts-expect-error A change in place would be lost.
      push: ({ carts }) => void carts.get('a')?.items.push('pear'),
      at: (_state, at: Date) => at.getTime(),
    },
    queries: {
      size: ({ carts }, id) => carts.get(id)?.items,
      // @ts-expect-error A query changes nothing.
      change: ({ carts }) => void carts.delete('a'),
    },
    since: { count: 2 },
  });
  const plain = defineMachine({
    name: 'plain',
    state,
    commands: { add: ({ carts }, id: string, { nowMs }) => [carts.has(id), nowMs] as const },
    queries: { items: ({ carts }, id: string) => carts.get(id)?.items ?? [] },
  });
  plain.commands.add(state, 'a') satisfies readonly [boolean, number];
  // @ts-expect-error Without a schema, the function declares the type of its argument.
  plain.queries.items(state, 1);
  machine.commands.count(state, 'the input of the schema') satisfies string;
  // @ts-expect-error JSON would turn the date into a string.
  machine.commands.at(state, new Date());
  // @ts-expect-error The machine has no queries.
  defineMachine({ name: 'a', state, commands: {} }).queries.size;
  // @ts-expect-error A command is synchronous.
  defineMachine({ name: 'a', state, commands: { wait: async ({ carts }) => carts.size } });
  // @ts-expect-error A result is JSON.
  defineMachine({ name: 'a', state, commands: { now: (_state, _, { nowMs }) => ({ at: new Date(nowMs) }) } });
  // @ts-expect-error The function does not accept the output of its schema.
  defineMachine({ name: 'a', state, schemas: { one: z.string() }, commands: { one: (_, n: number) => n } });
  // @ts-expect-error There is no such command.
  defineMachine({ name: 'a', state, commands: { one: () => 1 }, since: { two: 2 } });
});
