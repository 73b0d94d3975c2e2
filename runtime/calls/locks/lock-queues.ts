/**
 * The queues of all locks, built from the keys of their requests. The work for a change does not depend on
 * the length of a queue, only on the number of requests that get their turn.
 */

import {
  type LockMode,
  type QueuedRequest,
  type QueuePosition,
  requestHasTurn,
} from '../../../generated/lock-vocabulary.ts';
import type { Clock } from '../../raft/clock/clock.ts';
import { range } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { DEFAULT_PAGE_BYTES } from '../../store/page-query.ts';
import type { KeyRange } from '../../store/requests.ts';
import type { KeyValue, RangeResult } from '../../store/results.ts';
import type { KeyEvent } from '../../store/watch/change-reader.ts';
import type { RangeReader } from '../paged-follower.ts';
import { type SharedStore, throwIfRejected } from '../shared-store.ts';
import { lockOf, modeOf, nameOf, readValue } from './lock-commands.ts';

export interface LockQueueEntry extends QueuedRequest {
  readonly key: ByteString;
  /** The fencing token: the revision at which the key was created. */
  readonly token: number;
  /** The revision of the last renewal. */
  renewal: number;
}

/** An element of a queue, which is a doubly linked list in the order of the fencing tokens. */
interface LinkedEntry extends LockQueueEntry, QueuePosition {
  /** The id of the member or client that made the request. */
  readonly clientId: string;
  /** Whether the request may hold the lock. It stays true, because new requests join behind this one. */
  hasTurn: boolean;
  previous: LinkedEntry | null;
  next: LinkedEntry | null;
}

interface LockQueuesDependencies {
  readonly clock: Pick<Clock, 'nowMs'>;
  /** Called when a request gets its turn, and again if the requests are listed again. */
  readonly onTurn?: (key: ByteString) => void;
  /** Called when requests may have been added. */
  readonly onChange?: () => void;
}

export class LockQueues implements RangeReader {
  readonly #dependencies: LockQueuesDependencies;
  readonly #entries = new Map<ByteString, LinkedEntry>();
  /** The newest request of each queue, by the key prefix of its lock. */
  readonly #tails = new Map<ByteString, LinkedEntry>();

  constructor(dependencies: LockQueuesDependencies) {
    this.#dependencies = dependencies;
  }

  /** All requests for all locks. */
  get entries(): ReadonlyMap<ByteString, Readonly<LinkedEntry>> {
    return this.#entries;
  }

  begin(): void {
    this.#entries.clear();
    this.#tails.clear();
  }

  /** Adds a page. It is in key order, so an older request may follow, and none gets a turn before `end`. */
  pairs(pairs: readonly KeyValue[]): void {
    for (const pair of pairs) this.#add(pair);
  }

  end(): void {
    const oldestFirst = [...this.#entries.values()].sort((one, other) => one.token - other.token);
    for (const entry of oldestFirst) this.#append(entry);
    this.#dependencies.onChange?.();
  }

  changes(events: readonly KeyEvent[]): void {
    for (const { kind, pair } of events) {
      const known = this.#entries.get(pair.key);
      if (known === undefined) {
        if (kind === 'put') this.#append(this.#add(pair));
      } else if (kind === 'put') this.#renew(known, pair);
      else this.#remove(known);
    }
    this.#dependencies.onChange?.();
  }

  #add({ key, value, createRevision, modRevision }: KeyValue): LinkedEntry {
    const { ttlMs, server } = readValue(value);
    const entry: LinkedEntry = {
      key,
      mode: modeOf(key),
      clientId: server,
      token: createRevision,
      ttlMs,
      renewal: modRevision,
      // The TTL counts from when this server sees the renewal, which is always after its holder sent it. A
      // restart or a new listing can therefore only delay the expiry.
      renewalSeenMs: this.#dependencies.clock.nowMs(),
      hasTurn: false,
      previous: null,
      next: null,
    };
    this.#entries.set(key, entry);
    return entry;
  }

  #renew(entry: LinkedEntry, { modRevision }: KeyValue): void {
    entry.renewal = modRevision;
    entry.renewalSeenMs = this.#dependencies.clock.nowMs();
  }

  #append(entry: LinkedEntry): void {
    const lock = lockOf(entry.key);
    entry.previous = this.#tails.get(lock) ?? null;
    if (entry.previous !== null) entry.previous.next = entry;
    this.#tails.set(lock, entry);
    this.#giveTurns(entry);
  }

  #remove({ key, previous, next }: LinkedEntry): void {
    this.#entries.delete(key);
    if (previous !== null) previous.next = next;
    if (next !== null) next.previous = previous;
    else if (previous !== null) this.#tails.set(lockOf(key), previous);
    else this.#tails.delete(lockOf(key));
    this.#giveTurns(next);
  }

  /**
   * Gives their turns to the requests from `first` on. A turn depends only on the previous request, so the
   * first request that does not change ends the walk.
   */
  #giveTurns(first: LinkedEntry | null): void {
    for (let entry = first; entry !== null; entry = entry.next) {
      if (entry.hasTurn || !requestHasTurn(entry.mode, entry.previous)) return;
      entry.hasTurn = true;
      this.#dependencies.onTurn?.(entry.key);
    }
  }
}

const REQUESTS_PER_PAGE = 2000;
/** How often a listing may start again because its revision was compacted between two pages. */
const MAX_RESTARTS = 5;

/** A request for a lock, from any process. */
export interface LockInfo {
  readonly name: string;
  readonly mode: LockMode;
  /** The id of the member or client that made the request. */
  readonly clientId: string;
  /** The fencing token that its job has, or will get. */
  readonly token: number;
}

/** The requests at one revision of the store. Both lists are in the order of the requests. */
export interface LockSnapshot {
  /** The requests whose turn has come. That of a failed process is listed until it expires. */
  readonly held: LockInfo[];
  readonly pending: LockInfo[];
}

type Store = Pick<SharedStore, 'readPage'>;

/** Lists the requests for locks with linearizable reads, so that it also works without a replica. */
export async function queryLocks(store: Store, keys: KeyRange): Promise<LockSnapshot> {
  const { entries } = await readQueues(store, keys, MAX_RESTARTS);
  const snapshot: LockSnapshot = { held: [], pending: [] };
  const oldestFirst = [...entries.values()].sort((one, other) => one.token - other.token);
  for (const { key, mode, clientId, token, hasTurn } of oldestFirst)
    snapshot[hasTurn ? 'held' : 'pending'].push({ name: nameOf(key), mode, clientId, token });
  return snapshot;
}

/** Reads all pages at the revision of the first. Otherwise a handover between them could show two holders. */
async function readQueues(store: Store, keys: KeyRange, restartsLeft: number): Promise<LockQueues> {
  // Nothing expires in these queues, so they need no clock.
  const queues = new LockQueues({ clock: { nowMs: () => 0 } });
  let { key } = keys;
  let revision = 0;
  for (;;) {
    const request = range({ ...keys, key }, { revision, limit: REQUESTS_PER_PAGE });
    const page = await store.readPage(request, DEFAULT_PAGE_BYTES);
    if (page.kind === 'refused' && page.refusal === 'compacted' && restartsLeft > 0)
      return readQueues(store, keys, restartsLeft - 1);
    throwIfRejected(page);
    const { kvs, more } = page as RangeResult;
    queues.pairs(kvs);
    if (!more) break;
    revision ||= page.revision;
    key = `${kvs.at(-1)?.key}\0` as ByteString;
  }
  queues.end();
  return queues;
}
