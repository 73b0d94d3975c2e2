/** The data directories of the first releases, with formats 3 and 4, open without loss and take writes. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { Journal, proposeOnce, readText } from '../../../product/server/opened-nodes.ts';
import { whenPossible } from '../../groups/opened-hosts.ts';
import { openMembers, unpack } from './released-data.ts';
import { peersNamed } from './released-peers.ts';
import { ALL_KEYS, expectServersToContinue } from './released-servers.ts';

/** Keys with all their fields, as the JSON gateway returned them. */
interface Keys {
  readonly revision: string;
  readonly kvs: readonly unknown[];
}

interface Expected extends Keys {
  readonly token: string;
  readonly clusterId: string;
  readonly atRevision: Keys;
  readonly members: readonly { readonly clientURLs: readonly string[] }[];
  /** Format 3 has neither a lease nor an application's node. */
  readonly leases?: readonly unknown[];
  readonly library: {
    readonly commands: readonly string[];
    readonly map: Readonly<Record<string, unknown>>;
    readonly lockToken: number;
  };
}

it.each([3, 4])(
  'three servers of format %i have their keys, revisions, members and leases, and keep a new key',
  async (format) => {
    const folders = { n1: 'n1', n2: 'n2', n3: 'n3' };
    const { directory, expected } = unpack<Expected>(format, Object.values(folders));
    const { token: clusterToken, kvs, atRevision } = expected;
    // A running server announces its client URLs, so they are not data.
    const members = expected.members.map(({ clientURLs, ...stored }) => stored);

    await expectServersToContinue({
      directory,
      folders,
      clusterToken,
      kvs,
      async expectRest(call) {
        const earlier = await call('kv/range', { ...ALL_KEYS, revision: atRevision.revision });
        expect(earlier.kvs).toEqual(atRevision.kvs);
        expect(earlier.header).toMatchObject({ cluster_id: expected.clusterId, revision: expected.revision });
        expect((await call('cluster/member/list', {})).members).toMatchObject(members);
        expect((await call('lease/leases', {})).leases).toEqual(expected.leases);
      },
    });
  },
);

it('an application’s node has its commands, map and fencing tokens, and keeps new writes', async () => {
  const { directory, expected } = unpack<Expected>(4, ['library']);
  const { commands, map, lockToken } = expected.library;
  const peers = await peersNamed(['a']);
  const where = { dataDir: join(directory, 'library'), clusterToken: expected.token, peers };
  const contentOf = async (node: RaftNode) => ({
    commands: (await readText(node)).split(' '),
    map: Object.fromEntries(await whenPossible(() => openMap(node, 'released').entries())),
  });
  const tokenOf = (node: RaftNode) =>
    whenPossible(() => node.locks.request('released', ({ token }) => token));

  const { members, restart } = await openMembers(['a'], (id) =>
    openNode({ id, ...where, stateMachine: new Journal() }),
  );

  const [node] = members;
  expect(await contentOf(node)).toEqual({ commands, map });
  const token = await tokenOf(node);
  expect(token).toBeGreaterThan(lockToken);
  await proposeOnce(node, 'new');
  await whenPossible(() => openMap(node, 'released').set('new', 1));
  const [restarted] = await restart();
  expect(await contentOf(restarted)).toEqual({ commands: [...commands, 'new'], map: { ...map, new: 1 } });
  expect(await tokenOf(restarted)).toBeGreaterThan(token);
});
