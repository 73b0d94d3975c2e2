/** Clusters of `NodeCluster` that are stopped after the test. */

import { onTestFinished } from 'vitest';
import { NodeCluster } from './node-cluster.ts';

type Options = ConstructorParameters<typeof NodeCluster>;

export async function startedCluster(...options: Options): Promise<NodeCluster> {
  const cluster = new NodeCluster(...options);
  onTestFinished(() => cluster.stop());
  await cluster.start();
  return cluster;
}

/** A cluster that n1 leads. */
export async function electedCluster(...options: Options): Promise<NodeCluster> {
  const cluster = await startedCluster(...options);
  await cluster.elect('n1');
  return cluster;
}
