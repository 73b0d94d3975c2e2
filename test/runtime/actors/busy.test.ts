/** Many events for one actor, from one process or several. */

import { expect, it, vi } from 'vitest';
import { type AnyActorRef, assign, createMachine, fromPromise, sendTo, spawnChild, stopChild } from 'xstate';
import { chartOf } from '../../../runtime/actors/chart.ts';
import { Committer } from '../../../runtime/actors/committer.ts';
import { systemEnvironment } from '../../../runtime/actors/environment.ts';
import { encode } from '../../../runtime/actors/values.ts';
import { actorStore, openActors } from '../../../runtime/entry-points/actors.ts';
import { openMachine } from '../../../runtime/entry-points/raftchart.ts';
import { DAY_MS, isDone, startCluster, startWorker } from './opened-actors.ts';

const upTo = (count: number) => [...Array(count).keys()];
const add = assign({
  count: ({ context, event }) => (event.isPoison ? JSON.parse('{') : context.count + 1),
  data: ({ event }) => event.data,
});
const counter = createMachine({
  id: 'm',
  context: { count: 0, data: undefined },
  on: { add: { actions: add as never } },
});

it('waiting events share a commit, and each has its own snapshot or error', async () => {
  const actors = openActors(await startCluster(), counter);
  await actors.start('a');
  const events = upTo(300).map((at) => ({
    type: 'add',
    isPoison: at === 50,
    data: at === 299 ? new Date(Number.NaN) : at,
  }));

  const ends = await Promise.all(
    events.map((event) =>
      actors.send('a', event).then(
        ({ context }) => context.count,
        ({ name }) => name,
      ),
    ),
  );

  expect(ends).toEqual(upTo(300).map((at) => (at === 50 ? 'SyntaxError' : at < 50 ? at + 1 : at)));
  expect((await actors.metrics()).steps).toBeLessThan(10);
});

it('the keys of effects do not depend on which events share a commit', async () => {
  const cluster = await startCluster();
  const on = {
    go: {
      actions: ['note', spawnChild('job', { id: ({ event }) => (event as { id?: string }).id as string })],
    },
  };
  const machine = createMachine(
    { id: 'm', on: on as never },
    { actions: { note() {} }, actors: { job: fromPromise(async () => {}) } },
  );
  const actors = openActors(cluster, machine);
  const { state, commands } = openMachine(cluster, actorStore);
  await actors.start('a');
  const saved = await state.actors.get('m/a');
  const events = upTo(5).map((at) => ({ type: 'go', id: `job ${at}` }));
  for (const event of events) await actors.send('a', event);
  const alone = [...(await state.tasks.entries()).keys()];

  const change = {
    address: 'm/a',
    expected: (await state.actors.get('m/a'))?.etag,
    etag: 'restored',
    state: saved?.state,
  };
  const nothing = {
    dueMs: 2 ** 51,
    delayMs: 2 ** 51,
    messages: [],
    added: [],
    removed: alone.map((key) => key.slice(4)),
  };
  await commands.commit([{ ...change, ...nothing } as never]);
  await Promise.all(events.map((event) => actors.send('a', event)));

  expect(alone).toHaveLength(10);
  expect([...(await state.tasks.entries()).keys()]).toEqual(alone);
});

it('a process that is slower than the others gets a turn', async () => {
  const cluster = await startCluster();
  const near = openActors(cluster, counter);
  await near.start('a');
  let isBusy = true;
  const busy = (async () => {
    while (isBusy) await near.send('a', { type: 'add' });
  })();
  const { sharedStore } = cluster;
  // Each of its commits is overtaken, unless the others are held back.
  const overtaken = async (...call: Parameters<typeof sharedStore.change>) => {
    for (const _ of upTo(4)) await near.getSnapshot('a');
    return await sharedStore.change(...call);
  };
  const far = openActors(
    { sharedStore: { read: (query) => sharedStore.read(query), change: overtaken } } as typeof cluster,
    counter,
  );

  await far.send('a', { type: 'add' });

  isBusy = false;
  await busy;
  expect((await far.metrics()).conflicts).toBeGreaterThan(1);
});

