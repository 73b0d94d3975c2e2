/** A program passes a state machine that does not fit the data: a used one, or one that it adds later. */

import { expect, it, onTestFinished } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { openHostIn } from '../../../runtime/node/open/hosts/open-host.ts';
import { openNodeIn } from '../../../runtime/node/open/open-node.ts';
import { openSession } from '../../../runtime/raft/sessions/client-session.ts';
import { SessionMachine } from '../../../runtime/raft/sessions/session-machine.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { quickEnvironment, skipIdleTime } from '../node/system/quick-environment.ts';
import { bytesOf, textOf } from '../raft/node-cluster.ts';

skipIdleTime();

function counter(parse: (snapshot: string) => number = Number, format: (count: number) => string = String) {
  let count = 0;
  return {
    apply(command) {
      count += Number(textOf(command));
      return bytesOf(String(count));
    },
    query: () => bytesOf(String(count)),
    snapshot() {
      const chunks = [bytesOf(format(count))];
      return { next: () => chunks.pop() ?? null, close() {} };
    },
    restore() {
      let text = '';
      const write = (chunk: Uint8Array) => {
        text += textOf(chunk);
      };
      const finish = () => {
        count = parse(text);
      };
      return { write, finish, abandon() {} };
    },
  } satisfies StateMachine;
}

async function open(dataDir: string, stateMachine?: StateMachine) {
  const node = await openNodeIn(quickEnvironment, { dataDir, ...(stateMachine && { stateMachine }) });
  onTestFinished(() => node.stop());
  return node;
}

async function newHost() {
  const peers = { h1: '127.0.0.1:0' };
  const host = await openHostIn(quickEnvironment, {
    id: 'h1',
    dataDir: newDirectory(),
    clusterToken: 'test',
    peers,
  });
  onTestFinished(() => host.close());
  return host;
}

async function compact(node: RaftNode) {
  node.trigger({ type: 'CompactionRequested' });
  await expect.poll(() => node.status().snapshotIndex).toBeGreaterThan(0);
}

const countOf = async (node: RaftNode) => textOf(await node.read(bytesOf('')));
const USED = /has changed its state.* Create a new object/;

it('a node refuses a machine that has applied its log before, and keeps the data', async () => {
  const [dataDir, machine] = [newDirectory(), counter()];
  const first = await open(dataDir, machine);
  await first.propose(bytesOf('5'));
  await first.close();

  await expect(open(dataDir, machine)).rejects.toThrow(USED);

  expect(await countOf(await open(dataDir, counter()))).toBe('5');
});

it('a node refuses a used machine in a new SessionMachine', async () => {
  const machine = counter();
  const first = await open(newDirectory(), new SessionMachine(machine));
  await (await openSession(first)).propose(bytesOf('5'));

  await expect(open(newDirectory(), new SessionMachine(machine))).rejects.toThrow(USED);
});

it('a group does not serve what another group has written to the same object', async () => {
  const [host, stateMachine] = [await newHost(), counter()];
  const orders = await host.openGroup('orders', { stateMachine });
  const stock = await host.openGroup('stock', { stateMachine, onFailure: () => undefined });

  await orders.propose(bytesOf('5'));

  await expect(countOf(stock)).rejects.toThrow(USED);
  await expect(stock.propose(bytesOf('1'))).rejects.toThrow(USED);
  expect(await countOf(orders)).toBe('5');
});

it('a snapshot is not restored into the machine of a running node', async () => {
  const [dataDir, machine] = [newDirectory(), counter()];
  const earlier = await open(dataDir, counter());
  await earlier.propose(bytesOf('7'));
  await compact(earlier);
  await earlier.close();
  const running = await open(newDirectory(), machine);
  await running.propose(bytesOf('5'));

  await expect(open(dataDir, machine)).rejects.toThrow(USED);

  expect(await countOf(running)).toBe('5');
});

it('nodes may share a machine without snapshots, which may have no state', async () => {
  const echo: StateMachine = { apply: (command) => command, query: (query) => query };
  await (await open(newDirectory(), echo)).propose(bytesOf('first'));

  const second = await open(newDirectory(), echo);

  expect(textOf(await second.propose(bytesOf('second')))).toBe('second');
});

it('a node accepts a machine that has had no command', async () => {
  const [dataDir, machine] = [newDirectory(), counter()];
  const first = await open(dataDir, machine);
  await openMap(first, 'prices').set('pear', 3);
  await first.close();

  expect(await countOf(await open(dataDir, machine))).toBe('0');
});

it('a node accepts a used machine whose state a snapshot replaces', async () => {
  const [dataDir, machine] = [newDirectory(), counter()];
  const first = await open(dataDir, machine);
  await first.propose(bytesOf('5'));
  await compact(first);
  await first.propose(bytesOf('2'));
  await first.close();

  expect(await countOf(await open(dataDir, machine))).toBe('7');
});
