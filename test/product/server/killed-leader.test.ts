/**
 * Three real server processes, whose leader is killed under load. On a busy machine an election can happen at
 * any time, so any call may fail. Only acknowledged calls are counted, and the history is checked.
 */

import { expect, test } from 'vitest';
import { CheckedLoad } from './checked-load.ts';
import { ProcessCluster } from './process-cluster.ts';

test('a cluster survives `kill -9` of its leader, which restarts and catches up (§5.2, §5.3)', async () => {
  const cluster = await ProcessCluster.prepare();
  await cluster.start();
  const load = new CheckedLoad(cluster, cluster.names);
  await load.awaitPuts(50);

  const leader = await cluster.leader();
  const [exit] = await cluster.kill(leader);
  await load.awaitPuts(50);
  await load.stop();
  await cluster.start([leader]);

  expect(exit?.signal).toBe('SIGKILL');
  await load.expectIntactAt(cluster.names);
});
