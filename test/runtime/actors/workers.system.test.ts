/** Promises and actions: their keys, retries, signals, limits and leases. */

import { describe, expect, it } from 'vitest';
import { createMachine, fromPromise, setup } from 'xstate';
import { actorStore, openActors } from '../../../runtime/entry-points/actors.ts';
import { openMachine } from '../../../runtime/entry-points/raftchart.ts';
import { all, DAY_MS, isDone, newShop, problemsOf, startCluster, startWorker } from './opened-actors.ts';

/** Orders with these ids, which are all charging. */
async function charging(ids: readonly string[], options?: Parameters<typeof openActors>[2]) {
  const shop = newShop();
  const cluster = await startCluster();
  const orders = openActors(cluster, shop.order, options);
  for (const id of ids) {
    await orders.start(id, { cents: 1 });
    await orders.send(id, { type: 'approve' });
  }
  return { ...shop, cluster, orders, store: openMachine(cluster, actorStore) };
}

describe('a promise', () => {
  it('is retried with the same key, and the chart gets the last error with its fields', async () => {
    const { orders, charges, chargeAt } = await charging(['a'], {
      retries: { charge: { attempts: 3, delayMs: 1 } },
    });
    const { errors } = startWorker(orders);

    for (const index of [0, 1, 2])
      (await chargeAt(index)).reject(Object.assign(new TypeError(`try ${index}`), { status: 503 }));

    const { value, context } = await orders.waitFor('a', isDone);
    expect([value, errors.length]).toEqual(['failed', 2]);
    expect(context.result).toMatchObject({ name: 'TypeError', message: 'try 2', status: 503 });
    expect(new Set(charges.map(({ key }) => key)).size).toBe(1);
  });

  it('is aborted when its state is left, and gets a new key when that is entered again', async () => {
    const { orders, chargeAt } = await charging(['a']);
    startWorker(orders);
    const first = await chargeAt(0);

    await orders.send('a', { type: 'cancel' });
    await orders.send('a', { type: 'approve' });
    const second = await chargeAt(1);
    first.resolve('first');
    second.resolve('second');

    expect((await orders.waitFor('a', isDone)).context.result).toBe('second');
    expect([first.signal.aborted, second.signal.aborted]).toEqual([true, false]);
    expect(second.key).not.toBe(first.key);
  });

  it('is aborted at the next renewal if another process has cancelled it', async () => {
    const { orders, cluster, order, chargeAt } = await charging(['a']);
    startWorker(orders, { leaseMs: 100 });
    const { signal } = await chargeAt(0);

    await openActors(cluster, order).stop('a');

    await expect.poll(() => signal.aborted).toBe(true);
  });

  it('that runs in this process does not hide the steps of another one from waitFor', async () => {
    const { orders, cluster, order, chargeAt } = await charging(['a']);
    startWorker(orders);
    await chargeAt(0);
    const snapshots = orders.watch('a');
    await snapshots.next();

    await openActors(cluster, order).stop('a');

    expect((await all(snapshots)).map(({ status }) => status)).toEqual(['stopped']);
  });

  it('does not keep its timeout from firing while it hangs and fills the worker', async () => {
    const { orders, cluster, chargeAt } = await charging(['a']);
    startWorker(orders, { concurrency: 1 });
    await chargeAt(0);

    await cluster.advance(30 * DAY_MS);

    expect((await orders.waitFor('a', isDone)).value).toBe('expired');
  });

  it('whose result cannot be stored is a problem, and runs again only after resume', async () => {
    const { orders, cluster, chargeAt } = await charging(['a']);
    const { worker } = startWorker(orders);

    (await chargeAt(0)).resolve({ receipt: new URL('https://example.com') });

    const message = expect.stringContaining('outcome.output.receipt: it is an instance of URL');
    expect(await problemsOf(orders)).toMatchObject([{ id: 'a', kind: 'task', message }]);
    await worker.close();
    await cluster.advance(DAY_MS);
    expect((await orders.metrics()).overdueMs).toBe(0);

    startWorker(orders);
    await orders.resume('a');
    (await chargeAt(1)).resolve('receipt');
    expect((await orders.waitFor('a', isDone)).value).toBe('paid');
  });

  it.each([
    ['exit 1', Object.assign(new Error('exit 1'), { stdout: 'x'.repeat(200_000) })],
    ['404n', 404n],
  ])('whose error cannot be stored reaches onError with a description: %s', async (message, error) => {
    const { orders, chargeAt } = await charging(['a']);
    startWorker(orders);

    (await chargeAt(0)).reject(error);

    expect(await orders.waitFor('a', isDone)).toMatchObject({
      value: 'failed',
      context: { result: { message } },
    });
  });

  it('whose error is permanent is not retried', async () => {
    const { orders, charges, chargeAt } = await charging(['a'], { retries: { charge: {} } });
    startWorker(orders);

    (await chargeAt(0)).reject(Object.assign(new Error('declined'), { isPermanent: true }));

    expect([(await orders.waitFor('a', isDone)).value, charges.length]).toEqual(['failed', 1]);
  });

  it('does not run again if its result comes during an outage', async () => {
    const { orders, cluster, charges, chargeAt } = await charging(['a']);
    const { errors } = startWorker(orders);
    const { resolve } = await chargeAt(0);

    await cluster.kill('n1');
    resolve('receipt');
    await cluster.advance(60_000);
    await cluster.restart('n1');

    expect((await orders.waitFor('a', isDone)).context.result).toBe('receipt');
    expect([charges.length, errors.length > 0]).toEqual([1, true]);
  });
});

