/**
 * Limits the bytes of the entries that stay in the log after a snapshot. A change carries whole values, so
 * the `keptEntries` of small commands on one large value would take gigabytes.
 */

import { entryAt, type LogIndex, LogRecord, type ServerState } from '../../../generated/vocabulary.ts';
import { defined } from '../../base/assert.ts';

const MAX_KEPT_BYTES = 64 * 1024 * 1024;

export class KeptChanges {
  #snapshot: ServerState['snapshot'] = null;

  /**
   * Returns the last entry to drop, once for each snapshot. Null if the kept entries are within the limit.
   */
  excessIn(server: ServerState): LogIndex | null {
    const { snapshot, logStart } = server;
    if (server.compactionLimits.keptBytes !== undefined) return null;
    if (snapshot === null || snapshot === this.#snapshot) return null;
    this.#snapshot = snapshot;
    let bytes = 0;
    for (let index: number = snapshot.lastIncludedIndex; index > logStart.index; index -= 1) {
      bytes += LogRecord.sizeOf(defined(entryAt(server, index)));
      if (bytes > MAX_KEPT_BYTES) return index as LogIndex;
    }
    return null;
  }
}
