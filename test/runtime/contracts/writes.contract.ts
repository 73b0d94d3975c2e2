/** Locks and `close` wait for every kind of write, on every access path. See docs/library/maps.md. */

import { expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { Actors, openActors } from '../../../runtime/actors/actors.ts';
import { openMachine } from '../../../runtime/calls/machines/open-machine.ts';
import { openMap, SharedMap } from '../../../runtime/calls/maps/shared-map.ts';
import { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { openTable as openRemoteTable, type RaftClient } from '../../../runtime/node/clients/raft-client.ts';
import { HostedNode } from '../../../runtime/node/thread/main-node.ts';
import { ClientSession, openSession } from '../../../runtime/raft/sessions/client-session.ts';
import { encodeSessionCommand } from '../../../runtime/raft/sessions/envelope.ts';
import { openTable, Table } from '../../../runtime/tables/table.ts';
import { TableData } from '../../../runtime/tables/table-data.ts';
import { eventually, HUNG_MS } from '../../product/server/eventually.ts';
import { inventory } from '../member/machines/inventory.ts';
import { type AccessPath, Deployment, endOf, isNode } from './access-paths.ts';

/** More than a window has in flight, and than an actor takes in one commit. */
const CALLS = 300;
/** Each stop of an actor has a commit of its own, so a few already wait for one another. */
const STOPS = 20;
const chart = createMachine({ id: 'idle', on: { poke: {} } });
const payload = Uint8Array.of(1);

type Write = (key: string) => Promise<unknown>;
/** Resolves with undefined if the access path has no such write. */
type Prepare = (deployment: Deployment) => Promise<Write | undefined>;

const using =
  <Target>(open: (deployment: Deployment) => Promise<Target | undefined> | Target | undefined) =>
  (write: (target: Target, key: string) => Promise<unknown>): Prepare =>
  async (deployment) => {
    const target = await open(deployment);
    return target && ((key) => write(target, key));
  };

const onMap = using(({ process }) => openMap<number>(process, 'map'));
const onMachine = using(({ process }) => openMachine(process, inventory));
const onNode = using((deployment) => (deployment.hasNode ? deployment.node('n1') : undefined));
const onSession = using((deployment) =>
  deployment.hasNode ? openSession(deployment.node('n1')) : undefined,
);
const onActors = using(async ({ process }) => {
  const actors = openActors(process, chart);
  await actors.start('one');
  return actors;
});
const onTable = using(async ({ process, other }): Promise<TableData<number> | undefined> => {
  if (!(other instanceof RaftHost)) return undefined;
  const layout = { splitBy: 'hash', keepTogether: ':' } as const;
  await openTable(other, 'table', layout);
  return process instanceof RaftHost
    ? await openTable(process, 'table', layout)
    : await openRemoteTable(process as RaftClient, 'table');
});

/** By class and method. */
const WRITES: Record<string, Prepare> = {
  'SharedMap.set': onMap((map, key) => map.set(key, 1)),
  'SharedMap.delete': onMap((map, key) => map.delete(key)),
  'SharedMap.compareAndSet': onMap((map, key) => map.compareAndSet(key, undefined, 1)),
  'SharedMap.update': onMap((map, key) => map.update(key, (count = 0) => count + 1)),
  'a typed command': onMachine(({ commands }, sku) => commands.restock({ sku })),
  'Actors.start': onActors((actors, key) => actors.start(key)),
  'Actors.send': onActors((actors) => actors.send('one', { type: 'poke' })),
  'Actors.stop': onActors((actors) => actors.stop('one')),
  'Actors.resume': onActors((actors) => actors.resume('one')),
  'Actors.skip': onActors((actors) => actors.skip('one')),
  'TableData.set': onTable((table, key) => table.set(key, 1)),
  'TableData.delete': onTable((table, key) => table.delete(key)),
  'TableData.compareAndSet': onTable((table, key) => table.compareAndSet(key, undefined, 1)),
  'TableData.changeAll': onTable((table, key) =>
    table.changeAll(['a', 'b'].map((end) => ({ key: `${key}:${end}`, value: 1 }))),
  ),
  // A node in a thread has the same public methods as any other.
  'HostedNode.propose': onNode((node) => node.propose(encodeSessionCommand({ kind: 'plain', payload }))),
  'ClientSession.propose': onSession((session) => session.propose(payload)),
  'ClientSession.prepare': onSession((session) => session.prepare(payload).send()),
};

/** The methods that change no data of the application, or are not public. */
const OTHER_METHODS = new Map<{ name: string; prototype: object }, string>([
  [SharedMap, 'get entries watch'],
  [Actors, 'getSnapshot watch waitFor list work problems metrics'],
  [TableData, 'get entries access shardKeyOf'],
  [Table, 'host parts configure split merge move'],
  [
    HostedNode,
    'start read readLocal reconfigure transferLeadership whileLeading leaders status isReady isReachable ' +
      'trigger metricsInThread backUpInThread stop close',
  ],
  [
    ClientSession,
    'close proposeMarkingRetries tracked begin end sendWithRetries throwUnlessUnknown acknowledgedBy envelope',
  ],
]);

export function describeWriteTable(): void {
  it('the table of writes has every method that is not known to write nothing', () => {
    const methods = [...OTHER_METHODS].flatMap(([{ name, prototype }, others]) =>
      Object.getOwnPropertyNames(prototype)
        .filter((method) => method !== 'constructor' && !others.split(' ').includes(method))
        .map((method) => `${name}.${method}`),
    );

    expect(Object.keys(WRITES).toSorted()).toEqual([...methods, 'a typed command'].toSorted());
  });
}

function burst(write: Write, prefix: string, calls: number) {
  const ends: unknown[] = [];
  for (let number = 0; number < calls; number += 1)
    write(`${prefix}${number}`).then(
      () => ends.push('done'),
      (error) => ends.push(error),
    );
  return ends;
}

export function describeWrites(accessPath: AccessPath): void {
  const kinds = Object.keys(WRITES).filter((kind) => {
    if (kind.startsWith('Table')) return accessPath === 'host' || accessPath === 'client of hosts';
    return /^(HostedNode|ClientSession)/.test(kind) ? isNode(accessPath) : accessPath !== 'client of hosts';
  });

  it.each(kinds)('a lock and close wait for %s', async (kind) => {
    const deployment = await Deployment.open(accessPath, onTestFinished);
    const { process } = deployment;
    await eventually(
      'it works',
      async () => (await endOf(() => openMap(process, 'a').delete('a'))) === false,
    );
    const write = (await WRITES[kind]?.(deployment)) as Write;
    const calls = kind === 'Actors.stop' ? STOPS : CALLS;

    const locked = await process.locks.request('lock', () => burst(write, 'locked', calls));
    const beforeRelease = [...locked];
    const closed = burst(write, 'closed', calls);
    // Later writes do not hold up the close.
    const endless = endOf(async () => {
      for (let number = 0; ; number += 1) await write(`later${number}`);
    });
    await process.close({ timeoutMs: HUNG_MS });
    await eventually('all calls have ended', () => closed.length === calls);
    await endless;

    expect([beforeRelease, closed]).toEqual(Array(2).fill(Array(calls).fill('done')));
  });

  it('close waits for an asynchronous update, which may take the lock that it was made under', async () => {
    const { process } = await Deployment.open(accessPath, onTestFinished);
    const map = openMap<number>(process, 'map');
    await eventually('it works', async () => (await endOf(() => map.delete('a'))) === false);
    const updates: Promise<unknown>[] = [];
    const next = () => process.locks.request('lock', () => 1);

    await process.locks.request('lock', () => void updates.push(map.update('a', next)));
    await updates[0];
    updates.push(map.update('a', async (count = 0) => count + ((await map.get('a')) ?? 0)));
    await process.close({ timeoutMs: HUNG_MS });

    expect(await Promise.all(updates)).toEqual([1, 2]);
  });
}
