/**
 * The local view of the queues of all locks. Each request is a key in the store; the oldest one holds the
 * lock.
 */

import type { QueuedRequest } from '../../../generated/lock-vocabulary.ts';
import type { Clock } from '../../raft/clock/clock.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KeyValue } from '../../store/results.ts';
import type { KeyEvent } from '../../store/watch/change-reader.ts';
import type { RangeReader } from '../range-follower.ts';
import { bytesOfText, keysWith, prefixOf, textOfBytes } from '../store-keys.ts';

export interface LockQueueEntry extends QueuedRequest {
  readonly key: ByteString;
  /** The fencing token: the revision at which the key was created. */
  readonly token: number;
  /** The revision of the last renewal. */
  renewal: number;
}

export interface LockQueuesDependencies {
  readonly clock: Pick<Clock, 'nowMs'>;
  /** Called with the key prefix of a lock when the head of its queue may have changed. */
  readonly onChange: (lock: ByteString) => void;
}

export class LockQueues implements RangeReader {
  readonly #dependencies: LockQueuesDependencies;
  readonly #entries = new Map<ByteString, LockQueueEntry>();
  /** Keyed by the lock's key prefix. Each queue is sorted by fencing token. */
  readonly #queues = new Map<ByteString, LockQueueEntry[]>();
  /**
   * False while the existing requests are being listed from the store. An older request may still be missing
   * then, so the head of a queue must not be granted the lock.
   */
  #isComplete = false;

  constructor(dependencies: LockQueuesDependencies) {
    this.#dependencies = dependencies;
  }

  /** All requests for all locks. */
  get entries(): ReadonlyMap<ByteString, LockQueueEntry> {
    return this.#entries;
  }

  /** The request that holds the lock; undefined if there is none, or if the listing is incomplete. */
  first(lock: ByteString): LockQueueEntry | undefined {
    return this.#isComplete ? this.#queues.get(lock)?.[0] : undefined;
  }

  begin(): void {
    this.#isComplete = false;
    this.#entries.clear();
    this.#queues.clear();
  }

  pairs(pairs: readonly KeyValue[]): void {
    for (const pair of pairs) this.#put(pair);
  }

  end(): void {
    this.#isComplete = true;
    for (const lock of this.#queues.keys()) this.#dependencies.onChange(lock);
  }

  changes(events: readonly KeyEvent[]): void {
    const changed = new Set<ByteString>();
    for (const { kind, pair } of events) {
      const isRenewal = kind === 'put' ? this.#put(pair) : this.#delete(pair.key);
      if (!isRenewal) changed.add(lockOf(pair.key));
    }
    for (const lock of changed) this.#dependencies.onChange(lock);
  }

  /** Returns true for a renewal of a known request. */
  #put({ key, value, createRevision, modRevision }: KeyValue): boolean {
    // The TTL counts from when this server sees the renewal, which is always after its holder sent it. A
    // restart or a new listing can therefore only delay the expiry.
    const renewalSeenMs = this.#dependencies.clock.nowMs();
    const known = this.#entries.get(key);
    if (known !== undefined) {
      known.renewal = modRevision;
      known.renewalSeenMs = renewalSeenMs;
      return true;
    }
    const { ttlMs } = readValue(value);
    const entry = { key, token: createRevision, renewal: modRevision, ttlMs, renewalSeenMs };
    this.#entries.set(key, entry);
    const queue = this.#queues.get(lockOf(key));
    if (queue === undefined) this.#queues.set(lockOf(key), [entry]);
    // Changes arrive in token order, but a listing is in key order.
    else queue.splice(queue.findLastIndex(({ token }) => token < entry.token) + 1, 0, entry);
    return false;
  }

  #delete(key: ByteString): false {
    this.#entries.delete(key);
    const lock = lockOf(key);
    const rest = this.#queues.get(lock)?.filter((entry) => entry.key !== key) ?? [];
    if (rest.length > 0) this.#queues.set(lock, rest);
    else this.#queues.delete(lock);
    return false;
  }
}

interface LockRequestValue {
  readonly ttlMs: number;
  /** The id of the server that made the request. Only for debugging. */
  readonly server: string;
}

/** The key range of all requests for all locks. */
export const allLocks = keysWith('lock/');

export const lockPrefix = (name: string): ByteString => prefixOf('lock', name);

/** The key prefix of the lock that a request is for. The rest of the key contains no slash. */
function lockOf(request: ByteString): ByteString {
  return request.slice(0, request.lastIndexOf('/') + 1) as ByteString;
}

export const writeValue = (value: LockRequestValue): Uint8Array => bytesOfText(JSON.stringify(value));

const readValue = (value: Uint8Array): LockRequestValue => JSON.parse(textOfBytes(value));
