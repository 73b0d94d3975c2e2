/** Creates the data directory of a server from a snapshot, for a new cluster. */
import { existsSync, readdirSync, realpathSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import { type LogIndex, type NodeId, simpleConfiguration, type Term } from '../../../generated/vocabulary.ts';
import { clusterIdOf } from '../../node/cluster-id.ts';
import { WITH_MACHINE_VERSIONS } from '../../node/cluster-version.ts';
import { settleIdentity } from '../../node/identity-file.ts';
import { FileStorage } from '../../node/storage/file-storage.ts';
import { nodeFileSystem } from '../../node/storage/file-system.ts';
import { zlibChecksum } from '../../node/transport/zlib-checksum.ts';
import type { SnapshotSource } from '../../raft/state-machine.ts';
import { sealedEntryCodec } from '../../raft/storage/entry-codec.ts';
import { StorageFailedError } from '../../raft/storage/storage-errors.ts';
import { codeOf } from '../../raft/value-kinds.ts';
import { NodeSnapshotSource } from '../../shared/node-snapshot.ts';
import { WITH_USERS } from '../../store/key-value-machine.ts';
import { KeyValueRestoration } from '../../store/snapshot-sink.ts';
import { KeyValueSnapshot } from '../../store/snapshot-source.ts';
import { CommandRefusedError } from '../command-line/command-errors.ts';
import { dataDirRefusal } from '../command-line/serve/start-failure.ts';
import { shellWord } from '../command-line/shell-word.ts';
import { readSnapshotFile, type SnapshotFile } from './snapshot-file.ts';

export interface Restoration extends SnapshotFile {
  readonly dataDir: string;
  readonly name: string;
  /** The initial voters of the cluster, with their peer addresses as `host:port`. */
  readonly members: ReadonlyMap<string, string>;
  readonly token: string;
  /**
   * The store continues above the saved revision plus this number, and everything before is compacted. 0: the
   * store stays as it was saved.
   */
  readonly skippedRevisions: number;
}

/** Leaves room for more revisions than any cluster creates. */
const LARGEST_REVISION = 2 ** 52;

/** The snapshot has this position on each server, and the log begins after it. */
const FIRST = { index: 1 as LogIndex, term: 1 as Term };

/**
 * Creates the directory under a temporary name, and renames it when it is durable. So an interruption leaves
 * no directory with which a server would start. Resolves with the revision of the store. Rejects with
 * CommandRefusedError.
 */
export async function restoreDirectory(order: Restoration): Promise<number> {
  try {
    const { dataDir } = order;
    return await restoreInto(existsSync(dataDir) ? realpathSync(dataDir) : resolve(dataDir), order);
  } catch (thrown) {
    const isOfSystem = thrown instanceof StorageFailedError || codeOf(thrown) !== '';
    throw isOfSystem ? dataDirRefusal(thrown as Error, order.dataDir) : thrown;
  }
}

async function restoreInto(dataDir: string, order: Restoration): Promise<number> {
  refuseExisting(dataDir);
  const unfinished = `${dataDir}.unfinished`;
  const removeUnfinished = () => {
    // Without the question, newer versions of Node report a path that is too long as an unknown error.
    if (existsSync(unfinished)) rmSync(unfinished, { recursive: true, force: true });
  };
  removeUnfinished();
  const interrupt = (signal: NodeJS.Signals) => {
    removeUnfinished();
    process.off(signal, interrupt);
    process.kill(process.pid, signal);
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, interrupt);
  try {
    const { source, digest, revision, version } = sourceOf(order);
    const skipped = order.skippedRevisions === 0 ? '' : `-${order.skippedRevisions}`;
    await write(unfinished, source, { ...order, version });
    // Servers with different lists of initial voters refuse each other. The digest in the list makes the new
    // cluster refuse servers of the old one, and those restored from another file or to another revision.
    const initialVoters = [...order.members.keys(), `snapshot-${digest.slice(0, 32)}${skipped}`].sort();
    settleIdentity(unfinished, { id: order.name, initialVoters });
    refuseExisting(dataDir);
    moveTo(dataDir, unfinished);
    nodeFileSystem.flushDirectorySync(dirname(dataDir));
    return revision;
  } finally {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.off(signal, interrupt);
    removeUnfinished();
  }
}

/** Removes the client URLs of the old servers, so that clients are not sent to them. */
function sourceOf({ skippedRevisions, ...file }: Restoration) {
  const found: { source?: SnapshotSource; revision?: number; version?: number } = {};
  const sink = new KeyValueRestoration(zlibChecksum, ({ store, auth }) => {
    refuseLargeRevision(store.revision, skippedRevisions);
    if (skippedRevisions > 0) store.skipRevisions(skippedRevisions);
    found.revision = store.size().revision;
    found.version = auth.isUsed ? WITH_USERS : 1;
    found.source = new KeyValueSnapshot({
      store,
      announced: new Map(),
      alarms: new Set(),
      auth,
      checksum: zlibChecksum,
      onClose: () => undefined,
    });
  });
  const { digest } = readSnapshotFile(file, sink);
  const { source, revision, version } = found as Required<typeof found>;
  return { source: NodeSnapshotSource.of(source, null, version), revision, version, digest };
}

function refuseLargeRevision(saved: number, skipped: number): void {
  if (saved + skipped <= LARGEST_REVISION) return;
  throw new CommandRefusedError(
    `Cannot use --bump-revision ${skipped}: the saved revision is ${saved}, and the highest one is ${LARGEST_REVISION}. ` +
      'Give a smaller number.',
  );
}

/** `version` is that of the store. Servers that do not know it cannot join the new cluster. */
async function write(
  directory: string,
  source: SnapshotSource,
  { name, members, token, version }: Restoration & { readonly version: number },
): Promise<void> {
  const storage = new FileStorage({
    directory,
    clusterId: clusterIdOf(token),
    nodeId: name,
    codec: sealedEntryCodec(createPeerCodec(zlibChecksum)),
  });
  await storage.open();
  try {
    const simple = simpleConfiguration([...members.keys()] as NodeId[]);
    const addresses = simple.addresses.map(({ id }) => ({ id, address: members.get(id) ?? '' }));
    const writer = storage.createSnapshot({
      lastIncludedIndex: FIRST.index,
      lastIncludedTerm: FIRST.term,
      configuration: { ...simple, addresses },
    });
    for (let piece = source.next(); piece !== null; piece = source.next()) await writer.append(piece);
    await writer.commit();
    if (version > 1) storage.raiseClusterVersion(WITH_MACHINE_VERSIONS);
    await storage.write({
      termAndVote: { currentTerm: FIRST.term, votedFor: null },
      logStart: { ...FIRST, keepsRest: false },
      entries: [],
    });
  } finally {
    source.close();
    await storage.close();
  }
}

function moveTo(dataDir: string, unfinished: string): void {
  try {
    renameSync(unfinished, dataDir);
  } catch (cause) {
    if (codeOf(cause) !== 'EBUSY') throw cause;
    throw new CommandRefusedError(
      `Cannot restore into ${dataDir}: another file system is mounted there, so the directory cannot be replaced. ` +
        `Name a new directory in it: --data-dir ${shellWord(join(dataDir, 'data'))}`,
      { cause },
    );
  }
}

/** An existing empty directory is accepted, because services often have one. */
function refuseExisting(dataDir: string): void {
  if (!existsSync(dataDir)) return;
  if (statSync(dataDir).isDirectory() && readdirSync(dataDir).length === 0) return;
  throw new CommandRefusedError(
    `Cannot restore into ${dataDir}: it exists and is not empty, and may hold the data of a server. Name a new directory with ` +
      '--data-dir, or move this one away.',
  );
}
