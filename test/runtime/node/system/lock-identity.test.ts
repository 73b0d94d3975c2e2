/** Two servers start in the same empty directory at the same time. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { type OpenNodeOptions, openNode } from '../../../../runtime/node/open/open-node.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

it('a rejected server does not change the identity file of the other one', async () => {
  const dataDir = newDirectory();
  const optionsOf = (id: string): OpenNodeOptions => ({
    id,
    dataDir,
    clusterToken: 'one directory',
    peers: { [id]: '127.0.0.1:0' },
    stateMachine: { apply: () => new Uint8Array(0), query: () => new Uint8Array(0) },
  });
  let first: Promise<RaftNode> | undefined;

  const second = openNode({
    ...optionsOf('n2'),
    // It has found the directory empty, but has not locked it yet.
    wrapTransport: (transport) => {
      first = openNode(optionsOf('n1'));
      return transport;
    },
  });

  await expect(second).rejects.toMatchObject({ name: 'StorageLockedError' });
  await (await first)?.stop();
  expect(JSON.parse(readFileSync(join(dataDir, 'identity.json'), 'utf8'))).toEqual({
    id: 'n1',
    founders: ['n1'],
  });
  await (await openNode(optionsOf('n1'))).stop();
});
