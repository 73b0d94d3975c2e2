/** The actors of earlier releases go on, also beside senders and workers of commit 8f76b3c7. */

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  type AnyActorRef,
  type AnyStateMachine,
  createMachine,
  forwardTo,
  fromPromise,
  sendTo,
} from 'xstate';
import { actorStore, openActors } from '../../../runtime/entry-points/actors.ts';
import { defineMachine, map } from '../../../runtime/member/machines/define-machine.ts';
import { openMachine } from '../../../runtime/member/machines/open-machine.ts';
import type { connect } from '../../../runtime/node/clients/connect.ts';
import { openNode } from '../../../runtime/node/open/open-node.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { buildReleasedProgram } from '../../../tools/verification/torture/released-program.ts';
import { DAY_MS, startCluster, startWorker } from '../../runtime/actors/opened-actors.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { peersNamed } from '../../runtime/node/storage/released-peers.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { sourceWithCards } from './released-source.ts';

const directory = newDirectory((end) => afterAll(() => end()));
let released: { openActors: typeof openActors; connect: typeof connect };

beforeAll(async () => {
  const exported = ['actors', 'client'].map((name) => `export * from './runtime/entry-points/${name}.ts';`);
  writeFileSync(join(directory, 'library.ts'), exported.join('\n'));
  released = await import(await buildReleasedProgram(sourceWithCards, directory, 'library.ts'));
});

/** Opens the three nodes of an archive, and a client of the release. */
async function openArchive(file: string) {
  const [unpacked, ids] = [newDirectory(), ['a', 'b', 'c']];
  const archive = fileURLToPath(new URL(`../../runtime/node/storage/${file}`, import.meta.url));
  execFileSync('tar', ['-xzf', archive, '-C', unpacked, './nodes', './expected.json']);
  const shop = defineMachine({ name: 'shop', state: { stock: map<number>() }, commands: {} });
  const common = { clusterToken: 'released', peers: await peersNamed(ids), machines: [shop, actorStore] };
  const open = async (id: string, options = {}) => {
    const node = await openNode({ id, dataDir: join(unpacked, 'nodes', id), ...common, ...options });
    onTestFinished(() => node.stop());
    return node;
  };
  const listen = `127.0.0.1:${await freePortRun(1)}`;
  const [node] = await Promise.all([open('a', { clients: { listen } }), open('b'), open('c')]);
  const client = released.connect({ endpoints: [listen] });
  onTestFinished(() => client.close({ timeoutMs: 0 }));
  const { chart } = JSON.parse(readFileSync(join(unpacked, 'expected.json'), 'utf8')).nodes;
  return { node, client, chart };
}

/** In Unix time. The timers and leases of all archives have ended by then. */
const DUE_MS = Date.UTC(2027, 0, 5);

const archives = ['format-8.tgz', 'format-9.tgz', 'format-10.tgz'];

it.each(archives)('the actors of %s go on beside a released worker', async (file) => {
  const { now } = Date;
  const aheadMs = Math.max(0, DUE_MS - now());
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + aheadMs);
  onTestFinished(() => clock.mockRestore());
  const { node, client, chart } = await openArchive(file);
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

describe('with a child machine,', () => {
  function newChart(id = 'trial') {
    const seen = { notes: 0, mailers: [] as AnyActorRef[] };
    const on = { remind: { actions: ['note', 'mail', 'note', 'mail', 'note'] }, end: 'over' };
    const trial = createMachine(
      { initial: 'free', states: { free: { on, after: { [DAY_MS]: 'over' } }, over: { type: 'final' } } },
      { actions: { note: () => seen.notes++, mail: async ({ self }) => seen.mailers.push(self) } },
    );
    const reply = { actions: sendTo(({ event }) => Object(event).to, { type: 'end' }) };
    const invoke = { id, src: 'trial', onDone: 'paying', onError: {} };
    const states = { trying: { invoke, on: { remind: { actions: forwardTo(id) }, reply } }, paying: {} };
    const config = { id: 'plan', initial: 'trying', states };
    return { seen, plan: createMachine(config as never, { actors: { trial } }) as AnyStateMachine };
  }

  it('both releases give the same steps the same keys, and repeat no action', async () => {
    const origin = await startCluster();
    await openActors(origin, newChart().plan).start('a');
    const { record } = await openMachine(origin, actorStore).queries.load('plan/a');
    const effectsOf = async (openSender: typeof openActors, openWorker: typeof openActors) => {
      const [cluster, { seen, plan }] = [await startCluster(), newChart()];
      const empty = { dueMs: Date.now() + DAY_MS, delayMs: DAY_MS, messages: [], added: [], removed: [] };
      await openMachine(cluster, actorStore).commands.commit([
        { address: 'plan/a', ...record, ...empty } as never,
      ]);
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
  });

  it.each(['timer', 'reply'])(
    'a %s arrives after a step of the release and a change of the id',
    async (kind) => {
      const [cluster, { seen, plan }] = [await startCluster(), newChart()];
      const plans = openActors(cluster, plan);
      const { worker } = startWorker(plans);
      await Promise.all([plans.start('a'), plans.send('a', { type: 'remind' })]);
      await expect.poll(() => seen.mailers.length).toBe(2);
      await worker.close();

      await released.openActors(cluster, plan).send('a', { type: 'look' });
      const deployed = openActors(cluster, newChart('renamed').plan);
      if (kind === 'timer') await cluster.advance(2 * DAY_MS);
      else await deployed.send('a', { type: 'look' });
      const event = kind === 'timer' ? { type: 'look' } : { type: 'reply', to: seen.mailers[0] };

      expect((await deployed.send('a', event)).value).toBe('paying');
    },
  );
});
