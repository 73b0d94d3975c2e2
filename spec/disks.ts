/**
 * How other servers recognize a server whose disk was lost or replaced by an older copy. It could vote twice
 * in a term, and elect a leader that lacks committed entries, so it must not participate. @paper §5.4,
 * Figure 2
 */

import type { LogIndex, Term } from './vocabulary.ts';

/** Sent to another server before the first message on each connection. */
export interface DiskDescription {
  /** A random id, generated when the directory was created. */
  readonly diskId: string;
  /** The number of times that a server was started with this directory, this start included. */
  readonly startCount: number;
  /** Random ids of the latest starts, the current one last. At least one. */
  readonly starts: readonly string[];
  /** The latest term that is durable. */
  readonly currentTerm: Term;
  /** The end of the log. */
  readonly lastLogIndex: LogIndex;
  /** The last entry that is durable here and known to be committed. heldIndex <= lastLogIndex. */
  readonly heldIndex: LogIndex;
}

/** The disk of another server as this server remembers it. Every field was true at some time. */
export interface RememberedDisk {
  readonly diskId: string;
  /** The latest known start, and its number. */
  readonly start: string;
  readonly startCount: number;
  /** A term that was durable on the disk. */
  readonly currentTerm: Term;
  /** A committed entry that was durable on the disk. */
  readonly heldIndex: LogIndex;
}

/**
 * What a disk lacks: everything, because it is another disk; a start; a term, and with it perhaps a vote; or
 * committed entries.
 */
export type DiskLoss = 'everything' | 'start' | 'term' | 'entries';

/**
 * Returns what the described disk has lost since another server remembered it; null if it has lost nothing.
 * An intact disk keeps its starts, never goes back to an earlier term, and never loses a committed entry.
 * @paper §5.4.3, Figure 2
 */
export function lossOf(described: DiskDescription, remembered: RememberedDisk): DiskLoss | null {
  if (described.diskId !== remembered.diskId) return 'everything';
  if (!includesStart(described, remembered)) return 'start';
  if (described.currentTerm < remembered.currentTerm) return 'term';
  return described.lastLogIndex < remembered.heldIndex ? 'entries' : null;
}

/**
 * Returns what to remember of a disk that has lost nothing. `before` is null if the disk was not known.
 * @paper Figure 2
 */
export function rememberDisk(described: DiskDescription, before: RememberedDisk | null): RememberedDisk {
  const { diskId, startCount, starts, currentTerm, heldIndex } = described;
  return {
    diskId,
    start: starts[starts.length - 1] ?? '',
    startCount,
    currentTerm,
    heldIndex: before !== null && before.heldIndex > heldIndex ? before.heldIndex : heldIndex,
  };
}

/**
 * Adds the entries that a server has acknowledged to its leader, up to `matchIndex`, as far as they are
 * committed. @paper §5.3
 */
export function withAcknowledged(
  remembered: RememberedDisk,
  matchIndex: LogIndex,
  commitIndex: LogIndex,
): RememberedDisk {
  const heldIndex = matchIndex < commitIndex ? matchIndex : commitIndex;
  return heldIndex > remembered.heldIndex ? { ...remembered, heldIndex } : remembered;
}

/** True if the disk knows the remembered start, or has been started too often since to tell. */
function includesStart(
  { startCount, starts }: DiskDescription,
  { start, startCount: at }: RememberedDisk,
): boolean {
  const startsSince = startCount - at;
  return (
    startsSince >= 0 && (startsSince >= starts.length || starts[starts.length - 1 - startsSince] === start)
  );
}
