/** Clients of hosts, with real sockets. Leaders can change at any time, so all calls are idempotent. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { forStore } from '../../../../runtime/calls/store-prefix.ts';
import { encode } from '../../../../runtime/calls/stored-values.ts';
import {
  openMachine,
  openMap,
  openTable,
  TableDroppedError,
} from '../../../../runtime/entry-points/client.ts';
import type { RaftHost } from '../../../../runtime/groups/raft-host.ts';
import { restoreTable } from '../../../../runtime/node/backup/restore-table.ts';
import { TableRelay } from '../../../../runtime/node/client-port/table-relay.ts';
import type { ClusterLink } from '../../../../runtime/node/clients/cluster-link.ts';
import { connectIn } from '../../../../runtime/node/clients/connect.ts';
import { RemoteTable } from '../../../../runtime/node/clients/remote-table.ts';
import { hostMetrics } from '../../../../runtime/node/metrics/host-metrics.ts';
import { encodeCommand } from '../../../../runtime/raft/sessions/envelope.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { deletion, onlyIf, put, range } from '../../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvCommand, Operation } from '../../../../runtime/store/requests.ts';
import { dropTable } from '../../../../runtime/tables/drop-table.ts';
import { retireHost } from '../../../../runtime/tables/host-operations.ts';
import { HostTables, SHARD_GROUP_PREFIX } from '../../../../runtime/tables/host-tables.ts';
import { isState, putState, rowKey, rowsOf } from '../../../../runtime/tables/shard-state.ts';
import { openTable as openHostTable } from '../../../../runtime/tables/table.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { OpenedHosts, whenPossible } from '../../groups/opened-hosts.ts';
import { quickEnvironment, skipIdleTime } from '../system/quick-environment.ts';
import { collect, counter } from './client-cluster.ts';
import { mutated } from './mutated-bytes.ts';

skipIdleTime();

const NAMES = ['h1', 'h2', 'h3'] as const;

async function hostsWithClient() {
  const hosts = await OpenedHosts.stopped({ machines: [counter] });
  const firstPort = await freePortRun(NAMES.length);
  const endpoints = NAMES.map((_, at) => `127.0.0.1:${firstPort + at}`);
  await Promise.all(
    NAMES.map((name, at) => hosts.start(name, undefined, { clients: { listen: endpoints[at] ?? '' } })),
  );
  const client = connectIn(quickEnvironment, { endpoints, requestTimeoutMs: HUNG_MS });
  onTestFinished(() => client.close());
  return { hosts, client };
}

it('a client cannot open a table whose restore has failed, and is told the next step', async () => {
  const { hosts, client } = await hostsWithClient();
  await hosts.table('other', { splitBy: 'range' });

  await expect(restoreTable(hosts.host('h1'), 'orders', ['no such file'])).rejects.toThrow('ENOENT');

  await expect(openTable(client, 'orders')).rejects.toThrow('call it again on a host');
});

it('a client uses a table while its shards are replaced and a host stops, until it is dropped', async () => {
  const { hosts, client } = await hostsWithClient();
  await expect(openTable(client, 'orders')).rejects.toThrow();
  const [, onHost] = await hosts.table<number>('orders', { splitBy: 'range', keepTogether: '/' });
  const orders = await whenPossible(() => openTable<number>(client, 'orders'));
  // More than one page, so that the scan takes a hold.
  const keys = Array.from({ length: 600 }, (_, at) => `${1000 + at}/order`);
  await whenPossible(() => Promise.all(keys.map((key) => orders.set(key, 1))));

  await whenPossible(() => onHost.split('1010/'));
  await whenPossible(() => orders.changeAll([{ key: '1300/order', expected: 1, value: 2 }]));
  await whenPossible(() => onHost.merge('1010/'));
  await hosts.stop('h1');
  await whenPossible(() => orders.delete('1599/order'));

  expect(await whenPossible(() => orders.get('1300/order'))).toBe(2);
  const scanned = await whenPossible(async () => {
    const { items, ended } = collect(orders.entries());
    return await ended.then(() => items);
  });
  expect(scanned.map(({ key }) => key)).toEqual(keys.slice(0, -1));
  await hosts.start('h1');
  await whenPossible(() => dropTable(hosts.host('h2'), 'orders'));
  await expect.poll(() => orders.get('1300/order').catch((error) => error)).toBeInstanceOf(TableDroppedError);
});

describe("a client's scan", () => {
  /** More than one page. */
  const keys = Array.from({ length: 600 }, (_, at) => `${1000 + at}`);

  async function tableOnH2() {
    const hosts = await OpenedHosts.open();
    const [table] = await hosts.table<number>('orders', { splitBy: 'range', copies: 1 });
    await whenPossible(() => table.move('1000', ['h2']));
    await whenPossible(() => Promise.all(keys.map((key) => table.set(key, 1))));
    return { hosts, table };
  }

  /** Reads the first entry through this host. */
  function startScan(host: RaftHost) {
    const served = new TableRelay(() => HostTables.of(host));
    const call: ClusterLink['call'] = (kind, bytes, id = 0) =>
      kind === 'table' ? served.record(bytes) : served.relay(kind, id, bytes);
    const remote = new RemoteTable('orders', { call, reachesLeader: true } as ClusterLink, host.clock);
    return whenPossible(async () => {
      const scan = (await remote.open<number>()).entries();
      await scan.next();
      return scan;
    });
  }

  it('keeps its revision when the shard is moved, through a host with or without a replica', async () => {
    const { hosts, table } = await tableOnH2();
    const [h1, h2] = [hosts.host('h1'), hosts.host('h2')];

    // After a timeout, a scan may rightly give up its revision. So all steps are repeated together.
    await whenPossible(async () => {
      await table.move('1000', ['h2']);
      await table.set('1599', 1);
      const scans = [await startScan(h1), await startScan(h2)];
      await table.move('1000', ['h3']);
      await (await HostTables.of(h2)).directory.refresh();
      await table.set('1599', 2);

      for (const scan of scans) {
        const { items, ended } = collect(scan);
        await ended;
        expect(items).toEqual(keys.slice(1).map((key) => ({ key, value: 1 })));
      }
    });
  });

  it('ends when the table is dropped, and does not keep its replica', async () => {
    const { hosts } = await tableOnH2();
    const h2 = hosts.host('h2');
    const scan = await startScan(h2);
    const [shard] = (await HostTables.of(h2)).record('orders')?.parts ?? [];

    await whenPossible(() => dropTable(h2, 'orders'));

    await expect.poll(() => h2.storedGroups).not.toContain(`${SHARD_GROUP_PREFIX}${shard?.id}`);
    await expect(collect(scan).ended).rejects.toBeInstanceOf(TableDroppedError);
  });
});

