/** The history of XState programs that are not part of this project. */

import { createInspector } from '@statelyai/inspect';
import { expect, it } from 'vitest';
import { createActor } from 'xstate';
import type { Inspection } from '../../../tools/inspect/protocol/inspection.ts';
import { RunHistory } from '../../../tools/inspect/run/run-history.ts';
import { ProgramIds } from '../../../tools/inspect/serve/program-ids.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';
import { orders, shop } from './programs/shop.ts';

/** The run of the shop, until it is closed. */
async function shopRun() {
  const timeline = new Timeline();
  const ids = new ProgramIds(new Map());
  await new Promise<void>((resolve) => {
    const send = (message: unknown) => {
      const inspection = ids.renamed(message as Inspection);
      timeline.take(inspection);
      if (inspection.type === '@xstate.snapshot' && inspection.event.type === 'SOLD_OUT') resolve();
    };
    const actor = createActor(shop, { inspect: createInspector({ send }).inspect }).start();
    for (const order of orders) actor.send(order);
  });
  const history = new RunHistory(timeline);
  history.update();
  return { history, timeline };
}

it('tells the events of each actor with their payload and their sender', async () => {
  const { history, timeline } = await shopRun();

  const told = history.eventsBetween(0, timeline.last).map(({ text }) => text);

  expect(told).toEqual([
    'warehouse starts',
    'shop starts',
    'warehouse gets RESERVE (item: lamp, count: 3) from shop',
    'shop gets ORDER (item: lamp, count: 3)',
    'shop gets RESERVED (item: lamp) from warehouse',
    'warehouse gets RESERVE (item: lamp, count: 4) from shop',
    'shop gets ORDER (item: lamp, count: 4)',
    'warehouse stops',
    'shop gets SOLD_OUT (item: lamp) from warehouse',
  ]);
  expect(history.find('sold_out')).toEqual([timeline.last]);
});

it('has a period for each state value, and the messages between actors', async () => {
  const { history, timeline } = await shopRun();

  const states = (actor: string) => history.periodsOf(actor).map(({ state }) => state);
  const messages = history
    .messagesBetween(1, timeline.last)
    .map(({ flight, kind }) => `${flight.from} ${flight.message.type} ${flight.to} ${kind}`);

  expect(states('shop')).toEqual(['waiting', 'reserving', 'waiting', 'reserving', 'closed']);
  expect(messages).toEqual([
    'shop RESERVE warehouse other',
    'warehouse RESERVED shop other',
    'shop RESERVE warehouse other',
    'warehouse SOLD_OUT shop other',
  ]);
  expect(history.leaderships).toEqual([]);
});
