/** Commands from a plain CommonJS file, which ignores an assignment to a frozen object without an error. */

import { describe, expect, it } from 'vitest';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { ReadValues } from '../../../../runtime/member/machines/read-values.ts';
import { MachineCluster } from './machine-cluster.ts';

const before = { cents: 100, owner: { name: 'ann' }, cards: [{ limit: 5 }] };

async function changeWith(statement: string, clusterVersion: 4 | 5 = 5) {
  // Code that `Function` compiles is not strict.
  const change = Function('account', statement) as (account: unknown) => void;
  const bank = defineMachine({
    name: 'bank',
    state: { accounts: map<typeof before>() },
    commands: {
      open: ({ accounts }) => accounts.set('ann', before),
      change: ({ accounts }) => {
        change(accounts.values()[0]);
        accounts.set('bob', before);
      },
    },
  });
  const cluster = await MachineCluster.open({ machines: [bank] }, clusterVersion);
  const { commands, state } = openMachine(cluster.node('n1'), bank);
  await cluster.until(commands.open());
  const outcome = await cluster.until(commands.change().catch(({ message }) => message));
  return { outcome, entries: await cluster.until(state.accounts.entries()) };
}

it.each([
  'account.cents -= 30',
  'account.isBlocked = true',
  'delete account.cards',
  'account.owner.name = "bob"',
  'account.owner.alias = account.owner.name; delete account.owner.name',
  'account.cards[0].limit += 1',
  'account.cards.length = 0',
])('`%s` refuses the command', async (statement) => {
  const { outcome, entries } = await changeWith(statement);

  expect(outcome).toMatch(/value of accounts in place/);
  expect([...entries]).toEqual([['ann', before]]);
});

it('a query that reads many values keeps only the latest, and freezes the others', () => {
  const values = Array.from({ length: 20_000 }, () => ({ cents: 1 }));
  const read = new ReadValues('read');

  for (const value of values) read.add('accounts', value);
  (values.at(-5000) as { cents: number }).cents = 2;

  expect(values.slice(0, 10_000).every(Object.isFrozen)).toBe(true);
  expect(() => read.throwIfChanged()).toThrow('in place');
});

it('a command notices a change however much it has read since', () => {
  const sum = { cents: 0 };
  const read = new ReadValues('write');

  for (const value of [sum, ...Array.from({ length: 20_000 }, () => ({}))]) read.add('accounts', value);
  Reflect.set(sum, 'cents', 1);

  expect(() => read.throwIfChanged()).toThrow('in place');
});

it('a value is not frozen because it is large itself', () => {
  const account = { cents: 1, entries: Array.from({ length: 20_000 }, () => ({})) };
  const read = new ReadValues('read');

  for (const value of [account, {}]) read.add('accounts', value);
  account.cents = 2;

  expect(() => read.throwIfChanged()).toThrow('in place');
});

it('a copy may be changed', async () => {
  expect((await changeWith('structuredClone(account).owner.name = "bob"')).outcome).toBeUndefined();
});

it('a logged call ends as it did in the release that logged it', async () => {
  const { outcome, entries } = await changeWith('account.cents -= 30', 4);

  expect(outcome).toBeUndefined();
  expect(entries.size).toBe(2);
});

describe('a value that was set', () => {
  async function placeWith(statements: string, clusterVersion: 4 | 5 = 5) {
    const place = Function('orders', `const order = { lines: [] }; orders.set('a', order); ${statements}`);
    const shop = defineMachine({
      name: 'shop',
      state: { orders: map<{ lines: string[] }>() },
      commands: { place: ({ orders }) => void place(orders) },
    });
    const cluster = await MachineCluster.open({ machines: [shop] }, clusterVersion);
    const { commands, state } = openMachine(cluster.node('n1'), shop);
    const refusal = await cluster.until(commands.place().catch(({ message }) => message));
    return refusal ?? (await cluster.until(state.orders.get('a')));
  }

  it.each([
    'order.lines.push("pear")',
    'order.note = 1; orders.set("b", order)',
    'order.lines.push("pear"); orders.set("a", orders.get("a"))',
  ])('refuses the command if it is changed: `%s`', async (statements) => {
    expect(await placeWith(statements)).toContain('value of orders in place after setting it');
  });

  it.each([
    ['order.lines.push("pear"); orders.set("a", order)', { lines: ['pear'] }],
    ['orders.delete("a"); order.lines.push("pear")', undefined],
  ])('may be changed if it is set again or deleted: `%s`', async (statements, stored) => {
    expect(await placeWith(statements)).toEqual(stored);
  });

  it.each(['"a".match(/a/)', 'new (class Rows extends Array {})()'])('must not hold `%s`', async (lines) => {
    expect(await placeWith(`orders.set("a", { lines: ${lines} })`)).toContain('a class or fields');
  });

  it('is not checked in a logged call', async () => {
    expect(await placeWith('order.lines.push("pear")', 4)).toEqual({ lines: [] });
  });
});
