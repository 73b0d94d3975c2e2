/** What XState would drop, or end an actor for, is kept and listed. */

import { expect, it } from 'vitest';
import {
  type AnyActorRef,
  assign,
  createMachine,
  fromPromise,
  log,
  raise,
  sendParent,
  sendTo,
  spawnChild,
} from 'xstate';
import { openActors } from '../../../runtime/entry-points/actors.ts';
import { all, DAY_MS, isDone, newShop, problemsOf, startCluster, startWorker } from './opened-actors.ts';

const ledger = createMachine({
  id: 'ledger',
  initial: 'open',
  states: { open: { on: { paid: 'booked' } }, booked: { type: 'final' } },
});
const payer = (count = 1) =>
  createMachine({
    id: 'payer',
    entry: Array(count).fill(sendTo(({ system }) => system.get('ledger/a'), { type: 'paid' })),
  });

it('a message waits for an actor that starts later', async () => {
  const cluster = await startCluster();
  const ledgers = openActors(cluster, ledger);
  await openActors(cluster, payer()).start('a');
  expect(await all(ledgers.problems())).toMatchObject([{ id: 'a', kind: 'mail' }]);

  startWorker(ledgers);
  await ledgers.start('a');

  await ledgers.waitFor('a', isDone);
  expect(await all(ledgers.problems())).toEqual([]);
});

it.each(['before', 'after'])(
  'messages that are sent %s the end of an actor keep it until skip',
  async (when) => {
    const cluster = await startCluster();
    const ledgers = openActors(cluster, ledger);
    await ledgers.start('a');
    if (when === 'after') await ledgers.stop('a');
    await openActors(cluster, payer(150)).start('a');
    const { worker } = startWorker(ledgers);
    expect(await problemsOf(ledgers)).toMatchObject([{ id: 'a', kind: 'mail' }]);
    await worker.close();
    await cluster.advance(2 * DAY_MS);
    await startWorker(ledgers).worker.close();
    expect((await ledgers.metrics()).stored).toMatchObject({
      actors: 2,
      messages: when === 'after' ? 150 : 149,
    });

    await ledgers.skip('a');

    await cluster.advance(2 * DAY_MS);
    startWorker(ledgers);
    await expect
      .poll(async () => (await ledgers.metrics()).stored)
      .toEqual({ actors: 1, tasks: 0, messages: 0, problems: 0 });
  },
);

it('an actor that a rejected promise has ended is reported, and kept until skip', async () => {
  const cluster = await startCluster();
  const actors = openActors(
    cluster,
    createMachine({ id: 'm', invoke: { src: fromPromise(() => Promise.reject(new Error('reset'))) } }),
  );
  const { worker, errors } = startWorker(actors);
  await actors.start('a');
  expect(await problemsOf(actors)).toMatchObject([
    { kind: 'error', message: expect.stringContaining('reset') },
  ]);
  await worker.close();
  await cluster.advance(2 * DAY_MS);
  await startWorker(actors).worker.close();
  expect([(await actors.getSnapshot('a'))?.status, errors]).toMatchObject(['error', [{ message: 'reset' }]]);

  await actors.skip('a');

  expect(await all(actors.problems())).toEqual([]);
});

const fail = (): never => {
  throw new Error('planted');
};
const echo = createMachine({ on: { ping: { actions: sendParent({ type: 'pong' }) } } });
const ping = sendTo('echo', { type: 'ping' });

it.each<[string, unknown, string]>([
  ['in an input', spawnChild('echo', { id: 'other', input: fail }), 'planted'],
  ['in a delay', raise({ type: 'later' }, { delay: fail }), 'planted'],
  ['in a log', log(fail), 'planted'],
  ['in the entry of a child', spawnChild('broken', { id: 'broken' }), 'planted'],
  ['in the output of a child', spawnChild('unsaid', { id: 'unsaid' }), 'planted'],
  [
    'while an event is sent',
    [
      spawnChild('job', { id: 'job' }),
      sendTo(
        () =>
          ({
            get _send() {
              return fail();
            },
          }) as unknown as AnyActorRef,
        { type: 'a' },
      ),
    ],
    'planted',
  ],
  ['in an endless loop of raise', raise({ type: 'go' }), 'endless loop'],
  ['in an endless exchange with a child', ping, 'endless loop'],
])('a step that throws %s has no effect', async (_, actions, message) => {
  const broken = createMachine({ entry: assign(fail) });
  const unsaid = createMachine({ initial: 'end', states: { end: { type: 'final' } }, output: fail });
  const on = { go: { actions: [assign({ isChanged: true }), actions].flat() }, pong: { actions: ping } };
  const config = { id: 'm', context: {}, invoke: { id: 'echo', src: 'echo' }, on };
  const actors = openActors(
    await startCluster(),
    createMachine(config as never, { actors: { echo, broken, unsaid, job: fromPromise(async () => {}) } }),
  );
  await actors.start('a');

  await expect(actors.send('a', { type: 'go' })).rejects.toThrow(message);

  const { status, context } = (await actors.getSnapshot('a')) ?? {};
  expect([status, context]).toEqual(['active', {}]);
});

it('a promise whose timeout has passed does not start', async () => {
  const { order, charges } = newShop();
  const cluster = await startCluster();
  const orders = openActors(cluster, order);
  const ids = Array.from({ length: 150 }, (_, at) => `${at}`);
  await Promise.all(
    ids.map((id) => orders.start(id, { cents: 1 }).then(() => orders.send(id, { type: 'approve' }))),
  );
  await cluster.advance(31 * DAY_MS);

  startWorker(orders, { concurrency: 1000 });

  await Promise.all(ids.map((id) => orders.waitFor(id, isDone)));
  expect(charges).toEqual([]);
});

it('of promises that have used much of their time, the newest starts first', async () => {
  const { order, chargeAt } = newShop();
  const cluster = await startCluster();
  const orders = openActors(cluster, order);
  for (const id of ['old', 'newer', 'newest']) {
    await orders.start(id, { cents: 1 });
    await orders.send(id, { type: 'approve' });
    await cluster.advance(8 * DAY_MS);
  }

  startWorker(orders, { concurrency: 1 });
  (await chargeAt(0)).resolve('first');

  expect((await orders.waitFor('newest', isDone)).context.result).toBe('first');
});
