/** Two versions of a chart at once: who takes which task or message, and in which shape. */

import { describe, expect, it } from 'vitest';
import { type AnyActorRef, assign, createMachine, fromPromise, raise, sendTo } from 'xstate';
import { type ActorsOptions, openActors } from '../../../runtime/entry-points/actors.ts';
import { all, DAY_MS, isDone, problemsOf, startCluster, startWorker } from './opened-actors.ts';

/** Version 1 counts euros, and version 2 cents. */
const toCents: ActorsOptions = {
  version: 2,
  migrate: ({ value, context }) => ({ value, context: { amount: context.amount * 100 } }),
};
const migrateData: ActorsOptions['migrateData'] = (data) =>
  typeof data === 'number' ? data * 100 : { ...data, ...('amount' in data && { amount: data.amount * 100 }) };
const amountOf = ({ context }: { context: { amount: number } }) => context.amount;
const own = ({ system }: { system: { get(id: string): unknown } }) => system.get('m/a') as AnyActorRef;

/** Each stores the amount in another place, from which it reaches `pay`. */
const carriers = {
  input: { invoke: { src: 'pay', input: amountOf } },
  params: { entry: { type: 'pay', params: amountOf } },
  message: { entry: sendTo(own, (step) => ({ type: 'pay', amount: amountOf(step as never) })) },
  timer: { entry: raise((step) => ({ type: 'pay', amount: amountOf(step as never) }), { delay: 1 }) },
};

async function shop(carrier: keyof typeof carriers) {
  const cluster = await startCluster();
  const paidCents: number[] = [];
  const deploy = (centsPerUnit: number, options?: ActorsOptions) => {
    const pay = (amount: unknown) => paidCents.push((amount as number) * centsPerUnit);
    const on = {
      pay: { actions: { type: 'pay', params: ({ event }: never) => amountOf({ context: event }) } },
    };
    const machine = createMachine(
      { id: 'm', context: ({ input }: never) => input, on, ...carriers[carrier] } as never,
      {
        actors: { pay: fromPromise(async ({ input }) => void pay(input)) },
        actions: { pay: (_, amount) => pay(amount) },
      },
    );
    return openActors(cluster, machine, options);
  };
  return { cluster, paidCents, deploy };
}

describe.each(Object.keys(carriers) as (keyof typeof carriers)[])('an amount in a %s', (carrier) => {
  it('is left alone by a worker of a lower version, which goes on with its own', async () => {
    const { paidCents, deploy } = await shop(carrier);
    const [older, newer] = [deploy(100), deploy(1, toCents)];
    await newer.start('a', { amount: 500 });
    const { worker, errors } = startWorker(older);
    await older.start('b', { amount: 7 });

    if (carrier !== 'message') await expect.poll(() => paidCents).toEqual([700]);
    await worker.close();
    startWorker(deploy(1, { ...toCents, migrateData }));

    await expect.poll(() => paidCents.toSorted()).toEqual([500, 700]);
    expect(errors).toEqual([]);
  });

  it('waits as a problem until migrateData converts it', async () => {
    const { paidCents, deploy } = await shop(carrier);
    await deploy(100).start('a', { amount: 5 });
    const unprepared = deploy(1, toCents);
    const { worker } = startWorker(unprepared);
    expect(await problemsOf(unprepared)).toMatchObject([{ message: expect.stringContaining('migrateData') }]);
    await worker.close();

    const fixed = deploy(1, { ...toCents, migrateData });
    startWorker(fixed);
    await fixed.resume('a');

    await expect.poll(() => paidCents).toEqual([500]);
  });
});

