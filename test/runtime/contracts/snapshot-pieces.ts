/** Reads whole snapshots, splits them into different chunks, and restores state machines from them. */
import fc from 'fast-check';
import type { SnapshotSink, SnapshotSource, StateMachine } from '../../../runtime/raft/state-machine.ts';

/** A state machine with snapshots. */
export type Snapshotting = StateMachine & Required<Pick<StateMachine, 'snapshot' | 'restore'>>;

/** Reads the remaining chunks, and closes the snapshot. */
export function piecesOf(source: SnapshotSource): Uint8Array[] {
  const pieces: Uint8Array[] = [];
  for (let piece = source.next(); piece !== null; piece = source.next()) pieces.push(piece);
  source.close();
  return pieces;
}

export const wholeOf = (source: SnapshotSource): Uint8Array =>
  Uint8Array.from(Buffer.concat(piecesOf(source)));

/** The split positions, as fractions of the length. */
export const anyCuts = fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { maxLength: 12 });

export function cutAt(whole: Uint8Array, cuts: readonly number[]): Uint8Array[] {
  const places = cuts.map((share) => Math.round(share * whole.length)).sort((left, right) => left - right);
  return [...places, whole.length].map((end, at) => whole.slice(places[at - 1] ?? 0, end));
}

export function writeAll(sink: SnapshotSink, pieces: readonly Uint8Array[]): void {
  for (const piece of pieces) sink.write(piece);
  sink.finish();
}

/** The error of a restore from these chunks, or null. */
export function refusalOf(machine: Snapshotting, pieces: readonly Uint8Array[]): unknown {
  try {
    writeAll(machine.restore(), pieces);
    return null;
  } catch (thrown) {
    return thrown;
  }
}
