/** The wait queue behind the Lock and Election services: each caller waits until its key is the oldest. */
import { randomInt } from 'node:crypto';
import { create } from '@bufbuild/protobuf';
import { Code } from '@connectrpc/connect';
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

type QueuedKey = Pick<FirstKey, 'createRevision' | 'joinRevision'>;

/**
 * What the calls of this server with one name and lease know about their key. Calls on other servers may use
 * it too, so the store arbitrates: a removal requires that the key is unchanged since `removableRevision`,
 * and a call succeeds only if it has made the latest write to the key, or writes it once more.
 */
interface SharedKey {
  readonly name: ByteString;
  readonly key: ByteString;
  /** Open calls, writes with an unknown outcome, and a removal in progress. */
  users: number;
  /** The latest write by this server at which no call can have held the lock; 0 if there is none. */
  removableRevision: number;
}

export class KeyQueue {
  readonly #backend: BackendClient;
  readonly #leases: LeaseService;
  readonly #watch: WatchService;
  readonly #awaitedTxns: EtcdBackend['awaitedTxns'];
  readonly #keys = new Map<ByteString, SharedKey>();
  readonly #onIdle: (() => void)[] = [];

  constructor(
    backend: BackendClient,
    leases: LeaseService,
    watch: WatchService,
    awaitedTxns: EtcdBackend['awaitedTxns'],
  ) {
    this.#awaitedTxns = awaitedTxns;
    this.#backend = backend;
    this.#leases = leases;
    this.#watch = watch;
  }

  /**
   * Enqueues a key for the caller and waits until it is at the head. Calls with the same lease share a key.
   * On failure, or as soon as `signal` aborts, rejects with a ConnectError and removes the key, unless
   * another call may hold the lock with it, or waits with it on this server.
   *
   * A key that is deleted while waiting is put again. If the lease has expired, that put fails the call.
   */
  untilFirst(caller: QueueCaller, call: Call): Promise<FirstKey> {
    const queued = caller.lease === 0n ? this.#withOwnLease(caller, call) : this.#untilFirst(caller, call);
    return unlessAborted(queued, call.signal);
  }

  /** Resolves when all calls have ended, and the keys of those that failed are removed. */
  async untilIdle(): Promise<void> {
    if (this.#keys.size > 0) await new Promise<void>((resolve) => this.#onIdle.push(resolve));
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

  async #untilFirst({ name, lease, value }: QueueCaller, call: Call): Promise<FirstKey> {
    const key = queueKey(name, lease);
    const shared = this.#keys.get(key) ?? { name, key, users: 0, removableRevision: 0 };
    this.#keys.set(key, shared);
    shared.users += 1;
    try {
      while (!call.signal.aborted) {
        const queued = await this.#join(shared, putWithLease(key, value, lease), call);
        const firstRevision = queued && (await this.#untilTurn(shared, queued, call));
        if (queued === undefined || firstRevision === undefined || call.signal.aborted) continue;
        shared.removableRevision = 0;
        return { ...queued, key, lease, firstRevision };
      }
      throw connectErrorOf(call.signal.reason);
    } finally {
      void this.#leave(shared);
    }
  }

  /**
   * Puts the caller's key into the queue, or reuses the key of an earlier call with the same lease. Returns
   * undefined if that earlier key was deleted meanwhile, or if the call was cancelled before it was reused.
   */
  async #join(shared: SharedKey, put: PutRequest, call: Call): Promise<QueuedKey | undefined> {
    const joined = await this.#write(shared, put, 0, call);
    if (joined.succeeded) return { createRevision: joined.revision, joinRevision: joined.revision };
    const createRevision = pairIn(joined, 0)?.createRevision;
    if (createRevision === undefined || call.signal.aborted) return undefined;
    // The earlier call may have failed, and be about to remove the key. This put makes that removal fail.
    const reused = await this.#write(shared, put, createRevision, call);
    return reused.succeeded ? { createRevision, joinRevision: reused.revision } : undefined;
  }

  /**
   * Puts the key if it was created at `createRevision`, or, with 0, if it does not exist. Ignores
   * cancellation, because a cancelled put could still commit. So could one that has timed out: then only its
   * result tells its key from that of a retry, which holds the lock.
   */
  async #write(shared: SharedKey, put: PutRequest, createRevision: number, call: Call): Promise<TxnResult> {
    const { name, key } = shared;
    const tag = randomInt(1, 2 ** 48);
    this.#awaitedTxns.set(tag, (result) => recordWrite(shared, result));
    const request = ifCreatedAt({ key, createRevision }, put, [range(onlyKey(key), { limit: tag })]);
    const success =
      createRevision === 0 ? [put] : [range(onlyKey(key)), lastInQueueBefore(name, createRevision), put];
    try {
      const result = await this.#txn({ ...request, success }, { client: call.client });
      recordWrite(shared, result);
      this.#awaitedTxns.delete(tag);
      return result;
    } catch (thrown) {
      const cleanUp = async () => {
        shared.users += 1;
        if (isTemporary(thrown)) {
          // No key has the revision -1. Once this later command is applied, so is the put, unless it is lost.
          await this.#remove(key, -1);
          // The leader may have responded before this server has applied either of them.
          await persistently(() => this.#backend.confirm());
        }
        this.#awaitedTxns.delete(tag);
        await this.#leave(shared);
      };
      void cleanUp();
      throw thrown;
    }
  }

  /** Returns the revision at which the key reached the head, or undefined if it was deleted. */
  async #untilTurn(shared: SharedKey, queued: QueuedKey, call: Call): Promise<number | undefined> {
    const { name, key } = shared;
    const { createRevision, joinRevision } = queued;
    const success = [range(onlyKey(key)), lastInQueueBefore(name, createRevision)];
    for (;;) {
      // Read our key and its predecessor atomically. If our lease expired while we waited, an empty queue
      // ahead of us must not be mistaken for holding the lock.
      const result = await this.#txn({ kind: 'txn', comparisons: [], success, failure: [] }, call);
      const [own, previous] = [pairIn(result, 0), pairIn(result, 1)];
      if (own?.createRevision !== createRevision) return undefined;
      if (previous === undefined)
        return own.modRevision === joinRevision ? result.revision : await this.#claim(shared, own, call);
      // Watch from the revision of that read, so that a deletion in between is not missed.
      await this.#untilDeleted([key, previous.key], result.revision, call);
    }
  }

