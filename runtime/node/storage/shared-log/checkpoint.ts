/** The snapshot of the host's log. */

import type { StoredData } from '../read-directory.ts';
import type { GroupSummary } from './group-log.ts';

/** The metadata of all groups, stored as JSON. Field names are fixed. */
export interface Checkpoint {
  readonly groups: readonly GroupSummary[];
  /** The names of removed groups, which must not be reused. */
  readonly removed: readonly string[];
  readonly nextGroup: number;
}

export function readCheckpoint(disk: Pick<StoredData, 'readSnapshot'>, byteLength: number): Checkpoint {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < byteLength; ) {
    const chunk = disk.readSnapshot(at, byteLength - at);
    chunks.push(chunk);
    at += chunk.length;
  }
  return JSON.parse(Buffer.concat(chunks).toString());
}
