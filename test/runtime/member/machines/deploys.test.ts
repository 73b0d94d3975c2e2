/** Programs whose commands change between restarts, on a cluster in memory. */

import { randomUUID } from 'node:crypto';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { StateMap } from '../../../../runtime/calls/machines/machine-signatures.ts';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { type TestCluster, testCluster } from '../../../../runtime/node/testing/test-cluster.ts';

type Pay = (state: { readonly paid: StateMap<number | string> }, cents: number) => number | string;

const bankWith = (commands: Readonly<Record<string, Pay>>) =>
  defineMachine({ name: 'bank', state: { paid: map<number | string>() }, commands });
type Bank = ReturnType<typeof bankWith>;

const pay: Pay = ({ paid }, cents) => {
  paid.set('ann', Number(paid.get('ann') ?? 0) + cents);
  return paid.get('ann') as number;
};

async function start(bank: Bank) {
  const cluster = await testCluster({ machines: [bank], onProblem() {} });
  onTestFinished(() => cluster.close());
  const { commands } = openMachine(cluster, bank);
  return { cluster, call: (name: string, cents = 100) => commands[name]?.(cents) };
}

async function deploy(cluster: TestCluster, bank: Bank): Promise<void> {
  for (const id of cluster.ids) await cluster.restart(id, { machines: [bank] });
}

const balances = (cluster: TestCluster) =>
  Promise.all(cluster.nodes.map((node) => openMachine(node, bankWith({})).state.paid.get('ann')));

it('a refused command stays refused after its bug is fixed', async () => {
  const { cluster, call } = await start(bankWith({ pay: () => JSON.parse('{') }));
  await expect(call('pay')).rejects.toMatchObject({ name: 'CommandRefusedError' });

  await deploy(cluster, bankWith({ pay }));

  expect(await call('pay')).toBe(100);
  expect(await balances(cluster)).toEqual([100, 100, 100]);
});

it('a command runs once, however many members apply it or restart', async () => {
  const counted = vi.fn(pay);
  const bank = bankWith({ pay: (state, cents) => counted(state, cents) });
  const { cluster, call } = await start(bank);

  const totals = await Promise.all(Array.from({ length: 50 }, () => call('pay', 1)));
  await deploy(cluster, bank);

  expect(totals).toEqual(Array.from({ length: 50 }, (_, index) => index + 1));
  expect(await balances(cluster)).toEqual([50, 50, 50]);
  expect(counted).toHaveBeenCalledTimes(50);
});

it('every member keeps the random value that the caller got', async () => {
  const bank = bankWith({
    pay({ paid }) {
      paid.set('ann', `${randomUUID()} ${Date.now()}`);
      return paid.get('ann') as string;
    },
  });
  const { cluster, call } = await start(bank);

  const receipt = await call('pay');
  await deploy(cluster, bank);

  expect(await balances(cluster)).toEqual([receipt, receipt, receipt]);
});

it('a command can be renamed, and the program rolled back', async () => {
  const { cluster, call } = await start(bankWith({ pay }));
  await call('pay');
  await deploy(cluster, bankWith({ transfer: pay }));
  await call('transfer');

  await deploy(cluster, bankWith({ pay }));

  await expect(call('transfer')).rejects.toMatchObject({ outcome: 'refused' });
  expect(await call('pay')).toBe(300);
  expect(await balances(cluster)).toEqual([300, 300, 300]);
});

it('a leader that lacks a command rejects it, and one that has it needs no other member to', async () => {
  const { cluster } = await start(bankWith({}));
  const leader = await cluster.leader();
  const newer = bankWith({ pay });
  const upgraded = await cluster.restart(cluster.ids.find((id) => id !== leader.id) as string, {
    machines: [newer],
  });
  const payThere = () => openMachine(upgraded, newer).commands.pay?.(100);

  await expect(payThere()).rejects.toMatchObject({
    name: 'UnsupportedVersionError',
    outcome: 'refused',
    message: expect.stringContaining(`restart the member ${leader.id} with that command`),
  });
  await leader.transferLeadership(upgraded.id);

  expect(await payThere()).toBe(100);
  expect(await balances(cluster)).toEqual([100, 100, 100]);
});

it('a member that lacks a query tells a deploy from a misspelled name', async () => {
  const { cluster } = await start(bankWith({}));
  const newer = defineMachine({
    name: 'bank',
    state: { paid: map() },
    commands: {},
    queries: { answer: () => 42 },
  });
  const upgraded = await cluster.restart('n1', { machines: [newer] });
  // This is committed after the announcement, and the reads wait until each member has applied both.
  await openMap(upgraded, 'any').set('key', 1);
  await balances(cluster);

  const queries = Object(openMachine(cluster.node('n2'), 'bank').queries);

  await expect(queries.answer()).rejects.toMatchObject({
    name: 'UnsupportedVersionError',
    message: expect.stringContaining('restart the member n2, n3 with that query'),
  });
  await expect(queries.anwser()).rejects.toMatchObject({ name: 'CommandRefusedError', kind: 'invalid' });
});
