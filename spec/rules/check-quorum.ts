/**
 * A leader steps down when a majority, or its own disk, has not responded for an election timeout.
 * @thesis §6.2
 */

import type { ServerEffects } from '../effects.ts';
import type { AppendEntriesResponse, InstallSnapshotResponse } from '../messages.ts';
import type { ServerState } from '../state.ts';
import type { LogIndex } from '../vocabulary.ts';
import { othersCanElect } from './leadership.ts';
import { lastLogIndex } from './log.ts';
import { isMajority } from './quorum.ts';

/**
 * A leader whose vote is needed for the next election keeps leadership for so many periods while its disk
 * does not respond. @thesis §10.2.1
 */
const MAX_STALLED_PERIODS = 10;

/**
 * Starts a new period: the leader counts active servers again, and a catch-up round ends for each follower.
 * @thesis §6.2, §4.2.1
 */
export function startCheckQuorumPeriod(state: ServerState, _event: unknown, effects: ServerEffects): void {
  for (const id of state.followers.keys()) effects.followers.tell(id, { type: 'CatchUpRoundBegan' });
  state.recentlyActive = new Set([state.id]);
  state.stalledPeriods = diskIsInTime(state) ? 0 : state.stalledPeriods + 1;
  state.diskCheckIndex = Math.min(state.durableIndex + 1, lastLogIndex(state)) as LogIndex;
}

/** Any response shows that the follower hears this leader. @thesis §6.2 */
export function recordActivity(
  state: ServerState,
  event: AppendEntriesResponse | InstallSnapshotResponse,
): void {
  state.recentlyActive.add(event.from);
}

/**
 * Without an active majority, another leader may already have been elected. Members that joined during the
 * period count as active, because they have not had an election timeout to respond. @thesis §6.2
 */
export function quorumIsActive({ configuration, recentlyActive, followers }: ServerState): boolean {
  const present = new Set(recentlyActive);
  for (const [id, { catchUpTargetIndex }] of followers) if (catchUpTargetIndex === 0) present.add(id);
  return isMajority(configuration, present);
}

/**
 * A leader whose disk has stalled makes room for another one. If no other server can be elected without its
 * vote, it waits longer: the disk may be fine, and the process too busy to notice the end of the write.
 * @thesis §10.2.1
 */
export function ownDiskKeepsUp(state: ServerState): boolean {
  if (diskIsInTime(state)) return true;
  return !othersCanElect(state) && state.stalledPeriods + 1 < MAX_STALLED_PERIODS;
}

/**
 * True if the oldest entry that was pending when the period began is now durable. A slow disk passes; a
 * stalled one does not.
 */
function diskIsInTime({ durableIndex, diskCheckIndex }: ServerState): boolean {
  return durableIndex >= diskCheckIndex;
}
