/** Creates the data directory of a server from a snapshot, for a new cluster. */
import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import { type LogIndex, type NodeId, simpleConfiguration, type Term } from '../../../generated/vocabulary.ts';
import { clusterIdOf } from '../../node/cluster-id.ts';
import { WITH_MACHINE_VERSIONS } from '../../node/cluster-version.ts';
import { settleIdentity } from '../../node/identity-file.ts';
import { FileStorage } from '../../node/storage/file-storage.ts';
import { zlibChecksum } from '../../node/transport/zlib-checksum.ts';
import type { SnapshotSource } from '../../raft/state-machine.ts';
import { sealedEntryCodec } from '../../raft/storage/entry-codec.ts';
import { StorageFailedError } from '../../raft/storage/storage-errors.ts';
import { codeOf } from '../../raft/value-kinds.ts';
import { NodeSnapshotSource } from '../../shared/node-snapshot.ts';
import { ROOT } from '../../store/auth/auth-state.ts';
import { WITH_KEY_ROTATION, WITH_USERS } from '../../store/command-version.ts';
import { KeyValueRestoration } from '../../store/snapshot-sink.ts';
import { KeyValueSnapshot } from '../../store/snapshot-source.ts';
import { CommandRefusedError } from '../command-line/command-errors.ts';
import { dataDirRefusal } from '../command-line/serve/start-failure.ts';
import { readSnapshotFile, type SnapshotFile } from './snapshot-file.ts';
import { stageDirectory } from './staged-directory.ts';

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
  /** Replaces the password hash of root, for a temporary copy. */
  readonly rootPassword?: Uint8Array;
}

/** Leaves room for more revisions than any cluster creates. */
const LARGEST_REVISION = 2 ** 52;

/** The snapshot has this position on each server, and the log begins after it. */
const FIRST = { index: 1 as LogIndex, term: 1 as Term };

/** Resolves with the revision of the store. Rejects with CommandRefusedError. */
export async function restoreDirectory(order: Restoration): Promise<number> {
  try {
    return await stageDirectory(order.dataDir, (staging) => restoreInto(staging, order));
  } catch (thrown) {
    const isOfSystem = thrown instanceof StorageFailedError || codeOf(thrown) !== '';
    throw isOfSystem ? dataDirRefusal(thrown as Error, order.dataDir) : thrown;
  }
}

async function restoreInto(directory: string, order: Restoration): Promise<number> {
  const { source, digest, revision, version } = sourceOf(order);
  const skipped = order.skippedRevisions === 0 ? '' : `-${order.skippedRevisions}`;
  await write(directory, source, { ...order, version });
  // Servers with different lists of initial voters refuse each other. The digest in the list makes the new
  // cluster refuse servers of the old one, and those restored from another file or to another revision.
  // Servers that an earlier program has restored are refused too, because they have kept the signing key.
  const origin = `snapshot-${digest.slice(0, 32)}${skipped}${version < WITH_KEY_ROTATION ? '' : '-rekeyed'}`;
  settleIdentity(directory, { id: order.name, initialVoters: [...order.members.keys(), origin].sort() });
  return revision;
}

/**
 * Removes the client URLs of the old servers, so that clients are not sent to them, and the key that signs
 * tokens. Each server is restored separately, so the new key must come through the log, at the first login.
 */
function sourceOf({ skippedRevisions, rootPassword, ...file }: Restoration) {
  const found: { source?: SnapshotSource; revision?: number; version?: number } = {};
  const sink = new KeyValueRestoration(zlibChecksum, ({ store, auth }) => {
    refuseLargeRevision(store.revision, skippedRevisions);
    if (skippedRevisions > 0) store.skipRevisions(skippedRevisions);
    if (rootPassword !== undefined && auth.isEnabled)
      auth.change({ action: 'changePassword', user: ROOT, password: rootPassword });
    found.revision = store.size().revision;
    // Earlier programs would accept tokens that are signed with the empty key. The version excludes them.
    if (auth.secret.length > 0 || auth.isEnabled) found.version = WITH_KEY_ROTATION;
    else found.version = auth.isUsed ? WITH_USERS : 1;
    found.source = new KeyValueSnapshot({
      store,
      announced: new Map(),
      alarms: new Set(),
      auth: auth.withSecret(new Uint8Array(0)),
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
