/** Saves a snapshot from the data directory of a stopped server. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import type { LogEntry, LogIndex, LogPosition, NodeId, Term } from '../../../generated/vocabulary.ts';
import { defined } from '../../base/assert.ts';
import { DamagedSnapshotError, describeDamage } from '../../base/errors.ts';
import { codeOf, messageOf } from '../../base/value-kinds.ts';
import { NodeMachine } from '../../member/node-machine.ts';
import { zlibChecksum } from '../../node/base/zlib-checksum.ts';
import { readDirectory, type StoredData } from '../../node/storage/read-directory.ts';
import { VOTE_FILE } from '../../node/system/file-system.ts';
import { systemClock } from '../../node/system/system-clock.ts';
import { restoreStateMachine } from '../../raft/effects/guarded-snapshots.ts';
import { raisesVersion } from '../../raft/machine-version.ts';
import { sealedEntryCodec } from '../../raft/storage/entry-codec.ts';
import type { DiskImage } from '../../raft/storage/storage.ts';
import { StorageFailedError, StorageLockedError } from '../../raft/storage/storage-errors.ts';
import { STORE_VERSION } from '../../store/command-version.ts';
import { KeyValueMachine } from '../../store/key-value-machine.ts';
import type { KeyValueStore } from '../../store/key-value-store.ts';
import { encodeRequest } from '../../store/request-encoding.ts';
import { decodeResult, encodeResult } from '../../store/result-encoding.ts';
import { snapshotBlobs } from '../api/etcd/services/snapshot-blobs.ts';
import { newSecret } from '../backend/new-secret.ts';
import { CommandLineError, say } from '../command-line/command-errors.ts';
import { dataDirError } from '../command-line/serve/start-failure.ts';
import { throwUnlessReplaceable } from './earlier-backup.ts';
import { hasLibraryData, WITHOUT_LIBRARY_DATA } from './library-data.ts';
import { lostChangesWarnings } from './lost-changes.ts';
import { replaceFile } from './replace-file.ts';

const MALFORMED = Buffer.from(encodeResult({ kind: 'refused', refusal: 'malformed' }));

/**
 * Replays the directory's snapshot and whole log, and atomically replaces `path` with the result. The commit
 * index is not stored, so possibly uncommitted entries are included. Does not modify the directory. Rejects
 * with a RaftError, also if the file would lack data of the library, unless `etcdKeysOnly` accepts that.
 */
export async function saveDirectory(dataDir: string, path: string, { etcdKeysOnly = false } = {}) {
  try {
    if (statSync(join(dataDir, VOTE_FILE), { throwIfNoEntry: false }) === undefined) {
      throw new CommandLineError(
        `Cannot save the data in ${dataDir}: it is not a raftchart data directory. Correct --data-dir.`,
      );
    }
    const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
    const { machine, server, last } = await readDirectory(dataDir, codec, async (data) => {
      // Apply the log up to its last entry, whether that is committed or not.
      const last = endOf(data.image);
      if (last.index === 0) throw noData(dataDir, data.nodeId);
      return { machine: await machineFrom(data, etcdKeysOnly), server: data.nodeId, last };
    });
    // `readable` is the whole store, and has a narrower type only for the sake of fast reads.
    const store = defined(machine.readable) as KeyValueStore;
    throwUnlessReplaceable(path, store);
    await writeSnapshot(machine, path);
    return { server, revision: store.revision, last };
  } catch (thrown) {
    throw explainFailure(thrown, dataDir);
  }
}

async function machineFrom(storage: StoredData, etcdKeysOnly: boolean): Promise<KeyValueMachine> {
  const machine = new KeyValueMachine({ checksum: zlibChecksum });
  const stateMachine = new NodeMachine(machine, systemClock, STORE_VERSION);
  const { snapshot, log } = storage.image;
  const id = storage.nodeId as NodeId;
  if (snapshot !== null)
    await restoreStateMachine({ id, storage, clock: systemClock, stateMachine }, snapshot);
  for (const entry of log) {
    if (entry.index <= (snapshot?.lastIncludedIndex ?? 0)) continue;
    if (raisesVersion(entry)) stateMachine.applyVersion(entry.command);
    if (entry.kind !== 'command') continue;
    if (MALFORMED.equals(stateMachine.apply(entry.command))) throw foreignCommand(entry);
  }
  if (hasLibraryData((request) => decodeResult(stateMachine.localStore.query(encodeRequest(request))))) {
    if (!etcdKeysOnly) throw incompleteBackup();
    say(WITHOUT_LIBRARY_DATA);
  }
  for (const warning of lostChangesWarnings(machine)) say(warning);
  return machine;
}

function endOf({ snapshot, log }: DiskImage): LogPosition {
  const last = log.at(-1);
  if (last !== undefined) return { index: last.index, term: last.term };
  const { lastIncludedIndex: index = 0 as LogIndex, lastIncludedTerm: term = 0 as Term } = snapshot ?? {};
  return { index, term };
}

function writeSnapshot(machine: KeyValueMachine, path: string): Promise<void> {
  return replaceFile(path, async (write) => {
    let position = 0;
    for await (const { blob } of snapshotBlobs(machine.backup(newSecret()))) {
      write(position, blob);
      position += blob.length;
    }
  });
}

/**
 * The error for a server with an empty log. No snapshot is written, because an empty one could be mistaken
 * for a backup.
 */
function noData(dataDir: string, server: string): CommandLineError {
  return new CommandLineError(
    `Cannot save the data in ${dataDir}: ${server} has never received any data. Use the directory of ` +
      'another server.',
  );
}

function incompleteBackup(): CommandLineError {
  return new CommandLineError(
    `Cannot save all data of this server. ${WITHOUT_LIBRARY_DATA}\n` +
      "To save only the data of etcd's API, add --etcd-keys-only, and keep a copy of the directory.",
  );
}

function foreignCommand({ index }: LogEntry): CommandLineError {
  return new CommandLineError(
    `Cannot save this data: entry ${index} of the log is not a key-value command. Use the version of ` +
      'raftchart that wrote it. The data of a program that uses the library can only be read by that ' +
      'program.',
  );
}

function explainFailure(thrown: unknown, dataDir: string): unknown {
  if (thrown instanceof StorageLockedError) {
    const holder = thrown.pid === 0 ? 'another process' : `process ${thrown.pid}`;
    return new CommandLineError(
      `Cannot save the data in ${dataDir}: ${holder} is using it. Save the snapshot of a running server ` +
        'with etcdctl snapshot save, or stop it first.',
      { cause: thrown },
    );
  }
  if (thrown instanceof DamagedSnapshotError) {
    // Another state machine's snapshot has another start, or is shorter than the store's preface.
    const reason = /RAFTKV|preface/.test(thrown.expected)
      ? 'is not from the key-value store. The data of a program that uses the library can only be read by ' +
        'that program'
      : `is damaged: ${describeDamage(thrown)}. Use the directory of another server, or a backup`;
    return new CommandLineError(`Cannot save the data in ${dataDir}: its snapshot ${reason}.`, {
      cause: thrown,
    });
  }
  if (codeOf(thrown) === 'EACCES') {
    return new CommandLineError(
      `Cannot save the data in ${dataDir}: ${messageOf(thrown)}. Run this command as the user of the ` +
        'server, or as root.',
      { cause: thrown },
    );
  }
  const isSystemError = thrown instanceof StorageFailedError || codeOf(thrown) !== '';
  return isSystemError ? dataDirError(thrown, dataDir) : thrown;
}
