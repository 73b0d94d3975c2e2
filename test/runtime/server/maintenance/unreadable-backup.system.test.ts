/** A backup or a restore whose snapshot fails its read-back leaves no file, and replaces none. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { expect, it } from 'vitest';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { backUp } from '../../../../runtime/node/backup/back-up.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { Maintenance } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { restoreDirectory } from '../../../../runtime/server/snapshot-files/restored-directory.ts';
import { saveDirectory } from '../../../../runtime/server/snapshot-files/saved-directory.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { omitKeysFromSnapshots } from '../../store/damaged-snapshots.ts';
import { put } from '../../store/kv-driver.ts';
import { base64, post, serve } from '../api/served.ts';

const REASON = /failed verification: it has 0 keys.* may succeed\.$/;

async function prepare() {
  const work = newDirectory();
  const peers = { n1: `127.0.0.1:${await freePortRun(1)}` };
  const options = { id: 'n1', dataDir: join(work, 'n1'), clusterToken: 'backups', peers };
  return { work, file: join(work, 'backup'), options };
}

it('snapshot save and snapshot restore fail', async () => {
  const { work, file, options } = await prepare();
  await using node = await openNode({ ...options, stateMachine: new KeyValueMachine() });
  await node.propose(encodeRequest(put('a')));
  await node.stop();
  await saveDirectory(options.dataDir, file);
  const earlier = readFileSync(file);
  const source = { path: file, skipsHashCheck: false, skippedRevisions: 0 };
  const target = { dataDir: join(work, 'new'), name: 'n1', members: new Map([['n1', 'n1:1']]), token: 'new' };
  omitKeysFromSnapshots();

  await expect(saveDirectory(options.dataDir, file)).rejects.toThrow(REASON);
  await expect(restoreDirectory({ ...source, ...target })).rejects.toThrow(REASON);

  expect([readdirSync(work).sort(), readFileSync(file)]).toEqual([['backup', 'n1'], earlier]);
});

it('backUp fails', async () => {
  const { work, file, options } = await prepare();
  await using node = await openNode(options);
  await openMap(node, 'settings').set('a', 1);
  await backUp(node, file);
  const earlier = readFileSync(file);
  omitKeysFromSnapshots();

  await expect(backUp(node, file)).rejects.toThrow(REASON);

  expect([readdirSync(work).sort(), readFileSync(file)]).toEqual([['backup', 'n1'], earlier]);
});

it('gRPC and the gateway tell the client why its snapshot has failed', async () => {
  const { url } = await serve();
  await post(`${url}/v3/kv/put`, { key: base64('a') });
  omitKeysFromSnapshots();

  const blobs = createClient(Maintenance, createGrpcTransport({ baseUrl: url })).snapshot({});

  await expect(blobs[Symbol.asyncIterator]().next()).rejects.toThrow(REASON);
  expect(await post(`${url}/v3/maintenance/snapshot`, {})).toEqual([
    400,
    expect.stringContaining('failed verification'),
  ]);
});
