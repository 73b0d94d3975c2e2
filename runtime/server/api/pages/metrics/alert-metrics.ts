/** The metrics that etcd's alerts for Prometheus use, under etcd's names. */

import { counter, histogramSamples, type Metric, metric } from '../../../../node/metrics/metric-text.ts';
import { diskMetrics, diskSpaceMetrics } from '../../../../node/metrics/node-metrics.ts';
import type { EtcdBackend } from '../../etcd/etcd-backend.ts';
import { openFiles } from '../../http/connections/open-files.ts';
import type { ServerCounters } from './server-counters.ts';
import { storeMetrics } from './store-metrics.ts';

export async function alertMetrics(node: EtcdBackend, counters: ServerCounters): Promise<readonly Metric[]> {
  counters.lookForLeader();
  return [
    counter(
      'etcd_server_leader_changes_seen_total',
      'Leaders that this server has heard of, one after the other.',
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
      help: 'Calls of gRPC that have begun.',
      type: 'counter',
      samples: methods.map(({ labels, started }) => [labels, started] as const),
    },
    {
      name: 'grpc_server_handled_total',
      help: 'Calls of gRPC that have ended, by their status.',
      type: 'counter',
      samples: methods.flatMap(({ labels, handled }) =>
        [...handled].map(([code, count]) => [{ grpc_code: code, ...labels }, count] as const),
      ),
    },
    {
      name: 'grpc_server_handling_seconds',
      help: 'From the beginning of a call to its end.',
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
      help: 'To each other member and back, every 4 seconds.',
      type: 'histogram',
      samples: peers.flatMap(({ labels, seconds }) => histogramSamples(seconds, labels)),
    },
    {
      name: 'etcd_network_peer_sent_failures_total',
      help: 'Of these measurements, those that did not reach the member.',
      type: 'counter',
      samples: peers.map(({ labels, failures }) => [labels, failures] as const),
    },
  ];
}

/** The bytes of whole connections, as TCP delivers them. */
function trafficMetrics(node: EtcdBackend, { clients }: ServerCounters): readonly Metric[] {
  const { memberId, members } = node.status();
  const peers = members.flatMap(({ id }) => {
    const traffic = id === memberId ? undefined : node.trafficWith?.(id);
    return traffic === undefined ? [] : [{ id: id.toString(16), traffic }];
  });
  return [
    counter('etcd_network_client_grpc_received_bytes_total', 'From gRPC clients.', clients.receivedBytes),
    counter('etcd_network_client_grpc_sent_bytes_total', 'To gRPC clients.', clients.sentBytes),
    {
      name: 'etcd_network_peer_received_bytes_total',
      help: 'Bytes from each other member.',
      type: 'counter',
      samples: peers.map(({ id, traffic }) => [{ From: id }, traffic.receivedBytes] as const),
    },
    {
      name: 'etcd_network_peer_sent_bytes_total',
      help: 'Bytes to each other member.',
      type: 'counter',
      samples: peers.map(({ id, traffic }) => [{ To: id }, traffic.sentBytes] as const),
    },
  ];
}

function fileMetrics(): readonly Metric[] {
  const { open, limit } = openFiles();
  return [
    ...(open === undefined ? [] : [metric('process_open_fds', 'Files that this process has open.', open)]),
    ...(Number.isFinite(limit) ? [metric('process_max_fds', 'Files that it may have open.', limit)] : []),
  ];
}
