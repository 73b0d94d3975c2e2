/** A child stays the same child through deploys, and no other one gets what was meant for it. */

import { describe, expect, it } from 'vitest';
import {
  type AnyActorRef,
  type AnyStateMachine,
  createMachine,
  forwardTo,
  fromPromise,
  raise,
  sendTo,
  spawnChild,
  stopChild,
} from 'xstate';
import { type ActorsOptions, openActors } from '../../../runtime/entry-points/actors.ts';
import { DAY_MS, startCluster, startWorker } from './opened-actors.ts';

type Scope = { self: AnyActorRef };

const chart = (config: object, actors = {}): AnyStateMachine => createMachine(config as never, { actors });

/** A child that is done after the event `end`. */
const childWith = (open: object) =>
  chart({ initial: 'open', states: { open: { on: { end: 'ended' }, ...open }, ended: { type: 'final' } } });

const reply = { actions: sendTo(({ event }) => Object(event).to, { type: 'end' }) };

function parentOf(child: AnyStateMachine, id = 'first') {
  const again = { target: 'waiting', reenter: true };
  const waiting = { invoke: { id, src: 'child', onDone: 'served' }, on: { again, reply } };
  return chart({ id: 'parent', initial: 'waiting', states: { waiting, served: {} } }, { child });
}

const firstIsSecond: ActorsOptions = {
  version: 2,
  migrate: (stored) => ({ ...stored, renamed: { first: 'second' } }),
};

it.each([
  ['after', { after: { [3 * DAY_MS]: 'ended' } }],
  ['raise', { entry: raise({ type: 'end' }, { delay: 3 * DAY_MS }) }],
])('a child keeps the timer of its %s when a deploy changes its id', async (_, open) => {
  const cluster = await startCluster();
  await openActors(cluster, parentOf(childWith(open))).start('a');
  await cluster.advance(2 * DAY_MS);

  const deployed = openActors(cluster, parentOf(childWith(open), 'second'), firstIsSecond);
  await deployed.send('a', { type: 'look' });
  await cluster.advance(2 * DAY_MS);

  expect((await deployed.send('a', { type: 'look' })).value).toBe('served');
});

describe.each(['parent', 'service'] as const)(
  'a reply through the %s reaches only the child that has asked,',
  (via) => {
    it.each(['self', '_parent'])('by its reference in %s', async (kind) => {
      const askers: unknown[] = [];
      const asking = { entry: ({ self }: Scope) => askers.push(kind === 'self' ? self : self._parent) };
      const child = childWith(kind === 'self' ? asking : { invoke: { src: chart(asking) } });
      const cluster = await startCluster();
      const before = openActors(cluster, parentOf(child));
      const parent = openActors(cluster, parentOf(child, 'second'), firstIsSecond);
      const service = openActors(cluster, chart({ id: 'service', on: { reply } }));
      const { worker } = startWorker(before);
      await Promise.all([service.start('a'), before.start('a'), before.send('a', { type: 'again' })]);
      await expect.poll(() => askers.length).toBe(2);
      await worker.close();

      await { parent: before, service }[via].send('a', { type: 'reply', to: askers[0] });
      const afterLateReply = await before.send('a', { type: 'look' });
      await { parent, service }[via].send('a', { type: 'reply', to: askers[1] });
      const afterDeploy = await parent.send('a', { type: 'look' });

      expect([afterLateReply.value, afterDeploy.value]).toEqual(['waiting', 'served']);
    });
  },
);

it.each([
  ['one source', 'child'],
  ['inline sources', childWith({})],
])('invokes with %s and no names are refused at the start', async (_, src) => {
  const cluster = await startCluster();
  const order = chart({ id: 'order', invoke: [{ src }, { src }] }, { child: childWith({}) });

  expect(() => openActors(cluster, order)).toThrow(/Give each an id.*"0\.order", "1\.order"/);
});

