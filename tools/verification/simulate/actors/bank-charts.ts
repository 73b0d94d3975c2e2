/**
 * Two versions of the charts of a bank. Version 1 counts euros, and version 2 counts cents and knows gifts.
 */

import { type AnyActorRef, type AnyStateMachine, assign, fromPromise, sendTo, setup } from 'xstate';
import type { ActorsOptions } from '../../../../runtime/actors/chart.ts';

export const TIMEOUT_TICKS = 6000;

/** The world outside. Amounts are in cents, whatever the version. */
export interface BankEffects {
  /** `number` counts the bookings of the account. */
  book(account: string, number: number, transfer: string, cents: number): Promise<void>;
  charge(payment: string, cents: number): Promise<void>;
  trueTick(): number;
}

/** By the id of a transfer, what it has added to the account or taken from it. */
export type Entries = Record<string, number>;
type Transfer = { id: string; amount: number; to?: string };

export interface BankChart {
  readonly machine: AnyStateMachine;
  readonly options: ActorsOptions;
}

export const centsPerUnit = (version: number): number => (version === 1 ? 100 : 1);

function accountMachine(version: number, effects: BankEffects) {
  const types = {
    context: {} as { entries: Entries; count: number },
    events: {} as Transfer & { type: string },
  };
  const { createMachine } = setup({
    types,
    actions: {
      enter: assign(({ context: { entries, count }, event: { id, amount } }, sign: number) => {
        const key = `${sign > 0 ? 'credit' : 'debit'} ${id}`;
        return { entries: { ...entries, [key]: (entries[key] ?? 0) + amount }, count: count + 1 };
      }),
      book: ({ self, context, event }) =>
        effects.book(self.id, context.count, event.id, event.amount * centsPerUnit(version)),
      pass: sendTo(
        ({ system, event }): AnyActorRef => system.get(`account/${event.to}`),
        ({ event: { id, amount } }, type: string) => ({ type, id, amount }),
      ),
    },
  });
  const paying = (type: string) =>
    ({ actions: [{ type: 'enter', params: -1 }, 'book', { type: 'pass', params: type }] }) as const;
  const receiving = { actions: [{ type: 'enter', params: 1 }, 'book'] } as const;
  const gifts = version === 1 ? {} : { give: paying('gift'), gift: receiving };
  return createMachine({
    id: 'account',
    context: { entries: {}, count: 0 },
    initial: 'open',
    states: {
      open: { on: { transfer: paying('credit'), credit: receiving, close: 'closed', ...gifts } },
      closed: { type: 'final' },
    },
  });
}

function paymentMachine(version: number, effects: BankEffects) {
  const charge = fromPromise<void, { id: string; amount: number }>(({ input }) =>
    effects.charge(input.id, input.amount * centsPerUnit(version)),
  );
  const types = { input: {} as { amount: number }, context: {} as { amount: number; expiredTick?: number } };
  return setup({ types, actors: { charge } }).createMachine({
    id: 'payment',
    context: ({ input }) => input,
    initial: 'charging',
    states: {
      charging: {
        invoke: {
          src: 'charge',
          input: ({ self, context }) => ({ id: self.id, ...context }),
          onDone: 'paid',
        },
        after: { [TIMEOUT_TICKS]: { target: 'expired', actions: assign({ expiredTick: effects.trueTick }) } },
      },
      paid: { type: 'final' },
      expired: { type: 'final' },
    },
  });
}

export function bankCharts(version: number, effects: BankEffects): Record<'account' | 'payment', BankChart> {
  const inCents = <Data extends { amount?: number }>(data: Data) =>
    data.amount === undefined ? data : { ...data, amount: data.amount * 100 };
  const entriesInCents = (entries: Entries) =>
    Object.fromEntries(Object.entries(entries).map(([key, euros]) => [key, euros * 100]));
  const options: ActorsOptions = {
    version,
    migrate: ({ value, context }, { machineId }) => ({
      value,
      context:
        machineId === 'account' ? { ...context, entries: entriesInCents(context.entries) } : inCents(context),
    }),
    migrateData: inCents,
  };
  return {
    account: { machine: accountMachine(version, effects), options },
    payment: {
      machine: paymentMachine(version, effects),
      options: { ...options, retries: { charge: { delayMs: 100 } } },
    },
  };
}