it('an aborted call is refused while it waits, and has no effect', async () => {
  const actors = openActors(await startCluster(), counter);
  await actors.start('a');
  await actors.getSnapshot('a');
  const stop = new AbortController();

  const ends = upTo(20).map(() =>
    actors.send('a', { type: 'add' }, { signal: stop.signal }).catch(({ outcome }) => outcome),
  );
  stop.abort();

  expect(await Promise.all(ends)).toEqual(['unknown', ...Array(19).fill('refused')]);
  expect((await actors.send('a', { type: 'add' })).context.count).toBe(2);
});

it('if a read fails, so do all calls that have waited for it', async () => {
  const load = vi.fn(() => Promise.reject(new Error('no leader')));
  const store = { commands: {}, queries: { load } } as never;
  const committer = new Committer(store, chartOf(systemEnvironment, counter, {}));

  const ends = await Promise.allSettled(upTo(300).map(() => committer.deliver('m/a', {})));

  expect(ends.filter(({ status }) => status === 'rejected')).toHaveLength(300);
  expect(load).toHaveBeenCalledTimes(2);
});

it('every call takes a signal', async () => {
  const actors = openActors(await startCluster(), counter);
  await actors.start('a');
  const options = { signal: AbortSignal.abort() };

  const calls = [
    actors.start('b', undefined, options),
    ...(['getSnapshot', 'stop', 'resume', 'skip'] as const).map((method) => actors[method]('a', options)),
    actors.metrics(options),
    actors.list(options).next(),
    actors.problems(options).next(),
  ];

  const refused = { reason: { name: 'AbortError', outcome: 'refused' } };
  expect(await Promise.allSettled(calls)).toMatchObject(calls.map(() => refused));
});

it('finished children take no room, unless the context refers to them', async () => {
  const job = fromPromise(async () => 'x'.repeat(1000));
  const machine = createMachine(
    {
      id: 'm',
      context: ({ spawn }) => ({ count: 0, kept: spawn('job', { id: 'kept' }) }),
      initial: 'busy',
      entry: upTo(400).map((at) => spawnChild('job', { id: `job ${at}` })),
      on: { 'xstate.done.actor.*': { actions: assign({ count: ({ context }) => context.count + 1 }) } },
      states: {
        busy: { always: { guard: ({ context }) => context.count === 401, target: 'idle' } },
        idle: { on: { end: 'end' } },
        end: { type: 'final' },
      },
    },
    { actors: { job } },
  );
  const actors = openActors(await startCluster(), machine);
  startWorker(actors);
  await actors.start('a');
  await actors.waitFor('a', ({ value }) => value === 'idle');

  const { children, context } = (await actors.getSnapshot('a')) as Awaited<ReturnType<typeof actors.start>>;

  expect([Object.keys(children), context.kept.getSnapshot().status]).toEqual([['kept'], 'done']);
  expect((await actors.metrics()).steps).toBeLessThan(100);
  expect(isDone(await actors.send('a', { type: 'end' }))).toBe(true);
});

it('a chart can still send to a child that has finished', async () => {
  const job = createMachine({ initial: 'done', states: { done: { type: 'final' } } });
  const note = assign(({ self }) => ({
    status: (self as AnyActorRef).getSnapshot().children.job.getSnapshot().status,
  }));
  const on = { cancel: { target: '.cancelled', actions: [sendTo('job', { type: 'cancel' }), note] } };
  const config = { id: 'm', entry: spawnChild('job', { id: 'job' }), initial: 'open', on };
  const states = { open: {}, cancelled: {} };
  const actors = openActors(
    await startCluster(),
    createMachine({ ...config, states } as never, { actors: { job } }),
  );
  await actors.start('a');
  await actors.send('a', { type: 'touch' });

  const { value, context, children } = await actors.send('a', { type: 'cancel' });

  expect([value, context, children]).toEqual(['cancelled', { status: 'done' }, {}]);
});

