/** All contexts that one version of a chart has stored have the same shape, so `migrate` converts none twice. */

import { expect, it } from 'vitest';
import { type AnyStateMachine, createMachine, fromPromise } from 'xstate';
import { type ActorsOptions, ChartChangedError, openActors } from '../../../runtime/entry-points/actors.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { DAY_MS, problemsOf, startCluster, startWorker } from './opened-actors.ts';

const PLACES = ['actor', 'named child', 'inline child'] as const;

/** Each edit counts the amount in a smaller unit, and adds or removes a field. */
type Edit = { readonly unit: number; readonly fields: object };

/** The machine "bill" is the actor, or the child that it starts on `open`. */
function chartOf(
  place: (typeof PLACES)[number],
  { unit, fields }: Edit,
  isComputed = false,
): AnyStateMachine {
  const context = { amount: 5 * unit, ...fields };
  const bill = createMachine({ id: 'bill', context: isComputed ? () => context : context });
  if (place === 'actor') return bill;
  const invoke = { id: 'bill', src: place === 'inline child' ? bill : 'bill' };
  const states = { closed: { on: { open: 'open' } }, open: { invoke } };
  return createMachine({ id: 'order', initial: 'closed', states } as never, { actors: { bill } });
}

function edited({ unit, fields }: Edit, random: SeededRandom): Edit {
  const { fee, ...others } = fields as { fee?: number };
  if (random.chance(0.5)) return { unit: 10 * unit, fields: { ...fields, [`in${unit}`]: true } };
  return { unit, fields: fee === undefined ? { ...others, fee: 1 } : others };
}

/** `edits` has the edit that each version stands for, as the user remembers it. */
function optionsFor(edits: readonly Edit[]): ActorsOptions {
  const { unit, fields } = edits.at(-1) as Edit;
  return {
    version: edits.length,
    migrate: ({ value, context }, { version, machineId }) => {
      if (machineId !== 'bill') return { value, context };
      const amount = (context.amount * unit) / (edits[version - 1] as Edit).unit;
      return { value, context: { amount, ...fields } };
    },
  };
}

const seeds = Array.from({ length: 12 }, (_, at) => at + 1);

it.each(seeds)(
  'no amount changes if a deploy forgets the version until it is refused: seed %i',
  async (seed) => {
    const [cluster, random] = [await startCluster(), new SeededRandom(seed)];
    const [place, isComputed] = [random.pick(PLACES), random.chance(0.5)];
    const edits: Edit[] = [{ unit: 1, fields: {} }];
    const ids: string[] = [];
    let edit = edits[0] as Edit;
    const amountOf = async (id: string) => {
      const actors = openActors(cluster, chartOf(place, edit, isComputed), optionsFor(edits));
      await actors.start(id);
      const { context, children } = await actors.send(id, { type: 'open' });
      return (children.bill?.getSnapshot().context ?? context).amount / edit.unit;
    };
    const followAdvice = (id: string) => (error: unknown) => {
      expect(String(error)).toMatch(/^ChartChangedError.*Raise the option version/);
      edits.push(edit);
      return amountOf(id);
    };

    for (let deploy = 0; deploy < 6; deploy += 1) {
      ids.push(`${deploy}`);
      for (const id of [`${deploy}`, ...random.sample(ids)])
        expect(await amountOf(id).catch(followAdvice(id)), `actor ${id}`).toBe(5);
      edit = edited(edit, random);
      if (random.chance(0.3)) edits.push(edit);
    }
  },
);

it('a start with other fields is refused without a trace, until no actor of the chart is left', async () => {
  const cluster = await startCluster();
  const before = openActors(cluster, chartOf('actor', { unit: 1, fields: {} }));
  const after = openActors(cluster, chartOf('actor', { unit: 1, fields: { fee: 1 } }));
  await before.start('a');

  const refusal = await after.start('b').catch((error) => error);

  expect(refusal).toBeInstanceOf(ChartChangedError);
  expect(refusal.message).toContain(
    'fields ["amount"] in bill, and this process has ["amount","fee"] in bill',
  );
  expect(await after.getSnapshot('b')).toBeUndefined();

  await after.stop('a');
  await cluster.advance(2 * DAY_MS);
  startWorker(after);
  await expect.poll(() => before.getSnapshot('a')).toBeUndefined();

  expect((await after.start('b')).context).toEqual({ amount: 5, fee: 1 });
});

it.each<[string, object, object, boolean]>([
  ['changes one of two children', { a: ['dollars'], b: ['phone'] }, { a: ['cents'], b: ['phone'] }, true],
  ['renames and changes a child', { a: ['dollars'] }, { b: ['cents'] }, true],
  ['gives a child the fields of another', { a: [], b: ['fee'] }, { a: ['fee'], b: ['fee'] }, true],
  ['renames a child', { a: ['cents'] }, { b: ['cents'] }, false],
  ['adds a child', { a: ['cents'] }, { a: ['cents'], b: ['phone'] }, false],
  ['removes a child', { a: ['cents'], b: ['phone'] }, { b: ['phone'] }, false],
])(
  'an edit that %s without an id, from %j to %j, needs a version: %s',
  async (_, before, after, isRefused) => {
    const cluster = await startCluster();
    const childWith = (fields: string[]) =>
      createMachine({ context: Object.fromEntries(fields.map((field) => [field, 0])) });
    const deploy = (children: object) => {
      const actors = Object.entries(children).map(([name, fields]) => [name, childWith(fields)]);
      return openActors(cluster, createMachine({ id: 'm' }, { actors: Object.fromEntries(actors) }));
    };
    await deploy(before).start('a');

    const result = await deploy(after)
      .start('b')
      .catch((error) => error);

    expect(result instanceof ChartChangedError).toBe(isRefused);
  },
);