describe('a conversion that stays in the program', () => {
  const migrate: ActorsOptions['migrate'] = (stored, { version }) =>
    version < 2 ? { ...stored, context: { amount: stored.context.amount * 100 } } : stored;

  it.each<[string, ActorsOptions]>([
    ['migrate', { ...toCents, version: 3 }],
    ['migrateData', { version: 3, migrate, migrateData }],
  ])('does not run twice if %s ignores the version', async (name, options) => {
    const { paidCents, deploy } = await shop('input');
    await deploy(1, toCents).start('a', { amount: 500 });
    const careless = deploy(1, options);
    const { worker } = startWorker(careless);
    const [problem] = await problemsOf(careless);
    await worker.close();

    const fixed = deploy(1, { version: 3, migrate, migrateData: (data) => data });
    startWorker(fixed);
    await fixed.resume('a');

    expect(problem?.message).toContain(`${name} has changed the data of the version 2`);
    await expect.poll(() => paidCents).toEqual([500]);
  });

  const toCentsInM: ActorsOptions['migrate'] = (stored, { machineId }) =>
    machineId === 'm' ? { ...stored, context: { amount: stored.context.amount * 100 } } : stored;

  it.each([
    ['that it has not asked for', 'fee', toCents],
    ['with the id of another', 'm', { version: 2, migrate: toCentsInM }],
  ])('does not reach a child machine %s', async (_, id, options) => {
    const cluster = await startCluster();
    const src = createMachine({ id, context: { amount: 3 } });
    const chart = createMachine({ id: 'm', context: { amount: 5 }, invoke: { src } });
    await openActors(cluster, chart).start('a');

    await expect(openActors(cluster, chart, options).getSnapshot('a')).rejects.toThrow(`machineId "${id}"`);
  });
});

it('the result of an older worker is converted for an actor that has moved on', async () => {
  const cluster = await startCluster();
  let finish: ((euros: number) => void) | undefined;
  const chart = createMachine({
    id: 'm',
    context: { amount: 0 },
    invoke: {
      src: fromPromise(() => new Promise<number>((resolve) => (finish = resolve))),
      onDone: { actions: assign({ amount: ({ event }) => event.output }) },
    },
  });
  const [older, newer] = [
    openActors(cluster, chart),
    openActors(cluster, chart, { ...toCents, migrateData }),
  ];
  const { worker } = startWorker(older);
  await older.start('a');
  await newer.send('a', { type: 'touch' });

  finish?.(5);
  await worker.close();

  expect((await newer.send('a', { type: 'touch' })).context.amount).toBe(500);
});

describe('a message that a chart does not know', () => {
  const note = assign({ seen: ({ context, event }) => [...context.seen, event.type] });
  const account = (types: string[], entry: unknown[] = []) =>
    createMachine({
      id: 'm',
      context: { seen: [] as string[] },
      on: {
        go: { actions: entry as never },
        ...Object.fromEntries(types.map((type) => [type, { actions: note as never }])),
      },
    });
  const letters = ['credit', 'close'].map((type) => sendTo(own, { type }));

  it('waits in order for the version of that chart which has sent it', async () => {
    const cluster = await startCluster();
    const [older, newer] = [
      openActors(cluster, account(['close'])),
      openActors(cluster, account(['credit', 'close'], letters)),
    ];
    await Promise.all([older.start('a'), newer.start('b'), newer.send('b', { type: 'go' })]);
    const { worker } = startWorker(older);
    expect(await problemsOf(older)).toMatchObject([{ id: 'a', kind: 'event' }]);
    await worker.close();

    expect((await newer.send('a', { type: 'touch' })).context.seen).toEqual(['credit', 'close']);
  });

  it('is set aside if another chart has sent it, and is delivered after a deploy', async () => {
    const cluster = await startCluster();
    const older = openActors(cluster, account(['close']));
    await older.start('a');
    await openActors(cluster, createMachine({ id: 'bank', entry: letters as never })).start('b');
    const { worker } = startWorker(older);
    expect(await problemsOf(older)).toMatchObject([{ id: 'a', kind: 'task', name: 'credit' }]);
    await older.waitFor('a', ({ context }) => context.seen.length === 1);
    await worker.close();

    const newer = openActors(cluster, account(['credit', 'close']));
    startWorker(newer);
    await newer.resume('a');

    await newer.waitFor('a', ({ context }) => context.seen.join() === 'close,credit');
    expect(await all(newer.problems())).toEqual([]);
  });
});

