/**
 * A log of cluster version 4 has the calls of `actorStore`, and checksums of what they wrote. In
 * logged-calls.tgz, 0.5.0 has sent four events at that version, and has resumed, claimed and released tasks.
 */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { setup } from 'xstate';
import { actorStore, openActors } from '../../../runtime/entry-points/actors.ts';
import { openNode } from '../../../runtime/node/open/open-node.ts';
import { freePeers } from '../../../tools/bench/with-servers.ts';
import { repository } from '../../../tools/build/repository.ts';
import { newDirectory } from '../../setup/new-directory.ts';

it('the logged calls of actors replay with the same writes, and their actions then run in order', async () => {
  const dataDir = newDirectory();
  execFileSync('tar', ['-xzf', join(repository, 'test/runtime/actors/logged-calls.tgz'), '-C', dataDir]);
  const mailed: number[] = [];
  const order = setup({ actions: { mail: async ({ event }) => void mailed.push(event.n) } }).createMachine({
    id: 'order',
    on: { paid: { actions: 'mail' } },
  });

  const node = await openNode({
    id: 'a',
    dataDir,
    clusterToken: 'released',
    peers: await freePeers(['a']),
    machineVersion: 2,
    machines: [actorStore],
    stateMachine: { apply: (command) => command, query: (query) => query, onVersion: () => undefined },
  });
  onTestFinished(() => node.close());
  const orders = openActors(node, order);
  await orders.send('x', { type: 'paid', n: 5 });
  const worker = orders.work();
  onTestFinished(() => worker.close());

  await expect.poll(() => mailed).toEqual([1, 2, 3, 4, 5]);
});