describe('actions', () => {
  it('run after the commit and in order, and are retried with their keys', async () => {
    const calls: string[] = [];
    let isBroken = true;
    const machine = setup({
      actions: {
        note({ self, context }, text: string) {
          calls.push(`${text} ${self.id} ${context.at.getTime()} ${self.sessionId}`);
          if (text === 'second' && isBroken) throw new Error('no mail server');
        },
      },
      types: { context: {} as { at: Date } },
    }).createMachine({
      id: 'notes',
      context: { at: new Date(7) },
      entry: ['first', 'second'].map((params) => ({ type: 'note' as const, params })),
    });
    const actors = openActors(await startCluster(), machine);
    await actors.start('a');
    expect(calls).toEqual([]);

    startWorker(actors);
    expect(await problemsOf(actors)).toMatchObject([
      { id: 'a', kind: 'task', message: 'Error: no mail server' },
    ]);
    isBroken = false;
    await actors.resume('a');

    await expect.poll(async () => (await actors.metrics()).stored.tasks).toBe(0);
    expect([...new Set(calls)]).toEqual(
      [/^first a 7 \w{32}-0$/, /^second a 7 \w{32}-1$/].map((call) => expect.stringMatching(call)),
    );
    expect(await all(actors.problems())).toEqual([]);
  });
});

