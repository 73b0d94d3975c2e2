/** The queues of the services Lock and Election: each caller waits until its key is the first one. */
import { create } from '@bufbuild/protobuf';
import type { KeyValue, TxnAnswer } from '../../../../store/answers.ts';
import { deletion, onlyKey, range } from '../../../../store/build-requests.ts';
import { type ByteString, compareBytes } from '../../../../store/byte-string.ts';
import type { TxnRequest } from '../../../../store/requests.ts';
import { LeaseGrantRequestSchema, LeaseRevokeRequestSchema } from '../../protocol/lease_pb.ts';
import { type BackendClient, type Call, type Sending, unlessAborted } from '../backend-client.ts';
import { connectErrorOf, isTemporary } from '../etcd-errors.ts';
import { pause } from '../pause.ts';
import type { LeaseService } from '../services/lease-service.ts';
import type { WatchService } from '../watch/watch-service.ts';
import { ifCreatedAt, lastInQueueBefore, putWithLease, queueKey } from './queue-requests.ts';

/** The time limit of the lease that a call without one gets, as in etcd. */
const OWN_LEASE_SECONDS = 60n;
/** How long to wait before the next attempt to remove a key. */
const RETRY_MS = 500;

const NEVER_CANCELLED = new AbortController().signal;

export interface QueueCaller {
  readonly name: ByteString;
  /** 0 if the caller has none: the call gets a lease of its own. */
  readonly lease: bigint;
  readonly value: Uint8Array;
}

export interface FirstKey {
  readonly key: ByteString;
  readonly lease: bigint;
  readonly createRevision: number;
  /** The revision of the store after the key was put. */
  readonly joinRevision: number;
  /** The revision at which the key was the first one. */
  readonly firstRevision: number;
}

interface QueuedKey {
  readonly key: ByteString;
  readonly createRevision: number;
  readonly joinRevision: number;
  /** Whether the key was put by this call. Otherwise an earlier call may hold the lock by the same key. */
  readonly isNew: boolean;
}

export class KeyQueue {
  readonly #backend: BackendClient;
  readonly #leases: LeaseService;
  readonly #watch: WatchService;

  constructor(backend: BackendClient, leases: LeaseService, watch: WatchService) {
    this.#backend = backend;
    this.#leases = leases;
    this.#watch = watch;
  }

  /**
   * Puts a key for the caller, and resolves when it is the first one. Calls with the same lease share a
   * key. Rejects with a ConnectError, also as soon as `signal` aborts. The key is then removed, unless an
   * earlier call holds the lock by it.
   *
   * If the key is deleted meanwhile, it is put again. So if the lease is lost, the error of that put ends the
   * call.
   */
  untilFirst(caller: QueueCaller, call: Call): Promise<FirstKey> {
    const queued = caller.lease === 0n ? this.#withOwnLease(caller, call) : this.#untilFirst(caller, call);
    return unlessAborted(queued, call.signal);
  }

  async #withOwnLease(caller: QueueCaller, call: Call): Promise<FirstKey> {
    const request = create(LeaseGrantRequestSchema, { TTL: OWN_LEASE_SECONDS });
    // Without the id, the lease of a cancelled call could not be revoked.
    const { ID } = await this.#leases.leaseGrant(request, { client: call.client, signal: NEVER_CANCELLED });
    try {
      return await this.#untilFirst({ ...caller, lease: ID }, call);
    } catch (thrown) {
      // If this fails, the lease ends by itself.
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
   * Does not end when the client cancels its call, because the key may then exist and must be removed.
   * Returns undefined if the key of an earlier call was deleted meanwhile.
   */
  async #join({ name, lease, value }: QueueCaller, { client }: Call): Promise<QueuedKey | undefined> {
    const key = queueKey(name, lease);
    const put = putWithLease(key, value, lease);
    const joined = await this.#txn(ifCreatedAt({ key, createRevision: 0 }, put, [range(onlyKey(key))]), {
      client,
    });
    const { revision: joinRevision, succeeded: isNew } = joined;
    if (isNew) return { key, createRevision: joinRevision, joinRevision, isNew };
    const known = pairIn(joined, 0);
    if (known === undefined) return undefined;
    const { createRevision } = known;
    const queued = { key, createRevision, joinRevision, isNew };
    if (compareBytes(known.value, value) === 0) return queued;
    return (await this.#txn(ifCreatedAt(queued, put), { client })).succeeded ? queued : undefined;
  }

  /** Resolves with the revision at which the key was the first one, or with undefined if it was deleted. */
  async #untilTurn({ name }: QueueCaller, queued: QueuedKey, call: Call): Promise<number | undefined> {
    const { key, createRevision } = queued;
    const { signal } = call;
    const success = [range(onlyKey(key)), lastInQueueBefore(name, createRevision)];
    let mustRemove = queued.isNew;
    try {
      for (;;) {
        const answer = await this.#txn({ kind: 'txn', comparisons: [], success, failure: [] }, call);
        if (pairIn(answer, 0)?.createRevision !== createRevision) return undefined;
        if (signal.aborted) throw connectErrorOf(signal.reason);
        const previous = pairIn(answer, 1);
        if (previous === undefined) return answer.revision;
        mustRemove = true;
        await this.#untilDeleted([key, previous.key], answer.revision, call);
      }
    } catch (thrown) {
      if (mustRemove) void this.#remove(queued);
      throw thrown;
    }
  }

  /** Resolves when one of the keys was deleted after the revision, or its history is compacted. */
  async #untilDeleted(keys: readonly ByteString[], revision: number, call: Call): Promise<void> {
    const ranges = keys.map((key) => ({
      ...onlyKey(key),
      ...{ prevKv: false, withoutPuts: true, withoutDeletions: false },
    }));
    for await (const { events, isCanceled } of this.#watch.follow(ranges, revision + 1, call))
      if (isCanceled || events.length > 0) return;
  }

  /**
   * Tries until it succeeds or this server stops: a client that keeps its lease would otherwise block the
   * queue. This server does it in its own name, because the token or the permissions may have ended.
   */
  async #remove(queued: QueuedKey): Promise<void> {
    for (;;) {
      try {
        await this.#txn(ifCreatedAt(queued, deletion(queued.key)), { client: this.#backend.itself });
        return;
      } catch (thrown) {
        if (!isTemporary(thrown)) return;
      }
      await pause(RETRY_MS);
    }
  }

  #txn(request: TxnRequest, sending: Sending): Promise<TxnAnswer> {
    return this.#backend.ask('txn', request, sending);
  }
}

/** The only pair in the answer to the range at a position of a transaction. */
function pairIn({ answers }: TxnAnswer, position: number): KeyValue | undefined {
  const answer = answers[position];
  return answer?.kind === 'range' ? answer.kvs[0] : undefined;
}
