/** The actors of earlier releases go on, also beside senders and workers of the last one. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createMachine,
  forwardTo,
  fromPromise,
  sendTo,
} from 'xstate';
import { Reference } from '../../../runtime/actors/reference.ts';
import { openMachine } from '../../../runtime/calls/machines/open-machine.ts';
import { actorStore, openActors } from '../../../runtime/entry-points/actors.ts';
import { defineMachine, map } from '../../../runtime/member/machines/define-machine.ts';
import { openNode } from '../../../runtime/node/open/open-node.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { DAY_MS, startCluster, startClusterWith, startWorker } from '../../runtime/actors/opened-actors.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { ARCHIVES, passTimersOf, unpack } from '../../runtime/node/storage/released-data.ts';
import { peersNamed } from '../../runtime/node/storage/released-peers.ts';
import { loadRelease } from './released-source.ts';

const { library: released } = await loadRelease();

/** Opens the three nodes of an archive, and a client of the release. */
async function openArchive(format: number) {
  const ids = ['a', 'b', 'c'];
  const { directory, expected } = unpack<{ nodes: { chart: Parameters<typeof createMachine>[0] } }>(format, [
    'nodes',
  ]);
  passTimersOf(directory);
  const shop = defineMachine({ name: 'shop', state: { stock: map<number>() }, commands: {} });
  const common = { clusterToken: 'released', peers: await peersNamed(ids), machines: [shop, actorStore] };
  const open = async (id: string, options = {}) => {
    const node = await openNode({ id, dataDir: join(directory, 'nodes', id), ...common, ...options });
    onTestFinished(() => node.stop());
    return node;
  };
  const listen = `127.0.0.1:${await freePortRun(1)}`;
  const [node] = await Promise.all([open('a', { clients: { listen } }), open('b'), open('c')]);
  const client = released.client.connect({ endpoints: [listen] });
  onTestFinished(() => client.close({ timeoutMs: 0 }));
  return { node, client, chart: expected.nodes.chart };
}

/** The first archive with actors, and the latest. */
const FORMATS = [7, Math.max(...ARCHIVES.map(({ format }) => format))];

it.each(FORMATS)('the actors of format %i go on beside a released worker', async (format) => {
  const { node, client, chart } = await openArchive(format);
  const [oldKeys, newKeys]: [string[], string[]] = [[], []];
  const orderWith = (run: (key: string) => Promise<unknown>): AnyStateMachine =>
    createMachine(chart, { actors: { charge: fromPromise(({ self }) => run(self.sessionId)) } });
  const old = released.openActors(
    client,
    orderWith((key) => new Promise(() => oldKeys.push(key))),
  );
  const orders = openActors(
    node,
    orderWith(async (key) => newKeys.push(key)),
  );
  await whenPossible(() => orders.getSnapshot('task'));

  await orders.send('task', { type: 'look' });
  await orders.send('idle', { type: 'approve' });
  const before = startWorker(old);
  await expect.poll(() => oldKeys.length).toBe(2);
  const after = startWorker(orders);
  await before.worker.close({ timeoutMs: 0 });

  const stateOf = async (id: string) => (await old.getSnapshot(id))?.value;
  await expect
    .poll(() => Promise.all(['idle', 'task', 'timer'].map(stateOf)))
    .toEqual(['paid', 'paid', 'expired']);
  expect([newKeys.sort(), before.errors, after.errors]).toEqual([oldKeys.sort(), [], []]);
});

/**
 * The record of `plan/a` after a step of 0.3.0, which drops the uids of children, and the reference to the
 * child that an action has got before that step.
 */
const CHILD_WITHOUT_UID = join(import.meta.dirname, 'fixtures/child-without-uid.json');

/** For each name, the maps of `actorStore` after 0.5.0 has started the actor `a` of a test. Never edit it. */
const STORED_BY_0_5_0 = join(import.meta.dirname, 'fixtures/actors-of-0.5.0.json');

const clusterOf050 = (name: string) =>
  startClusterWith(JSON.parse(readFileSync(STORED_BY_0_5_0, 'utf8'))[name]);

