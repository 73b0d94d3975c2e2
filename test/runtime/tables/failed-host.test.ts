/** A host that has failed, for example because its disk is an older copy, must not take part in any group. */

import { expect, it, vi } from 'vitest';
import { HostRemovedError } from '../../../runtime/tables/host-record.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { VirtualHosts } from '../groups/virtual-hosts.ts';

it('a failed host stops the groups that were still opening, and those that are opened later', async () => {
  const hosts = new VirtualHosts(['h1']);
  const host = hosts.host('h1');
  const onFailure = vi.fn();
  const opening = host.openGroup('earlier', { onFailure });

  host.stopWith(new HostRemovedError('h1'));
  const nodes = await hosts.settle(Promise.all([opening, host.openGroup('later', { onFailure })]));
  await hosts.pass(10);

  expect(nodes.map(({ isStopped }) => isStopped)).toEqual([true, true]);
  expect(onFailure).toHaveBeenCalledTimes(2);
  await expect(hosts.settle(openTable(host, 'orders', { splitBy: 'range' }))).rejects.toThrow('was removed');
});
