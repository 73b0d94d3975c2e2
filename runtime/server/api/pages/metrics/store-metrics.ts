/** Metrics of the store and the corruption check. */

import { type Metric, metric } from '../../../../node/metrics/metric-text.ts';
import { range } from '../../../../store/build-requests.ts';
import { byteString } from '../../../../store/byte-string.ts';
import { encodeRequest } from '../../../../store/request-encoding.ts';
import { decodeResult } from '../../../../store/result-encoding.ts';
import { corruptMembers } from '../../../backend/corrupt-members.ts';
import type { EtcdBackend } from '../../etcd/etcd-backend.ts';
import { reportedBytes } from '../../etcd/etcd-version.ts';

const first = byteString(Buffer.alloc(1));
const COUNT_KEYS = encodeRequest(range({ key: first, rangeEnd: first }, { countOnly: true }));

/** Omits size and key count until the log has been replayed after a restart. */
export async function storeMetrics(node: EtcdBackend): Promise<readonly Metric[]> {
  const { hasRecovered } = node.status();
  return [
    ...(hasRecovered ? await contentMetrics(node) : []),
    ...(await comparisonMetrics(node)),
    ...quotaMetrics(node),
    metric('etcd_debugging_mvcc_watcher_total', 'Open watchers.', node.watchers.count),
  ];
}

async function contentMetrics(node: EtcdBackend): Promise<readonly Metric[]> {
  const size = decodeResult(await node.readLocal(encodeRequest({ kind: 'size' })));
  const keys = decodeResult(await node.readLocal(COUNT_KEYS));
  if (size?.kind !== 'size' || keys?.kind !== 'range') return [];
  return [
    metric('etcd_mvcc_db_total_size_in_bytes', 'Memory allocated by the store.', reportedBytes(size.bytes)),
    metric('etcd_mvcc_db_total_size_in_use_in_bytes', 'Store memory in use.', reportedBytes(size.bytesInUse)),
    metric('etcd_debugging_mvcc_keys_total', 'Existing keys.', keys.count),
  ];
}

async function comparisonMetrics(node: EtcdBackend): Promise<readonly Metric[]> {
  const raised = await corruptMembers(node);
  const members = new Set([...node.status().members.map(({ id }) => id), ...raised]);
  return [
    {
      name: 'raftchart_corrupt_member',
      help: 'Whether the member has a CORRUPT alarm. Member 0 means that no majority agrees.',
      samples: [...members].map((member) => [{ member: member.toString(16) }, raised.includes(member)]),
    },
    metric(
      'raftchart_compared_revision',
      'The last revision at which this leader found the same data on other servers.',
      node.comparison?.comparedRevision ?? 0,
    ),
  ];
}

function quotaMetrics({ space }: EtcdBackend): readonly Metric[] {
  if (space === undefined) return [];
  return [metric('etcd_server_quota_backend_bytes', 'The size quota of the store.', space.quotaBytes)];
}
