/**
 * A restored group begins on one host. If that failed after another group had acknowledged a write, the
 * cluster could neither go on nor be restored again without losing the write. So all commands wait.
 */

import { join } from 'node:path';
import type { NodeId } from '../../../generated/vocabulary.ts';
import type { RaftHost } from '../../groups/raft-host.ts';
import { isRestoredMarker } from '../../raft/restored-marker.ts';
import { fromJson, toJson } from '../base/json.ts';
import type { Environment } from '../system/environment.ts';
import { replaceFileSync } from '../system/replace-file.ts';

/** The names of the groups that are still awaited, so that a restart continues the wait. */
const FILE_NAME = 'restoring.json';
const CHECK_MS = 50;
const ASK_MS = 1000;
/** For so long after the last wait, a group that is opened still counts. Later, it stalls no other. */
const OPENING_MS = 60_000;

/** Call this before the backup is deleted. */
export function noteRestoredGroups({ files }: Environment, dataDir: string, names: readonly string[]): void {
  const path = join(dataDir, FILE_NAME);
  if (names.length === 0) files.remove(path);
  else replaceFileSync(files, path, `${JSON.stringify(names)}\n`);
}

/** Fills the host's `restoringGroups` from the file, and empties it over time. Call it before connecting. */
export function awaitRestoredMajority(environment: Environment, dataDir: string, host: RaftHost): void {
  const { files } = environment;
  const { restoringGroups: groups, backgroundClock: clock } = host;
  if (host.sharedVoters.some(isRestoredMarker))
    host.links.calls.handle('restoring', async () => toJson([...groups]));
  const path = join(dataDir, FILE_NAME);
  if (!files.exists(path)) return;
  for (const name of fromJson(files.readAll(path)) as string[]) groups.add(name);
  /** Before any write, because a start that waited again might find that a group has lost its hosts since. */
  const release = (isSafe: (name: string) => boolean) => {
    const safe = host.isStopped ? [] : [...groups].filter(isSafe);
    if (safe.length === 0) return;
    for (const name of safe) groups.delete(name);
    try {
      noteRestoredGroups(environment, dataDir, [...groups]);
    } catch {
      // The next start waits again, until these groups have their leaders.
    }
  };
  let [waitedMs, askedMs] = [clock.nowMs(), clock.nowMs()];
  const check = () => {
    const nowMs = clock.nowMs();
    if (host.isRestoring) waitedMs = nowMs;
    release((name) => nowMs - waitedMs > OPENING_MS || host.nodeOf(name)?.majorityHasRestoredData === true);
    if (host.isRestoring && nowMs - askedMs > ASK_MS) {
      askedMs = nowMs;
      askPeers(host, (awaited) => release((name) => !awaited.has(name)));
    }
    if (groups.size > 0 && !host.isStopped) clock.startTimer(CHECK_MS, check);
  };
  check();
}

/** A late host may never get a group, because it has been removed from it. The others no longer await it. */
function askPeers({ id, peers, links }: RaftHost, onResponse: (awaited: ReadonlySet<string>) => void): void {
  for (const peer of Object.keys(peers) as NodeId[])
    if (peer !== id && links.isReachable(peer))
      links.calls.call(peer, 'restoring', new Uint8Array(0)).then(
        (response) => onResponse(new Set(fromJson(response) as string[])),
        // The host asks again. An earlier release refuses the call.
        () => undefined,
      );
}
