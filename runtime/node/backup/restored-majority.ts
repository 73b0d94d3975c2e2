/**
 * A restored group begins on one host. If another group acknowledged a write before that, and the host failed,
 * the cluster could neither go on nor be restored again without losing the write. So all commands wait.
 */

import { join } from 'node:path';
import { OWN_GROUPS, type RaftHost } from '../../groups/raft-host.ts';
import type { Environment } from '../system/environment.ts';
import { replaceFileSync } from '../system/replace-file.ts';

/** The names of the groups to wait for. It exists until the wait is over, so that a restart continues it. */
const FILE_NAME = 'restoring.json';
const CHECK_MS = 20;

/** Call this before the backup is deleted. */
export function noteRestoredGroups({ files }: Environment, dataDir: string, names: readonly string[]): void {
  replaceFileSync(files, join(dataDir, FILE_NAME), `${JSON.stringify(names)}\n`);
}

/**
 * Holds the host's commands until a majority has each of the noted groups. A group that the application has not
 * opened does not count: it may open that only after a write.
 */
export function awaitRestoredMajority({ files }: Environment, dataDir: string, host: RaftHost): void {
  const path = join(dataDir, FILE_NAME);
  if (!files.exists(path)) return;
  const names: readonly string[] = JSON.parse(files.readAll(path).toString('utf8'));
  const isSafe = (name: string) => host.nodeOf(name)?.majorityHasRestoredData ?? !name.startsWith(OWN_GROUPS);
  const check = () => {
    if (host.isStopped) return;
    if (!names.every(isSafe)) return void host.backgroundClock.startTimer(CHECK_MS, check);
    host.isRestoring = false;
    try {
      files.remove(path);
    } catch {
      // The next start waits again, until these groups have their leaders.
    }
  };
  host.isRestoring = true;
  check();
}
