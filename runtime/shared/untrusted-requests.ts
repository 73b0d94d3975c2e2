/**
 * Checks the requests of clients that are not members. A command is accepted only in the form in which maps,
 * locks and typed machines send it, because every member parses what it writes and keeps its response.
 */

import { decodeCommand as decodeEnvelope } from '../raft/sessions/envelope.ts';
import { splitPage } from '../store/page-query.ts';
import { decodeCommand, decodeQuery } from '../store/request-encoding.ts';
import type { KeyRange, KvCommand, Operation } from '../store/requests.ts';
import { lockCommandOf } from './locks/lock-commands.ts';
import { decode } from './maps/map-values.ts';
import { isMapKey } from './store-keys.ts';
import { hasPrefix, isForStore, withoutMark } from './store-prefix.ts';

/** Bounds the responses that the members keep for a session that never acknowledges them. */
const MAX_UNACKNOWLEDGED_CALLS = 2 ** 18;
/** Each range of a transaction can return the whole store. */
const MAX_QUERY_OPERATIONS = 4;

/**
 * Whether a client may send these bytes, which start with the store's prefix. Never throws. The shard of a
 * table allows other commands than the shared store, and passes its own `isAllowed`.
 */
export function isClientRequest(
  kind: 'command' | 'query',
  bytes: Uint8Array,
  isAllowed = isSharedCommand,
): boolean {
  if (!hasPrefix(bytes) || !isForStore(bytes)) return false;
  const request = withoutMark(bytes);
  if (kind === 'query') {
    const query = decodeQuery(splitPage(request)?.query ?? request);
    if (query?.kind !== 'txn') return ['range', 'size', 'call'].includes(query?.kind ?? '');
    return query.comparisons.length + query.success.length + query.failure.length <= MAX_QUERY_OPERATIONS;
  }
  const envelope = decodeEnvelope(request);
  if (envelope === null || !('payload' in envelope)) return envelope !== null;
  if (envelope.kind === 'call' && envelope.sequence - envelope.acknowledged > MAX_UNACKNOWLEDGED_CALLS)
    return false;
  const command = decodeCommand(envelope.payload);
  return command !== undefined && isAllowed(command);
}

function isSharedCommand(command: KvCommand): boolean {
  return command.kind === 'call' || lockCommandOf(command) !== null || isMapCommand(command);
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
    return false;
  }
}
