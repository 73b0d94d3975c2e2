/** An actor remembers the key of an event for a time, however many others follow. */

import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { EventKeys, RECENT_KEYS } from '../../../runtime/actors/event-keys.ts';
import type { ActorState } from '../../../runtime/actors/stored-actor.ts';
import { type ActorsOptions, actorStore, openActors } from '../../../runtime/entry-points/actors.ts';
import { openMachine } from '../../../runtime/entry-points/raftchart.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { DAY_MS, startCluster, startWorker } from './opened-actors.ts';

const account = createMachine({
  id: 'account',
  context: { count: 0 },
  initial: 'open',
  states: {
    open: {
      on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) }, close: 'closed' },
    },
    closed: { type: 'final' },
  },
});

async function openAccount(options?: ActorsOptions) {
  const cluster = await startCluster();
  const accounts = openActors(cluster, account, options);
  const add = async (key: unknown, sender = accounts) =>
    (await sender.send('a', { type: 'add' }, { key: `${key}` })).context.count;
  const addMany = (name: string, length: number) =>
    Promise.all(Array.from({ length }, (_, at) => add(`${name} ${at}`)));
  await accounts.start('a');
  return { cluster, accounts, add, addMany };
}

it.each([1, 2, 3])('random retries from two senders within a day have no effect: seed %i', async (seed) => {
  const { cluster, accounts, add } = await openAccount();
  const [random, other] = [new SeededRandom(seed), openActors(cluster, account)];
  const hours: number[][] = [];
  let count = 0;

  for (let hour = 0; hour < 60; hour += 6) {
    const fresh = Array.from({ length: random.below(250) }, () => ++count);
    hours.push(fresh);
    const retries = random.sample(hours.slice(-4).flat(), 30);
    const keys = random.sample([...fresh, ...retries]);
    await Promise.all(keys.map((key) => add(key, random.pick([accounts, other]))));
    await cluster.advance(DAY_MS / 4);
  }

  expect((await accounts.getSnapshot('a'))?.context.count).toBe(count);
});

it('the retry of an old event succeeds although the actor has finished', async () => {
  const { accounts, add, addMany } = await openAccount();
  await addMany('sale', 2 * RECENT_KEYS);
  await accounts.send('a', { type: 'close' });

  expect(await add('sale 0')).toBe(2 * RECENT_KEYS);
  await expect(add('new')).rejects.toMatchObject({ name: 'ActorFinishedError' });
});

it('the step of a process with a lower retainKeysMs forgets no key', async () => {
  const { cluster, add, addMany } = await openAccount({ retainKeysMs: 7 * DAY_MS });
  await addMany('sale', 2 * RECENT_KEYS);
  await cluster.advance(2 * DAY_MS);

  await openActors(cluster, account).send('a', { type: 'add' });

  expect(await add('sale 0')).toBe(2 * RECENT_KEYS + 1);
});

it('the keys of a deleted actor do not count for the next one with its id', async () => {
  const { cluster, add, addMany } = await openAccount({ retainKeysMs: 9 * DAY_MS });
  const other = openActors(cluster, account);
  await addMany('sale', 2 * RECENT_KEYS);
  await other.stop('a');
  await cluster.advance(2 * DAY_MS);
  await openMachine(cluster, actorStore).commands.expire('account');
  await other.start('a');

  expect(await add('sale 0')).toBe(1);
});

it('without a worker, later events delete the old keys', async () => {
  const { cluster, addMany } = await openAccount();
  await addMany('monday', 2 * RECENT_KEYS);
  await cluster.advance(2 * DAY_MS);

  await addMany('wednesday', 2 * RECENT_KEYS);

  expect((await openMachine(cluster, actorStore).state.keys.entries()).size).toBeLessThanOrEqual(
    2 * RECENT_KEYS,
  );
});

it('a worker deletes the keys after their time, and they can be used again', async () => {
  const { cluster, accounts, add, addMany } = await openAccount({ retainKeysMs: 60_000 });
  const { keys, queue } = openMachine(cluster, actorStore).state;
  await addMany('sale', 700);
  expect((await keys.entries()).size).toBe(700 - RECENT_KEYS);

  await cluster.advance(180_000);
  startWorker(accounts);

  await expect.poll(async () => (await keys.entries()).size + (await queue.entries()).size).toBe(0);
  expect(await add('sale 0')).toBe(701);
});

it('an actor that can keep no further key refuses the event, until it may forget some', () => {
  const changeAt = (nowMs: number, retainMs = DAY_MS) => {
    const recent = Array.from({ length: RECENT_KEYS }, (_, at) => `${at}`);
    const state = { seed: 'seed', keys: recent, keySets: [[2 * DAY_MS, 500_000, 0]] } as ActorState;
    const keys = new EventKeys(state, nowMs, retainMs);
    keys.add('new');
    return keys.toChange('account/a', nowMs);
  };

  expect(() => changeAt(DAY_MS - 1)).toThrow('Lower the option retainKeysMs');
  for (const change of [changeAt(DAY_MS), changeAt(60_000, 60_000)])
    expect(change).toMatchObject({ used: ['new'], moved: ['0'] });
});
