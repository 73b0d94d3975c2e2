/** A follower is caught up only if its state machine is, too. @thesis §4.2.1 */

import type { FollowerProgress, ReadinessReported } from '../../followers.ts';

/** A follower that is behind stops counting as caught up at once, not after the round. @thesis §4.2.1 */
export function recordReadiness(follower: FollowerProgress, { readiness }: ReadinessReported): void {
  follower.readiness = readiness;
  if (readiness === 'behind') follower.isCaughtUp = false;
}

/** A catch-up round counts only if the follower's latest response said that it is ready. @thesis §4.2.1 */
export function requireReadiness(follower: FollowerProgress): void {
  if (follower.readiness !== 'ready') follower.isCaughtUp = false;
}
