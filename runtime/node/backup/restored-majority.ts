/**
 * A restored group begins on one host. If another group acknowledged a write before that, and the host failed,
 * the cluster could neither go on nor be restored again without losing the write. So all commands wait.
 */

import { join } from 'node:path';
import type { NodeId } from '../../../generated/vocabulary.ts';
import type { RaftHost } from '../../groups/raft-host.ts';
import { isRestoredMarker } from '../../raft/restored-marker.ts';
import { fromJson, toJson } from '../base/json.ts';
import type { Environment } from '../system/environment.ts';
import { replaceFileSync } from '../system/replace-file.ts';

/** The names of the groups to wait for. It exists until the wait is over, so that a restart continues it. */
const FILE_NAME = 'restoring.json';
const CHECK_MS = 250;
/** For so long after its last wait, the application may still open a group. Later, that would stall the rest. */
const OPENING_MS = 60_000;

/** Call this before the backup is deleted. */
export function noteRestoredGroups({ files }: Environment, dataDir: string, names: readonly string[]): void {
  replaceFileSync(files, join(dataDir, FILE_NAME), `${JSON.stringify(names)}\n`);
}

/** Fills the host's `restoringGroups` from the file, and empties it over time. Call it before connecting. */
export function awaitRestoredMajority({ files }: Environment, dataDir: string, host: RaftHost): void {
  const { restoringGroups: groups, backgroundClock: clock } = host;
  if (host.sharedVoters.some(isRestoredMarker))
    host.links.calls.handle('restoring', async () => toJson([...groups]));
  const path = join(dataDir, FILE_NAME);
  if (!files.exists(path)) return;
  for (const name of fromJson(files.readAll(path)) as string[]) groups.add(name);
  let waitedMs = clock.nowMs();
  const check = () => {
    if (host.isStopped) return;
    for (const name of groups) if (host.nodeOf(name)?.majorityHasRestoredData) groups.delete(name);
    if (host.isRestoring) {
      waitedMs = clock.nowMs();
      for (const peer of Object.keys(host.peers) as NodeId[]) void learnFrom(peer, host);
    } else if (clock.nowMs() - waitedMs > OPENING_MS) groups.clear();
    if (groups.size > 0) return void clock.startTimer(CHECK_MS, check);
    try {
      files.remove(path);
    } catch {
      // The next start waits again, until these groups have their leaders.
    }
  };
  check();
}

/** A late host may never get a group, because it has been removed from it. The others know that it is safe. */
async function learnFrom(peer: NodeId, { id, links, restoringGroups }: RaftHost): Promise<void> {
  if (peer === id || !links.isReachable(peer)) return;
  // The next check asks again. An earlier release refuses the call.
  const response = await links.calls.call(peer, 'restoring', new Uint8Array(0)).catch(() => null);
  if (response === null) return;
  const awaited = new Set(fromJson(response) as string[]);
  for (const name of restoringGroups) if (!awaited.has(name)) restoringGroups.delete(name);
}