describe.each([0, 1, 2])('at depth %i, actors from before and after a deploy', (depth) => {
  const child = chart({ context: ({ input }: { input: string }) => ({ input }) });
  const invokeOf = (input: string, more = {}) => ({
    src: input === 'other' ? input : 'child',
    input,
    ...more,
  });
  const named = (...names: string[]) => names.map((systemId) => invokeOf(systemId, { systemId }));
  const withIds = (...ids: string[]) => ids.map((id) => invokeOf(id, { id }));

  /** Starts one actor with each of the first two charts. `read` returns the inputs of their children by id. */
  async function startWith(...edits: [state: string, invoke: object[], options?: ActorsOptions][]) {
    const cluster = await startCluster();
    const deploy = (state: string, invoke: object[], options?: ActorsOptions) => {
      let machine = chart(
        { id: 'm', initial: state, states: { [state]: { invoke } } },
        { child, other: child },
      );
      for (let level = 0; level < depth; level++)
        machine = chart({ id: `outer${level}`, invoke: { id: 'inner', src: 'machine' } }, { machine });
      return openActors(cluster, machine, options);
    };
    for (const [index, edit] of edits.entries()) await deploy(...edit).start(`${index}`);
    return (...edit: Parameters<typeof deploy>) =>
      Promise.all(
        [...edits.keys()].map(async (index) => {
          let { children } = await deploy(...edit).send(`${index}`, { type: 'look' });
          for (let level = 0; level < depth; level++) ({ children } = children.inner.getSnapshot());
          const inputOf = (actor: AnyActorRef) => actor.getSnapshot().context.input;
          return Object.fromEntries(Object.keys(children).map((id) => [id, inputOf(children[id])]));
        }),
      );
  }

  const movedTo = (state: string, version: number, renamed = {}): ActorsOptions => ({
    version,
    migrate: (stored, from) =>
      from.machineId === 'm' && from.version < version ? { ...stored, value: state, renamed } : stored,
  });
  const twice = (children: object) => [children, children];
  const renaming = (before: object[], after = before) =>
    startWith(['asking', before], ['review', after, movedTo('review', 2)]);

  it('that renames their state go on with the new id from migrate, and after a rollback', async () => {
    const invokes = [invokeOf('legal'), invokeOf('other')];
    const deploy = await renaming(invokes, invokes.toReversed());
    await expect(deploy('review', invokes.toReversed(), movedTo('review', 2))).rejects.toThrow(
      'machine "m": { value, context, renamed: { "0.m.asking": "<new id>", "1.m.asking": "<new id>" } }',
    );

    expect([
      await deploy('review', invokes.toReversed(), movedTo('review', 3, { '#m.asking': '#m.review' })),
      await deploy('asking', invokes, movedTo('asking', 4, { '#m.review': '#m.asking' })),
    ]).toEqual([
      twice({ '0.m.review': 'other', '1.m.review': 'legal' }),
      twice({ '0.m.asking': 'legal', '1.m.asking': 'other' }),
    ]);
  });

  it.each([
    ['replaces the first systemId', named('a', 'b'), named('c', 'b'), '0.m.s'],
    ['replaces the last systemId', named('a', 'b'), named('a', 'c'), '1.m.s'],
    ['replaces the only id', withIds('a'), withIds('c'), 'a'],
  ])('that %s are refused with the advice to rename', async (_, before, after, id) => {
    const deploy = await startWith(['s', before]);

    await expect(deploy('s', after, movedTo('s', 2))).rejects.toThrow(`renamed: { "${id}": "<new id>" }`);
  });

  it('that reorders inline invokes with ids go on', async () => {
    const invokes = withIds('legal', 'finance').map((invoke) => ({ ...invoke, src: child }));
    const deploy = await startWith(['s', invokes], ['s', invokes.toReversed()]);

    expect(await deploy('s', invokes.toReversed())).toEqual(twice({ legal: 'legal', finance: 'finance' }));
  });

  it('that gives an inline source a name go on with the advice', async () => {
    const deploy = await startWith(['s', [invokeOf('legal', { src: child })]]);
    const read = (renamed?: object) => deploy('s', withIds('legal'), movedTo('s', 2, renamed));
    await expect(read()).rejects.toThrow('renamed: { "0.m.s": "<new id>" }');

    expect(await read({ '0.m.s': 'legal' })).toEqual([{ legal: 'legal' }]);
  });

  it('that renames their state go on if the invokes have a systemId', async () => {
    const invokes = named('legal', 'finance');
    const deploy = await renaming(invokes, invokes.toReversed());

    expect(await deploy('review', invokes.toReversed(), movedTo('review', 2))).toEqual(
      twice({ '0.m.review': 'finance', '1.m.review': 'legal' }),
    );
  });

  it.each([undefined, { '0.m.s': '1.m.s', '1.m.s': '0.m.s' }])(
    'that reorders invokes with systemIds go on, with renamed: %j',
    async (renamed) => {
      const invokes = named('legal', 'finance');
      const deploy = await startWith(['s', invokes], ['s', invokes.toReversed()]);

      expect(await deploy('s', invokes.toReversed(), movedTo('s', 2, renamed))).toEqual(
        twice({ '0.m.s': 'finance', '1.m.s': 'legal' }),
      );
    },
  );

  it.each([
    ['no invoke has', { a: 'typo', b: 'd' }],
    ['an invoke of another source has', { a: 'other', b: 'd' }],
    ['another child gets', { a: 'c', b: 'c' }],
  ])('are refused if migrate gives a child an id that %s', async (_, renamed) => {
    const deploy = await startWith(['s', withIds('a', 'b', 'other')]);

    const deployed = deploy('s', withIds('c', 'd', 'other'), movedTo('s', 2, renamed));

    await expect(deployed).rejects.toThrow(/no place for "a".*its unused ids are \["c"/);
  });
});

it('a removed child does not replace a finished one with its systemId', async () => {
  const cluster = await startCluster();
  const deploy = (version: number, inner: object) => {
    const invoke = { src: 'child', systemId: 'shared', onDone: '.second' };
    const on = { end: { actions: sendTo('0.m', { type: 'end' }) } };
    const config = { id: 'm', invoke, on, initial: 'first', states: { first: {}, second: inner } };
    return openActors(cluster, chart(config, { child: childWith({}) }), { version });
  };
  const before = deploy(1, { invoke: { src: 'child', systemId: 'shared' } });
  await before.start('a');
  await before.send('a', { type: 'end' });

  const { value, children } = await deploy(2, {}).send('a', { type: 'look' });

  expect([value, children['0.m'].getSnapshot().status]).toEqual(['second', 'done']);
});

describe('the advice of a refusal works for', () => {
  const timed = childWith({ after: { [DAY_MS]: 'ended' } });
  const look = { type: 'look' };

  it('an invoke that is removed, whose child has a timer', async () => {
    const cluster = await startCluster();
    await openActors(cluster, chart({ id: 'm', invoke: { src: 'timed' } }, { timed })).start('a');
    const deploy = (version: number) => openActors(cluster, chart({ id: 'm' }), { version });
    await expect(deploy(1).send('a', look)).rejects.toThrow('raise the option version');

    await cluster.advance(2 * DAY_MS);

    expect((await deploy(2).send('a', look)).children).toEqual({});
  });

  it('a spawned child whose logic is of another kind now', async () => {
    const cluster = await startCluster();
    const deploy = (job: unknown, options?: ActorsOptions) =>
      openActors(cluster, chart({ id: 'm', entry: spawnChild('job', { id: 'own' }) }, { job }), options);
    const job = fromPromise(async () => {});
    await deploy(timed).start('a');
    await expect(deploy(job).send('a', look)).rejects.toThrow('renamed: { "own": null }');

    const fixed = deploy(job, { version: 2, migrate: (stored) => ({ ...stored, renamed: { own: null } }) });

    expect((await fixed.send('a', look)).children).toEqual({});
  });

  it('an invoked child whose logic is of another kind now', async () => {
    const cluster = await startCluster();
    const states = { open: { invoke: { id: 'own', src: 'job' } }, plain: {} };
    const deploy = (job: unknown, options?: ActorsOptions) =>
      openActors(cluster, chart({ id: 'm', initial: 'open', states }, { job }), options);
    await deploy(fromPromise(async () => {})).start('a');
    await expect(deploy(timed).send('a', look)).rejects.toThrow('null } and move the actor to a state');

    const migrate = () => ({ value: 'plain', context: {}, renamed: { own: null } });

    expect((await deploy(timed, { version: 2, migrate }).send('a', look)).value).toBe('plain');
  });

  it('an ended child that the context refers to, whose logic is removed', async () => {
    const cluster = await startCluster();
    const done = chart({ initial: 'over', states: { over: { type: 'final' } } });
    const context = ({ spawn }: { spawn(src: string, options: object): unknown }) => ({
      ref: spawn('done', { id: 'own' }),
    });
    await openActors(cluster, chart({ id: 'm', context }, { done })).start('a');
    const deploy = (options?: ActorsOptions) => openActors(cluster, chart({ id: 'm' }), options);
    await expect(deploy().send('a', look)).rejects.toThrow(/Put the former logic back.*"own": null }\./);

    const fixed = deploy({ version: 2, migrate: (stored) => ({ ...stored, renamed: { own: null } }) });

    expect((await fixed.send('a', look)).children).toEqual({});
  });

  it('a pending inline promise whose state is renamed', async () => {
    const cluster = await startCluster();
    const invoke = { src: fromPromise(async () => {}), onDone: 'over' };
    const deploy = (state: string, options?: ActorsOptions) =>
      openActors(
        cluster,
        chart({ id: 'm', initial: state, states: { [state]: { invoke }, over: {} } }),
        options,
      );
    const movedWith = (renamed = {}) =>
      deploy('new', { version: 2, migrate: ({ context }) => ({ value: 'new', context, renamed }) });
    await deploy('old').start('a');
    await expect(movedWith().send('a', look)).rejects.toThrow('renamed: { "0.m.old": "<new id>" }');

    const fixed = movedWith({ '0.m.old': '0.m.new' });
    startWorker(fixed);

    await expect.poll(async () => (await fixed.getSnapshot('a'))?.value).toBe('over');
  });

  it('a pending inline promise that gets a name, under which migrateData converts its input', async () => {
    const cluster = await startCluster();
    const charged: unknown[] = [];
    const charge = fromPromise(async ({ input }) => charged.push(input));
    const deploy = (src: unknown, options?: ActorsOptions) =>
      openActors(cluster, chart({ id: 'm', invoke: { src, input: 5 } }, { charge }), options);
    await deploy(charge).start('a');

    startWorker(
      deploy('charge', {
        version: 2,
        migrate: (stored) => ({ ...stored, renamed: { '0.m': '0.m' } }),
        migrateData: (data, { kind, name }) => (kind === 'input' && name === 'charge' ? data * 100 : data),
      }),
    );

    await expect.poll(() => charged).toEqual([500]);
  });

  it('a new invoke, which later actors have started', async () => {
    const cluster = await startCluster();
    const deploy = (states: object, options?: ActorsOptions) =>
      openActors(cluster, chart({ id: 'm', initial: 'open', states }, { timed }), options);
    const open = { invoke: { id: 'own', src: 'timed' } };
    await Promise.all([deploy({ open: {} }).start('before'), deploy({ open }).start('after')]);
    await expect(deploy({ open }).send('before', look)).rejects.toThrow('Keep a state without it');

    const migrate: ActorsOptions['migrate'] = (stored, { machineId, children = {} }) =>
      machineId === 'm' && !children.own ? { ...stored, value: 'plain' } : stored;
    const fixed = deploy({ open, plain: {} }, { version: 2, migrate });

    const snapshots = await Promise.all(['before', 'after'].map((id) => fixed.send(id, look)));
    expect(snapshots.map(({ value }) => value)).toEqual(['plain', 'open']);
  });

  it('several renamed states with the same delay', async () => {
    const cluster = await startCluster();
    const deploy = (id: string, renamed?: Record<string, string>) => {
      const region = (name: string) => {
        const after = { [3 * DAY_MS]: 'over', [9 * DAY_MS]: {} };
        const waiting = { id: `${id}.${name}`, after, on: { [name]: { target: 'waiting', reenter: true } } };
        return { initial: 'waiting', states: { waiting, over: {} } };
      };
      const machine = chart({ id: 'm', type: 'parallel', states: { a: region('a'), b: region('b') } });
      return openActors(cluster, machine, renamed && { version: 2, migrate: (old) => ({ ...old, renamed }) });
    };
    await deploy('old').start('a');
    await cluster.advance(2 * DAY_MS);
    await deploy('old').send('a', { type: 'a' });
    const timer = (days: number, state: string) => `xstate.after.${days * DAY_MS}.${state}`;
    await expect(deploy('new').send('a', look)).rejects.toThrow(`"${timer(3, 'old.a')}": "<new id>"`);
    const renamed = { '#old.a': '#new.a', '#old.b': '#new.b' };
    const mistyped = { ...renamed, '#old.b': '#typo' };
    await expect(deploy('new', mistyped).send('a', look)).rejects.toThrow(
      `no place for "${timer(3, 'old.b')}"`,
    );

    await cluster.advance(2 * DAY_MS);

    expect((await deploy('new', renamed).send('a', look)).value).toEqual({ a: 'waiting', b: 'over' });
  });
});

