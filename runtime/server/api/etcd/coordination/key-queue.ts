/** The wait queue behind the Lock and Election services: each caller waits until its key is the oldest. */
import { randomInt } from 'node:crypto';
import { create } from '@bufbuild/protobuf';
import { deletion, ifUnchanged, onlyKey, range } from '../../../../store/build-requests.ts';
import type { ByteString } from '../../../../store/byte-string.ts';
import type { PutRequest, TxnRequest } from '../../../../store/requests.ts';
import type { KeyValue, TxnResult } from '../../../../store/results.ts';
import { LeaseGrantRequestSchema, LeaseRevokeRequestSchema } from '../../protocol/lease_pb.ts';
import { type BackendClient, type Call, type Sending, unlessAborted } from '../backend-client.ts';
import type { EtcdBackend } from '../etcd-backend.ts';
import { connectErrorOf, isTemporary } from '../etcd-errors.ts';
import { pause } from '../pause.ts';
import type { LeaseService } from '../services/lease-service.ts';
import type { WatchService } from '../watch/watch-service.ts';
import { ifCreatedAt, lastInQueueBefore, putWithLease, queueKey } from './queue-requests.ts';

/** TTL of the lease granted to a caller that does not supply a lease, as in etcd. */
const OWN_LEASE_SECONDS = 60n;
/** How long to wait before the next attempt to remove a key. */
const RETRY_MS = 500;

const NEVER_CANCELLED = new AbortController().signal;

export interface QueueCaller {
  readonly name: ByteString;
  /** If 0, a lease is granted for this call. */
  readonly lease: bigint;
  readonly value: Uint8Array;
}

export interface FirstKey {
  readonly key: ByteString;
  readonly lease: bigint;
  readonly createRevision: number;
  /** The revision of the store after the key was put. */
  readonly joinRevision: number;
  /** The revision at which the key was found at the head of the queue. */
  readonly firstRevision: number;
}

interface QueuedKey {
  readonly key: ByteString;
  readonly createRevision: number;
  readonly joinRevision: number;
  /** Whether this call created the key. If not, an earlier call may hold the lock with the same key. */
  readonly isNew: boolean;
}

export class KeyQueue {
  readonly #backend: BackendClient;
  readonly #leases: LeaseService;
  readonly #watch: WatchService;
  readonly #awaitedTxns: EtcdBackend['awaitedTxns'];

  constructor(
    backend: BackendClient,
    leases: LeaseService,
    watch: WatchService,
    awaitedTxns?: EtcdBackend['awaitedTxns'],
  ) {
    this.#awaitedTxns = awaitedTxns;
    this.#backend = backend;
    this.#leases = leases;
    this.#watch = watch;
  }

  /**
   * Enqueues a key for the caller and waits until it is at the head. Calls with the same lease share a key.
   * On failure, or as soon as `signal` aborts, rejects with a ConnectError and removes the key, unless an
   * earlier call holds the lock with it.
   *
   * A key that is deleted while waiting is put again. If the lease has expired, that put fails the call.
   */
  untilFirst(caller: QueueCaller, call: Call): Promise<FirstKey> {
    const queued = caller.lease === 0n ? this.#withOwnLease(caller, call) : this.#untilFirst(caller, call);
    return unlessAborted(queued, call.signal);
  }

