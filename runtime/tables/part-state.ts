/**
 * The state of a part in its own store: the places for which it answers. Each command names the state that
 * its client knows, and has no effect in another one. So a part decides alone, whatever the clients
 * believe.
 */

import type { SharedStore } from '../shared/shared-store.ts';
import { revisionOf } from '../shared/shared-store.ts';
import { bytesOfText, textOfBytes } from '../shared/store-keys.ts';
import type { KeyValue, KvAnswer, TxnAnswer } from '../store/answers.ts';
import { onlyKey, put, range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { Comparison, KeyRange, Operation, PutRequest } from '../store/requests.ts';
import type { KeyEvent } from '../store/watch/change-reader.ts';
import type { Places } from './table-record.ts';

export interface PartState {
  /** Null: this part answers for no places. */
  readonly places: Places | null;
  /** The number of the last handover that has changed the places. */
  readonly handover: number;
}

export interface KnownState extends PartState {
  /** The stored bytes. */
  readonly bytes: Uint8Array;
}

const STATE = 'state' as ByteString;
/** The key with the stamp of the latest copying into the part. It is smaller than every stamp at first. */
export const INCOMING = 'incoming' as ByteString;
/** Changed when a leader begins to copy out of the part. */
export const OUTGOING = 'outgoing' as ByteString;
const ROWS = 'row/';
const AFTER_ROWS = 'row0';

export function rowKey(place: ByteString): ByteString {
  return (ROWS + place) as ByteString;
}

export function placeOfRow(key: ByteString): ByteString {
  return key.slice(ROWS.length) as ByteString;
}

export function rowsOf({ start, end }: Places): KeyRange {
  return { key: rowKey(start), rangeEnd: end === null ? (AFTER_ROWS as ByteString) : rowKey(end) };
}

/** Holds as long as the part has this state. */
export function isState({ bytes }: Pick<KnownState, 'bytes'>): Comparison {
  return hasValue(STATE, bytes);
}

export function hasValue(key: ByteString, value: Uint8Array): Comparison {
  return { ...keyRange(key), target: 'value', result: 'equal', value };
}

/** For keys whose changes do not compete. */
function keyRange(key: ByteString): KeyRange {
  return { key, rangeEnd: `${key}\0` as ByteString };
}

export const readState = range(onlyKey(STATE));

export function putState(state: PartState): PutRequest {
  return put(STATE, bytesOfText(JSON.stringify(state)));
}

/** Undefined if the part has no state yet. */
export function stateIn(answer: KvAnswer | undefined): KnownState | undefined {
  if (answer !== undefined) revisionOf(answer);
  const bytes = answer?.kind === 'range' ? answer.kvs[0]?.value : undefined;
  return bytes === undefined ? undefined : knownState(bytes);
}

function knownState(bytes: Uint8Array): KnownState {
  return { ...(JSON.parse(textOfBytes(bytes)) as PartState), bytes };
}

/** Calls `learn` with each state that the copy of this host gets. */
export function followState(store: SharedStore, learn: (state: KnownState) => void): void {
  const ignore = () => undefined;
  // The store may use the memory of the value again.
  const pairs = (found: readonly KeyValue[]) => {
    for (const { value } of found) learn(knownState(value.slice()));
  };
  const changes = (events: readonly KeyEvent[]) => pairs(events.map(({ pair }) => pair));
  store.follow(onlyKey(STATE), { begin: ignore, pairs, end: ignore, changes });
}

/** Gives a new part its first state. Resolves with the present one. */
export async function beginPart(store: SharedStore, places: Places | null): Promise<KnownState> {
  const isNew: Comparison = { ...keyRange(STATE), target: 'create', result: 'equal', value: 0 };
  const first = putState({ places, handover: 0 });
  const success = [first, put(INCOMING, new Uint8Array(1))];
  const answer = await store.change({ kind: 'txn', comparisons: [isNew], success, failure: [readState] });
  revisionOf(answer);
  const { succeeded, answers } = answer as TxnAnswer;
  return succeeded ? knownState(first.value) : (stateIn(answers[0]) as KnownState);
}

/** Carries out the operations if all comparisons hold. */
export async function changeIf(
  store: SharedStore,
  comparisons: readonly Comparison[],
  success: readonly Operation[],
): Promise<TxnAnswer> {
  const answer = await store.change({ kind: 'txn', comparisons, success, failure: [] });
  revisionOf(answer);
  return answer as TxnAnswer;
}
