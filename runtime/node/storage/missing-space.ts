/** Estimates how much space must be freed on a full disk, for error messages. */

import type { SpaceNeed } from '../../raft/storage/space-need.ts';
import type { FileSystem } from './file-system.ts';
import { ordinalOf } from './log/segment-header.ts';

/** The segment that is being written, and the preallocated next one. */
const SEGMENTS = 2;
/** The space for the vote, identity and lock files, and for directory entries. */
const SMALL_FILES_BYTES = 512 * 1024;

export function spaceNeedOf(
  files: FileSystem,
  { directory, segmentBytes }: { readonly directory: string; readonly segmentBytes: number },
): SpaceNeed {
  const segmentCount = valueOrNull(
    () => files.list(directory).filter((name) => ordinalOf(name) !== null).length,
  );
  // Even if both segments exist, one more may be needed, because the newest may be full.
  const missingCount = (segmentCount ?? 0) < SEGMENTS ? SEGMENTS : 1;
  return {
    directory,
    neededBytes: missingCount * segmentBytes + SMALL_FILES_BYTES,
    freeBytes: valueOrNull(() => files.freeBytes?.(directory) ?? null),
  };
}

function valueOrNull<Value>(read: () => Value): Value | null {
  try {
    return read();
  } catch {
    return null;
  }
}