  /**
   * Rewrites a key at the head that a later call with the same lease has written. That call may have failed,
   * and be about to remove the key. Returns like `#untilTurn`.
   */
  async #claim(shared: SharedKey, own: KeyValue, call: Call): Promise<number | undefined> {
    const put = putWithLease(own.key, own.value, own.lease);
    const { succeeded, revision } = await this.#write(shared, put, own.createRevision, call);
    return succeeded ? revision : undefined;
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
   * The last user removes the key. Another call may come and fail meanwhile, and leaves that to this loop.
   */
  async #leave(shared: SharedKey): Promise<void> {
    for (let revision = 0; shared.users === 1 && shared.removableRevision > revision; ) {
      revision = shared.removableRevision;
      await this.#remove(shared.key, revision);
    }
    shared.users -= 1;
    if (shared.users === 0) this.#keys.delete(shared.key);
    if (this.#keys.size === 0) for (const resolve of this.#onIdle.splice(0)) resolve();
  }

  /**
   * Deletes the key, unless it was written after `revision`. Uses the server's identity: the client's token
   * or permissions may be gone.
   */
  #remove(key: ByteString, revision: number): Promise<void> {
    const request = ifUnchanged(key, revision, deletion(key));
    return persistently(() => this.#txn(request, { client: this.#backend.itself }));
  }

  #txn(request: TxnRequest, sending: Sending): Promise<TxnResult> {
    return this.#backend.ask('txn', request, sending);
  }
}

/**
 * No call has held the lock with a key that is new, that is behind another key, or that was removable before
 * this write. Any other key may belong to a holder, and must stay.
 */
function recordWrite(shared: SharedKey, result: TxnResult): void {
  const [before, previous] = [pairIn(result, 0), pairIn(result, 1)];
  const isRemovable =
    before === undefined || previous !== undefined || before.modRevision === shared.removableRevision;
  if (result.succeeded && isRemovable)
    shared.removableRevision = Math.max(shared.removableRevision, result.revision);
}

/**
 * Retries through leader changes and a full disk, until this server stops, because a leftover key blocks the
 * queue for as long as the client renews its lease. Never rejects.
 */
async function persistently(attempt: () => Promise<unknown>): Promise<void> {
  for (;;) {
    try {
      await attempt();
      return;
    } catch (thrown) {
      if (!isTemporary(thrown) && connectErrorOf(thrown).code !== Code.ResourceExhausted) return;
    }
    await pause(RETRY_MS);
  }
}

/** The key-value pair returned by the range at `position` of a transaction, if any. */
function pairIn({ answers }: TxnResult, position: number): KeyValue | undefined {
  const result = answers[position];
  return result?.kind === 'range' ? result.kvs[0] : undefined;
}
