import { expect, it } from 'vitest';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { SnapshotCoordinator } from '../../../runtime/raft/effects/snapshot-coordinator.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import type { Storage } from '../../../runtime/raft/storage/storage.ts';
import { snapshotMark } from '../../spec/paper/events.ts';

const PIECE = new Uint8Array(128 * 1024);

/** A server whose snapshot has eight chunks, and which counts the written ones. */
function coordinator() {
  const clock = new VirtualClock();
  const written = { pieces: 0 };
  const writer = {
    append: () => {
      written.pieces += 1;
    },
    commit: () => Promise.resolve(snapshotMark(9, 1)),
    discard: () => {},
  };
  let left = 8;
  const source = { next: () => (left-- > 0 ? PIECE : null), close: () => {} };
  const sink = { write: () => {}, finish: () => {}, abandon: () => {} };
  const stateMachine = { snapshot: () => source, restore: () => sink } as unknown as StateMachine;
  const snapshots = new SnapshotCoordinator(
    {
      storage: { createSnapshot: () => writer } as unknown as Storage,
      stateMachine,
      watch: { time: (_: string, run: () => unknown) => run() } as never,
      clock,
      onProblem: () => {},
      isMidCommand: () => false,
      onEvent: () => {},
      onFailure: (cause) => expect.unreachable(String(cause)),
    },
    null,
  );
  return { clock, written, snapshots };
}

it('an own snapshot is written in bursts, with pauses for the log and for clients', () => {
  const { clock, written, snapshots } = coordinator();

  snapshots.take(snapshotMark(9, 1));
  snapshots.advance();

  const progress = [0, 7, 1, 8, 8].map((passedMs) => {
    clock.advance(passedMs);
    return written.pieces;
  });
  expect(progress).toEqual([2, 2, 4, 6, 8]);
});

it('a snapshot from the leader is written without pauses', () => {
  const { clock, written, snapshots } = coordinator();

  for (let piece = 0; piece < 8; piece += 1)
    snapshots.receive(snapshotMark(9, 1), piece * PIECE.length, PIECE);
  snapshots.advance();
  clock.runDeferred();

  expect(written.pieces).toBe(8);
});