describe('a worker', () => {
  it('runs no more than its concurrency, and takes the oldest task first', async () => {
    const { orders, charges, chargeAt } = await charging(['a', 'b', 'c']);
    startWorker(orders, { concurrency: 2 });
    await chargeAt(1);
    await orders.start('d', { cents: 1 });
    await orders.send('d', { type: 'approve' });
    expect(charges).toHaveLength(2);

    (await chargeAt(0)).resolve(0);
    (await chargeAt(2)).resolve(2);

    expect((await orders.waitFor('c', isDone)).context.result).toBe(2);
  });

  it('does not let an actor that never pauses starve another', async () => {
    const runs: unknown[] = [];
    const src = fromPromise(async ({ input }) => runs.push(input));
    const onDone = [{ guard: () => runs.length < 10, target: 'busy', reenter: true }, { target: 'end' }];
    const machine = createMachine({
      id: 'loop',
      initial: 'busy',
      states: { busy: { invoke: { src, input: ({ self }) => self.id, onDone } }, end: { type: 'final' } },
    });
    const actors = openActors(await startCluster(), machine);
    for (const id of ['a', 'b']) await actors.start(id);

    startWorker(actors, { concurrency: 1 });
    await actors.waitFor('a', isDone);

    expect(new Set(runs.slice(0, 5))).toEqual(new Set(['a', 'b']));
  });

  it('claims a task in the command that creates it', async () => {
    const { orders, order, cluster, charges } = await charging([]);
    startWorker(orders);
    await openActors(cluster, order).start('a', { cents: 1 });

    await orders.send('a', { type: 'approve' });

    expect(charges).toHaveLength(1);
  });

  it('finishes its tasks when it is closed, and takes no new ones', async () => {
    const { orders, charges, chargeAt } = await charging(['a', 'b']);
    const { worker } = startWorker(orders, { concurrency: 1 });
    const { resolve } = await chargeAt(0);

    const closing = worker.close({ timeoutMs: DAY_MS });
    resolve('receipt');
    await closing;

    expect((await all(orders.list())).map(({ value }) => value).sort()).toEqual(['charging', 'paid']);
    expect(charges).toHaveLength(1);
  });

  it('hands a task over at the timeout of close, without waiting for the lease', async () => {
    const { orders, chargeAt } = await charging(['a']);
    const { worker, errors } = startWorker(orders);
    const first = await chargeAt(0);
    first.signal.addEventListener('abort', () => first.reject(first.signal.reason));

    await worker.close({ timeoutMs: 0 });
    startWorker(orders);

    expect((await chargeAt(1)).key).toBe(first.key);
    expect([first.signal.aborted, errors]).toEqual([true, []]);
  });

  it('is closed a second after the timeout, even if the cluster is down', async () => {
    const { orders, cluster, chargeAt } = await charging(['a']);
    const { worker } = startWorker(orders);
    const { signal } = await chargeAt(0);
    await cluster.kill('n1');

    await worker.close({ timeoutMs: 0 });

    expect(signal.aborted).toBe(true);
  });
});

describe('a task whose worker dies', () => {
  const deadWorker = (owner: string) =>
    ({ chart: 'order', lane: 'work', limit: 9, leaseMs: 1000, maxCrashes: 3, owner }) as const;

  it('goes to another worker when the lease has expired, and not before', async () => {
    const { orders, cluster, store, chargeAt } = await charging(['a']);
    const [task] = await store.commands.claim({ ...deadWorker('dead'), leaseMs: DAY_MS });
    expect(await store.commands.claim(deadWorker('early'))).toEqual([]);

    await cluster.advance(DAY_MS);
    startWorker(orders);

    expect(task?.key).toContain((await chargeAt(0)).key);
  });

  it('is separated from the tasks that were lost with it', async () => {
    const { cluster, store } = await charging(['a', 'b']);
    for (const owner of ['first', 'second']) {
      expect(await store.commands.claim(deadWorker(owner))).toHaveLength(2);
      await cluster.advance(1000);
    }

    const third = { ...deadWorker('third'), leaseMs: DAY_MS };
    expect(await store.commands.claim(third)).toEqual([]);
    expect(await store.commands.claim(third)).toHaveLength(1);
  });

  it.each(['resume', 'skip'] as const)('waits for %s after maxCrashes', async (remedy) => {
    const { orders, cluster, store, charges, chargeAt } = await charging(['a']);
    await store.commands.claim(deadWorker('dead'));
    await cluster.advance(1000);
    startWorker(orders, { maxCrashes: 1 });
    expect(await problemsOf(orders)).toMatchObject([{ id: 'a', message: expect.stringContaining('died') }]);
    expect(charges).toEqual([]);

    await orders[remedy]('a');
    if (remedy === 'resume') (await chargeAt(0)).resolve('receipt');

    expect((await orders.waitFor('a', isDone)).value).toBe(remedy === 'resume' ? 'paid' : 'failed');
    expect(await all(orders.problems())).toEqual([]);
  });
});
