/** Unlike that of a node, the store of a host opens late, and gets its limits from the host. */

import { expect, it, onTestFinished } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { VirtualHosts } from './virtual-hosts.ts';

it('a host that was closed before it opened its store refuses calls', async () => {
  const host = new VirtualHosts(['h1']).host('h1');

  await host.close();

  for (const call of [openMap(host, 'prices').set('pear', 1), host.locks.request('a', () => {})])
    await expect(call).rejects.toMatchObject({ name: 'NodeStoppedError', outcome: 'refused' });
});

it.each(['host', 'group'])('the keys in the maps of a %s cannot overfill the heap', async (kind) => {
  const hosts = new VirtualHosts(['h1'], { quota: { bytes: Infinity, indexBytes: 10_000 } });
  const host = hosts.host('h1');
  onTestFinished(() => host.close());
  const map = openMap(kind === 'host' ? host : await hosts.settle(host.openGroup('shop')), 'prices');

  await hosts.settle(Promise.all(Array.from({ length: 100 }, (_, at) => map.set(`${at}`, 1))));

  await expect(hosts.settle(map.set('pear', 1))).rejects.toMatchObject({ name: 'StoreFullError' });
});
