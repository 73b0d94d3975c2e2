/**
 * Makes the server in a data directory the only member of its cluster, after the permanent loss of a quorum.
 * A crash leaves either the old cluster, or a record from which the next start completes the change.
 */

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
import { InvalidOptionsError } from '../../base/errors.ts';
import { sealedEntryCodec } from '../../raft/storage/entry-codec.ts';
import { isFullDisk } from '../../raft/storage/storage-errors.ts';
import type { Environment } from '../environment.ts';
import { leaving, NO_ID, newHistory } from '../history/history.ts';
import { readHistoryRecord } from '../history/history-file.ts';
import { clusterIdOf, initialVotersId } from '../identity/cluster-id.ts';
import { FileStorage } from '../storage/file-storage.ts';
import { VOTE_FILE } from '../storage/vote-file.ts';
import { TlsCredentials } from '../tls/credentials.ts';
import type { TlsOptions } from '../tls/tls-options.ts';
import { addressIn } from '../transport/endpoint.ts';
import { rejectionOf, sendPeerQuery } from '../transport/peer-query.ts';
import { zlibChecksum } from '../transport/zlib-checksum.ts';
import { WITH_HISTORIES } from '../versions/cluster-version.ts';
import { type ForcedClusterRecord, readForcedCluster, writeForcedCluster } from './forced-cluster-file.ts';

export interface ForcedClusterOptions {
  readonly environment: Environment;
  readonly id: string;
  readonly dataDir: string;
  readonly clusterToken: string;
  /** The addresses of servers, this one included. */
  readonly peers: Readonly<Record<string, string>>;
  readonly tls?: TlsOptions;
  readonly forceNewCluster?: boolean;
}

/**
 * Applies `forceNewCluster`, or completes an interrupted attempt. Call this before each start, while the
 * directory is not in use. Returns the content of `forced-cluster.json`, or null if no new cluster was ever
 * forced. It returns a promise only if the directory must be changed. Fails with InvalidOptionsError if there
 * is no data or a quorum is still running, or with a storage error.
 */
export function settleForcedCluster(
  options: ForcedClusterOptions,
): ForcedClusterRecord | null | Promise<ForcedClusterRecord> {
  const isRequested = options.forceNewCluster === true;
  const known = readForcedCluster(options.environment.files, options.dataDir);
  const isUnchanged = known === null ? !isRequested : known.phase === phaseAfterStart(isRequested);
  return isUnchanged ? known : changeDirectory(options);
}

async function changeDirectory(options: ForcedClusterOptions): Promise<ForcedClusterRecord> {
  const { environment, id, dataDir, clusterToken } = options;
  if (!environment.files.exists(join(dataDir, VOTE_FILE))) throw noData(options);
  const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
  const storage = new FileStorage({
    environment,
    directory: dataDir,
    clusterId: clusterIdOf(clusterToken),
    nodeId: id,
    codec,
  });
  const { currentTerm, votedFor, snapshot, log } = await storage.open();
  try {
    return await settle({ id: id as NodeId, currentTerm, votedFor, snapshot, log }, storage, options);
  } finally {
    await storage.close();
  }
}

const phaseAfterStart = (isRequested: boolean) => (isRequested ? 'requested' : 'settled');

async function settle(
  disk: SurvivingDisk,
  storage: FileStorage,
  options: ForcedClusterOptions,
): Promise<ForcedClusterRecord> {
  const { id, dataDir, peers } = options;
  const { files } = options.environment;
  const isRequested = options.forceNewCluster === true;
  const known = readForcedCluster(files, dataDir);
  const begins = known === null || (known.phase === 'settled' && isRequested);
  const record = begins ? await newRecord(disk, known, options) : known;
  // Write the record before changing the log. If a crash left the new configuration without the record,
  // nothing would make this server reject the former members.
  if (begins) writeForcedCluster(files, dataDir, record);
  if (record.phase === 'begun') {
    // A joiner must get the new id from its handshake, because the log still has the former one.
    const formerId = record.history?.ancestors[0]?.id ?? NO_ID;
    if (formerId !== NO_ID) storage.raiseClusterVersion(WITH_HISTORIES);
    const { termAndVote, entry } = forcedCluster(disk, peers[id] ?? '');
    await storage.write({ termAndVote, logStart: null, entries: [[entry]] });
  }
  const completed = { ...record, phase: phaseAfterStart(isRequested) } as const;
  try {
    writeForcedCluster(files, dataDir, completed);
  } catch (thrown) {
    // A full disk need not prevent this start. Only the transition to `settled` is lost, and the next start
    // without the option records it.
    if (record.phase === 'begun' || !isFullDisk((thrown as Error).cause)) throw thrown;
  }
  return completed;
}

