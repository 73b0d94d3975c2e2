/** Asks the leader about the time of leases: this server, or another one at its peer port. */
import { decodeLeaseTimes, encodePeerQuery, type LeaseQuery } from '../../peers/peer-queries.ts';
import type { BackendClient } from '../backend-client.ts';
import type { ServedLeases } from '../etcd-backend.ts';
import { etcdError } from '../etcd-errors.ts';
import { pause } from '../pause.ts';

/** How often to look for a leader, and for how long. The timeout is etcd's. */
const RETRY_MS = 50;
const WAIT_MS = 7000;

/** Resolves with one number for each lease, as {@link ServedLeases}. Rejects with a ConnectError. */
export async function askLeaderAboutLeases(
  backend: BackendClient,
  query: LeaseQuery,
  signal?: AbortSignal,
): Promise<readonly number[]> {
  for (const deadlineMs = performance.now() + WAIT_MS; performance.now() < deadlineMs; ) {
    const times = await askOnce(backend, query);
    if (times !== undefined) return times;
    await pause(RETRY_MS, signal);
  }
  throw etcdError(backend.status().leaderId === null ? 'noLeader' : 'timeout');
}

async function askOnce(backend: BackendClient, query: LeaseQuery): Promise<readonly number[] | undefined> {
  const { leaderId, memberId } = backend.status();
  if (leaderId === memberId) return leaseTimes(backend.requireLeases(), query);
  const answer = await backend.askLeader(encodePeerQuery(query)).catch(() => undefined);
  return answer === undefined ? undefined : decodeLeaseTimes(answer);
}

/** Answers on the leader. Resolves with undefined if this server does not lead, or cannot confirm it. */
export async function leaseTimes(
  leases: ServedLeases | undefined,
  query: LeaseQuery,
): Promise<readonly number[] | undefined> {
  try {
    if (query.ask === 'renewLeases') return await leases?.renew(query.ids);
    const remainingMs = await leases?.remainingMs(query.id);
    return remainingMs === undefined ? undefined : [remainingMs];
  } catch {
    // The leader has no majority at the moment. A repeated query does no harm.
    return undefined;
  }
}
