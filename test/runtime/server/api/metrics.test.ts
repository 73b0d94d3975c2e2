/** The Prometheus metrics endpoint. */

import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { describe, expect, it, onTestFinished, test } from 'vitest';
import { NoLeaderError } from '../../../../runtime/base/errors.ts';
import { diskSyncs, timedFileSystem } from '../../../../runtime/node/system/disk-syncs.ts';
import { nodeFileSystem } from '../../../../runtime/node/system/file-system.ts';
import { isWindows } from '../../../../runtime/node/system/windows.ts';
import { Lease } from '../../../../runtime/server/api/protocol/lease_pb.ts';
import { KV } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { busyFollower, memberOf, n1 } from './fake-node.ts';
import { post, serve } from './served.ts';

async function metricsAt(url: string) {
  const response = await fetch(`${url}/metrics`);
  const text = await response.text();
  return { response, lines: text.trimEnd().split('\n') };
}

test('the metrics of a leader describe its log and each follower', async () => {
  const { node, url } = await serve();
  node.followers = [busyFollower];

  const { response, lines } = await metricsAt(url);

  expect(response.status).toBe(200);
  expect(response.headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
  const samples = lines.filter((line) => !line.startsWith('#'));
  expect(
    samples.slice(
      0,
      samples.findIndex((line) => line.startsWith('etcd_server_leader_changes')),
    ),
  ).toEqual([
    'etcd_server_has_leader 1',
    'etcd_server_is_leader 1',
    'etcd_server_is_learner 0',
    'etcd_server_proposals_committed_total 7',
    'etcd_server_proposals_applied_total 6',
    'etcd_server_proposals_pending 4',
    expect.stringMatching(/^etcd_server_version\{server_version="3\.\d+\.\d+"\} 1$/),
    expect.stringMatching(/^etcd_cluster_version\{cluster_version="3\.\d+"\} 1$/),
    `etcd_server_id{server_id="${n1.toString(16)}"} 1`,
    expect.stringMatching(/^raftchart_build_info\{version="\d+\.\d+\.\d+.*"\} 1$/),
    'raftchart_cluster_version 1',
    'raftchart_supported_version{bound="first"} 1',
    'raftchart_supported_version{bound="last"} 4',
    'raftchart_role{role="leader",state="leader.supported.heartbeat"} 1',
    'raftchart_current_term 2',
    'raftchart_first_log_index 3',
    'raftchart_last_log_index 9',
    'raftchart_durable_index 8',
    'raftchart_snapshot_index 2',
    'raftchart_uncommitted_bytes 120',
    'raftchart_peer_reachable{member="2"} 1',
    'raftchart_follower_progress{member="2",progress="replicate.free"} 1',
    'raftchart_follower_next_index{member="2"} 10',
    'raftchart_follower_match_index{member="2"} 8',
    'raftchart_follower_in_flight_messages{member="2"} 1',
    'raftchart_follower_in_flight_bytes{member="2"} 33',
    'raftchart_follower_caught_up{member="2"} 1',
    expect.stringMatching(/^process_resident_memory_bytes \d{7,}$/),
    expect.stringMatching(/^process_cpu_seconds_total [\d.]+$/),
    expect.stringMatching(/^process_start_time_seconds 1\d{9}(\.\d+)?$/),
  ]);
});

test('the metrics use the Prometheus text format, with HELP and TYPE first', async () => {
  const { url } = await serve();

  const { lines } = await metricsAt(url);

  const samples = lines.filter((line) => !line.startsWith('#') && !/_(bucket|sum|count)[{ ]/.test(line));
  const names = samples.map((line) => line.split(/[{ ]/)[0]);
  for (const name of new Set(names)) {
    const first = lines.findIndex((line) => line.split(/[{ ]/)[0] === name);
    expect(lines.slice(first - 2, first)).toEqual([
      expect.stringMatching(`^# HELP ${name} [A-Z].*\\.$`),
      expect.stringMatching(`^# TYPE ${name} (gauge|counter)$`),
    ]);
  }
});

test('the metrics of a learner without a leader show both', async () => {
  const { node, url } = await serve();
  node.leaderId = null;
  node.members = [memberOf(n1, 'n1', { isLearner: true }), memberOf(2n, 'n2', { isReachable: false })];

  const { lines } = await metricsAt(url);

  expect(lines).toContain('etcd_server_has_leader 0');
  expect(lines).toContain('etcd_server_is_leader 0');
  expect(lines).toContain('etcd_server_is_learner 1');
  expect(lines).toContain('raftchart_peer_reachable{member="2"} 0');
  expect(lines.join()).not.toContain('raftchart_follower');
});

describe('the metrics for etcd’s alerts:', () => {
  it('leader changes are counted, even if the same leader returns', async () => {
    const { node, url } = await serve();
    const changes = async () =>
      numberIn((await metricsAt(url)).lines, 'etcd_server_leader_changes_seen_total');
    expect(await changes()).toBe(1);

    node.leaderId = null;
    expect(await changes()).toBe(1);
    node.leaderId = 2n;
    expect(await changes()).toBe(2);
  });

  it('failed writes, the size of the store, and open files', async () => {
    const { node, url } = await serve();
    await post(`${url}/v3/kv/put`, { key: 'YQ==', value: 'YQ==' });
    node.failure = new NoLeaderError('There is no leader.');
    await post(`${url}/v3/kv/put`, { key: 'YQ==' });
    const kv = createClient(KV, createGrpcTransport({ baseUrl: url }));
    await kv.put({ key: Buffer.from('a'), value: Buffer.from('a') }).catch(() => undefined);

    const { lines } = await metricsAt(url);

    expect(numberIn(lines, 'etcd_server_proposals_failed_total')).toBe(2);
    expect(numberIn(lines, 'etcd_mvcc_db_total_size_in_use_in_bytes')).toBeGreaterThan(2);
    // Windows has no limit of descriptors to report.
    if (!isWindows())
      expect(numberIn(lines, 'process_open_fds')).toBeLessThan(numberIn(lines, 'process_max_fds'));
  });

  it('clients rejected at the connection limit', async () => {
    const { node, url } = await serve({ maxConnections: 0 });
    const client = connect(Number(new URL(url).port), '127.0.0.1');
    client.on('error', () => undefined).resume();
    await new Promise((resolve) => client.once('close', resolve));

    const { lines } = await metricsAt((await serve({ node })).url);

    expect(numberIn(lines, 'raftchart_clients_at_limit_total')).toBe(1);
  });

  it('gRPC streams, with their types', async () => {
    const { url } = await serve();
    const lease = createClient(Lease, createGrpcTransport({ baseUrl: url }));
    for await (const answer of lease.leaseKeepAlive(oneRequest())) expect(answer.TTL).toBe(0n);

    const labels = 'grpc_method="LeaseKeepAlive",grpc_service="etcdserverpb.Lease",grpc_type="bidi_stream"';
    await expect
      .poll(async () => (await metricsAt(url)).lines)
      .toContain(`grpc_server_handled_total{grpc_code="OK",${labels}} 1`);
  });

  it('gRPC calls by status, with their durations', async () => {
    const { url } = await serve();
    const kv = createClient(KV, createGrpcTransport({ baseUrl: url }));
    await kv.range({ key: Buffer.from('a') });
    await kv.range({ key: Buffer.from('a') });
    await expect(kv.range({})).rejects.toThrow('key is not provided');

    const labels = 'grpc_method="Range",grpc_service="etcdserverpb.KV",grpc_type="unary"';
    await expect
      .poll(async () => (await metricsAt(url)).lines)
      .toContain(`grpc_server_handling_seconds_count{${labels}} 3`);
    const { lines } = await metricsAt(url);

    expect(lines).toContain(`grpc_server_handled_total{grpc_code="OK",${labels}} 2`);
    expect(lines).toContain(`grpc_server_handled_total{grpc_code="InvalidArgument",${labels}} 1`);
    expect(lines).toContain(`grpc_server_handling_seconds_bucket{${labels},le="+Inf"} 3`);
  });

  it('JSON gateway calls, like gRPC calls', async () => {
    const { url } = await serve();
    const range = (body: object) =>
      fetch(`${url}/v3/kv/range`, { method: 'POST', body: JSON.stringify(body) }).then(
        ({ status }) => status,
      );
    expect([await range({ key: 'YQ==' }), await range({})]).toEqual([200, 400]);

    const labels = 'grpc_method="Range",grpc_service="etcdserverpb.KV",grpc_type="unary"';
    const { lines } = await metricsAt(url);

    expect(lines).toContain(`grpc_server_handled_total{grpc_code="OK",${labels}} 1`);
    expect(lines).toContain(`grpc_server_handled_total{grpc_code="InvalidArgument",${labels}} 1`);
    expect(lines).toContain(`grpc_server_started_total{${labels}} 2`);
  });

  it('disk sync latency', async () => {
    const { url } = await serve();
    const path = join(mkdtempSync(join(tmpdir(), 'raftchart-syncs-')), 'file');
    onTestFinished(() => rmSync(dirname(path), { recursive: true }));
    const before = diskSyncs.count;
    const files = timedFileSystem(nodeFileSystem);

    const file = files.open(path, 'create');
    files.flushSync(file);
    await files.flush(file);
    files.close(file);

    const { lines } = await metricsAt(url);
    expect(numberIn(lines, 'etcd_disk_wal_fsync_duration_seconds_count')).toBe(before + 2);
  });

  it('round-trip times to the other members, and failures', async () => {
    const { node, url } = await serve();
    const other = await serve();
    const closed = await serve();
    await closed.server.close(0);
    const member = (id: bigint, peerUrl: string) => memberOf(id, `n${id}`, { peerUrls: [peerUrl] });
    node.members = [memberOf(n1, 'n1'), member(2n, other.url), member(3n, closed.url)];
    const lines = async () => (await metricsAt(url)).lines;

    await expect.poll(lines).toContain('etcd_network_peer_round_trip_time_seconds_count{To="2"} 1');
    await expect.poll(lines).toContain('etcd_network_peer_sent_failures_total{To="3"} 1');
    expect(await lines()).toContain('etcd_network_peer_sent_failures_total{To="2"} 0');
  });
});

function numberIn(lines: readonly string[], name: string): number {
  return Number(lines.find((line) => line.startsWith(`${name} `))?.split(' ')[1]);
}

async function* oneRequest() {
  yield { ID: 7n };
}
