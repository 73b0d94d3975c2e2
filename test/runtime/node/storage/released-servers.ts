/** Opens the released data of `raftchart serve` in this process, and checks it through the JSON gateway. */

import { join } from 'node:path';
import { expect } from 'vitest';
import { baseVersion, openNode } from '../../../../runtime/node/open/open-node.ts';
import { ApiServer } from '../../../../runtime/server/api/api-server.ts';
import { raftBackend } from '../../../../runtime/server/raft-backend.ts';
import { BASE_STORE_VERSION, STORE_VERSION } from '../../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { whenAvailable } from '../../../product/server/eventually.ts';
import { base64 } from '../../server/api/served.ts';
import { openMembers } from './released-data.ts';
import { peersNamed } from './released-peers.ts';

export const ALL_KEYS = { key: base64('\0'), range_end: base64('\0') };

/** Sends a request, as the user if there is one. Rejects with the server's error. */
type Call = (path: string, body: object, user?: User) => Promise<Readonly<Record<string, unknown>>>;

interface User {
  readonly name: string;
  readonly password: string;
}

interface ReleasedServers {
  readonly directory: string;
  /** The folder of each server in `directory`, by its name. */
  readonly folders: Readonly<Record<string, string>>;
  readonly clusterToken: string;
  /** All keys, with all their fields. */
  readonly kvs: readonly unknown[];
  /** Needed if authentication is enabled. */
  readonly root?: User;
  /** Checks the rest of the data on one server, before the write. */
  readonly expectRest?: (call: Call) => Promise<void>;
}

/** Every server has all keys, and has them and a new one after a restart at the raised store version. */
export async function expectServersToContinue(released: ReleasedServers): Promise<void> {
  const { folders, kvs, root, expectRest } = released;
  const peers = await peersNamed(Object.keys(folders));
  // It sorts after all released keys.
  const added = { key: base64('~new'), value: base64('write') };

  const { members, restart } = await openMembers(Object.keys(peers), (id) => openServer(id, peers, released));

  for (const { call } of members) {
    expect((await call('kv/range', ALL_KEYS, root)).kvs).toEqual(kvs);
    await expectRest?.(call);
  }
  await expect.poll(() => members[0].node.status().machineVersion).toBeGreaterThanOrEqual(BASE_STORE_VERSION);
  await members[0].call('kv/put', added, root);
  for (const { call } of await restart())
    expect((await call('kv/range', ALL_KEYS, root)).kvs).toEqual([...kvs, expect.objectContaining(added)]);
}

async function openServer(id: string, peers: Record<string, string>, released: ReleasedServers) {
  const { directory, folders, clusterToken } = released;
  const stateMachine = new KeyValueMachine();
  const versions = { machineVersion: STORE_VERSION, [baseVersion]: BASE_STORE_VERSION };
  const dataDir = join(directory, folders[id] ?? id);
  const node = await openNode({ id, dataDir, clusterToken, peers, stateMachine, ...versions });
  const backend = raftBackend(node, stateMachine, clusterToken);
  const server = await ApiServer.start({ node: backend, host: '127.0.0.1', port: 0, onFailure: () => {} });
  const call: Call = (path, body, user) =>
    whenAvailable(async () => {
      const headers = user ? { authorization: `${(await call('auth/authenticate', user)).token}` } : {};
      const request = { method: 'POST', body: JSON.stringify(body), headers };
      const response = await fetch(`http://${server.address}/v3/${path}`, request);
      if (!response.ok) throw new Error(await response.text());
      return (await response.json()) as Record<string, unknown>;
    });
  return { node, call, close: () => server.close(0).then(() => node.stop()) };
}
