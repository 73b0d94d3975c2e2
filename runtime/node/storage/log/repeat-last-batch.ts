/**
 * Makes the last batch durable at startup. The previous process may have exited before its fsync, or because
 * that fsync failed, and the kernel does not retry a failed fsync. The batch may thus exist only in the page
 * cache.
 */

import { DiskFullError } from '../../../raft/storage/storage-errors.ts';
import type { SyncRecord } from '../sync-record.ts';
import type { RecoveredLog } from './log-recovery.ts';
import type { LogWriter } from './log-writer.ts';

/**
 * Writes the last batch again, unless it is known to be durable. The copy is appended after the original,
 * because a power failure during an overwrite could destroy acknowledged data. Returns the sequence number of
 * the last batch that is certainly durable.
 */
export async function repeatLastBatch(
  { replay }: RecoveredLog,
  writer: LogWriter,
  syncs: SyncRecord,
): Promise<number> {
  const lastSequence = replay.nextSequence - 1;
  if (lastSequence <= syncs.lastSequence) return lastSequence;
  const last = replay.takeLastBatch();
  if (last === null) return lastSequence;
  try {
    await writer.repeat(last.sequence, last.content);
    return lastSequence;
  } catch (cause) {
    if (!(cause instanceof DiskFullError)) throw cause;
    // No fsync is known to have failed, and the file was just synced, so the server can start on a full disk.
    if (syncs.isClean) return syncs.lastSequence;
    throw cause.cause;
  }
}
