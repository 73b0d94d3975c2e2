/**
 * Sends the leader's snapshot, chunk by chunk, to a follower that needs entries which the leader's log no
 * longer has. @paper §7, Figure 13
 */

import type { DeepReadonly } from '../../children.ts';
import type { Effects } from '../../effects.ts';
import type { FollowerProgress } from '../../followers.ts';
import type { InstallSnapshotResponse } from '../../messages.ts';
import type { ServerState } from '../../state.ts';
import type { LogIndex, SnapshotMetadata } from '../../vocabulary.ts';
import { advanceMatchIndex } from './answers.ts';

type Leader = DeepReadonly<ServerState>;

/**
 * Starts with the first byte: snapshotOffset is 0 until the follower reports another position. @paper §7,
 * Figure 13
 */
export function beginSnapshot(
  follower: FollowerProgress,
  _event: unknown,
  _effects: Effects,
  leader: Leader,
): void {
  follower.snapshotIndex = (leader.snapshot as SnapshotMetadata).lastIncludedIndex;
}

/** @paper §7 */
export function endSnapshot(follower: FollowerProgress): void {
  follower.snapshotIndex = 0 as LogIndex;
  follower.snapshotOffset = 0;
}

/**
 * Sends one chunk at a time, so the follower's disk sets the pace. A duplicate chunk is harmless.
 * @paper Figure 13
 */
export function sendPiece(
  follower: FollowerProgress,
  _event: unknown,
  effects: Effects,
  leader: Leader,
): void {
  const snapshot = leader.snapshot as SnapshotMetadata;
  const offset = follower.snapshotOffset;
  const byteCount = Math.min(leader.compactionLimits.pieceBytes, snapshot.bytes - offset);
  const request = {
    type: 'InstallSnapshotRequest',
    from: leader.id,
    term: leader.currentTerm,
    leaderId: leader.id,
    snapshot,
    offset,
    done: offset + byteCount === snapshot.bytes,
    readRound: leader.readRound,
    session: follower.session,
    data: new Uint8Array(0),
  } as const;
  effects.sendPiece(follower.id, request, byteCount);
}

/**
 * The follower durably holds everything that the snapshot covers. The snapshot may come from another leader.
 * @paper §7
 */
export function snapshotIsInstalled(
  _follower: FollowerProgress,
  event: InstallSnapshotResponse,
  { commitIndex }: Leader,
): boolean {
  return event.installed && event.lastIncludedIndex <= commitIndex;
}

/** The leader continues with the entries after the snapshot. matchIndex never decreases. @paper §7 */
export function recordInstalled(follower: FollowerProgress, event: InstallSnapshotResponse): void {
  advanceMatchIndex(follower, event.lastIncludedIndex);
}

/** The follower expects a different chunk from the one in flight, of the same snapshot. @paper Figure 13 */
export function pieceIsRequested(
  follower: FollowerProgress,
  event: InstallSnapshotResponse,
  { snapshot }: Leader,
): boolean {
  if (event.lastIncludedIndex !== follower.snapshotIndex) return false;
  return event.offset !== follower.snapshotOffset && event.offset < (snapshot as SnapshotMetadata).bytes;
}

/**
 * Continues at the position that the follower reports. It may have chunks from another leader, or have lost
 * some. @paper Figure 13
 */
export function moveToPiece(follower: FollowerProgress, event: InstallSnapshotResponse): void {
  follower.snapshotOffset = event.offset;
}

/** The follower expects a chunk that it had already stored. Perhaps its disk is full. @paper Figure 13 */
export function earlierPieceIsRequested(
  follower: FollowerProgress,
  event: InstallSnapshotResponse,
  leader: Leader,
): boolean {
  return pieceIsRequested(follower, event, leader) && event.offset < follower.snapshotOffset;
}