describe('after a reminder has fired, an edit of the delays', () => {
  async function reminded() {
    const cluster = await startCluster();
    const remind = { actions: assign({ reminders: ({ context }) => context.reminders + 1 }) };
    const deploy = ([remindDay = 0, closeDay = 0]: number[], options?: ActorsOptions) => {
      const open = { after: { [remindDay * DAY_MS]: remind, [closeDay * DAY_MS]: 'closed' } };
      const states = { open, closed: { type: 'final' } };
      return openActors(
        cluster,
        createMachine({ id: 'm', context: { reminders: 0 }, initial: 'open', states } as never),
        options,
      );
    };
    await deploy([1, 3]).start('a');
    await cluster.advance(1.5 * DAY_MS);
    await deploy([1, 3]).send('a', { type: 'touch' });
    return { cluster, deploy };
  }

  it('to a later deadline repeats no reminder', async () => {
    const { cluster, deploy } = await reminded();
    await cluster.advance(6 * DAY_MS);

    const edited = deploy([1, 7]);
    startWorker(edited);

    expect((await edited.waitFor('a', isDone)).context.reminders).toBe(1);
  });

  it('that moves the reminder to the delay of the deadline needs the new ids of both', async () => {
    const { cluster, deploy } = await reminded();
    const idOf = (days: number) => `xstate.after.${days * DAY_MS}.m.open`;
    const edit = (renamed: Record<string, string>) =>
      deploy([3, 7], { version: 2, migrate: (stored) => ({ ...stored, renamed }) });
    await expect(edit({ [idOf(1)]: idOf(7) }).getSnapshot('a')).rejects.toThrow(`"${idOf(3)}": "<new id>"`);
    await cluster.advance(6 * DAY_MS);

    const fixed = edit({ [idOf(1)]: idOf(3), [idOf(3)]: idOf(7) });
    startWorker(fixed);

    expect((await fixed.waitFor('a', isDone)).context.reminders).toBe(1);
  });

  it.each([[[2, 3]], [[3, 7]], [[2, 7]], [[5, 3]]])('to %j days is refused at any version', async (days) => {
    const { deploy } = await reminded();

    await expect(deploy(days, { version: 2 }).getSnapshot('a')).rejects.toThrow('has no place for');
  });
});

it('a deadline in the place of a reminder that has fired is refused, until migrate drops that', async () => {
  const cluster = await startCluster();
  const deploy = (after: object, version: number, renamed = {}) => {
    const states = { open: { after }, closed: { type: 'final' } };
    return openActors(cluster, createMachine({ id: 'm', initial: 'open', states } as never), {
      version,
      migrate: (stored) => ({ ...stored, renamed }),
    });
  };
  const before = deploy({ [DAY_MS]: {} }, 1);
  await before.start('a');
  await cluster.advance(3 * DAY_MS);
  await before.send('a', { type: 'touch' });

  for (const day of [1, 2]) {
    const after = { [day * DAY_MS]: 'closed' };
    await expect(deploy(after, 2).getSnapshot('a')).rejects.toThrow('the chart has no place for');
  }
  const raised = deploy({ [2 * DAY_MS]: 'closed' }, 2, { [`xstate.after.${DAY_MS}.m.open`]: null });
  await raised.send('a', { type: 'touch' });
  await cluster.advance(3 * DAY_MS);
  startWorker(raised);

  await raised.waitFor('a', isDone);
});

it('a fee does not pass for the reminder whose delay it has taken', async () => {
  const cluster = await startCluster();
  const deploy = (remindDay: number, feeDay: number) => {
    const after = {
      [remindDay * DAY_MS]: { actions: assign({ isReminded: true }) },
      [feeDay * DAY_MS]: { actions: assign({ fee: 5 }) },
    };
    return openActors(cluster, createMachine({ id: 'm', after } as never));
  };
  await deploy(3, 7).start('a');
  await cluster.advance(4 * DAY_MS);
  await deploy(3, 7).send('a', { type: 'touch' });

  await expect(deploy(1, 3).getSnapshot('a')).rejects.toThrow('the chart has no place for');
});

it('a history of a state that was renamed is not dropped in silence', async () => {
  const cluster = await startCluster();
  const deploy = (name: string, version = 1, renamed = {}) => {
    const running = {
      initial: name,
      states: { [name]: {}, last: { type: 'history' } },
      on: { pause: 'paused' },
    };
    const states = { running, paused: { on: { resume: 'running.last' } } };
    return openActors(cluster, createMachine({ id: 'm', initial: 'running', states } as never), {
      version,
      migrate: (stored) => ({ ...stored, renamed }),
    });
  };
  await deploy('pack').start('a');
  await deploy('pack').send('a', { type: 'pause' });

  await expect(deploy('packing', 2).getSnapshot('a')).rejects.toThrow('no place for "#m.running.pack"');
  const fixed = deploy('packing', 2, { '#m.running.pack': '#m.running.packing' });
  expect((await fixed.send('a', { type: 'resume' })).value).toEqual({ running: 'packing' });
});

