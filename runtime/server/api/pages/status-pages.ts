/** `/health` and `/version`, for load balancers, probes and clients. */

import { messageOf } from '../../../base/value-kinds.ts';
import { isSuspect } from '../../backend/corrupt-members.ts';
import { healthRead } from '../../backend/health-read.ts';
import { hasNoSpace } from '../etcd/background/space-alarm.ts';
import type { EtcdBackend } from '../etcd/etcd-backend.ts';
import { ETCD_CLUSTER_VERSION, ETCD_VERSION } from '../etcd/etcd-version.ts';
import type { CallResponse } from '../http/call.ts';
import { sendJson } from '../http/gateway/json-gateway.ts';
import { countersOf } from './metrics/server-counters.ts';

/** Clients such as Patroni parse each part as a number, so there is no suffix. */
const VERSION = { etcdserver: ETCD_VERSION, etcdcluster: ETCD_CLUSTER_VERSION } as const;

export function serveVersion(response: CallResponse): void {
  sendJson(response, 200, VERSION);
}

/**
 * A server is healthy if a linearizable read succeeds within 7 seconds; `?serializable=true` skips that read.
 * A NOSPACE alarm makes every server unhealthy, unless `?exclude=NOSPACE` is given. A CORRUPT alarm affects
 * only the server that it names.
 */
export async function serveHealth(node: EtcdBackend, url: string, response: CallResponse): Promise<void> {
  const reason = await unhealthyReason(node, new URLSearchParams(url.split('?')[1]));
  const isHealthy = reason === '';
  if (isHealthy) countersOf(node).healthSuccesses += 1;
  else countersOf(node).healthFailures += 1;
  sendJson(response, isHealthy ? 200 : 503, { health: String(isHealthy), reason });
}

async function unhealthyReason(node: EtcdBackend, query: URLSearchParams): Promise<string> {
  try {
    const excluded = query.getAll('exclude');
    if (!excluded.includes('NOSPACE') && (await hasNoSpace(node))) return 'ALARM NOSPACE';
    if (!excluded.includes('CORRUPT') && (await isSuspect(node))) return 'ALARM CORRUPT';
    const { leaderId } = node.status();
    if (query.get('serializable') === 'true') return '';
    if (leaderId === null) return 'RAFT NO LEADER';
    await healthRead(node);
    return '';
  } catch (thrown) {
    return `RANGE ERROR:${messageOf(thrown)}`;
  }
}
