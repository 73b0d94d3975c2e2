/** Whether a server has fallen so far out of service that its locks should go to others. */

import type { ServerState } from '../../../generated/vocabulary.ts';
import { MAX_TIMEOUTS } from './request-limits.ts';

/**
 * For a server that only waits for data: on a narrow link, a large entry or another group may be ahead. It is
 * finite, because a link may pass small packets and drop all large ones.
 */
const MAX_STARVED_TIMEOUTS = 60;

interface ServerAtWork {
  readonly server: ServerState;
  readonly effects: { readonly isWriting: boolean };
  readonly snapshots: { readonly isWriting: boolean };
  readonly disk: { readonly isFull: boolean };
}

/** The short limit is for a server with work to do, as on a hung disk. `running` is null after a stop. */
export function hasStalled(
  running: ServerAtWork | null,
  requests: { readonly stalledTimeouts: number },
): boolean {
  if (running === null) return true;
  const { server, effects, snapshots, disk } = running;
  const hasEntries = effects.isWriting || server.lastApplied < server.commitIndex;
  const hasWork = hasEntries || snapshots.isWriting || disk.isFull;
  return requests.stalledTimeouts >= (hasWork ? MAX_TIMEOUTS : MAX_STARVED_TIMEOUTS);
}
