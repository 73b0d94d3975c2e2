/** Lists the requests for locks with linearizable reads, so that it also works without a replica. */

import type { LockMode } from '../../../generated/lock-vocabulary.ts';
import { range } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { DEFAULT_PAGE_BYTES } from '../../store/page-query.ts';
import type { KeyRange } from '../../store/requests.ts';
import type { RangeResult } from '../../store/results.ts';
import { type SharedStore, throwIfRejected } from '../shared-store.ts';
import { nameOf } from './lock-commands.ts';
import { LockQueues } from './lock-queues.ts';

const REQUESTS_PER_PAGE = 2000;
/** A listing starts again if its revision is compacted between two pages. */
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
