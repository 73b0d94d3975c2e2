/**
 * The commands by which key ranges change their owner. Each may arrive arbitrarily late, from a leader that
 * was deposed long ago, so each is a transaction whose comparisons make it harmless then.
 */

import type { SharedStore } from '../calls/shared-store.ts';
import { bytesOfText, textOfBytes } from '../calls/store-keys.ts';
import type { MemberStore } from '../member/member-store.ts';
import { onlyKey, put, range } from '../store/build-requests.ts';
import { type ByteString, EMPTY_KEY, keyAfter } from '../store/byte-string.ts';
import type { Comparison, DeleteRangeRequest, Operation } from '../store/requests.ts';
import {
  cancellationKey,
  changeIf,
  hasValue,
  INCOMING,
  isAbsent,
  isState,
  OUTGOING,
  putState,
  readState,
  rowsOf,
  type StoredState,
  stateIn,
} from './shard-state.ts';
import type { Migration, ShardRange } from './table-record.ts';

/** The number of rows that the source deletes per command. */
const ROWS_PER_DELETE = 250;

/** An attempt's claim on the target. */
export interface Fence {
  readonly token: Uint8Array;
  /** The state of the target at the start of the attempt. Only this migration may change it. */
  readonly before: StoredState;
}

/**
 * Resolves with a fencing token that is higher than those of all earlier attempts and migrations. Records
 * which host makes the attempt.
 */
export async function issueToken(
  source: SharedStore,
  { number }: Migration,
  host: string,
): Promise<Uint8Array> {
  const { revision } = await changeIf(source, [], [put(OUTGOING, bytesOfText(`${number} ${host}`))]);
  return fencingTokenOf(number, revision);
}

/** The host that made the latest attempt, according to the local replica. Undefined if there was none. */
export function latestAttemptOf(source: MemberStore, { number }: Migration): string | undefined {
  const found = source.readLocal(range(onlyKey(OUTGOING)));
  const [pair] = found.kind === 'range' ? found.kvs : [];
  // Earlier releases have stored an empty value.
  const [note, prefix] = [pair === undefined ? '' : textOfBytes(pair.value), `${number} `];
  return note.startsWith(prefix) ? note.slice(prefix.length) : undefined;
}

/**
 * Fails if a later attempt has fenced the target. Rows from an earlier attempt are deleted, because clients
 * may have deleted them in the source since.
 */
export async function fence(
  target: SharedStore,
  { places }: Migration,
  { token, before }: Fence,
): Promise<boolean> {
  const operations = [put(INCOMING, token), allRowsOf(places)];
  // A former leader may have activated the target since `before` was read. Without the comparison with
  // `before`, this transaction would delete rows that the target is serving.
  return (await changeIf(target, [hasTokenBelow(token), isState(before)], operations)).succeeded;
}

/** A comparison that holds as long as the target has this attempt's fencing token. */
export function hasToken({ token }: Fence): Comparison {
  return hasValue(INCOMING, token);
}

/**
 * Stops the source from serving the key range. Resolves with a revision after which the range no longer
 * changes, or with null if the source's state changed concurrently.
 */
export async function seal(
  source: SharedStore,
  { number, places }: Migration,
): Promise<number | 'cancelled' | null> {
  const known = await stateOf(source);
  const next = { places: without(known.places, places), handover: number };
  // An earlier leader may have sealed the source and then crashed. The migration must go on in that case, or
  // no shard would ever serve the range again.
  const isSealed = known.handover >= number;
  // A cancellation counts even if the epoch is high enough: a later migration may have raised it.
  const comparisons = [isState(known), isAbsent(cancellationKey(number))];
  const { succeeded, revision } = await changeIf(source, comparisons, isSealed ? [] : [putState(next)]);
  if (succeeded) return revision;
  const found = await source.read(range(onlyKey(cancellationKey(number))));
  return found.kind === 'range' && found.kvs.length > 0 ? 'cancelled' : null;
}

/**
 * Makes `seal` fail from now on, unless it has already happened. Resolves with null if the source's state
 * changed concurrently.
 *
 * Raising the epoch would stop a seal too, but a deposed leader would take it for the sign that the range has
 * moved, and delete the rows that the source is serving.
 */
export async function cancel(
  source: SharedStore,
  { number }: Migration,
): Promise<'cancelled' | 'sealed' | null> {
  const known = await stateOf(source);
  if (known.handover >= number) return 'sealed';
  const marker = put(cancellationKey(number), new Uint8Array(0));
  return (await changeIf(source, [isState(known)], [marker])).succeeded ? 'cancelled' : null;
}

