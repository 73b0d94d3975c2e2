/** Turns the backup that `restoreBackup` has put into a data directory into the files of a node. */

import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import { SHARED_GROUP } from '../../groups/raft-host.ts';
import { filesOf } from '../../raft/disk-machine.ts';
import { sealedEntryCodec } from '../../raft/storage/entry-codec.ts';
import { zlibChecksum } from '../base/zlib-checksum.ts';
import { clusterIdOf } from '../cluster/cluster-id.ts';
import { firstRecord, writeHistoryRecord } from '../cluster/history-file.ts';
import type { ForcedClusterOptions } from '../data-directory/forced-cluster/confirm-loss.ts';
import { settleIdentity } from '../data-directory/identity/identity-file.ts';
import { FileStorage } from '../storage/file-storage.ts';
import { useStagedBackup } from './restore-backup.ts';
import { checkFitsNode, initialVotersOf, restoreGroup } from './start-restored.ts';

export function restoreNode(options: ForcedClusterOptions) {
  const { environment, id, dataDir, clusterToken, peers } = options;
  return useStagedBackup(environment, options, async (backup) => {
    checkFitsNode(backup, options.stateMachine ?? undefined);
    const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
    const clusterId = clusterIdOf(clusterToken);
    // The storage refuses files that are left from the old cluster, which the backup would replace.
    const machineFiles = filesOf(options.stateMachine);
    const storage = new FileStorage({
      environment,
      directory: dataDir,
      clusterId,
      nodeId: id,
      codec,
      machineFiles,
    });
    const { snapshot } = await storage.open();
    try {
      const member = { id, peers, nowMs: environment.clock.unixMs(), randomBytes: environment.randomBytes };
      writeHistoryRecord(environment.files, dataDir, firstRecord('restored'));
      settleIdentity(environment.files, dataDir, { id, initialVoters: initialVotersOf(backup, member) });
      if (snapshot === null) await restoreGroup(storage, SHARED_GROUP, backup, member);
    } finally {
      await storage.close();
    }
  });
}
