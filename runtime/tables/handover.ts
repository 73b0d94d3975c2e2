/**
 * Hands places over from one part to another while clients use both. The leader of the old part runs it, and
 * the next leader continues it. README.md has the steps, and what is true after each.
 */

import { MapChanges } from '../shared/maps/map-changes.ts';
import type { RangeFollower } from '../shared/range-follower.ts';
import type { SharedStore } from '../shared/shared-store.ts';
import { deletion, onlyKey, put, range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { Comparison, DeleteRangeRequest, Operation } from '../store/requests.ts';
import { CopyPace, MOST_WRITES } from './copy-pace.ts';
import {
  beginPart,
  changeIf,
  hasValue,
  INCOMING,
  isState,
  type KnownState,
  OUTGOING,
  putState,
  readState,
  rowsOf,
  stateIn,
} from './part-state.ts';
import type { Handover, Places } from './table-record.ts';

/** A write to the new part has at most so many changes. The store takes 128 in one transaction. */
const CHANGES_PER_WRITE = 100;
const BYTES_PER_WRITE = 256 * 1024;
/** A round has no more writes after so many bytes. */
const BYTES_PER_ROUND = 4 * 1024 * 1024;
/**
 * The new part gets up to so many bytes of the last changes in the command with which it begins to answer.
 * Writers then wait for two commits.
 */
const LAST_BYTES = 1024 * 1024;
/** The old part deletes so many rows with one command. */
const ROWS_AT_A_TIME = 250;
/** The pause before the next look for changes. */
const PAUSE_MS = 2;

export interface HandoverRun {
  readonly order: Handover;
  readonly source: SharedStore;
  readonly target: SharedStore;
  /** Whether another leader continues. */
  readonly isOver: () => boolean;
  readonly pause: (ms: number) => Promise<void>;
}

/**
 * Resolves with true when the new part answers for the places and the old one has deleted them. Resolves with
 * false if another leader does it.
 */
export async function handOver(run: HandoverRun): Promise<boolean> {
  const { order, source, target } = run;
  // Each change gets a greater revision, so this leader can end the copying of all earlier ones.
  const attempt = changeIf(source, [], [put(OUTGOING, new Uint8Array(0))]);
  const [before, { revision }] = await Promise.all([beginPart(target, null), attempt]);
  const stamp = stampOf(order.number, revision);
  const isServed = before.handover >= order.number || (await copyAndServe(run, before, stamp));
  if (!isServed) return false;
  // A later handover may bring the places back. Its rows must stay.
  const later = stampOf(order.number + 1, 0);
  const isLatest: Comparison = { ...onlyKey(INCOMING), target: 'value', result: 'less', value: later };
  const rest = await stateOf(source);
  if (rest.handover === order.number) await dropRows(source, order.places, [isState(rest), isLatest]);
  return true;
}

/** In pieces, because changes of the other rows wait for each of them. */
async function dropRows(
  source: SharedStore,
  places: Places,
  comparisons: readonly Comparison[],
): Promise<void> {
  const rows = rowsOf(places);
  for (let { key } = rows; ; ) {
    const found = await source.read(range({ ...rows, key }, { limit: ROWS_AT_A_TIME, keysOnly: true }));
    const last = found.kind === 'range' && found.more ? found.kvs.at(-1) : undefined;
    const next = last === undefined ? rows.rangeEnd : (`${last.key}\0` as ByteString);
    const dropped = { ...rows, kind: 'deleteRange', key, rangeEnd: next, prevKv: false } as const;
    const { succeeded, revision } = await changeIf(source, comparisons, [dropped]);
    if (!succeeded) return;
    if (last === undefined) {
      // The memory of the rows is free when their versions are gone.
      source.attempt({ kind: 'compact', revision }).catch(() => undefined);
      return;
    }
    key = next;
  }
}

/** The rows of the old part, and their changes, on their way to the new one. */
interface Copying {
  /** Holds while no later leader copies. */
  readonly isOurs: Comparison;
  readonly changes: MapChanges;
  readonly follower: RangeFollower;
}

async function copyAndServe(run: HandoverRun, before: KnownState, stamp: Uint8Array): Promise<boolean> {
  if (!(await beginCopy(run, before, stamp))) return false;
  const changes = new MapChanges();
  const follower = run.source.follow(rowsOf(run.order.places), changes);
  const copying = { isOurs: hasValue(INCOMING, stamp), changes, follower };
  try {
    const sealedAt = await copyAndSeal(run, copying);
    const writes = sealedAt === null ? null : await lastWrites(run, copying, sealedAt);
    return writes !== null && (await serve(run, before, { isOurs: copying.isOurs, writes }));
  } finally {
    follower.close();
  }
}

/** Resolves with the last revision at which the old part has answered. Null: another leader continues. */
async function copyAndSeal(run: HandoverRun, { isOurs, changes, follower }: Copying): Promise<number | null> {
  const pace = new CopyPace();
  while (!run.isOver()) {
    const { hasReadPairs } = follower;
    const before = changes.count;
    const writes = takeWrites(changes, pace.writes);
    const left = changes.count;
    if (!(await copy(run.target, { isOurs, writes }))) return null;
    if (writes.length === 0) await run.pause(PAUSE_MS);
    if (hasReadPairs) pace.note({ before, left, after: changes.count });
    const sealedAt = pace.isAtEnd ? await seal(run.source, run.order) : null;
    if (sealedAt !== null) return sealedAt;
  }
  return null;
}

/** Copies until the rest fits into one command, and resolves with it. Null: another leader continues. */
async function lastWrites(
  run: HandoverRun,
  { isOurs, changes, follower }: Copying,
  sealedAt: number,
): Promise<readonly Write[] | null> {
  while (!run.isOver()) {
    const isComplete = follower.hasRead(sealedAt);
    // Changes that are read in a moment can be copied with the others.
    const writes = isComplete ? takeWrites(changes, MOST_WRITES) : [];
    if (isComplete && changes.count === 0 && bytesOf(writes) <= LAST_BYTES) return writes;
    if (!(await copy(run.target, { isOurs, writes }))) return null;
    if (writes.length === 0) await run.pause(PAUSE_MS);
  }
  return null;
}

/**
 * Only the copying with the latest stamp may write. Removes what an earlier one has left, unless an earlier
 * leader has ended the handover since this one has looked.
 */
async function beginCopy(
  { target, order }: HandoverRun,
  before: KnownState,
  stamp: Uint8Array,
): Promise<boolean> {
  const isLater: Comparison = { ...onlyKey(INCOMING), target: 'value', result: 'less', value: stamp };
  const operations = [put(INCOMING, stamp), allRowsOf(order.places)];
  return (await changeIf(target, [isLater, isState(before)], operations)).succeeded;
}

/** Ends the answers of the old part for the places. Resolves with its revision from which on that is so. */
async function seal(source: SharedStore, { number, places }: Handover): Promise<number | null> {
  const known = await stateOf(source);
  const next = { places: without(known.places, places), handover: number };
  const isSealed = known.handover >= number;
  const { succeeded, revision } = await changeIf(source, [isState(known)], isSealed ? [] : [putState(next)]);
  return succeeded ? revision : null;
}

interface Copied extends Pick<Copying, 'isOurs'> {
  readonly writes: readonly Write[];
}

async function copy(target: SharedStore, { isOurs, writes }: Copied): Promise<boolean> {
  const answers = writes.map(({ operations }) => changeIf(target, [isOurs], operations));
  return (await Promise.all(answers)).every(({ succeeded }) => succeeded);
}

/** The state of the new part has not changed since the beginning: only this handover may change it. */
async function serve(
  { target, order }: HandoverRun,
  before: KnownState,
  { isOurs, writes }: Copied,
): Promise<boolean> {
  const next = { places: united(before.places, order.places), handover: order.number };
  const last = writes.map(
    ({ operations }): Operation => ({ kind: 'txn', comparisons: [], success: operations, failure: [] }),
  );
  return (await changeIf(target, [isOurs, isState(before)], [...last, putState(next)])).succeeded;
}

async function stateOf(store: SharedStore): Promise<KnownState> {
  const known = stateIn(await store.read(readState));
  if (known === undefined) throw new Error('The part has no state yet.');
  return known;
}

interface Write {
  readonly operations: readonly Operation[];
  readonly bytes: number;
}

/** They are for different keys, so their order does not matter. */
function takeWrites(changes: MapChanges, most: number): readonly Write[] {
  const writes: Write[] = [];
  while (changes.count > 0 && writes.length < most && bytesOf(writes) < BYTES_PER_ROUND)
    writes.push(takeWrite(changes));
  return writes;
}

/** A change with more bytes is written alone. */
function takeWrite(changes: MapChanges): Write {
  const operations: Operation[] = [];
  let bytes = 0;
  for (
    let { next } = changes;
    next !== undefined && operations.length < CHANGES_PER_WRITE;
    { next } = changes
  ) {
    const { key, value } = next;
    const size = key.length + (value?.length ?? 0);
    if (operations.length > 0 && bytes + size > BYTES_PER_WRITE) break;
    changes.take();
    bytes += size;
    operations.push(value === null ? deletion(key) : put(key, value));
  }
  return { operations, bytes };
}

function bytesOf(writes: readonly Write[]): number {
  return writes.reduce((sum, { bytes }) => sum + bytes, 0);
}

function allRowsOf(places: Places): DeleteRangeRequest {
  return { kind: 'deleteRange', ...rowsOf(places), prevKv: false };
}

/** Two numbers of eight bytes, which sort like the numbers: of the handover, and of the attempt. */
function stampOf(handover: number, attempt: number): Uint8Array {
  const view = new DataView(new ArrayBuffer(16));
  view.setBigUint64(0, BigInt(handover));
  view.setBigUint64(8, BigInt(attempt));
  return new Uint8Array(view.buffer);
}

/** `part` is at the beginning or at the end of `whole`. */
function without(whole: Places | null, part: Places): Places | null {
  if (whole === null || (whole.start === part.start && whole.end === part.end)) return null;
  return whole.start === part.start
    ? { start: part.end as ByteString, end: whole.end }
    : { start: whole.start, end: part.start };
}

/** The two are side by side. */
function united(one: Places | null, other: Places): Places {
  if (one === null) return other;
  return one.start < other.start
    ? { start: one.start, end: other.end }
    : { start: other.start, end: one.end };
}
