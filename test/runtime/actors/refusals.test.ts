/** What cannot be durable, wrong arguments, and the limits. */

import { describe, expect, it } from 'vitest';
import {
  assign,
  createMachine,
  emit,
  enqueueActions,
  fromCallback,
  fromPromise,
  sendParent,
  sendTo,
  spawnChild,
} from 'xstate';
import { openActors } from '../../../runtime/entry-points/actors.ts';
import { newShop, startCluster } from './opened-actors.ts';

const notDurable = (message: string) => ({
  name: 'NotDurableError',
  message: expect.stringContaining(message),
});
const keeper = createMachine({
  id: 'keeper',
  context: { data: null as unknown },
  on: { keep: { actions: assign({ data: ({ event }) => event.data }) } },
});

describe('a chart', () => {
  it('gets one message with all that is not durable, also in its children', async () => {
    const child = createMachine({ id: 'child', entry: sendParent({ type: 'a' }), exit: () => {} });
    const invoke = [{ src: 'socket' }, { src: 'absent' }, { src: child, onSnapshot: {} }];
    const actors = { socket: fromCallback(() => {}) };
    const machine = createMachine(
      { entry: ['mail', emit({ type: 'a' }), sendParent({ type: 'a' })], invoke },
      { actors },
    );
    const cluster = await startCluster();

    expect(() => openActors(cluster, machine)).toThrow(
      [
        'Cannot make "(machine)" durable:',
        '- The state "(machine)" uses the action "mail", which has no implementation. Provide one.',
        '- The state "(machine)" uses emit, which has no durable listener. Call the listener in an action instead.',
        '- The state "(machine)" uses sendParent, but has no parent. Open the parent instead.',
        '- The actor "socket" of "(machine)" is a callback, an observable or other logic that lives in one process. Use fromPromise or a machine, or send its events from outside.',
        '- The actor "absent" of "(machine)" has no implementation. Provide one.',
      ].join('\n'),
    );
  });

  it('without an id runs, but a different one beside it is refused', async () => {
    const cluster = await startCluster();
    const unnamed = (initial: string) => createMachine({ initial, states: { [initial]: {} } });

    expect((await openActors(cluster, unnamed('open')).start('a')).value).toBe('open');

    expect(() => openActors(cluster, unnamed('other'))).toThrow('Give this one an id');
  });

  const child = createMachine({});
  it.each([
    ['inline action', enqueueActions(({ enqueue }) => enqueue(() => {}))],
    ['inline logic', spawnChild(child, { id: 'a' })],
    ['with that of a running child', [spawnChild('child', { id: 'a' }), spawnChild('child', { id: 'a' })]],
    ['actor.context.tags: it is an instance of WeakSet', assign({ tags: new WeakSet() })],
    ['the limit is 131072', assign({ text: 'ä'.repeat(65_536) })],
    ['501 tasks and messages', Array(501).fill(sendTo(({ system }) => system.get('m/b'), { type: 'a' }))],
    [
      '9 tasks and messages of 108',
      Array(9).fill(spawnChild('job', { id: () => crypto.randomUUID(), input: 'x'.repeat(120_000) })),
    ],
  ])('is refused at the step that shows the obstacle: %s', async (message, actions) => {
    const job = fromPromise(async () => {});
    const machine = createMachine(
      { id: 'm', on: { go: { actions: actions as never } } },
      { actors: { child, job } },
    );
    const actors = openActors(await startCluster(), machine);
    await actors.start('a');

    await expect(actors.send('a', { type: 'go' })).rejects.toMatchObject(notDurable(message));
  });

  it('cannot be sent events through the children in a snapshot', async () => {
    const machine = createMachine({ id: 'm', invoke: { id: 'child', src: child } });

    const { children } = await openActors(await startCluster(), machine).start('a');

    expect(() => children.child?.send({ type: 'a' })).toThrow('the event would not be stored');
  });
});

describe('a value', () => {
  it('is read back as it was sent, even if it looks like one of the encoding', async () => {
    const cluster = await startCluster();
    const data = [
      { $: 'actor', address: 'keeper/a', path: [] },
      { xstate$$type: 1, id: 'child' },
      new Date(5),
      new Map([[{ a: 1 }, new Set([undefined, new Date(1)])]]),
      { error: undefined, credits: Number.POSITIVE_INFINITY, sent: [undefined] },
      '\ud800\0',
      JSON.parse('{"__proto__":{"$":1}}'),
    ];
    await openActors(cluster, keeper).start('a');

    await openActors(cluster, keeper).send('a', { type: 'keep', data });

    expect((await openActors(cluster, keeper).getSnapshot('a'))?.context.data).toStrictEqual(data);
  });

  const circular: unknown[] = [];
  circular.push(circular);
  it.each([1n, () => {}, Symbol('a'), new (class extends Map {})(), Buffer.of(1), circular])(
    'that cannot be read back is refused: %#',
    async (data) => {
      const actors = openActors(await startCluster(), keeper);

      await expect(actors.send('a', { type: 'keep', data })).rejects.toMatchObject(notDurable('event.data'));
    },
  );
});

it('wrong ids, events and options are refused', async () => {
  const cluster = await startCluster();
  const { order } = newShop();
  const orders = openActors(cluster, order);
  const calls = [
    ...['', 'a\0', '\ud800', 'ä'.repeat(257), 7].map((id) => () => orders.getSnapshot(id as string)),
    () => orders.send('a', 'approve' as never),
    () => orders.send('a', { type: 'xstate.done.actor.0.order.charging' } as never),
    () => orders.send('a', { type: 'approve' }, { key: 7 } as never),
    () => orders.send('a', { type: 'approve' }, { key: '' }),
    async () => orders.work({ concurrency: 0 }),
    async () => openActors(cluster, order, { retries: { chrage: {} } }),
    async () => openActors(cluster, order, { retainMS: 1 } as never),
    async () => openActors(cluster, {} as typeof order),
  ];

  for (const call of calls) await expect(call()).rejects.toMatchObject({ name: 'InvalidOptionsError' });
  await orders.start('ä'.repeat(256), { cents: 1 });
});

describe('unlike the options of a node,', () => {
  const open = async (options: unknown) =>
    openActors(await startCluster(), newShop().order, options as never);

  it.each([{ retainMS: undefined }, { migrate: null }, { inspect: null }, { retries: { charge: null } }])(
    'null and every unknown name are refused: %o',
    async (options) => {
      await expect(open(options)).rejects.toMatchObject({ name: 'InvalidOptionsError', outcome: 'refused' });
    },
  );

  it.each([Object.create({ retainMs: 1 }), { retries: { charge: { attempts: Number.POSITIVE_INFINITY } } }])(
    'inherited options are not checked, and a whole number may be infinite: %o',
    async (options) => {
      await expect(open(options)).resolves.toBeDefined();
    },
  );
});
