/** Sends lease queries to the leader, which is either this server or a peer. */
import { decodeLeaseTimes, encodePeerQuery, type LeaseQuery } from '../../peers/peer-queries.ts';
import type { BackendClient } from '../backend-client.ts';
import type { ServedLeases } from '../etcd-backend.ts';
import { etcdError } from '../etcd-errors.ts';
import { pause } from '../pause.ts';

/** Retry interval and timeout while waiting for a leader. The timeout is etcd's. */
const RETRY_MS = 50;
const WAIT_MS = 7000;

/**
 * Returns one number per lease: the TTL in seconds for a renewal, or else the remaining time in milliseconds.
 * See {@link ServedLeases}. Rejects with a ConnectError.
 */
export async function queryLeaseLeader(
  backend: BackendClient,
  query: LeaseQuery,
  signal?: AbortSignal,
): Promise<readonly number[]> {
  for (const deadlineMs = performance.now() + WAIT_MS; performance.now() < deadlineMs; ) {
    const times = await queryOnce(backend, query);
    if (times !== undefined) return times;
    await pause(RETRY_MS, signal);
  }
  throw etcdError(backend.status().leaderId === null ? 'noLeader' : 'timeout');
}

async function queryOnce(backend: BackendClient, query: LeaseQuery): Promise<readonly number[] | undefined> {
  const { leaderId, memberId } = backend.status();
  if (leaderId === memberId) return leaseTimes(backend.requireLeases(), query);
  const result = await backend.askLeader(encodePeerQuery(query)).catch(() => undefined);
  return result === undefined ? undefined : decodeLeaseTimes(result);
}

/** Runs the query on the leader. Returns undefined if this server is not the leader or ReadIndex fails. */
export async function leaseTimes(
  leases: ServedLeases | undefined,
  query: LeaseQuery,
): Promise<readonly number[] | undefined> {
  try {
    if (query.ask === 'renewLeases') return await leases?.renew(query.ids);
    const remainingMs = await leases?.remainingMs(query.id);
    return remainingMs === undefined ? undefined : [remainingMs];
  } catch {
    // The leader has no quorum at the moment. The query is safe to retry.
    return undefined;
  }
}
