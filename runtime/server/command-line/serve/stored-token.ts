/** As in etcd, --initial-cluster-token has no effect on a data directory that already has a cluster. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fromJson } from '../../../node/base/json.ts';
import { VoteFile } from '../../../node/storage/vote-file.ts';
import { nodeFileSystem as files } from '../../../node/system/file-system.ts';

/**
 * The token with which the directory was written. Undefined if it cannot be read, which opening the node then
 * reports, or if the directory is recognizably that of a library's host or node. The server would misread
 * their commands, so the different token must keep it out.
 */
export function storedToken(dataDir: string): string | undefined {
  try {
    const { clusterId } = VoteFile.read(files, dataDir);
    return clusterId.endsWith('/hosts') || isOfLibraryNode(dataDir) ? undefined : clusterId;
  } catch {
    return undefined;
  }
}

/** A server records a later machine version than the library's default. */
function isOfLibraryNode(dataDir: string): boolean {
  const path = join(dataDir, 'version.json');
  return existsSync(path) && (fromJson(files.readAll(path)) as { supported?: number })?.supported === 1;
}
