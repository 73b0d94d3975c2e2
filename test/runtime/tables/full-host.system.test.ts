/** The logs of a host's replicas count against its quota. */

import { expect, it } from 'vitest';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import { VirtualHosts } from '../groups/virtual-hosts.ts';

it('a full host with many small shards accepts writes once its rows are deleted', async () => {
  const quota = { bytes: 2 ** 20, indexBytes: Number.POSITIVE_INFINITY };
  const hosts = new VirtualHosts(['h1', 'h2', 'h3'], { quota });
  const table = await hosts.table<number>('orders', { splitBy: 'hash' });
  const { space } = await HostTables.of(hosts.host('h1'));
  const keys: string[] = [];
  while (!space.isFull('h1')) {
    const batch = Array.from({ length: 100 }, (_, at) => `key ${keys.length + at}`);
    keys.push(...batch);
    await hosts.settle(Promise.allSettled(batch.map((key) => table.set(key, 1))));
  }

  await hosts.settle(Promise.all(keys.map((key) => table.delete(key))));
  await hosts.pass(10_000);

  await expect(hosts.settle(table.set('pear', 1))).resolves.toBeUndefined();
});
