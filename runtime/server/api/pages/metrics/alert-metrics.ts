/** The metrics that etcd's alerts for Prometheus use, under etcd's names. */

import { counter, histogramSamples, type Metric, metric } from '../../../../node/metrics/metric-text.ts';
import { diskMetrics, diskSpaceMetrics } from '../../../../node/metrics/node-metrics.ts';
import { openFiles } from '../../../../node/system/open-files.ts';
import type { EtcdBackend } from '../../etcd/etcd-backend.ts';
import type { ServerCounters } from './server-counters.ts';
import { storeMetrics } from './store-metrics.ts';

export async function alertMetrics(node: EtcdBackend, counters: ServerCounters): Promise<readonly Metric[]> {
  counters.observeLeader();
  return [
    counter(
      'etcd_server_leader_changes_seen_total',
      'Leader changes seen by this server.',
      counters.leaderChanges,
    ),
    counter(
      'etcd_server_proposals_failed_total',
      'Writes that were refused, or whose outcome is unknown.',
      counters.failedProposals,
    ),
    ...(await storeMetrics(node)),
    ...callMetrics(counters),
    ...peerMetrics(counters),
    ...trafficMetrics(node, counters),
    counter('etcd_server_health_success', 'Successful requests for /health.', counters.healthSuccesses),
    counter('etcd_server_health_failures', 'Failed requests for /health.', counters.healthFailures),
    counter(
      'raftchart_clients_at_limit_total',
      'New clients that were refused, or replaced an idle one, because too many were connected.',
      counters.clientsAtLimit,
    ),
    ...fileMetrics(),
    ...(await diskSpaceMetrics(node.dataDir)),
    diskMetrics(),
  ];
}

function callMetrics({ calls }: ServerCounters): readonly Metric[] {
  const methods = [...calls.methods];
  return [
    {
      name: 'grpc_server_started_total',
      help: 'Started gRPC calls.',
      type: 'counter',
      samples: methods.map(({ labels, started }) => [labels, started] as const),
    },
    {
      name: 'grpc_server_handled_total',
      help: 'Completed gRPC calls, by status code.',
      type: 'counter',
      samples: methods.flatMap(({ labels, handled }) =>
        [...handled].map(([code, count]) => [{ grpc_code: code, ...labels }, count] as const),
      ),
    },
    {
      name: 'grpc_server_handling_seconds',
      help: 'Latency of gRPC calls.',
      type: 'histogram',
      samples: methods.flatMap(({ labels, seconds }) => histogramSamples(seconds, labels)),
    },
  ];
}

function peerMetrics({ probes }: ServerCounters): readonly Metric[] {
  const peers = [...probes.peers()].map(([id, peer]) => ({ labels: { To: id.toString(16) }, ...peer }));
  return [
    {
      name: 'etcd_network_peer_round_trip_time_seconds',
      help: 'Round-trip time to each peer, probed every 4 seconds.',
      type: 'histogram',
      samples: peers.flatMap(({ labels, seconds }) => histogramSamples(seconds, labels)),
    },
    {
      name: 'etcd_network_peer_sent_failures_total',
      help: 'Round-trip probes that did not reach the peer.',
      type: 'counter',
      samples: peers.map(({ labels, failures }) => [labels, failures] as const),
    },
  ];
}

/** Counts all bytes of the connections, including protocol overhead. */
function trafficMetrics(node: EtcdBackend, { clients }: ServerCounters): readonly Metric[] {
  const { memberId, members } = node.status();
  const peers = members.flatMap(({ id }) => {
    const traffic = id === memberId ? undefined : node.trafficWith(id);
    return traffic === undefined ? [] : [{ id: id.toString(16), traffic }];
  });
  return [
    counter(
      'etcd_network_client_grpc_received_bytes_total',
      'Bytes received from gRPC clients.',
      clients.receivedBytes,
    ),
    counter('etcd_network_client_grpc_sent_bytes_total', 'Bytes sent to gRPC clients.', clients.sentBytes),
    {
      name: 'etcd_network_peer_received_bytes_total',
      help: 'Bytes received from each peer.',
      type: 'counter',
      samples: peers.map(({ id, traffic }) => [{ From: id }, traffic.receivedBytes] as const),
    },
    {
      name: 'etcd_network_peer_sent_bytes_total',
      help: 'Bytes sent to each peer.',
      type: 'counter',
      samples: peers.map(({ id, traffic }) => [{ To: id }, traffic.sentBytes] as const),
    },
  ];
}

function fileMetrics(): readonly Metric[] {
  const { open, limit } = openFiles();
  return [
    ...(open === undefined ? [] : [metric('process_open_fds', 'Open file descriptors.', open)]),
    ...(Number.isFinite(limit) ? [metric('process_max_fds', 'Limit on open file descriptors.', limit)] : []),
  ];
}
