/** A server that has restarted without a leader: its applied state may lack acknowledged writes. */

import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { beforeEach, describe, expect, it } from 'vitest';
import { KV, Maintenance } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { post, type Served, serve } from './served.ts';

let served: Served;
beforeEach(async () => {
  served = await serve();
  served.node.hasRecovered = false;
  served.node.leaderId = null;
});

const clientOf = <Service extends typeof KV | typeof Maintenance>(service: Service) =>
  createClient(service, createGrpcTransport({ baseUrl: served.url }));

describe('a server that has restarted without a leader', () => {
  it('rejects a snapshot request, and names the command that saves all of its data', async () => {
    const pieces = clientOf(Maintenance).snapshot({});

    // The Go client would retry forever on the code Unavailable.
    await expect(pieces[Symbol.asyncIterator]().next()).rejects.toMatchObject({
      code: 9,
      rawMessage: expect.stringMatching(/raftchart snapshot save FILE --data-dir.*--force-new-cluster/),
    });
  });

  it('rejects serializable reads and hashes, which could go back in time', async () => {
    const refused = { code: 14, rawMessage: 'etcdserver: no leader' };

    await expect(clientOf(KV).range({ key: Uint8Array.of(1), serializable: true })).rejects.toMatchObject(
      refused,
    );
    await expect(clientOf(Maintenance).hashKV({})).rejects.toMatchObject(refused);
    await expect(clientOf(Maintenance).hash({})).rejects.toMatchObject(refused);
  });

  it('reports its status, with the revision marked as unknown', async () => {
    const { header, errors, dbSize, dbSizeInUse } = await clientOf(Maintenance).status({});

    expect([header?.revision, dbSize, dbSizeInUse]).toEqual([1n, 1n, 1n]);
    const note = 'raftchart: this server has not applied its log since it started; its revision is unknown';
    expect(errors).toEqual(['etcdserver: no leader', note]);
  });

  it('serves probes and /metrics immediately, without the size of its store', async () => {
    const text = async (page: string) => await (await fetch(`${served.url}/${page}`)).text();

    expect(JSON.parse(await text('health'))).toEqual({ health: 'false', reason: 'RAFT NO LEADER' });
    expect(await text('livez')).toBe('ok\n');
    const metrics = await text('metrics');
    expect(metrics).toContain('etcd_server_has_leader 0');
    expect(metrics).not.toContain('etcd_mvcc_db_total_size_in_bytes');
  });
});

it('a server that has recovered sends snapshots without a leader', async () => {
  served.node.hasRecovered = true;
  served.node.leaderId = null;

  const [status] = await post(`${served.url}/v3/maintenance/snapshot`, {});

  expect(status).toBe(200);
});
