/** A watcher reads every event of its range once, in order, and in whole revisions, however slow it is. */
import assert from 'node:assert/strict';
import type {
  EventBatch,
  KeyEvent,
  LargeRevision,
  WatchedRange,
} from '../../../../runtime/store/watch/change-reader.ts';
import type { Watcher, Watchers } from '../../../../runtime/store/watch/watchers.ts';
import { type Steps, WorkMeter } from '../../../../runtime/store/work-meter.ts';
import { key } from '../kv-driver.ts';
import { readGetters } from './members.ts';
import { type Change, means } from './naive-store.ts';
import { type Machine, pairAsString, type Reference } from './reference.ts';
import type { Replica } from './replica.ts';

export function* watch(replica: Replica): Steps {
  const { random, any, machine } = replica;
  const range = {
    ...any.keys(),
    prevKv: random.chance(0.5),
    withoutPuts: random.chance(0.1),
    withoutDeletions: random.chance(0.1),
    mayMissDeletions: random.chance(0.5),
    inOperationOrder: random.chance(0.5),
  };
  // The API rejects an empty range before it opens a watcher.
  if (range.rangeEnd > '\0' && range.rangeEnd <= range.key) return;
  let from = Math.max(1, any.revision());
  replica.trace(`watch from ${from}`, range);
  const meter = new WorkMeter(random.pick([0.1, 2, 1000]));
  let mayHaveEvents = true;
  const watcher = machine.watchers.open(range, from, () => {
    mayHaveEvents = true;
  });
  try {
    for (let isDone = false; !isDone; yield) {
      readGetters(watcher);
      const through = machine.watchers.through;
      if (!mayHaveEvents) {
        isDone = replica.isDraining && through === replica.reference.model.revision;
        assertBatch({ events: [], through }, from, range, replica.reference);
        continue;
      }
      const batch = yield* readBatch(watcher, meter, random.chance(0.1) ? from + random.below(4) : undefined);
      if (batch === undefined) return assertCompacted(watcher.next, range, replica.reference);
      assertBatch(batch, from, range, replica.reference);
      from = Math.max(from, batch.through + 1);
      mayHaveEvents = !watcher.isWaiting;
    }
  } finally {
    watcher.close();
  }
}

/** Reads all events that the machine has. */
export function assertSameEvents({ watchers }: Machine, reference: Reference): void {
  assertEventsFrom(Math.max(1, watchers.firstWatchable), false, watchers, reference);
  assertEventsFrom(reference.model.compactRevision + 1, true, watchers, reference);
}

function assertEventsFrom(first: number, prevKv: boolean, watchers: Watchers, reference: Reference): void {
  const range = { ...EVERYTHING, prevKv, inOperationOrder: true };
  const watcher = watchers.open(range, first, () => undefined);
  while (!watcher.isWaiting) {
    const from = watcher.next;
    const steps = readBatch(watcher, new WorkMeter(Number.POSITIVE_INFINITY));
    let step = steps.next();
    while (!step.done) step = steps.next();
    const batch = step.value;
    assert(batch, `Revision ${from} is watchable, but a watcher cannot read it.`);
    assertBatch(batch, from, range, reference);
  }
  watcher.close();
}

const EVERYTHING = { key: key('\0'), rangeEnd: key('\0'), withoutPuts: false, withoutDeletions: false };

/** Returns undefined if the watcher's next revision is compacted. */
function* readBatch(watcher: Watcher, meter: WorkMeter, until?: number): Steps<EventBatch | undefined> {
  for (const steps = watcher.read(meter, until); ; yield) {
    meter.refill();
    const step = steps.next();
    if (!step.done) continue;
    if (step.value?.isLargeNext !== true) return step.value;
    // Twice, as for a response that begins with its length.
    const large = watcher.readLarge();
    const isMeasured = (yield* readPieces(large, meter)) !== undefined;
    if (isMeasured) large.rewind();
    const events = isMeasured ? yield* readPieces(large, meter) : undefined;
    if (events === undefined) return yield* readBatch(watcher, meter, until);
    watcher.pass(large);
    return { events, through: large.revision };
  }
}

/** Returns undefined if the rest of the revision is lost meanwhile. */
function* readPieces(large: LargeRevision, meter: WorkMeter): Steps<KeyEvent[] | undefined> {
  for (const events: KeyEvent[] = []; ; yield) {
    meter.refill();
    readGetters(large);
    const piece = large.next(meter);
    if (piece === undefined) return undefined;
    events.push(...piece);
    if (large.isRead) return events;
  }
}

/**
 * The compacted revision itself can be watched, but not with its previous pairs, nor if it comes from a
 * snapshot that does not list it.
 */
function assertCompacted(revision: number, { prevKv }: WatchedRange, reference: Reference): void {
  const { model, unlisted, restoredCompactRevision } = reference;
  if (revision < model.compactRevision + Number(prevKv)) return;
  const hasDeletions = model.changes.some((change) => change.revision === revision && !change.pair);
  const isListed = hasDeletions && revision > unlisted.compactRevision;
  assert(revision === restoredCompactRevision && !isListed, `Revision ${revision} is reported as compacted.`);
}

/** Compares a batch with the changes of the model from the revision `from` on. */
function assertBatch(batch: EventBatch, from: number, range: WatchedRange, reference: Reference): void {
  const { model, unlisted } = reference;
  const actual = batch.events.map(({ kind, pair, previous }): Change => {
    const { key, modRevision: revision } = pair;
    const isDue = range.prevKv && pair.createRevision !== revision;
    if (previous || isDue)
      assert.equal(pairAsString(previous), pairAsString(model.pairAt(key, revision - 1)));
    return { revision, key, ...(kind === 'put' && { pair }) };
  });
  const expected = model.changes
    .filter((change) => change.revision >= from && change.revision <= batch.through && means(range, change))
    .filter(({ pair }) => !(pair ? range.withoutPuts : range.withoutDeletions));
  if (!range.inOperationOrder) expected.sort(byRevisionAndKey);

  const mayBeMissing = ({ revision, key, pair }: Change) => {
    if (pair === undefined)
      return range.mayMissDeletions && revision === from && from <= unlisted.compactRevision;
    // As in etcd, a compaction may drop a put whose own transaction has deleted the key again.
    return revision <= model.compactRevision && model.pairAt(key, revision) === undefined;
  };
  const comparable = (changes: Change[]) => {
    const certain = changes.filter((change) => !mayBeMissing(change));
    const hasLostOrder = ({ revision }: Change) => range.inOperationOrder && revision <= unlisted.revision;
    const reordered = certain.filter(hasLostOrder).sort(byRevisionAndKey);
    return [...reordered, ...certain.slice(reordered.length)].map(
      ({ revision, key, pair }) => pairAsString(pair) ?? `${key} deleted at ${revision}`,
    );
  };
  assert.deepEqual(comparable(actual), comparable(expected));
}

const byRevisionAndKey = (one: Change, other: Change) =>
  one.revision - other.revision || Number(one.key > other.key) - Number(one.key < other.key);