describe('a timer goes where migrate says,', () => {
  const names = ['p', 'q', 'r'];
  const timerOf = (name: string) => `xstate.after.${3 * DAY_MS}.${name}`;

  /** The timer of `first` starts on day 0, and the other on day 2. Returns who is late on day 3.5. */
  async function lateRegions(ids: string[], renamed: Record<string, string | null>) {
    const cluster = await startCluster();
    const deploy = ([first, second]: string[], options?: ActorsOptions) => {
      const region = (id?: string, on = {}) => ({
        initial: 'waiting',
        states: { waiting: { id, on, after: { [3 * DAY_MS]: 'late' } }, late: {} },
      });
      const again = { target: 'waiting', reenter: true };
      const states = { first: region(first), second: region(second, { again }) };
      return openActors(cluster, chart({ id: 'm', type: 'parallel', states }), options);
    };
    await deploy(names).start('a');
    await cluster.advance(2 * DAY_MS);
    await deploy(names).send('a', { type: 'again' });
    const deployed = deploy(ids, { version: 2, migrate: (stored) => ({ ...stored, renamed }) });
    await deployed.send('a', { type: 'look' });
    await cluster.advance(1.5 * DAY_MS);
    const { value } = await deployed.send('a', { type: 'look' });
    return Object.keys(value).filter((region) => value[region] === 'late');
  }

  const pairs = names.flatMap((one) => names.filter((other) => other !== one).map((other) => [one, other]));

  it.each(pairs)('if the states p and q become %s and %s', async (first, second) => {
    const renamed = { [timerOf('p')]: timerOf(first), [timerOf('q')]: timerOf(second) };

    expect(await lateRegions([first, second], renamed)).toEqual(['first']);
  });

  it('so null starts it anew if its state still has the after', async () => {
    expect(await lateRegions(names, { [timerOf('p')]: null })).toEqual([]);
  });
});