it('a rollback does not forget the fields of a child that stored actors may have', async () => {
  const cluster = await startCluster();
  const deploy = (actors: Record<string, AnyStateMachine>) =>
    openActors(cluster, createMachine({ id: 'm' }, { actors }));
  await deploy({ pay: createMachine({ context: { amount: 5 } }) }).start('a');
  await deploy({}).start('b');

  const again = deploy({ pay: createMachine({ context: { amount: 500, currency: 'USD' } }) });

  await expect(again.start('c')).rejects.toThrow('["amount"] in a child');
});

it('children may change their ids and their order, but a kept id keeps its fields', async () => {
  const cluster = await startCluster();
  const deploy = (...children: object[]) =>
    openActors(
      cluster,
      createMachine({ id: 'm' }, { actors: { ...children.map((child) => createMachine(child)) } as never }),
    );
  await deploy({ id: 'ship' }, {}, { id: 'pay' }, { id: 'mail' }).start('a');

  await deploy({}, { id: 'payment' }, { id: 'mail' }, { id: 'ship' }).start('b');

  const changed = deploy(
    { id: 'ship', context: { fee: 1 } },
    {},
    { id: 'pay' },
    { id: 'mail' },
    { id: 'sms' },
  );
  await expect(changed.start('c')).rejects.toThrow('[] in ship');
});

it('migrateData gets the output that a pending action reads under the name of its promise', async () => {
  const cluster = await startCluster();
  const billed: number[] = [];
  const quote = createMachine({ initial: 'over', states: { over: { type: 'final' } }, output: 5 });
  const order: AnyStateMachine = createMachine(
    { id: 'm', invoke: { src: 'quote', onDone: { actions: 'bill' } } },
    { actors: { quote }, actions: { bill: ({ event }) => billed.push(event.output) } },
  );
  await openActors(cluster, order).start('a');
  const migrateData: ActorsOptions['migrateData'] = (data, { kind, name }) =>
    kind === 'output' && name === 'quote' ? data * 100 : data;

  startWorker(openActors(cluster, order, { version: 2, migrateData }));

  await expect.poll(() => billed).toEqual([500]);
});

it.each([
  ['eu', undefined],
  [undefined, 'eu'],
])('a field may start as %s in one process, and as %s in another', async (first, second) => {
  const cluster = await startCluster();
  const open = (region?: string) => openActors(cluster, chartOf('actor', { unit: 1, fields: { region } }));
  await open(first).start('a');

  expect((await open(second).start('b')).context.region).toBe(second);
});

it('a context function that counts from one number of its input to another ends', async () => {
  const context = ({ input }: { input: Record<'from' | 'until' | 'step', number> }) => {
    const [until, step, dates] = [input.until * 1000, input.step * 1000, [] as number[]];
    for (let at = input.from * 1000; at <= until; at += step) dates.push(at);
    return { dates };
  };
  const actors = openActors(await startCluster(), createMachine({ id: 'm', context }) as AnyStateMachine);

  expect((await actors.start('a', { from: 1, until: 2, step: 1 })).context.dates).toEqual([1000, 2000]);
});

it.each([false, true])(
  'a pending action waits until migrate adds a new field (computed: %s)',
  async (isComputed) => {
    const cluster = await startCluster();
    const billed: number[] = [];
    const deploy = (context: object, options?: ActorsOptions) =>
      openActors(
        cluster,
        createMachine({ id: 'm', context: isComputed ? () => context : context, entry: 'bill' } as never, {
          actions: { bill: ({ context: { amount, fee } }) => billed.push(amount + fee) },
        }) as AnyStateMachine,
        options,
      );
    await deploy({ amount: 5 }).start('a');
    const edited = deploy({ amount: 5, fee: 1 });
    const { worker } = startWorker(edited);
    expect(await problemsOf(edited)).toMatchObject([
      { message: expect.stringContaining('lacks the field "fee"') },
    ]);
    await worker.close();

    const migrate: ActorsOptions['migrate'] = ({ value, context }) => ({
      value,
      context: { ...context, fee: 1 },
    });
    const fixed = deploy({ amount: 5, fee: 1 }, { version: 2, migrate, migrateData: (data) => data });
    await fixed.resume('a');
    startWorker(fixed);

    await expect.poll(() => billed).toEqual([6]);
  },
);

it('a pending promise does not run in a chart that refuses its actor', async () => {
  const cluster = await startCluster();
  const charged: unknown[] = [];
  const charge = fromPromise(async ({ input }) => charged.push(input));
  const invoke = { src: 'charge', input: ({ context }: { context: object }) => Object.values(context)[0] };
  const deploy = (context: object) =>
    openActors(cluster, createMachine({ id: 'm', context, invoke } as never, { actors: { charge } }));
  await deploy({ dollars: 5 }).start('a');

  const { errors } = startWorker(deploy({ cents: 500 }));

  await expect.poll(() => [...charged, ...errors]).not.toEqual([]);
  expect([charged, `${errors[0]}`]).toEqual([[], expect.stringContaining('lacks the field "cents"')]);
});

it('a new field is noticed although the context function looks up its input in a table', async () => {
  const cluster = await startCluster();
  const plans = { basic: { cents: 500, fee: 20 } };
  type Start = { input: { plan: 'basic' } };
  const deploy = (context: (start: Start) => object) =>
    openActors(cluster, createMachine({ id: 'm', context } as never) as AnyStateMachine);
  await deploy(({ input }) => ({ cents: plans[input.plan].cents })).start('a', { plan: 'basic' });

  const edited = deploy(({ input }) => ({ cents: plans[input.plan].cents, fee: plans[input.plan].fee }));

  await expect(edited.getSnapshot('a')).rejects.toThrow('lacks the field "fee"');
});
