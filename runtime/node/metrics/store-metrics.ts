/** The metrics of a node's store, and of the typed machines in it. */

import type { CallCount } from '../../member/call-counts.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import { histogramSamples, type Labels, type Metric, metric } from './metric-text.ts';

/** As in etcd and the API server, the size is the one that the quota limits, so the same alert works. */
export function storeMetrics(node: RaftNode): readonly Metric[] {
  const { storeBytes, quotaBytes } = node.storeUsage;
  const quota = metric('etcd_server_quota_backend_bytes', 'The size quota of the store.', quotaBytes);
  return [
    metric('etcd_mvcc_db_total_size_in_bytes', 'The live data in the store.', storeBytes),
    ...(Number.isFinite(quotaBytes) ? [quota] : []),
    metric('raftchart_store_full', 'Whether the store refuses writes that add data.', node.isStoreFull),
    ...callMetrics(node.callCounts.all),
  ];
}

function callMetrics(counts: readonly CallCount[]): readonly Metric[] {
  return [
    {
      name: 'raftchart_machine_calls_total',
      help: 'The typed calls that this member has received, and answered with a result or a refusal.',
      type: 'counter',
      samples: counts.map((count) => [labelsOf(count), count.latency.count]),
    },
    {
      name: 'raftchart_machine_refusals_total',
      help: 'The typed calls that this member has answered with a refusal.',
      type: 'counter',
      samples: counts.map((count) => [labelsOf(count), count.refusals]),
    },
    {
      name: 'raftchart_machine_call_duration_seconds',
      help: 'The time from the arrival of a typed call at this member to its response.',
      type: 'histogram',
      samples: counts.flatMap((count) => histogramSamples(count.latency, labelsOf(count))),
    },
  ];
}

function labelsOf({ handler: { machine, kind, fullName } }: CallCount): Labels {
  return { machine, kind, name: fullName.slice(machine.length + 1) };
}