it('a child that has finished is forgotten when the chart stops it', async () => {
  const job = createMachine({ initial: 'done', states: { done: { type: 'final' } } });
  const count = assign(({ self }) => ({ ids: Object.keys((self as AnyActorRef).getSnapshot().children) }));
  const on = { stop: { actions: stopChild('job') }, count: { actions: count } };
  const config = { id: 'm', entry: spawnChild('job', { id: 'job' }), on };
  const actors = openActors(await startCluster(), createMachine(config as never, { actors: { job } }));
  await actors.start('a');
  expect((await actors.send('a', { type: 'count' })).context).toEqual({ ids: ['job'] });

  await actors.send('a', { type: 'stop' });

  expect((await actors.send('a', { type: 'count' })).context).toEqual({ ids: [] });
});

it('an event that is sent during the read of an earlier one does not overtake a timer', async () => {
  const cluster = await startCluster();
  const states = { open: { after: { [DAY_MS]: 'expired' }, on: { bid: 'sold' } }, sold: {}, expired: {} };
  const machine = createMachine({ id: 'm', initial: 'open', states });
  await openActors(cluster, machine).start('a');
  const { commands, queries } = openMachine(cluster, actorStore);
  const send = (type: string) => committer.deliver('m/a', { message: encode('event', { event: { type } }) });
  let bid: ReturnType<typeof send> | undefined;
  const load = async (address: string) => {
    const view = await queries.load(address);
    if (bid === undefined) await cluster.advance(2 * DAY_MS);
    bid ??= send('bid');
    return view;
  };
  const store = { commands, queries: { load } } as never;
  const committer = new Committer(store, chartOf(systemEnvironment, machine, {}));

  await send('look');

  expect((await bid)?.snapshot?.value).toBe('expired');
});

/** Its reads are as far behind as those of a follower can be: they have the time of the latest command. */
async function laggingAuction() {
  const cluster = await startCluster();
  const states = { open: { after: { [DAY_MS]: 'expired' }, on: { bid: 'sold' } }, sold: {}, expired: {} };
  const machine = createMachine({ id: 'm', initial: 'open', states });
  const { commands, queries } = openMachine(cluster, actorStore);
  await openActors(cluster, machine).start('a');
  let { nowMs } = await queries.load('m/a');
  const hooks = { afterCommit: async () => {} };
  const commit: typeof commands.commit = async (changes) => {
    const results = await commands.commit(changes);
    ({ nowMs } = await queries.load('m/a'));
    await hooks.afterCommit();
    return results;
  };
  const load = async (address: string) => ({ ...(await queries.load(address)), nowMs });
  const store = { commands: { commit }, queries: { load } } as never;
  const committer = new Committer(store, chartOf(systemEnvironment, machine, {}));
  const send = async (type: string) =>
    (await committer.deliver('m/a', { message: encode('event', { event: { type } }) })).snapshot?.value;
  return { cluster, machine, hooks, send };
}

it('an event does not overtake a timer that its read has not seen as due', async () => {
  const { cluster, send } = await laggingAuction();
  await cluster.advance(2 * DAY_MS);

  expect(await send('bid')).toBe('expired');
});

it('nor does an event that could share the commit of an earlier one, after a conflict', async () => {
  const { cluster, machine, hooks, send } = await laggingAuction();
  await send('look');
  await openActors(cluster, machine).send('a', { type: 'look' });
  let bid: ReturnType<typeof send> | undefined;
  hooks.afterCommit = async () => {
    if (bid === undefined) await cluster.advance(2 * DAY_MS);
    bid ??= send('bid');
  };

  expect(await send('look')).toBe('open');

  expect(await bid).toBe('expired');
});
