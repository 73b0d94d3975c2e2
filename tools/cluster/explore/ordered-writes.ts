/**
 * The ordering of writes and messages as plain data, so that it can be copied and compared as part of a
 * state. A test compares it with runtime/raft/effects/ordered-effects.ts, which implements the same ordering
 * with promises.
 */

import {
  bootBallot,
  type EntriesSaved,
  type LogEntry,
  type LogPosition,
  type NodeId,
  type ServerMessage,
} from '../../../generated/vocabulary.ts';
import type { LogStart, SaveBatch } from '../../../runtime/raft/storage/storage.ts';
import { type DiskView, survivingLog, termIn } from '../../../spec/cluster-view.ts';

export interface Sending {
  readonly to: NodeId;
  readonly message: ServerMessage;
}

/** A write, and the messages that wait until it is durable. */
interface Batch extends SaveBatch {
  readonly held: readonly Sending[];
}

/** The disk of a server, and the writes that are not durable yet. */
export interface OrderedWrites {
  readonly disk: DiskView;
  /** The current write; null if the disk is idle. */
  readonly underWay: Batch | null;
  /**
   * Closed batches that wait for the disk. They cannot be merged with later writes, because the batch after
   * each of them moves the log start: see `orderLogStart`.
   */
  readonly ended: readonly Batch[];
  /** The batch that collects new writes. */
  readonly next: Batch;
}

const emptyBatch: Batch = { termAndVote: null, logStart: null, entries: [], held: [] };

export const isWriting = ({ underWay }: OrderedWrites) => underWay !== null;

const hasUnwritten = ({ ended, next }: OrderedWrites) =>
  ended.length > 0 || next.entries.length > 0 || next.termAndVote !== null || next.logStart !== null;

export const idleOn = (disk: DiskView): OrderedWrites => ({
  disk,
  underWay: null,
  ended: [],
  next: emptyBatch,
});

/**
 * The writes of a server that starts from `disk`. If the snapshot's term is newer than the persisted term,
 * the server first persists the newer term. @paper §5.1, §7
 */
export function startingOn(disk: DiskView): OrderedWrites {
  const ballot = bootBallot(disk);
  const resting = idleOn(opened(disk));
  return ballot.currentTerm === disk.currentTerm ? resting : orderTermAndVote(resting, ballot);
}

export function orderTermAndVote(
  writes: OrderedWrites,
  termAndVote: NonNullable<SaveBatch['termAndVote']>,
): OrderedWrites {
  return { ...writes, next: { ...writes.next, termAndVote } };
}

export function orderEntries(writes: OrderedWrites, entries: readonly LogEntry[]): OrderedWrites {
  if (entries.length === 0) return writes;
  return { ...writes, next: { ...writes.next, entries: [...writes.next.entries, entries] } };
}

/**
 * Within a batch, storage moves the log start before it appends entries. Entries that were queued earlier
 * therefore need a separate batch.
 */
export function orderLogStart(writes: OrderedWrites, logStart: LogStart): OrderedWrites {
  const { ended, next } = writes;
  const isAlone = next.logStart === null || (next.logStart.keepsRest && logStart.keepsRest);
  if (next.entries.length === 0 && isAlone) return { ...writes, next: { ...next, logStart } };
  return { ...writes, ended: [...ended, next], next: { ...emptyBatch, logStart } };
}

/**
 * Holds the message back until all earlier writes are durable. Returns null if no write is pending, in which
 * case the caller sends the message at once.
 */
export function holdBack(writes: OrderedWrites, sending: Sending): OrderedWrites | null {
  const { next, underWay } = writes;
  if (hasUnwritten(writes)) return { ...writes, next: { ...next, held: [...next.held, sending] } };
  if (underWay === null) return null;
  return { ...writes, underWay: { ...underWay, held: [...underWay.held, sending] } };
}

/** Starts the next write, unless the disk is busy. */
export function begun(writes: OrderedWrites): OrderedWrites {
  if (isWriting(writes) || !hasUnwritten(writes)) return writes;
  const [first, ...ended] = writes.ended;
  if (first !== undefined) return { ...writes, underWay: first, ended };
  return { ...writes, underWay: writes.next, next: emptyBatch };
}

export interface EndedWrite {
  readonly writes: OrderedWrites;
  /** The messages that waited for this write, in order. */
  readonly released: readonly Sending[];
  /** The event for the server. */
  readonly saved: EntriesSaved;
  /** An error message if the write is impossible, and otherwise null. */
  readonly broken: string | null;
}

/** Completes the current write. */
export function ended(writes: OrderedWrites): EndedWrite {
  const disk = diskAfterCrash(writes, unsyncedCount(writes));
  const { index, term } = disk.log[disk.log.length - 1] ?? disk.logStart;
  return {
    writes: { ...writes, disk, underWay: null },
    released: writes.underWay?.held ?? [],
    saved: { type: 'EntriesSaved', index, term, currentTerm: disk.currentTerm },
    broken: refusedBy(writes.disk, writes.underWay?.logStart ?? null),
  };
}

/**
 * Returns an error message if the log is to be compacted up to an entry that is not on the disk, and
 * otherwise null.
 */
function refusedBy(disk: DiskView, start: LogStart | null): string | null {
  if (start === null || !start.keepsRest || start.index <= disk.logStart.index) return null;
  if (termIn(disk, start.index) === start.term) return null;
  return `It orders its disk to keep the entries after ${start.index}@${start.term}, an entry that the disk does not have.`;
}

/**
 * The number of records in the current write: term and vote, the log start, and each entry. A crash may leave
 * any prefix of them on the disk.
 */
export function unsyncedCount({ underWay }: OrderedWrites): number {
  if (underWay === null) return 0;
  const { termAndVote, logStart, entries } = underWay;
  const first = (termAndVote === null ? 0 : 1) + (logStart === null ? 0 : 1);
  return entries.reduce((count, order) => count + order.length, first);
}

/** The disk if the power fails when the first `keptCount` records of the current write have reached it. */
export function diskAfterCrash({ disk, underWay }: OrderedWrites, keptCount: number): DiskView {
  if (underWay === null || keptCount === 0) return disk;
  const { termAndVote, logStart, entries } = underWay;
  let kept = keptCount - (termAndVote === null ? 0 : 1);
  const begins = logStart !== null && kept > 0 ? withLogStart(disk, logStart) : disk;
  kept -= logStart === null ? 0 : 1;
  const keptEntries = entries.flat().slice(0, Math.max(0, kept));
  const log = logAfter(begins.log, keptEntries);
  return { ...begins, ...termAndVote, log };
}

function withLogStart(disk: DiskView, { index, term, keepsRest }: LogStart): DiskView {
  if (keepsRest && index <= disk.logStart.index) return disk;
  const log = keepsRest ? disk.log.slice(index - disk.logStart.index) : [];
  return { ...disk, logStart: { index, term }, log };
}

/** Appends the entries. Each one first truncates the log at its own index. */
function logAfter(log: readonly LogEntry[], entries: readonly LogEntry[]): readonly LogEntry[] {
  const after = log.slice();
  for (const entry of entries) {
    while ((after[after.length - 1]?.index ?? 0) >= entry.index) after.pop();
    after.push(entry);
  }
  return after;
}

/** Opening a disk removes entries that do not follow its snapshot. @paper §7 */
function opened(disk: DiskView): DiskView {
  const log = survivingLog(disk);
  return log === disk ? disk : { ...disk, ...log };
}

/** The start position of an empty log. */
export const emptyLogStart: LogPosition = {
  index: 0 as LogPosition['index'],
  term: 0 as LogPosition['term'],
};