async function newRecord(
  disk: SurvivingDisk,
  known: ForcedClusterRecord | null,
  options: ForcedClusterOptions,
): Promise<ForcedClusterRecord> {
  const { environment, id, dataDir, clusterToken, peers, tls } = options;
  const former = known?.history ?? readHistoryRecord(environment.files, dataDir).history;
  const configuration = savedConfigurations(disk).at(-1);
  if (configuration === undefined) throw noData(options);
  const live = await liveQuorum({
    environment,
    id: disk.id,
    configuration,
    peers,
    clusterId: clusterIdOf(clusterToken),
    historyId: former?.id,
    tls: tls ? new TlsCredentials(tls, () => {}) : null,
  });
  if (live.length > 0) throw majorityRuns(id, live);
  const name = `forced-${environment.randomBytes(8).toString('hex')}`;
  const { term = disk.snapshot?.lastIncludedTerm ?? 0, index = disk.snapshot?.lastIncludedIndex ?? 0 } =
    disk.log.at(-1) ?? {};
  return {
    name,
    history: newHistory(environment.randomBytes, {
      origin: 'forced',
      beganMs: environment.clock.unixMs(),
      founders: initialVotersId([id, name]),
      ancestors: leaving(former, { term, index, atMs: 0 }),
    }),
    formerMembers: [...new Set([...(known?.formerMembers ?? []), ...formerMembers(disk)])].sort(),
    phase: 'begun',
  };
}

function noData({ id, dataDir }: ForcedClusterOptions): InvalidOptionsError {
  return new InvalidOptionsError(
    `Cannot force a new cluster of ${id}: ${dataDir} contains no cluster data. Use this server's ` +
      'previous data directory.',
  );
}

function majorityRuns(id: string, live: readonly string[]): InvalidOptionsError {
  return new InvalidOptionsError(
    `Cannot force a new cluster of ${id}: ${live.join(', ')} can be reached, and would form a majority ` +
      `together with ${id}. Start ${id} without this option. To abandon the others, stop them ` +
      'permanently first.',
  );
}

/**
 * Asks a server whether its cluster has ever had a leader. It is duplicated from the server's
 * peer-queries.ts, whose dependencies the library must not import.
 */
export const HAS_BEGUN = '{"ask":"hasBegun"}';
const QUERY_TIMEOUT_MS = 2000;

interface Search {
  readonly environment: Environment;
  readonly id: NodeId;
  readonly configuration: Configuration;
  /** Addresses by server, in addition to those in the configuration. */
  readonly peers: Readonly<Record<string, string>>;
  readonly clusterId: string;
  readonly historyId: string | undefined;
  readonly tls: TlsCredentials | null;
}

/**
 * Returns the peers that respond, if they form a quorum together with this server and so could elect a
 * leader. Otherwise returns an empty list.
 */
async function liveQuorum(search: Search): Promise<readonly NodeId[]> {
  const { id, configuration, peers } = search;
  const others = configuration.addresses.filter((member) => member.id !== id);
  const live = await Promise.all(
    others.map(async (member) => {
      const addresses = new Set([member.address, peers[member.id] ?? '']);
      const responses = await Promise.all([...addresses].map((address) => isAlive(address, search)));
      return responses.includes(true) ? [member.id] : [];
    }),
  );
  const found = live.flat();
  return isMajority(configuration, new Set([id, ...found])) ? found : [];
}

/**
 * Whether a server of this cluster responds at the address. One that is still waiting to bootstrap with an
 * empty directory does not count, because it cannot help to elect a leader.
 */
async function isAlive(text: string, { environment, clusterId, historyId, tls }: Search): Promise<boolean> {
  const address = addressIn(text);
  if (address === undefined) return false;
  try {
    const response = await sendPeerQuery(Buffer.from(HAS_BEGUN), {
      environment,
      address,
      clusterId,
      historyId,
      timeoutMs: QUERY_TIMEOUT_MS,
      tls,
    });
    return Buffer.from(response).toString() !== 'false';
  } catch (thrown) {
    const rejection = rejectionOf(thrown);
    return rejection !== undefined && rejection !== 'wrongCluster' && rejection !== 'otherHistory';
  }
}
