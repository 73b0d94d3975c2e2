/**
 * Sends the leader's snapshot, chunk by chunk, to a follower that needs entries which the leader's log no
 * longer has. @paper §7, Figure 13
 */

import type { DeepReadonly } from '../../children.ts';
import type { Effects } from '../../effects.ts';
import type { FollowerProgress } from '../../followers.ts';
import type { AppendEntriesResponse, InstallSnapshotResponse } from '../../messages.ts';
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
  follower.nextOffset = 0;
}

/**
 * Sends one chunk, unless some are in flight. The follower may have a part of the snapshot already, or no
 * space for it, so more follow only after its response. A duplicate chunk is harmless. @paper Figure 13
 */
export function sendFirstPiece(
  follower: FollowerProgress,
  _event: unknown,
  effects: Effects,
  leader: Leader,
): void {
  if (follower.nextOffset === follower.snapshotOffset) sendPiece(follower, effects, leader);
}

/**
 * The window is as large as what the follower has acknowledged, so it doubles with each round trip. It ends
 * at half the window of entries, because a host sends two snapshots at a time. @thesis §10.2.1
 */
export function fillWindow(
  follower: FollowerProgress,
  { offset, allowsWindow }: InstallSnapshotResponse,
  effects: Effects,
  leader: Leader,
): void {
  if (!allowsWindow) return;
  const { maxInFlightBytes, maxInFlightMessages } = leader.flowLimits;
  const { pieceBytes } = leader.compactionLimits;
  const windowBytes = Math.min(offset + pieceBytes, maxInFlightBytes / 2, maxInFlightMessages * pieceBytes);
  const end = Math.min((leader.snapshot as SnapshotMetadata).bytes, offset + windowBytes);
  while (follower.nextOffset < end) sendPiece(follower, effects, leader);
}

function sendPiece(follower: FollowerProgress, effects: Effects, leader: Leader): void {
  const snapshot = leader.snapshot as SnapshotMetadata;
  const offset = follower.nextOffset;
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
    leaseWish: leader.leaseWish,
  } as const;
  effects.sendPiece(follower.id, request, byteCount);
  follower.nextOffset = offset + byteCount;
  follower.pieceNumber += 1;
}

/**
 * The heartbeat was sent behind all chunks, so those that are still unacknowledged are lost. An older one
 * shows nothing: on a busy link, the chunks may arrive seconds after it. Without a number, the leader has to
 * guess. @paper Figure 13
 */
export function heartbeatFollowedPieces(follower: FollowerProgress, event: AppendEntriesResponse): boolean {
  return !event.isExpress && (event.pieceNumber || follower.pieceNumber) === follower.pieceNumber;
}

/** The follower has stored chunks, and none is known to be lost since. @thesis §10.2.1 */
export function severalPiecesAreInFlight(
  follower: FollowerProgress,
  _event: unknown,
  leader: Leader,
): boolean {
  return follower.nextOffset - follower.snapshotOffset > leader.compactionLimits.pieceBytes;
}

/** The first chunk in flight is lost, and the follower has dropped those after it. @paper Figure 13 */
export function forgetPiecesInFlight(follower: FollowerProgress): void {
  follower.nextOffset = follower.snapshotOffset;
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

/** The follower expects another chunk than the first in flight, of the same snapshot. @paper Figure 13 */
export function pieceIsRequested(
  follower: FollowerProgress,
  event: InstallSnapshotResponse,
  { snapshot }: Leader,
): boolean {
  if (event.lastIncludedIndex !== follower.snapshotIndex) return false;
  return event.offset !== follower.snapshotOffset && event.offset < (snapshot as SnapshotMetadata).bytes;
}

/**
 * Continues at the position that the follower reports. It may have chunks from an earlier session, or have
 * lost some. @paper Figure 13
 */
export function moveToPiece(follower: FollowerProgress, event: InstallSnapshotResponse): void {
  follower.snapshotOffset = event.offset;
  follower.nextOffset = Math.max(follower.nextOffset, event.offset);
}

/** The follower expects a chunk that it had already stored. Perhaps its disk is full. @paper Figure 13 */
export function earlierPieceIsRequested(
  follower: FollowerProgress,
  event: InstallSnapshotResponse,
  leader: Leader,
): boolean {
  return pieceIsRequested(follower, event, leader) && event.offset < follower.snapshotOffset;
}