it('an actor goes on if a substate invokes the systemId of a child that has finished', async () => {
  const approval = chart({
    initial: 'open',
    states: { open: { on: { yes: 'given' } }, given: { type: 'final' } },
  });
  const invoke = { src: 'approval', systemId: 'approver' };
  const asking = {
    invoke: { ...invoke, id: 'first', onDone: '.again' },
    initial: 'once',
    states: { once: { on: { yes: { actions: forwardTo('first') } } }, again: { invoke } },
  };
  const orders = openActors(
    await startCluster(),
    chart({ id: 'm', initial: 'asking', states: { asking } }, { approval }),
  );
  await orders.start('a');
  await orders.send('a', { type: 'yes' });

  expect((await orders.send('a', { type: 'look' })).value).toEqual({ asking: 'again' });
});

it('an actor goes on after it has stopped the child of an active invoke', async () => {
  const config = {
    id: 'm',
    invoke: { id: 'own', src: 'child' },
    on: { drop: { actions: stopChild('own') } },
  };
  const actors = openActors(await startCluster(), chart(config, { child: childWith({}) }));
  await actors.start('a');
  await actors.send('a', { type: 'drop' });

  for (const type of ['look', 'look']) expect((await actors.send('a', { type })).children).toEqual({});
});

it('a stopped child keeps its name, so no running one goes with its invoke', async () => {
  const cluster = await startCluster();
  const on = { drop: { actions: stopChild('0.m') } };
  const deploy = (version: number, ...names: string[]) => {
    const invoke = names.map((systemId) => ({ src: 'child', systemId }));
    return openActors(cluster, chart({ id: 'm', invoke, on }, { child: childWith({}) }), { version });
  };
  await deploy(1, 'reminder', 'payment').start('a');
  await deploy(1, 'reminder', 'payment').send('a', { type: 'drop' });

  const { children } = await deploy(2, 'payment').send('a', { type: 'look' });

  expect(children['0.m'].systemId).toBe('payment');
});
