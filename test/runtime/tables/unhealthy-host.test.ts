/** A host that is connected but not ready is named by the status, and does not count towards a quorum. */

import { expect, it } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { removeHost, retireHost } from '../../../runtime/tables/host-operations.ts';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { VirtualHosts } from '../groups/virtual-hosts.ts';

const FOUNDERS = ['h1', 'h2', 'h3'];

async function withFullDiskOnH3() {
  const hosts = new VirtualHosts(FOUNDERS);
  const prices = openMap<number>(hosts.host('h1'), 'prices');
  await hosts.settle(prices.set('pear', 3));
  await hosts.pass(3000);
  hosts.setDiskFull('h3', true);
  await hosts.settle(prices.set('pear', 4).catch(() => undefined));
  await hosts.pass(5000);
  return { hosts, prices };
}

it('the status names a host whose disk is full, until it has space again', async () => {
  const { hosts } = await withFullDiskOnH3();
  const problems = async () => (await hosts.settle(tablesStatus(hosts.host('h1')))).problems;

  expect(await problems()).toEqual([expect.stringContaining('The disk of h3 is full.')]);
  hosts.setDiskFull('h3', false);
  await hosts.pass(5000);

  expect(await problems()).toEqual([]);
});

it('a host cannot retire if the quorum would then need a host whose disk is full', async () => {
  const { hosts } = await withFullDiskOnH3();

  await expect(hosts.settle(retireHost(hosts.host('h1'), 'h2'))).rejects.toThrow(
    'Cannot retire the host h2: it needs 2 other hosts that are healthy. The disk of h3 is full.',
  );
});

it('a retiring host keeps its vote while the quorum would need a host whose disk is full', async () => {
  const { hosts, prices } = await withFullDiskOnH3();
  const { directory } = await HostTables.of(hosts.host('h1'));

  // As if the disk had filled up just after retireHost had checked it.
  await hosts.settle(
    directory.changeHosts((all) =>
      all.map((host) => (host.name === 'h2' ? { ...host, state: 'retiring' } : host)),
    ),
  );
  await hosts.pass(10_000);

  expect(directory.node.status().configuration.voters).toEqual(FOUNDERS);
  await expect(hosts.settle(prices.set('pear', 5))).resolves.toBeUndefined();
});

it('a dead host is not removed while one of its shards needs a host whose disk is full', async () => {
  const hosts = new VirtualHosts([...FOUNDERS, 'h4', 'h5']);
  const table = await hosts.table<number>('orders', { splitBy: 'range' });
  const { tables } = await hosts.settle(tablesStatus(hosts.host('h1')));
  expect(tables[0]?.parts[0]?.hosts).toEqual(FOUNDERS);
  hosts.setDiskFull('h3', true);
  await hosts.settle(table.set('pear', 3));
  hosts.setLinks('h2', 'cut');
  await hosts.pass(5000);

  await expect(hosts.settle(removeHost(hosts.host('h1'), 'h2'))).rejects.toThrow(
    /"orders" has no healthy majority without it.*The disk of h3 is full/,
  );
});
