/**
 * Makes the server in a data directory the only member of its cluster, after the majority was lost for ever.
 * An interruption leaves either the old cluster, or a record with which the next start completes the change.
 */

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import {
  type Configuration,
  forcedCluster,
  formerMembers,
  isMajority,
  type NodeId,
  type SurvivingDisk,
  savedConfigurations,
} from '../../../generated/vocabulary.ts';
import { InvalidOptionsError } from '../../raft/errors.ts';
import { sealedEntryCodec } from '../../raft/storage/entry-codec.ts';
import { isFullDisk } from '../../raft/storage/storage-errors.ts';
import { isError } from '../../raft/value-kinds.ts';
import { clusterIdOf } from '../cluster-id.ts';
import { addressIn } from '../endpoint.ts';
import { FileStorage } from '../storage/file-storage.ts';
import { VOTE_FILE } from '../storage/vote-file.ts';
import { TlsCredentials } from '../tls/credentials.ts';
import type { TlsOptions } from '../tls/tls-options.ts';
import { QueryRefusedError, sendPeerQuery } from '../transport/peer-query.ts';
import { zlibChecksum } from '../transport/zlib-checksum.ts';
import { type ForcedClusterRecord, readForcedCluster, writeForcedCluster } from './forced-cluster-file.ts';

export interface ForcedClusterOrder {
  readonly id: string;
  readonly dataDir: string;
  readonly clusterToken: string;
  /** The addresses of servers, this one included. */
  readonly peers: Readonly<Record<string, string>>;
  readonly tls?: TlsOptions;
  readonly forceNewCluster?: boolean;
}

/**
 * To be called before each start, while the directory is not in use. Returns the record of the forced
 * cluster, or null if there was never one; a promise only if there is something to do. Fails with
 * InvalidOptionsError if there is no data, or if a majority of the cluster still runs, and with the errors of
 * the storage.
 */
export function settleForcedCluster(
  order: ForcedClusterOrder,
): ForcedClusterRecord | null | Promise<ForcedClusterRecord> {
  const isRequested = order.forceNewCluster === true;
  const known = readForcedCluster(order.dataDir);
  const isUnchanged = known === null ? !isRequested : known.phase === phaseAfterStart(isRequested);
  return isUnchanged ? known : changeDirectory(order);
}

async function changeDirectory(order: ForcedClusterOrder): Promise<ForcedClusterRecord> {
  const { id, dataDir, clusterToken } = order;
  if (!existsSync(join(dataDir, VOTE_FILE))) throw noData(order);
  const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
  const storage = new FileStorage({
    directory: dataDir,
    clusterId: clusterIdOf(clusterToken),
    nodeId: id,
    codec,
  });
  const { currentTerm, votedFor, snapshot, log } = await storage.open();
  try {
    return await settle({ id: id as NodeId, currentTerm, votedFor, snapshot, log }, storage, order);
  } finally {
    await storage.close();
  }
}

const phaseAfterStart = (isRequested: boolean) => (isRequested ? 'requested' : 'settled');

async function settle(
  disk: SurvivingDisk,
  storage: FileStorage,
  order: ForcedClusterOrder,
): Promise<ForcedClusterRecord> {
  const { id, dataDir, peers } = order;
  const isRequested = order.forceNewCluster === true;
  const known = readForcedCluster(dataDir);
  const begins = known === null || (known.phase === 'settled' && isRequested);
  const record = begins ? await newRecord(disk, known, order) : known;
  if (begins) writeForcedCluster(dataDir, record);
  if (record.phase === 'begun') {
    const { termAndVote, entry } = forcedCluster(disk, peers[id] ?? '');
    await storage.write({ termAndVote, logStart: null, entries: [[entry]] });
  }
  const completed = { ...record, phase: phaseAfterStart(isRequested) } as const;
  try {
    writeForcedCluster(dataDir, completed);
  } catch (thrown) {
    // Only the note that the option was left out is lost. The next start writes it.
    if (record.phase === 'begun' || !isFullDisk((thrown as Error).cause)) throw thrown;
  }
  return completed;
}

async function newRecord(
  disk: SurvivingDisk,
  known: ForcedClusterRecord | null,
  order: ForcedClusterOrder,
): Promise<ForcedClusterRecord> {
  const { id, clusterToken, peers, tls } = order;
  const configuration = savedConfigurations(disk).at(-1);
  if (configuration === undefined) throw noData(order);
  const living = await livingMajority({
    id: disk.id,
    configuration,
    peers,
    clusterId: clusterIdOf(clusterToken),
    tls: tls ? new TlsCredentials(tls, () => {}) : null,
  });
  if (living.length > 0) throw majorityRuns(id, living);
  return {
    name: `forced-${randomBytes(8).toString('hex')}`,
    formerMembers: [...new Set([...(known?.formerMembers ?? []), ...formerMembers(disk)])].sort(),
    phase: 'begun',
  };
}

function noData({ id, dataDir }: ForcedClusterOrder): InvalidOptionsError {
  return new InvalidOptionsError(
    `Cannot force a new cluster of ${id}: ${dataDir} has no data of a cluster. Name the directory that this server had.`,
  );
}

function majorityRuns(id: string, living: readonly string[]): InvalidOptionsError {
  return new InvalidOptionsError(
    `Cannot force a new cluster of ${id}: ${living.join(', ')} still run, and are a majority of the cluster together ` +
      `with ${id}. Start ${id} without this option. If the others have to be given up, stop them for ever first.`,
  );
}

/** As in `api/peers/peer-queries.ts`, which needs packages that the library does without. */
export const HAS_BEGUN = '{"ask":"hasBegun"}';
const ANSWER_MS = 2000;

interface Search {
  readonly id: NodeId;
  readonly configuration: Configuration;
  /** Addresses by server, in addition to those in the configuration. */
  readonly peers: Readonly<Record<string, string>>;
  readonly clusterId: string;
  readonly tls: TlsCredentials | null;
}

/**
 * Resolves with the other servers that answer, if they are a majority together with this one: they could
 * elect a leader. Otherwise resolves with an empty list.
 */
async function livingMajority(search: Search): Promise<readonly NodeId[]> {
  const { id, configuration, peers } = search;
  const others = configuration.addresses.filter((member) => member.id !== id);
  const living = await Promise.all(
    others.map(async (member) => {
      const addresses = new Set([member.address, peers[member.id] ?? '']);
      const answers = await Promise.all([...addresses].map((address) => isAlive(address, search)));
      return answers.includes(true) ? [member.id] : [];
    }),
  );
  const found = living.flat();
  return isMajority(configuration, new Set([id, ...found])) ? found : [];
}

/** A server that waits with an empty directory does not count: it has nothing that a leader could use. */
async function isAlive(text: string, { clusterId, tls }: Search): Promise<boolean> {
  const address = addressIn(text);
  if (address === undefined) return false;
  try {
    const answer = await sendPeerQuery(Buffer.from(HAS_BEGUN), {
      address,
      clusterId,
      timeoutMs: ANSWER_MS,
      tls,
    });
    return Buffer.from(answer).toString() !== 'false';
  } catch (thrown) {
    const cause = isError(thrown) ? thrown.cause : undefined;
    return cause instanceof QueryRefusedError && cause.refusal !== 'wrongCluster';
  }
}