/**
 * Applies the last changes and extends the target's range in one transaction, so no client can see the range
 * without them.
 */
export async function activate(
  target: SharedStore,
  { number, places }: Migration,
  claim: Fence,
  last: readonly Operation[],
): Promise<boolean> {
  const next = { places: union(claim.before.places, places), handover: number };
  const comparisons = [hasToken(claim), isState(claim.before)];
  return (await changeIf(target, comparisons, [...last, putState(next)])).succeeded;
}

/** Deletes in batches, because each command delays the writes to the source's remaining rows. */
export async function deleteMigratedRows(source: SharedStore, { number, places }: Migration): Promise<void> {
  const known = await stateOf(source);
  if (known.handover !== number) return;
  // A later migration may already be copying the range back into the source. That migration first stores its
  // fencing token in the source, so this comparison keeps a delayed cleanup from deleting the rows that it
  // has copied.
  const comparisons = [isState(known), hasTokenBelow(fencingTokenOf(number + 1, 0))];
  const rows = rowsOf(places);
  for (let { key } = rows; key !== rows.rangeEnd; ) {
    const found = await source.read(range({ ...rows, key }, { limit: ROWS_PER_DELETE, keysOnly: true }));
    const last = found.kind === 'range' && found.more ? found.kvs.at(-1) : undefined;
    const next = last === undefined ? rows.rangeEnd : keyAfter(last.key);
    const dropped = { kind: 'deleteRange', key, rangeEnd: next, prevKv: false } as const;
    if (!(await changeIf(source, comparisons, [dropped])).succeeded) return;
    key = next;
  }
}

/**
 * Deletes the rows outside the shard's key range, which a cancelled merge has left, and fences out its
 * leaders. Every migration of the shard up to the number `ended` must be over. Resolves with false if a later
 * one has begun: the rows outside the range may then be in transit.
 */
export async function deleteStrayRows(store: SharedStore, ended: number): Promise<boolean> {
  const known = await stateOf(store);
  if (known.handover > ended || known.places === null) return false;
  const { start, end } = known.places;
  const operations = [
    put(INCOMING, fencingTokenOf(ended, Number.MAX_SAFE_INTEGER)),
    ...(start === '' ? [] : [allRowsOf({ start: EMPTY_KEY, end: start })]),
    ...(end === null ? [] : [allRowsOf({ start: end, end: null })]),
  ];
  const comparisons = [isState(known), hasTokenBelow(fencingTokenOf(ended + 1, 0))];
  return (await changeIf(store, comparisons, operations)).succeeded;
}

/**
 * Makes a shard of a dropped table give up its range for good, so that a host with a stale record cannot
 * write to it. `epoch` is above all of the table's migrations, which therefore cannot activate it again.
 */
export async function closeShard(store: SharedStore, epoch: number): Promise<void> {
  await changeIf(store, [], [putState({ places: null, handover: epoch })]);
}

async function stateOf(store: SharedStore): Promise<StoredState> {
  const known = stateIn(await store.read(readState));
  if (known === undefined)
    throw new Error('Cannot migrate the key range: the source shard is not initialized yet.');
  return known;
}

function hasTokenBelow(token: Uint8Array): Comparison {
  return { ...onlyKey(INCOMING), target: 'value', result: 'less', value: token };
}

function allRowsOf(keyRange: ShardRange): DeleteRangeRequest {
  return { kind: 'deleteRange', ...rowsOf(keyRange), prevKv: false };
}

/** Two big-endian 64-bit integers, so that tokens sort bytewise by migration number and then by attempt. */
function fencingTokenOf(migration: number, attempt: number): Uint8Array {
  const view = new DataView(new ArrayBuffer(16));
  view.setBigUint64(0, BigInt(migration));
  view.setBigUint64(8, BigInt(attempt));
  return new Uint8Array(view.buffer);
}

/** What remains of `whole` without `removed`, which must be at its start or at its end. */
function without(whole: ShardRange | null, removed: ShardRange): ShardRange | null {
  if (whole === null || (whole.start === removed.start && whole.end === removed.end)) return null;
  return whole.start === removed.start
    ? { start: removed.end as ByteString, end: whole.end }
    : { start: whole.start, end: removed.start };
}

/** The union of two adjacent ranges. */
function union(one: ShardRange | null, other: ShardRange): ShardRange {
  if (one === null) return other;
  return one.start < other.start
    ? { start: one.start, end: other.end }
    : { start: other.start, end: one.end };
}