it('a promise that migrate has dropped does not start', async () => {
  const { paidCents, deploy, cluster } = await shop('input');
  await deploy(100).start('a', { amount: 5 });
  const pay = fromPromise(async () => void paidCents.push(0));
  const without = openActors(cluster, createMachine({ id: 'm' }, { actors: { pay } }), { version: 2 });

  startWorker(without);

  await expect.poll(async () => (await without.metrics()).stored.tasks).toBe(0);
  expect([paidCents, (await without.metrics()).steps]).toEqual([[], 1]);
});

it('the output of a child that has finished is converted', async () => {
  const cluster = await startCluster();
  const machine = createMachine(
    { id: 'm', context: ({ spawn }) => ({ quote: spawn('quote') }) },
    { actors: { quote: fromPromise(async () => 5) } },
  );
  const before = openActors(cluster, machine);
  startWorker(before);
  await before.start('a');
  await before.waitFor('a', ({ context }) => context.quote.getSnapshot().status === 'done');

  const snapshot = await openActors(cluster, machine, { version: 2, migrateData }).getSnapshot('a');

  expect(snapshot?.context.quote.getSnapshot().output).toBe(500);
});

it('an older message to an actor that a newer version has started waits for migrateData', async () => {
  const { deploy } = await shop('message');
  const newer = deploy(1, toCents);
  await newer.start('a', { amount: 500 });
  await deploy(100).start('b', { amount: 5 });

  startWorker(newer);

  expect(await problemsOf(newer)).toMatchObject([{ id: 'a', message: expect.stringMatching(/migrateData/) }]);
});

describe('list', () => {
  const older = createMachine({ id: 'm', context: { amount: 5 }, initial: 'new', states: { new: {} } });
  const open = { initial: 'idle', states: { idle: {} } };
  const newer = createMachine({ id: 'm', context: { amount: 0 }, initial: 'open', states: { open } });
  const migrate: ActorsOptions['migrate'] = ({ context }) => ({
    value: 'open',
    context: { amount: context.amount * 100 },
  });

  it('converts the actors of a lower version, and finds them in their new state', async () => {
    const cluster = await startCluster();
    await openActors(cluster, older).start('a');
    const actors = openActors(cluster, newer, { version: 2, migrate });
    await actors.start('b');

    const listed = await all(actors.list({ state: { open: 'idle' } }));

    expect(listed).toEqual([
      { id: 'a', value: { open: 'idle' }, context: { amount: 500 }, status: 'active' },
      { id: 'b', value: { open: 'idle' }, context: { amount: 0 }, status: 'active' },
    ]);
  });

  it('names an actor that migrate cannot convert, and goes on once that is stopped', async () => {
    const cluster = await startCluster();
    await openActors(cluster, older).start('a');
    const faulty: typeof migrate = ({ context }) => Object.assign(context, { amount: 500 }).user.name;
    const actors = openActors(cluster, newer, { version: 2, migrate: faulty });
    await actors.start('b');

    const listed = await all(actors.list());

    expect(listed.map(({ id, context, error }) => [id, context.amount, error?.name])).toEqual([
      ['a', 5, 'ChartChangedError'],
      ['b', 0, undefined],
    ]);
    await expect(all(actors.list({ state: 'open' }))).rejects.toThrow('Cannot list m/a: migrate has thrown');
    await actors.stop('a');
    expect(await all(actors.list({ state: 'open' }))).toMatchObject([{ id: 'b' }]);
  });

  it('refuses an actor of a higher version, whose state and context it would misread', async () => {
    const cluster = await startCluster();
    await openActors(cluster, newer, { version: 2, migrate }).start('a');

    const listed = all(openActors(cluster, older).list({ state: 'new' }));

    await expect(listed).rejects.toThrow('Cannot list m/a: version 2');
  });
});
