/** Where the timeline has all steps of a server. Only there does it show that something has not happened. */

import type { Timeline } from './timeline.ts';

/**
 * The moment after which no step of the server is missing, up to `moment`: the beginning of its trace, the
 * end of its last gap, or the note that it is down. Infinity if its steps do not arrive at `moment`.
 */
export function completeSince(timeline: Timeline, server: string, moment: number): number {
  const since = timeline.connectionChangeAt(server, moment);
  // A paused server is silent because it takes no steps.
  const isMissing = timeline.isDisconnectedAt(server, moment) && !timeline.isPausedAt(server, moment);
  return since === -1 || isMissing ? Number.POSITIVE_INFINITY : since;
}
