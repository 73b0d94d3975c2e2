/**
 * The internal groups of a restored cluster begin on one host. If that failed after another group had
 * acknowledged a write, the cluster could neither go on nor be restored again without losing the write. So
 * all commands wait for them. They do not wait for the application's other groups: the program on a slower
 * host may open those only after a write.
 */

import { join } from 'node:path';
import type { NodeId } from '../../../generated/vocabulary.ts';
import { rethrowIfBroken } from '../../base/assert.ts';
import { DIRECTORY, type RaftHost, SHARED_GROUP } from '../../groups/raft-host.ts';
import { isRestoredMarker } from '../../raft/restored-marker.ts';
import type { Environment } from '../system/environment.ts';
import { replaceFileSync } from '../system/replace-file.ts';

/** An empty file that exists until the wait is over, so that a restart continues it. */
const FILE_NAME = 'restoring';
const CHECK_MS = 50;

/** Call this before the backup is deleted. */
export function noteRestore({ files }: Environment, dataDir: string): void {
  replaceFileSync(files, join(dataDir, FILE_NAME), '');
}

/** Holds the host's commands until a majority has both groups. Call it before the host connects. */
export function awaitRestoredMajority({ files }: Environment, dataDir: string, host: RaftHost): void {
  const path = join(dataDir, FILE_NAME);
  const { calls } = host.links;
  const isPastRestore = () => host.sharedVoters.some(isRestoredMarker) && !host.isRestoring;
  calls.handle('restored', async () => Uint8Array.of(Number(isPastRestore())));
  if (!files.exists(path)) return;
  // This host may lead a group, and still be receiving the internal ones, which a majority has long had.
  let hasHeardOfEnd = false;
  const ask = async (peer: NodeId) => {
    const [hasEnded] = await calls.call(peer, 'restored', new Uint8Array(0), { isExpress: true });
    hasHeardOfEnd ||= hasEnded === 1;
  };
  const check = () => {
    if (host.isStopped) return;
    const hasSeenEnd = [DIRECTORY, SHARED_GROUP].every((name) => host.nodeOf(name)?.majorityHasRestoredData);
    if (!hasSeenEnd && !hasHeardOfEnd) {
      for (const peer of host.links.connected) ask(peer).catch(rethrowIfBroken);
      return void host.backgroundClock.startTimer(CHECK_MS, check);
    }
    host.setRestoring(false);
    // Before any write, because a later start might wait for groups that have lost their hosts since.
    try {
      files.remove(path);
      files.flushDirectorySync(dataDir);
    } catch {
      // The next start waits again, until these groups have their leaders.
    }
  };
  host.setRestoring(true);
  check();
}