it('hosts and clients share locks, jobs, maps and machines, also after a host was replaced', async () => {
  const { hosts, client } = await hostsWithClient();
  await whenPossible(() => openMap<number>(client, 'tables').set('not a table', 1));
  const joined = await hosts.join('h1');

  await whenPossible(() => retireHost(hosts.host('h2'), 'h1'));
  await hosts.stop('h1');
  const votersOn = async () => (await joined.sharedNode()).status().committedConfiguration;
  await expect
    .poll(votersOn)
    .toMatchObject({ voters: expect.arrayContaining(['h2', 'h3', 'h4']), oldVoters: [] });
  await hosts.stop('h2');

  expect(await whenPossible(() => openMap(joined, 'tables').get('not a table'))).toBe(1);
  expect(await whenPossible(() => openMachine(client, counter).commands.add(0))).toBe(0);
  const tryLock = () => client.locks.request('billing', { ifAvailable: true }, (lock) => lock ?? 'taken');
  expect(await whenPossible(() => joined.whileLeading(tryLock, { name: 'billing' }))).toBe('taken');
  expect(await hostMetrics(hosts.host('h3'))).toMatch(/^raftchart_client_calls_total [1-9]/m);
});

it('a host relays only the commands of a table, and no mutation of them damages it', async () => {
  const host = await OpenedHosts.alone();
  const table = await openHostTable<number>(host, 'orders', { splitBy: 'range' });
  await table.split('m');
  const tables = await HostTables.of(host);
  const [{ id = 0 } = {}] = tables.record('orders')?.parts ?? [];
  const places = { start: '' as ByteString, end: 'm' as ByteString };
  const state = putState({ places, handover: 1 });
  const guarded = (operation: Operation) => onlyIf(isState({ bytes: state.value }), operation);
  const row = (key: string, value = encode(1)) => put(rowKey(key as ByteString), value);
  const bytesOf = (command: KvCommand) =>
    forStore(encodeCommand({ kind: 'plain', payload: encodeRequest(command) }));
  const served = new TableRelay(async () => tables);
  const relay = (command: KvCommand) => served.relay('command', id, bytesOf(command));

  await relay(guarded(row('a')));
  expect(await table.get('a')).toBe(1);
  for (const command of [
    row('b'),
    guarded(row('z')),
    guarded(row('b', Uint8Array.of(0))),
    guarded(row('b\xff')),
    guarded(state),
    guarded({ ...deletion(state.key), ...rowsOf(places) }),
    guarded(range(rowsOf(places))),
    { ...guarded(row('b')), failure: [row('z')] },
    deletion(state.key),
  ])
    await expect(relay(command)).rejects.toThrow('no lock, map, typed machine or table sends it');

  const random = new SeededRandom(1, 'shard commands');
  const corpus = [row('b'), deletion(row('c').key), { ...guarded(row('d')), comparisons: [] }]
    .map(guarded)
    .map(bytesOf);
  const mutations = Array.from({ length: 3000 }, () => mutated(random.pick(corpus), corpus, random));
  await Promise.allSettled(mutations.map((bytes) => served.relay('command', id, bytes)));
  await table.merge('m');
  const { items, ended } = collect(table.entries());
  await ended;
  expect(items.length).toBeGreaterThan(3);
  expect(items.filter(({ key }) => key >= 'm')).toEqual([]);
});

it('calls and scans of a table can be aborted, on a client and on a host', async () => {
  const { hosts, client } = await hostsWithClient();
  const [onHost] = await hosts.table<number>('orders', { splitBy: 'range' });
  const onClient = await whenPossible(() => openTable<number>(client, 'orders'));
  await whenPossible(() => Promise.all(['a', 'b'].map((key) => onHost.set(key, 1))));

  for (const orders of [onClient, onHost]) {
    const stop = new AbortController();
    const { signal } = stop;
    const scan = orders.entries({ signal });
    await scan.next();
    const calls = [
      orders.get('a', { signal }),
      orders.set('a', 2, { signal }),
      orders.delete('a', { signal }),
    ];
    const opening = openTable(client, 'orders', { signal });
    stop.abort();

    const ends = await Promise.allSettled([...calls, opening, scan.next()]);
    expect(ends).toMatchObject(ends.map(() => ({ reason: { name: 'AbortError', outcome: 'refused' } })));
    expect(await whenPossible(() => orders.get('a'))).toBe(1);
  }
});
