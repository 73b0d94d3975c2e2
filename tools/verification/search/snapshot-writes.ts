/**
 * The snapshot that a server is writing or receiving. Its bytes are derived from its index, its size and its
 * sender, so that mixing chunks of different snapshots is detected.
 */

import type { InstallSnapshotRequest, SnapshotMetadata } from '../../../generated/vocabulary.ts';
import type { DiskView } from '../../../spec/properties/cluster-view.ts';
import { indexOfServer } from './cluster-settings.ts';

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
export function ownSnapshot(mark: SnapshotMetadata, bytes = snapshotBytes, sender = 0): SnapshotWrite {
  const whole = { ...mark, bytes };
  return { mark: whole, content: contentOf(whole, sender), isWhole: true };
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
  const wanted = contentOf(mark, Math.floor((write?.content[0] ?? 0) / VALUES_PER_SENDER));
  const isIt =
    write?.content.length === wanted.length && wanted.every((byte, at) => write.content[at] === byte);
  return isIt
    ? { mark, content: wanted, isWhole: true }
    : `It saves bytes as ${nameOf(mark)} that no server has sent as a whole.`;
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
  const content = contentOf(mark, indexOfServer(request.from), offset + byteCount);
  return { ...request, data: Uint8Array.from(content.slice(offset)) };
}

/** Each of five servers has a range of byte values to itself. A prime, so that indexes differ within it. */
const VALUES_PER_SENDER = 47;

function contentOf(mark: SnapshotMetadata, sender: number, length = mark.bytes): readonly number[] {
  const first = 16 * mark.lastIncludedIndex + 8 * (mark.bytes - snapshotBytes);
  return Array.from({ length }, (_, at) => sender * VALUES_PER_SENDER + ((first + at) % VALUES_PER_SENDER));
}

const nameOf = ({ lastIncludedIndex, lastIncludedTerm }: SnapshotMetadata) =>
  `the snapshot through ${lastIncludedIndex}@${lastIncludedTerm}`;
