/** Sends lease queries to the leader, which is either this server or a peer. */
import { defined, rethrowIfBroken } from '../../../../base/assert.ts';
import { decodeLeaseTimes, encodePeerQuery, type LeaseQuery } from '../../peers/peer-queries.ts';
import { type BackendClient, unlessAborted } from '../backend-client.ts';
import type { EtcdBackend, ServedLeases } from '../etcd-backend.ts';
import { etcdError } from '../etcd-errors.ts';
import { pause } from '../pause.ts';
import { LeaseBatches } from './lease-batches.ts';

/** Retry interval and timeout while no leader can respond. The timeout is etcd's. */
const RETRY_MS = 50;
const WAIT_MS = 7000;

const leaseLeaders = new WeakMap<EtcdBackend, LeaseLeader>();

/** All client ports of a server share its batches, and so its connections to the leader. */
export function leaseLeaderOf(backend: BackendClient): LeaseLeader {
  const leader = leaseLeaders.get(backend.node) ?? new LeaseLeader(backend);
  leaseLeaders.set(backend.node, leader);
  return leader;
}

/** Returns the remaining time of the lease in milliseconds. Rejects with a ConnectError. */
export async function queryLeaseLeader(
  backend: BackendClient,
  { id }: { readonly ask: 'remainingTime'; readonly id: bigint },
  signal?: AbortSignal,
): Promise<readonly number[]> {
  return [await unlessAborted(leaseLeaderOf(backend).remainingTimes.add(id), signal)];
}

/** See {@link ServedLeases}. Each kind of query has its own batches, so a renewal waits for no other kind. */
class LeaseLeader {
  readonly renewals = new LeaseBatches((ids) => this.#query({ ask: 'renewLeases', ids }));
  readonly remainingTimes = new LeaseBatches((ids) =>
    this.#query({ ask: 'remainingTime', id: defined(ids[0]), moreIds: ids.slice(1) }),
  );
  readonly #backend: BackendClient;
  /** Aborts at the next change of the leader. */
  #leaderChange = new AbortController();

  constructor(backend: BackendClient) {
    this.#backend = backend;
    void this.#followLeaders();
  }

  async #followLeaders(): Promise<void> {
    for await (const _ of this.#backend.node.leaders()) {
      this.#leaderChange.abort();
      this.#leaderChange = new AbortController();
    }
  }

  async #query(query: LeaseQuery): Promise<readonly number[]> {
    for (const deadlineMs = performance.now() + WAIT_MS; performance.now() < deadlineMs; ) {
      // Taken before the attempt, so that there is no pause if a new leader is what has ended it.
      const { signal } = this.#leaderChange;
      const times = await queryOnce(this.#backend, query);
      if (times !== undefined) return times;
      // A new leader aborts the pause.
      await pause(RETRY_MS, signal).catch(() => undefined);
    }
    throw etcdError(this.#backend.status().leaderId === null ? 'noLeader' : 'timeout');
  }
}

async function queryOnce(backend: BackendClient, query: LeaseQuery): Promise<readonly number[] | undefined> {
  const { leaderId, memberId } = backend.status();
  if (leaderId === memberId) return leaseTimes(backend.node.leases, query);
  // This fails if the leader is unknown or unreachable. The caller retries.
  const result = await backend.askLeader(encodePeerQuery(query)).catch(() => undefined);
  return result === undefined ? undefined : decodeLeaseTimes(result);
}

/** Runs the query on the leader. Returns undefined if this server is not the leader or ReadIndex fails. */
export async function leaseTimes(
  leases: ServedLeases,
  query: LeaseQuery,
): Promise<readonly number[] | undefined> {
  try {
    if (query.ask === 'renewLeases') return await leases.renew(query.ids);
    const ids = [query.id, ...query.moreIds];
    const times = await Promise.all(ids.map((id) => leases.remainingMs(id)));
    return times.every((time) => time !== undefined) ? times : undefined;
  } catch (cause) {
    rethrowIfBroken(cause);
    // The leader has no quorum at the moment. The query is safe to retry.
    return undefined;
  }
}