describe('with a child machine,', () => {
  function newChart(id = 'trial') {
    const seen = { notes: 0, mailers: [] as AnyActorRef[] };
    const on = { remind: { actions: ['note', 'mail', 'note', 'mail', 'note'] }, end: 'over' };
    const trial = createMachine(
      { initial: 'free', states: { free: { on, after: { [DAY_MS]: 'over' } }, over: { type: 'final' } } },
      {
        actions: {
          note: async () => seen.notes++,
          mail: async ({ self }) => seen.mailers.push(self),
        },
      },
    );
    const reply = { actions: sendTo(({ event }) => Object(event).to, { type: 'end' }) };
    const invoke = { id, src: 'trial', onDone: 'paying', onError: {} };
    const states = { trying: { invoke, on: { remind: { actions: forwardTo(id) }, reply } }, paying: {} };
    const config = { id: 'plan', initial: 'trying', states };
    return { seen, plan: createMachine(config as never, { actors: { trial } }) as AnyStateMachine };
  }

  /** A cluster whose actor `plan/a` has this record, and a timer that is due in a day. */
  async function clusterWith(record: object | null | undefined) {
    const cluster = await startCluster();
    const empty = { dueMs: Date.now() + DAY_MS, delayMs: DAY_MS, messages: [], added: [], removed: [] };
    await openMachine(cluster, actorStore).commands.commit([
      { address: 'plan/a', ...record, ...empty } as never,
    ]);
    return cluster;
  }

  it('both releases give the same steps the same keys, and repeat no action', async () => {
    const origin = await startCluster();
    await openActors(origin, newChart().plan).start('a');
    const { record } = await openMachine(origin, actorStore).queries.load('plan/a');
    const effectsOf = async (openSender: typeof openActors, openWorker: typeof openActors) => {
      const [cluster, { seen, plan }] = [await clusterWith(record), newChart()];
      const plans = openSender(cluster, plan);
      for (const type of ['remind', 'remind']) await plans.send('a', { type });
      startWorker(openWorker(cluster, plan));
      await expect.poll(async () => (await plans.metrics()).stored.tasks).toBe(0);
      return { notes: seen.notes, keys: seen.mailers.map(({ sessionId }) => sessionId) };
    };

    const expected = await effectsOf(released.openActors, released.openActors);

    expect([expected.notes, new Set(expected.keys).size]).toEqual([6, 4]);
    expect(await effectsOf(openActors, openActors)).toEqual(expected);
    expect(await effectsOf(openActors, released.openActors)).toEqual(expected);
    expect(await effectsOf(released.openActors, openActors)).toEqual(expected);
  });

  // The actor has got `remind` while `note` was not async.
  it('a worker finishes, in order, the steps within which 0.5.0 has run actions', async () => {
    const { seen, plan } = newChart();
    const plans = openActors(await clusterOf050('ranInStep'), plan);

    const { errors } = startWorker(plans);

    await expect.poll(async () => (await plans.metrics()).stored.tasks).toBe(0);
    expect([seen.notes, seen.mailers.length, errors]).toEqual([3, 2, []]);
  });

  it.each(['timer', 'reply'])(
    'a %s reaches a child that 0.3.0 has stored, after a change of its id',
    async (kind) => {
      const { writtenMs, record, mailer } = JSON.parse(readFileSync(CHILD_WITHOUT_UID, 'utf8'));
      const { now } = Date;
      const behindMs = now() - writtenMs;
      const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() - behindMs);
      onTestFinished(() => clock.mockRestore());
      const cluster = await clusterWith(record);

      const deployed = openActors(cluster, newChart('renamed').plan, {
        version: 2,
        migrate: (stored) => ({ ...stored, renamed: { trial: 'renamed' } }),
      });
      if (kind === 'timer') await cluster.advance(2 * DAY_MS);
      else expect((await deployed.send('a', { type: 'look' })).value).toBe('trying');
      const reply = { type: 'reply', to: new Reference(mailer.address, mailer.path, mailer.uids) };

      expect((await deployed.send('a', kind === 'timer' ? { type: 'look' } : reply)).value).toBe('paying');
    },
  );
});

