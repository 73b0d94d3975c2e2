/** Protects a backup from that of another cluster, such as one that has lost its data and started empty. */

import { existsSync, statSync } from 'node:fs';
import type { KeyValueStore } from '../../store/key-value-store.ts';
import { CommandLineError } from '../command-line/command-errors.ts';
import { readSnapshotFile } from './snapshot-file.ts';
import { hashOf } from './snapshot-status.ts';

/** Throws CommandLineError if `path` has content, unless that is a backup which `store` continues. */
export function throwUnlessReplaceable(path: string, store: KeyValueStore): void {
  const isEarlier = !existsSync(path) || statSync(path).size === 0 || continues(store, path);
  if (isEarlier === true) return;
  const reason =
    isEarlier === 'compacted'
      ? 'the server has compacted its revision, so the two cannot be compared, and'
      : 'nothing shows that it is an earlier backup of this data, so';
  throw new CommandLineError(
    `Cannot replace ${path}: ${reason} it may be the last copy of other data. Name another file, or move ` +
      'this one away.',
  );
}

/** A snapshot does not name its cluster, so this compares the history up to the revision of the file. */
function continues(store: KeyValueStore, path: string): boolean | 'compacted' {
  try {
    const earlier = readSnapshotFile({ path, skipsHashCheck: false }).state.store;
    const { revision } = earlier;
    if (revision > store.revision) return false;
    if (revision < store.readView.compactRevision) return 'compacted';
    const compactRevision = Math.max(earlier.readView.compactRevision, store.readView.compactRevision);
    const shared = { revision, compactRevision };
    return hashOf(earlier, shared) === hashOf(store, shared);
  } catch (thrown) {
    if (thrown instanceof CommandLineError) return false;
    throw thrown;
  }
}
