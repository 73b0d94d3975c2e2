/**
 * Checks the requests of clients that are not members. A command is accepted only in the form in which maps,
 * locks and typed machines send it, because every member parses what it writes and keeps its response.
 */

import { invalidArgument } from '../base/option-checks.ts';
import { type LockCommand, rebuildLockCommand } from '../calls/locks/lock-commands.ts';
import { isMapKey } from '../calls/store-keys.ts';
import { hasPrefix, isForStore, withoutMark } from '../calls/store-prefix.ts';
import { decode } from '../calls/stored-values.ts';
import { decodeCommand as decodeEnvelope } from '../raft/sessions/envelope.ts';
import { compareBytes } from '../store/byte-string.ts';
import { splitPage } from '../store/page-query.ts';
import { decodeCommand, decodeQuery, encodeRequest } from '../store/request-encoding.ts';
import type { KeyRange, KvCommand, Operation } from '../store/requests.ts';

type Kind = 'command' | 'query';

/** Bounds the number of responses that the members keep for a session that never acknowledges them. */
const MAX_UNACKNOWLEDGED_CALLS = 2 ** 18;
/** Each range of a transaction can return the whole store. */
const MAX_QUERY_OPERATIONS = 4;

/**
 * Throws InvalidOptionsError unless a client may send these bytes to the shared store. Returns the command if
 * it is for a lock request, which must have the client's owner tag.
 */
export function checkSharedRequest(kind: Kind, bytes: Uint8Array, owner: string): LockCommand | null {
  const sent = checkRequest(kind, bytes);
  if (sent === null || sent.command.kind === 'call' || isMapCommand(sent.command)) return null;
  const lock = rebuildLockCommand(sent.command);
  if (lock === null || compareBytes(encodeRequest(lock.command), sent.payload) !== 0)
    throw invalidRequest(kind);
  if (lock.key.endsWith(`.${owner}`)) return lock;
  throw invalidArgument(
    'Cannot change the lock request: it belongs to another process. Wait until that releases it, or until it expires.',
  );
}

/**
 * The checks that the shared store and the shards of tables have in common. Throws InvalidOptionsError.
 * Returns the command for the store, which the caller must check, or null if the request has none.
 */
export function checkRequest(
  kind: Kind,
  bytes: Uint8Array,
): { readonly command: KvCommand; readonly payload: Uint8Array } | null {
  if (!hasPrefix(bytes) || !isForStore(bytes)) throw invalidRequest(kind);
  if (kind === 'query' && isAllowedQuery(withoutMark(bytes))) return null;
  const envelope = kind === 'command' ? decodeEnvelope(withoutMark(bytes)) : null;
  if (envelope === null) throw invalidRequest(kind);
  if (!('payload' in envelope)) return null;
  const command = decodeCommand(envelope.payload);
  const unacknowledged = envelope.kind === 'call' ? envelope.sequence - envelope.acknowledged : 0;
  if (command === undefined || unacknowledged > MAX_UNACKNOWLEDGED_CALLS) throw invalidRequest(kind);
  return { command, payload: envelope.payload };
}

export const invalidRequest = (kind: Kind) =>
  invalidArgument(
    `Cannot accept this ${kind} from a client: no lock, map, typed machine or table sends it. Use ` +
      'raftchart/client, in a version that the members support.',
  );

function isAllowedQuery(request: Uint8Array): boolean {
  const query = decodeQuery(splitPage(request)?.query ?? request);
  if (query?.kind !== 'txn') return ['range', 'size', 'call'].includes(query?.kind ?? '');
  return query.comparisons.length + query.success.length + query.failure.length <= MAX_QUERY_OPERATIONS;
}

function isMapCommand(command: KvCommand): boolean {
  if (command.kind !== 'txn') return isMapWrite(command);
  const { comparisons, success, failure } = command;
  const isCompareAndSwap = comparisons.length === 1 && success.length === 1 && failure.length === 0;
  return isCompareAndSwap && comparisons.every(isOneMapKey) && success.every(isMapWrite);
}

function isMapWrite(write: KvCommand | Operation): boolean {
  if (write.kind === 'deleteRange') return isOneMapKey(write) && !write.prevKv;
  if (write.kind !== 'put' || write.prevKv || write.ignoreValue || write.ignoreLease) return false;
  return write.lease === 0n && isMapKey(write.key) && isJson(write.value);
}

const isOneMapKey = ({ key, rangeEnd }: KeyRange) => rangeEnd === '' && isMapKey(key);

/** Anything else would throw in every process that reads or watches the map. */
export function isJson(value: Uint8Array): boolean {
  try {
    decode(value);
    return true;
  } catch {
    // The SyntaxError of JSON.parse.
    return false;
  }
}
