/** One server of a cluster restarts at another address, which only its own settings contain. */

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { NodeId } from '../../../../generated/vocabulary.ts';
import { partsOfNode } from '../../../../runtime/node/data-directory/member-parts.ts';
import { type OpenNodeOptions, openNode } from '../../../../runtime/node/open/open-node.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { Listener, n2 } from './messages.ts';
import { LOOPBACK } from './tcp-cluster.ts';

it('a server that has moved is found by servers that do not know its new address', async () => {
  const directory = newDirectory();
  const firstPort = await freePortRun(3);
  const at = (place: number) => `${LOOPBACK}:${firstPort + place}`;
  const open = async (id: string, peers: Record<string, string>, options: Partial<OpenNodeOptions> = {}) => {
    const node = await openNode({
      id,
      peers,
      dataDir: join(directory, id),
      clusterToken: 'moved node',
      stateMachine: { apply: () => new Uint8Array(0), query: () => new Uint8Array(0) },
      ...options,
    });
    onTestFinished(() => node.stop());
    return node;
  };
  const seen = new Listener();
  const first = await open(
    'n1',
    { n1: at(0), n2: at(1) },
    { onReachable: (peer, reachable) => seen.onReachable(peer as typeof n2, reachable) },
  );
  const second = await open('n2', { n1: at(0), n2: at(1) });
  await seen.sees(n2);
  await second.stop();
  await seen.sees(n2, false);

  await open('n2', { n1: at(0), n2: at(2) });

  await seen.sees(n2);
  expect(partsOfNode(first)?.transport.addressOf('n2' as NodeId)).toEqual({
    host: LOOPBACK,
    port: firstPort + 2,
  });
});
