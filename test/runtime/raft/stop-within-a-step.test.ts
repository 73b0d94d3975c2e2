/** A failure stops the server at once, but the step of the core that met it runs to its end. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import { NodeCluster } from './node-cluster.ts';

it('a leader that cannot read its snapshot stops, and no timer of that step fires later', async () => {
  const cluster = new NodeCluster(3, { compactionLimits: { maxEntries: 5, keptEntries: 0 } });
  onTestFinished(() => cluster.stop());
  await cluster.start();
  await cluster.elect('n1');
  cluster.isolate('n3');
  await cluster.proposeMany(20);
  await cluster.pass(100);
  vi.spyOn(defined(cluster.storages.get('n1')), 'readSnapshot').mockImplementation(() => {
    throw new Error('EIO');
  });

  cluster.isLost = () => false;
  await cluster.pass(5000);

  expect(cluster.failures.map(({ message }) => message)).toEqual([expect.stringContaining('EIO')]);
});
