/** Other XState programs: the order of their messages, and the transitions that they took. */

import { describe, expect, test } from 'vitest';
import { createActor } from 'xstate';
import type { Inspection } from '../../../tools/inspect/protocol/inspection.ts';
import { outlineOf, type StateOutline } from '../../../tools/inspect/protocol/machine-outline.ts';
import { ProgramIds } from '../../../tools/inspect/serve/program-ids.ts';
import { MAX_WAIT_MS, ProgramSteps } from '../../../tools/inspect/serve/program-steps.ts';
import type { StateValue } from '../../../tools/inspect/timeline/moment.ts';
import { candidatesIn, type ProgramCandidate } from '../../../tools/inspect/why/program-step.ts';
import { player } from './programs/player.ts';
import { shop } from './programs/shop.ts';
import { shopProgram, startInspector } from './started-inspector.ts';
import { WatchingPage } from './watching-page.ts';

const event = (sessionId: string, type: string, sourceId?: string) =>
  ({ type: '@xstate.event', sessionId, sourceId, event: { type } }) as unknown as Inspection;
const snapshot = (sessionId: string, type: string) =>
  ({ type: '@xstate.snapshot', sessionId, event: { type } }) as unknown as Inspection;

describe('the steps of a program', () => {
  test('are in the order in which their events were sent', async () => {
    const { url } = await startInspector();
    const page = new WatchingPage(url);

    shopProgram(url);
    await page.until((message) => JSON.stringify(message).includes('"value":"closed"'));

    const steps = page.messages.flatMap((message) =>
      message.type === '@xstate.snapshot' ? [`${message.sessionId} ${message.event?.type}`] : [],
    );
    expect(steps.slice(0, 8)).toEqual([
      'shop xstate.init',
      'warehouse xstate.init',
      'shop ORDER',
      'warehouse RESERVE',
      'shop RESERVED',
      'shop ORDER',
      'warehouse RESERVE',
      'shop SOLD_OUT',
    ]);
  });

  test('do not wait for an actor that has stopped', () => {
    const published: Inspection[] = [];
    let nowMs = 0;
    const steps = new ProgramSteps(
      (message) => published.push(message),
      () => nowMs,
    );
    const [ignored, next, state] = [event('a', 'LATE'), event('b', 'NEXT'), snapshot('b', 'NEXT')];

    for (const message of [ignored, next, state]) steps.take(message);
    const before = published.length;
    nowMs = MAX_WAIT_MS;
    steps.release();

    expect(before).toBe(0);
    expect(published).toEqual([ignored, next, state]);
    expect(steps.isWaiting).toBe(false);
  });
});

test('a step has the time of its event, so that no cause is later than its effect', () => {
  const published: Inspection[] = [];
  const steps = new ProgramSteps(
    (message) => published.push(message),
    () => 0,
  );

  steps.take({ ...event('a', 'GO'), createdAt: '5' } as Inspection);
  steps.take({ ...snapshot('a', 'GO'), createdAt: '9' } as Inspection);

  expect(published.map((message) => 'createdAt' in message && message.createdAt)).toEqual(['5', '5']);
});

test('an actor without an id has the name of its source', () => {
  const ids = new ProgramIds(new Map());
  const definition = JSON.stringify({ id: 'order', states: { paying: { invoke: { src: 'sendInvoice' } } } });
  const actor = (sessionId: string, name: string, text?: string) =>
    ({ type: '@xstate.actor', sessionId, name, definition: text }) as unknown as Inspection;

  ids.renamed(actor('x:0', 'order', definition));

  expect(ids.renamed(actor('x:1', '0.order.paying'))).toMatchObject({ sessionId: 'sendInvoice' });
});

const chartOf = (machine: { readonly config: unknown }) =>
  outlineOf(JSON.stringify(machine.config)) as StateOutline;

/** 'taken open RESERVE isOrdered' */
const candidates = (machine: StateOutline, before: StateValue, type: string, after: StateValue) =>
  candidatesIn(machine, { before, event: type, after, hasNewContext: false, taken: null }).map(candidateText);

const candidateText = ({ state, transition, outcome }: ProgramCandidate) =>
  [outcome, state, transition.on, transition.guard].join(' ').trim();

describe('the transition that a program took', () => {
  test('is concluded from the state that followed, with the guards that refused', () => {
    const warehouse = chartOf(shop.implementations.actors.warehouse as never);

    const step = { before: 'open', event: 'RESERVE', after: 'open', hasNewContext: true, taken: null };

    expect(candidatesIn(warehouse, step).map(candidateText)).toEqual([
      'taken open RESERVE isInStock',
      'notReached open RESERVE isOrdered',
    ]);
    expect(candidates(warehouse, 'open', 'RESERVE', 'empty')).toEqual([
      'refused open RESERVE isInStock',
      'taken open RESERVE isOrdered',
    ]);
  });

  test('is unknown if it changes neither the state nor the context', () => {
    const warehouse = chartOf(shop.implementations.actors.warehouse as never);

    expect(candidates(warehouse, 'open', 'RESERVE', 'open')).toEqual([
      'unknown open RESERVE isInStock',
      'unknown open RESERVE isOrdered',
    ]);
  });

  test('is not concluded if the trace says it', () => {
    const warehouse = chartOf(shop.implementations.actors.warehouse as never);

    const step = {
      before: 'open',
      event: 'RESERVE',
      after: 'open',
      hasNewContext: false,
      taken: ['open RESERVE 1'],
    };

    expect(candidatesIn(warehouse, step).map(candidateText)).toEqual([
      'refused open RESERVE isInStock',
      'taken open RESERVE isOrdered',
    ]);
  });

  test('is found in parallel regions, through a history state, and after an invoked actor', () => {
    const chart = chartOf(player);
    const sound = 'on';
    const actor = createActor(player).start();

    expect(actor.getSnapshot().value).toEqual({ playback: 'empty', sound });
    expect(candidates(chart, { playback: 'empty', sound }, 'LOAD', { playback: 'loading', sound })).toEqual([
      'taken playback.empty LOAD',
    ]);
    expect(
      candidates(chart, { playback: 'loading', sound }, 'xstate.done.actor.loadTrack', {
        playback: { playing: 'normal' },
        sound,
      }),
    ).toEqual(['taken playback.loading done of loadTrack']);
    expect(
      candidates(chart, { playback: 'paused', sound }, 'RESUME', { playback: { playing: 'fast' }, sound }),
    ).toEqual(['taken playback.paused RESUME']);
  });
});