  async #withOwnLease(caller: QueueCaller, call: Call): Promise<FirstKey> {
    const request = create(LeaseGrantRequestSchema, { TTL: OWN_LEASE_SECONDS });
    // The grant must not be cancelled: it could still commit, and without its id the lease could not be
    // revoked.
    const { ID } = await this.#leases.leaseGrant(request, { client: call.client, signal: NEVER_CANCELLED });
    try {
      return await this.#untilFirst({ ...caller, lease: ID }, call);
    } catch (thrown) {
      // If this fails, the lease expires anyway.
      const revocation = this.#leases.leaseRevoke(create(LeaseRevokeRequestSchema, { ID }), {
        client: this.#backend.itself,
        signal: NEVER_CANCELLED,
      });
      revocation.catch(() => undefined);
      throw thrown;
    }
  }

  async #untilFirst(caller: QueueCaller, call: Call): Promise<FirstKey> {
    for (;;) {
      if (call.signal.aborted) throw connectErrorOf(call.signal.reason);
      const queued = await this.#join(caller, call);
      const firstRevision = queued === undefined ? undefined : await this.#untilTurn(caller, queued, call);
      if (queued !== undefined && firstRevision !== undefined)
        return { ...queued, lease: caller.lease, firstRevision };
    }
  }

  /**
   * Puts the caller's key into the queue, or reuses the key of an earlier call with the same lease. Returns
   * undefined if that earlier key was deleted meanwhile, or if the call was cancelled before it was reused.
   */
  async #join({ name, lease, value }: QueueCaller, { client, signal }: Call): Promise<QueuedKey | undefined> {
    const key = queueKey(name, lease);
    const put = putWithLease(key, value, lease);
    const joined = await this.#create(put, client);
    const { revision, succeeded: isNew } = joined;
    if (isNew) return { key, createRevision: revision, joinRevision: revision, isNew };
    const createRevision = pairIn(joined, 0)?.createRevision;
    if (createRevision === undefined || signal.aborted) return undefined;
    // The earlier call may have failed, and be about to remove the key. This put makes that removal fail.
    const reused = await this.#txn(ifCreatedAt({ key, createRevision }, put), { client });
    return reused.succeeded ? { key, createRevision, joinRevision: reused.revision, isNew } : undefined;
  }

  /**
   * Creates the key unless it exists. Ignores cancellation, because a cancelled put could still commit. So
   * could one that has timed out: then only its result tells its key from that of a retry, which holds the
   * lock.
   */
  async #create(put: PutRequest, client: Call['client']): Promise<TxnResult> {
    const { key } = put;
    const tag = randomInt(1, 2 ** 48);
    let applied: TxnResult | undefined;
    this.#awaitedTxns?.set(tag, (result) => {
      applied = result;
    });
    const forget = () => this.#awaitedTxns?.delete(tag);
    const request = ifCreatedAt({ key, createRevision: 0 }, put, [range(onlyKey(key), { limit: tag })]);
    try {
      const result = await this.#txn(request, { client });
      forget();
      return result;
    } catch (thrown) {
      const cleanUp = async () => {
        // No key has the revision -1. Once this later command is applied, so is the put, unless it is lost.
        if (isTemporary(thrown)) await this.#remove({ key, joinRevision: -1 });
        forget();
        if (applied?.succeeded === true) await this.#remove({ key, joinRevision: applied.revision });
      };
      void cleanUp();
      throw thrown;
    }
  }

  /** Returns the revision at which the key reached the head, or undefined if it was deleted. */
  async #untilTurn({ name }: QueueCaller, queued: QueuedKey, call: Call): Promise<number | undefined> {
    const { key, createRevision } = queued;
    const { signal } = call;
    const success = [range(onlyKey(key)), lastInQueueBefore(name, createRevision)];
    let mustRemove = queued.isNew;
    try {
      for (;;) {
        // Read our key and its predecessor atomically. If our lease expired while we waited, an empty queue
        // ahead of us must not be mistaken for holding the lock.
        const result = await this.#txn({ kind: 'txn', comparisons: [], success, failure: [] }, call);
        if (pairIn(result, 0)?.createRevision !== createRevision) return undefined;
        if (signal.aborted) throw connectErrorOf(signal.reason);
        const previous = pairIn(result, 1);
        if (previous === undefined) return result.revision;
        mustRemove = true;
        // Watch from the revision of that read, so that a deletion in between is not missed.
        await this.#untilDeleted([key, previous.key], result.revision, call);
      }
    } catch (thrown) {
      if (mustRemove) void this.#remove(queued);
      throw thrown;
    }
  }

  /** Waits until one of the keys is deleted after `revision`, or that history is compacted. */
  async #untilDeleted(keys: readonly ByteString[], revision: number, call: Call): Promise<void> {
    const ranges = keys.map((key) => ({
      ...onlyKey(key),
      prevKv: false,
      withoutPuts: true,
      withoutDeletions: false,
    }));
    for await (const { events, isCanceled } of this.#watch.follow(ranges, revision + 1, call))
      if (isCanceled || events.length > 0) return;
  }

  /**
   * Deletes the key, unless another call has reused it. Retries until it succeeds or this server stops,
   * because a leftover key blocks the queue for as long as the client renews its lease. Uses the server's
   * identity: the client's token or permissions may be gone.
   */
  async #remove({ key, joinRevision }: Pick<QueuedKey, 'key' | 'joinRevision'>): Promise<void> {
    for (;;) {
      try {
        await this.#txn(ifUnchanged(key, joinRevision, deletion(key)), { client: this.#backend.itself });
        return;
      } catch (thrown) {
        if (!isTemporary(thrown)) return;
      }
      await pause(RETRY_MS);
    }
  }

  #txn(request: TxnRequest, sending: Sending): Promise<TxnResult> {
    return this.#backend.ask('txn', request, sending);
  }
}

/** The key-value pair returned by the range at `position` of a transaction, if any. */
function pairIn({ answers }: TxnResult, position: number): KeyValue | undefined {
  const result = answers[position];
  return result?.kind === 'range' ? result.kvs[0] : undefined;
}
