/** `skip` gives up what has failed, and nothing else. */

import { expect, it } from 'vitest';
import { type AnyActorRef, assign, createMachine, fromPromise, sendTo } from 'xstate';
import { openActors } from '../../../runtime/entry-points/actors.ts';
import { all, DAY_MS, isDone, problemsOf, startCluster, startWorker } from './opened-actors.ts';

const throwing = { actions: assign(() => JSON.parse('{')) };
const done = { type: 'final' } as const;

async function post(cluster: Awaited<ReturnType<typeof startCluster>>, type: string): Promise<void> {
  const entry = sendTo(({ system }): AnyActorRef => system.get('m/a'), { type });
  await openActors(cluster, createMachine({ id: 'sender', entry: entry as never })).start('a');
}

it.each([
  ['message', [1, 3], { after: 'done', on: throwing }],
  ['timer', [3, 1], { after: throwing, on: 'done' }],
] as const)('discards the %s that has failed, after the edit of a delay', async (_, days, { after, on }) => {
  const cluster = await startCluster();
  const [before, edited] = days.map((day) => {
    const open = { after: { [day * DAY_MS]: after }, on: { mail: on } };
    return openActors(cluster, createMachine({ id: 'm', initial: 'open', states: { open, done } } as never));
  }) as [ReturnType<typeof openActors>, ReturnType<typeof openActors>];
  await before.start('a');
  await cluster.advance(2 * DAY_MS);
  await post(cluster, 'mail');
  startWorker(edited);
  await problemsOf(edited);

  await edited.skip('a');
  await cluster.advance(2 * DAY_MS);

  expect((await edited.waitFor('a', isDone)).value).toBe('done');
});

it('does not reject a promise that has only waited for the event that it discards', async () => {
  const cluster = await startCluster();
  const invoke = { src: fromPromise(async () => {}), onDone: 'paid', onError: 'cancelled' };
  const states = { charging: { invoke, on: { mail: throwing } }, paid: done, cancelled: done };
  const actors = openActors(cluster, createMachine({ id: 'm', initial: 'charging', states } as never));
  await actors.start('a');
  await post(cluster, 'mail');
  startWorker(actors);
  await expect.poll(() => all(actors.problems())).toHaveLength(2);

  await actors.skip('a');

  expect((await actors.waitFor('a', isDone)).value).toBe('paid');
});

it('with a name, leaves the other problems', async () => {
  const fail = () => Promise.reject(new Error('down'));
  const machine = createMachine(
    { id: 'm', entry: 'mail', invoke: { src: 'charge' } },
    { actions: { mail: fail }, actors: { charge: fromPromise(fail) } },
  );
  const actors = openActors(await startCluster(), machine, { retries: { charge: {} } });
  const { worker } = startWorker(actors);
  await actors.start('a');
  await expect.poll(() => all(actors.problems())).toHaveLength(2);
  await worker.close();

  await actors.skip('a', { name: 'mail' });

  expect(await all(actors.problems())).toMatchObject([{ name: 'charge' }]);
});
