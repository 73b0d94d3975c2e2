/**
 * Migrates a key range from a source shard to a target shard while clients use both. Splits, merges and moves
 * are all migrations. The source's leader runs it; after a leader change, the new leader resumes it.
 */

import { MapChanges } from '../shared/maps/map-changes.ts';
import type { RangeFollower } from '../shared/range-follower.ts';
import type { SharedStore } from '../shared/shared-store.ts';
import { deletion, onlyKey, put, range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { Comparison, DeleteRangeRequest, Operation } from '../store/requests.ts';
import {
  changeIf,
  hasValue,
  INCOMING,
  initializeShard,
  isState,
  OUTGOING,
  putState,
  readState,
  rowsOf,
  type StoredState,
  stateIn,
} from './shard-state.ts';
import type { Migration, ShardRange } from './table-record.ts';

/** The maximum number of changes in one write to the target. The store allows 128 per transaction. */
const CHANGES_PER_WRITE = 100;
const BYTES_PER_WRITE = 256 * 1024;
/**
 * The maximum number of writes in a round, which is one iteration of the copy loop. The final writes are
 * nested in one transaction, and nested transactions share the limit of 128 operations with their parent, so
 * this number plus CHANGES_PER_WRITE must not exceed 128.
 */
const MAX_WRITES_PER_ROUND = 16;
/** The source is sealed (stops serving the range) once at most this many changes remain to be copied. */
const SEAL_BACKLOG = 200;
/** A round takes no further writes once it has this many bytes. */
const BYTES_PER_ROUND = 4 * 1024 * 1024;
/**
 * Up to this many bytes of final changes are sent in the command that activates the target. Writers are then
 * blocked for only two commits: the seal and the activation.
 */
const FINAL_BYTES = 1024 * 1024;
/** The number of rows that the source deletes per command. */
const ROWS_PER_DELETE = 250;
/** How long to wait when there are no changes to copy. */
const POLL_INTERVAL_MS = 2;

export interface MigrationRun {
  readonly migration: Migration;
  readonly source: SharedStore;
  readonly target: SharedStore;
  /** True once this host no longer leads the source. The next leader then resumes the migration. */
  readonly hasLostLeadership: () => boolean;
  readonly pause: (ms: number) => Promise<void>;
}

/**
 * Resolves with true once the target serves the range, or with false if another leader has taken over.
 *
 * 1. Start: the caller has added the migration to the table record. Only the source serves the range.
 * 2. Fence: the target stores this attempt's fencing token, and deletes rows left by earlier attempts.
 * 3. Copy: the source's rows, and then each change to them, are written to the target.
 * 4. Seal: the source gives up the range. No shard serves it, so its rows can no longer change.
 * 5. Activate: the target receives the last changes and takes ownership of the range.
 * 6. Clean up: the source deletes the rows.
 * 7. Finish: the caller updates the table record, so that clients go straight to the target.
 *
 * The leader may crash after any step. Until step 5 is committed, its successor starts again at step 2 with a
 * higher fencing token. A deposed leader that keeps running cannot write, because its token is stale.
 */
export async function migrate(run: MigrationRun): Promise<boolean> {
  const { migration, source, target } = run;
  // The revision of this empty write is higher than that of any earlier attempt, so the fencing token derived
  // from it locks out all former leaders.
  const attempt = changeIf(source, [], [put(OUTGOING, new Uint8Array(0))]);
  const [before, { revision }] = await Promise.all([initializeShard(target, null), attempt]);
  const token = fencingTokenOf(migration.number, revision);
  // An earlier leader may have crashed after it activated the target. Copying again would overwrite what
  // clients have written there since.
  const isActive = before.handover >= migration.number || (await copyAndActivate(run, before, token));
  if (!isActive) return false;
  // A later migration may already be copying the range back into the source. That migration first stores its
  // fencing token in the source, so this comparison keeps a delayed cleanup from deleting the rows that it
  // has copied.
  const laterToken = fencingTokenOf(migration.number + 1, 0);
  const isLatest: Comparison = { ...onlyKey(INCOMING), target: 'value', result: 'less', value: laterToken };
  const sourceState = await stateOf(source);
  if (sourceState.handover === migration.number)
    await deleteRows(source, migration.places, [isState(sourceState), isLatest]);
  return true;
}

/** Step 6. Deletes in batches, because each command delays the writes to the shard's remaining rows. */
async function deleteRows(
  source: SharedStore,
  keyRange: ShardRange,
  comparisons: readonly Comparison[],
): Promise<void> {
  const rows = rowsOf(keyRange);
  for (let { key } = rows; ; ) {
    const found = await source.read(range({ ...rows, key }, { limit: ROWS_PER_DELETE, keysOnly: true }));
    const last = found.kind === 'range' && found.more ? found.kvs.at(-1) : undefined;
    const next = last === undefined ? rows.rangeEnd : (`${last.key}\0` as ByteString);
    const dropped = { ...rows, kind: 'deleteRange', key, rangeEnd: next, prevKv: false } as const;
    const { succeeded, revision } = await changeIf(source, comparisons, [dropped]);
    if (!succeeded) return;
    if (last === undefined) {
      // Deleted rows stay in memory until their history is compacted.
      source.attempt({ kind: 'compact', revision }).catch(() => undefined);
      return;
    }
    key = next;
  }
}

/** One attempt to copy the source's rows, and the changes to them, to the target. */
interface CopyAttempt {
  /** A comparison that holds as long as the target has this attempt's fencing token. */
  readonly isOurs: Comparison;
  readonly changes: MapChanges;
  readonly follower: RangeFollower;
}

async function copyAndActivate(run: MigrationRun, before: StoredState, token: Uint8Array): Promise<boolean> {
  if (!(await fence(run, before, token))) return false;
  const changes = new MapChanges();
  const follower = run.source.follow(rowsOf(run.migration.places), changes);
  const attempt = { isOurs: hasValue(INCOMING, token), changes, follower };
  try {
    const sealedAt = await copyAndSeal(run, attempt);
    const writes = sealedAt === null ? null : await drain(run, attempt, sealedAt);
    return writes !== null && (await activate(run, before, { isOurs: attempt.isOurs, writes }));
  } finally {
    follower.close();
  }
}

/** Steps 3 and 4. Resolves with the source's revision at the seal, or null if another leader took over. */
async function copyAndSeal(
  run: MigrationRun,
  { isOurs, changes, follower }: CopyAttempt,
): Promise<number | null> {
  const pace = new CopyPace();
  while (!run.hasLostLeadership()) {
    const { hasReadPairs } = follower;
    const before = changes.count;
    const writes = takeWrites(changes, pace.writes);
    const left = changes.count;
    if (!(await copy(run.target, { isOurs, writes }))) return null;
    if (writes.length === 0) await run.pause(POLL_INTERVAL_MS);
    if (hasReadPairs) pace.recordRound({ before, left, after: changes.count });
    const sealedAt = pace.shouldSeal ? await seal(run.source, run.migration) : null;
    if (sealedAt !== null) return sealedAt;
  }
  return null;
}

/**
 * Copies until the remaining writes fit into one command, and resolves with them. Resolves with null if
 * another leader took over.
 */
async function drain(
  run: MigrationRun,
  { isOurs, changes, follower }: CopyAttempt,
  sealedAt: number,
): Promise<readonly Write[] | null> {
  while (!run.hasLostLeadership()) {
    const isComplete = follower.hasRead(sealedAt);
    // Wait until all changes up to the seal have been read. Activating the target without one of them would
    // lose a write that the source has acknowledged.
    const writes = isComplete ? takeWrites(changes, MAX_WRITES_PER_ROUND) : [];
    if (isComplete && changes.count === 0 && bytesOf(writes) <= FINAL_BYTES) return writes;
    if (!(await copy(run.target, { isOurs, writes }))) return null;
    if (writes.length === 0) await run.pause(POLL_INTERVAL_MS);
  }
  return null;
}

/**
 * Step 2. Fails if a later attempt has fenced the target. Rows from an earlier attempt are deleted, because
 * clients may have deleted them in the source since.
 */
async function fence(
  { target, migration }: MigrationRun,
  before: StoredState,
  token: Uint8Array,
): Promise<boolean> {
  const isLater: Comparison = { ...onlyKey(INCOMING), target: 'value', result: 'less', value: token };
  const operations = [put(INCOMING, token), allRowsOf(migration.places)];
  // A former leader may have activated the target since `before` was read. Without the comparison with
  // `before`, this transaction would delete rows that the target is serving.
  return (await changeIf(target, [isLater, isState(before)], operations)).succeeded;
}

/**
 * Step 4. Stops the source from serving the key range. Resolves with a revision after which the range no
 * longer changes, or with null if the source's state changed concurrently.
 */
async function seal(source: SharedStore, { number, places }: Migration): Promise<number | null> {
  const known = await stateOf(source);
  const next = { places: without(known.places, places), handover: number };
  // An earlier leader may have sealed the source and then crashed. The migration must go on in that case, or
  // no shard would ever serve the range again.
  const isSealed = known.handover >= number;
  const { succeeded, revision } = await changeIf(source, [isState(known)], isSealed ? [] : [putState(next)]);
  return succeeded ? revision : null;
}

interface CopyBatch extends Pick<CopyAttempt, 'isOurs'> {
  readonly writes: readonly Write[];
}

async function copy(target: SharedStore, { isOurs, writes }: CopyBatch): Promise<boolean> {
  // Every write checks the token: a delayed write of a deposed leader would overwrite newer values.
  const responses = writes.map(({ operations }) => changeIf(target, [isOurs], operations));
  return (await Promise.all(responses)).every(({ succeeded }) => succeeded);
}

/**
 * Step 5. Applies the final writes and extends the target's range in one transaction, so no client can see
 * the range without them. `before` is still current, because only this migration may change the state.
 */
async function activate(
  { target, migration }: MigrationRun,
  before: StoredState,
  { isOurs, writes }: CopyBatch,
): Promise<boolean> {
  const next = { places: union(before.places, migration.places), handover: migration.number };
  const last = writes.map(
    ({ operations }): Operation => ({ kind: 'txn', comparisons: [], success: operations, failure: [] }),
  );
  return (await changeIf(target, [isOurs, isState(before)], [...last, putState(next)])).succeeded;
}

async function stateOf(store: SharedStore): Promise<StoredState> {
  const known = stateIn(await store.read(readState));
  if (known === undefined)
    throw new Error('Cannot migrate the key range: the source shard is not initialized yet.');
  return known;
}

interface Write {
  readonly operations: readonly Operation[];
  readonly bytes: number;
}

/** Each key occurs at most once, so the writes may be applied in any order. */
function takeWrites(changes: MapChanges, maxWrites: number): readonly Write[] {
  const writes: Write[] = [];
  while (changes.count > 0 && writes.length < maxWrites && bytesOf(writes) < BYTES_PER_ROUND)
    writes.push(takeWrite(changes));
  return writes;
}

/** A change that exceeds BYTES_PER_WRITE gets a write of its own. */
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

/** The backlog, as the number of changes not yet copied, at three points in a round. */
interface CopyRound {
  /** At the start of the round. */
  readonly before: number;
  /** After the round took the changes that it will copy. */
  readonly left: number;
  /** After the round's writes to the target. Includes the changes that clients made meanwhile. */
  readonly after: number;
}

/**
 * Decides how much to copy per round, and when to seal the source. Client writes queue behind each round, so
 * rounds grow only if clients change rows about as fast as they are copied.
 */
class CopyPace {
  /** The maximum number of writes to the target in the next round. */
  writes = 1;
  /** True once the backlog is small, or further rounds would not shrink it. */
  shouldSeal = false;

  /** Call after each round that started after the initial scan of the rows had finished. */
  recordRound({ before, left, after }: CopyRound): void {
    const mayGrow = left > 0 && this.writes < MAX_WRITES_PER_ROUND;
    if (after <= SEAL_BACKLOG || (after >= before && !mayGrow)) this.shouldSeal = true;
    else if (mayGrow && 2 * (before - after) < before - left) this.writes *= 2;
  }
}