it('the children of invokes without names go on once these have the ids from the refusal', async () => {
  // Its chart had the invokes `legal` and `finance`, in this order.
  const cluster = await clusterOf050('invokesWithoutIds');
  const child = createMachine({ context: ({ input }) => ({ input }) });
  const orderWith = (...invoke: object[]) =>
    createMachine({ id: 'm', invoke } as never, { actors: { child } });
  const [legal, finance] = ['legal', 'finance'].map((input) => ({ src: 'child', input }));

  const reordered = orderWith({ ...finance, id: '1.m' }, { ...legal, id: '0.m' });
  const { children } = await openActors(cluster, reordered as AnyStateMachine).send('a', { type: 'look' });

  expect(children['1.m'].getSnapshot().context).toEqual({ input: 'finance' });
});

it('both releases know all keys of an actor, whichever has stored them', async () => {
  const cluster = await startCluster();
  const add = { actions: assign({ count: ({ context }) => context.count + 1 }) };
  const account: AnyStateMachine = createMachine({ id: 'm', context: { count: 0 }, on: { add } } as never);
  const [old, next] = [released.openActors(cluster, account), openActors(cluster, account)];
  await next.start('a');
  await Promise.all(
    Array.from({ length: 150 }, (_, at) => next.send('a', { type: 'add' }, { key: `${at}` })),
  );

  for (const key of ['0', '149', 'new']) await old.send('a', { type: 'add' }, { key });

  for (const key of ['0', '50', 'new'])
    expect((await next.send('a', { type: 'add' }, { key })).context.count).toBe(151);
});

// 0.4.0 has stored every finished child like one whose invoke has no systemId.
it('a finished child that was stored without its systemId goes on', async () => {
  const cluster = await clusterOf050('finishedChild');
  const child = createMachine({ initial: 'over', states: { over: { type: 'final' } } });
  const invoke = { src: 'child', systemId: 'own' };
  const order: AnyStateMachine = createMachine({ id: 'm', invoke } as never, { actors: { child } });

  const { children } = await openActors(cluster, order).send('a', { type: 'look' });

  expect(children['0.m'].getSnapshot().status).toBe('done');
});

it.each(['0.5.0', 'an inline child'])(
  'migrateData converts the output for a pending action of %s, once it has a name',
  async (origin) => {
    // The actor of 0.5.0 was started with `orderWith('old', 'quote')`.
    const cluster = await (origin === '0.5.0' ? clusterOf050('pendingOutput') : startCluster());
    const billed: number[] = [];
    const quote = createMachine({ initial: 'over', states: { over: { type: 'final' } }, output: 5 });
    const orderWith = (state: string, src: unknown): AnyStateMachine => {
      const states = {
        [state]: { invoke: { src, onDone: { target: 'billed', actions: 'bill' } } },
        billed: {},
      };
      return createMachine({ id: 'm', initial: state, states } as never, {
        actors: { quote },
        actions: { bill: ({ event }) => billed.push(event.output) },
      });
    };
    const deploy = (renamed = {}) =>
      openActors(cluster, orderWith('new', 'quote'), {
        version: 2,
        migrate: (stored) => ({ ...stored, renamed }),
        migrateData: (data, { kind, name }) => (kind === 'output' && name === 'quote' ? data * 100 : data),
      });
    if (origin !== '0.5.0') await openActors(cluster, orderWith('old', quote)).start('a');
    const { worker, errors } = startWorker(deploy());
    await expect.poll(() => `${[...billed, ...errors]}`).not.toBe('');
    expect(`${errors[0]}`).toContain('renamed: { "xstate.done.actor.0.m.old": "<its name in actors>" }');
    await worker.close();

    const fixed = deploy({ 'xstate.done.actor.0.m.old': 'quote' });
    await fixed.resume('a');
    startWorker(fixed);

    await expect.poll(() => billed).toEqual([500]);
  },
);

it('the first step of an actor of 0.5.0 records the fields of its chart', async () => {
  const cluster = await clusterOf050('dollars');
  const orderWith = (context: object): AnyStateMachine => createMachine({ id: 'm', context });

  await openActors(cluster, orderWith({ dollars: 5 })).send('a', { type: 'look' });

  await expect(openActors(cluster, orderWith({ cents: 500 })).start('b')).rejects.toThrow('["dollars"] in m');
});
