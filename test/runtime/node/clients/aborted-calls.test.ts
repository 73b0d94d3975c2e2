/** Calls with an AbortSignal, and watches of a part of a map. */

import { getEventListeners } from 'node:events';
import { describe, expect, it } from 'vitest';
import { openMachine, openMap } from '../../../../runtime/entry-points/client.ts';
import { ClientCluster, counter } from './client-cluster.ts';

async function start(kind: 'client' | 'node') {
  const cluster = await ClientCluster.open();
  const process = kind === 'client' ? cluster.connect() : cluster.node('n2');
  const machine = openMachine(process, counter);
  await cluster.until(machine.commands.add(1));
  const stop = new AbortController();
  const prices = openMap<number>(process, 'prices');
  return { cluster, process, prices, stop, signal: stop.signal, ...machine };
}

const endOf = (call: Promise<unknown>) => call.catch(({ name, outcome, cause }) => [name, outcome, cause]);

describe.each(['client', 'node'] as const)('on a %s', (kind) => {
  it('an abort rejects each call before any time passes, and says if it may take effect', async () => {
    const { cluster, process, prices, commands, queries, state, stop, signal } = await start(kind);
    cluster.isLost = () => true;
    const writes = [
      commands.add(1, { signal }),
      prices.set('pear', 1, { signal }),
      prices.delete('fig', { signal }),
      prices.compareAndSet('plum', 1, 2, { signal }),
    ].map(endOf);
    const others = [
      queries.count(undefined, { signal }),
      state.counts.get('count', { signal }),
      state.counts.entries({ limit: 1, signal }),
      prices.delete('pear', { signal }),
      prices.update('pear', () => 1, { signal }),
      process.locks.query(undefined, { signal }),
      process.whileLeading(() => {}, { name: 'job', signal }),
    ].map(endOf);
    await cluster.wait(20);

    stop.abort('why');

    expect(await Promise.all(writes)).toEqual(writes.map(() => ['AbortError', 'unknown', 'why']));
    expect(await Promise.all(others)).toEqual(others.map(() => ['AbortError', 'refused', 'why']));
    expect(await endOf(commands.add(1, { signal }))).toEqual(['AbortError', 'refused', 'why']);
  });

  it('a command that is aborted while there is no leader never runs', async () => {
    const { cluster, commands, queries, stop, signal } = await start(kind);
    cluster.isLost = () => true;
    await cluster.wait(1500);
    const adding = endOf(commands.add(10, { signal }));
    await cluster.wait(20);

    stop.abort('why');
    cluster.isLost = () => false;

    // Only a client can tell that the command has not left it.
    expect(await adding).toEqual(['AbortError', kind === 'client' ? 'refused' : 'unknown', 'why']);
    await cluster.until(commands.add(1));
    expect(await cluster.until(queries.count())).toBe(2);
  });

  it('an aborted update is left out of its batch', async () => {
    const { cluster, prices, stop, signal } = await start(kind);
    const add = (amount: number, options = {}) =>
      prices.update('pear', (price = 0) => price + amount, options);
    const updates = Promise.all([add(1), endOf(add(10, { signal })), add(100)]);

    stop.abort('why');

    expect(await cluster.until(updates)).toEqual([1, ['AbortError', 'refused', 'why'], 101]);
  });
});

it('calls share one listener of their signal, and remove it', async () => {
  const { cluster, commands, signal } = await start('client');

  const calls = Array.from({ length: 20 }, () => commands.add(1, { signal }));

  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  await cluster.until(Promise.all(calls));
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});

it('a typed command still works as a callback, but refuses a signal that it would ignore', async () => {
  const { cluster, commands, signal } = await start('client');

  expect(await cluster.until(Promise.all([1, 2].map(commands.add)))).toEqual([2, 4]);
  await expect(commands.add(1, signal as never)).rejects.toThrow('Pass { signal }');
  await expect(commands.add({ signal } as never)).rejects.toMatchObject({ name: 'InvalidOptionsError' });
});

it('a member drops an aborted command that it has not proposed', async () => {
  const { cluster, commands, queries, stop, signal } = await start('client');
  cluster.isHeld = () => true;
  const adding = endOf(commands.add(10, { signal }));
  await cluster.wait(20);

  stop.abort('why');
  await cluster.wait(20);
  cluster.isHeld = () => false;

  expect(await adding).toEqual(['AbortError', 'unknown', 'why']);
  expect(await cluster.until(queries.count())).toBe(1);
  expect(cluster.port('n1').status.openCalls).toBe(0);
});
