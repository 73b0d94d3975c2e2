/**
 * The snapshot that a server is writing or receiving. Its bytes are derived from its index and size, so that
 * mixing chunks of different snapshots is detected.
 */

import type { InstallSnapshotRequest, SnapshotMetadata } from '../../../generated/vocabulary.ts';
import type { DiskView } from '../../../spec/properties/cluster-view.ts';

/** The size of the snapshots that servers take. It can be divided into two or three chunks. */
export const snapshotBytes = 6;

export interface SnapshotWrite {
  readonly mark: SnapshotMetadata;
  /** The bytes that have been written so far. */
  readonly content: readonly number[];
  /** True if all bytes are written. The snapshot becomes durable in a separate event. */
  readonly isWhole: boolean;
}

/** A snapshot of the server's own state machine. */
export function ownSnapshot(mark: SnapshotMetadata, bytes = snapshotBytes): SnapshotWrite {
  const whole = { ...mark, bytes };
  return { mark: whole, content: contentOf(whole, 0, bytes), isWhole: true };
}

/** Adds a chunk to `write`, or begins another snapshot. Returns an error message if neither is possible. */
export function withPiece(
  write: SnapshotWrite | null,
  {
    mark,
    offset,
    data,
  }: { readonly mark: SnapshotMetadata; readonly offset: number; readonly data: Uint8Array },
): SnapshotWrite | string {
  const kept = offset === 0 ? [] : write?.content;
  if (kept?.length !== offset) return `A piece at ${offset} came after ${kept?.length ?? 'no'} bytes.`;
  return { mark, content: [...kept, ...data], isWhole: false };
}

/** Completes the snapshot. Returns an error message if the written bytes are not those of `mark`. */
export function wholeSnapshot(write: SnapshotWrite | null, mark: SnapshotMetadata): SnapshotWrite | string {
  const wanted = contentOf(mark, 0, mark.bytes);
  const isIt =
    write?.content.length === wanted.length && wanted.every((byte, at) => write.content[at] === byte);
  return isIt
    ? { mark, content: wanted, isWhole: true }
    : `It keeps as ${nameOf(mark)} what is something else.`;
}

/** Fills the request with its chunk. Returns an error message if the disk no longer has that snapshot. */
export function filledPiece(
  { snapshot }: DiskView,
  request: InstallSnapshotRequest,
  byteCount: number,
): InstallSnapshotRequest | string {
  const { snapshot: mark, offset } = request;
  if (snapshot?.lastIncludedIndex !== mark.lastIncludedIndex)
    return `It sends pieces of ${nameOf(mark)}, and its disk has ${snapshot === null ? 'none' : nameOf(snapshot)}.`;
  return { ...request, data: Uint8Array.from(contentOf(mark, offset, byteCount)) };
}

function contentOf(mark: SnapshotMetadata, from: number, count: number): readonly number[] {
  const first = 16 * mark.lastIncludedIndex + (mark.bytes - snapshotBytes) + from;
  return Array.from({ length: count }, (_, at) => (first + at) % 256);
}

const nameOf = ({ lastIncludedIndex, lastIncludedTerm }: SnapshotMetadata) =>
  `the snapshot through ${lastIncludedIndex}@${lastIncludedTerm}`;
