/** Opens a host: a process that runs many Raft groups with one log, one port and shared connections. */

import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import { type LogIndex, type NodeId, simpleConfiguration, type Term } from '../../../generated/vocabulary.ts';
import { LabelledCodec } from '../../groups/group-messages.ts';
import { HostClock } from '../../groups/host-clock.ts';
import { HostTransport } from '../../groups/host-transport.ts';
import { RaftHost } from '../../groups/raft-host.ts';
import { guardedCallback } from '../../raft/node-problem.ts';
import { type TypesOf, validateOptions } from '../../raft/option-checks.ts';
import { sealedEntryCodec } from '../../raft/storage/entry-codec.ts';
import { clusterIdOf } from '../cluster-id.ts';
import { DiskRegister, type RegisteredProgress } from '../disks/disk-register.ts';
import { addressOf } from '../endpoint.ts';
import { settleIdentity } from '../identity-file.ts';
import { type OpenNodeOptions, peersOf, refuseEmptyPath } from '../open-node.ts';
import { timedFileSystem } from '../storage/disk-syncs.ts';
import { nodeFileSystem } from '../storage/file-system.ts';
import { SharedLog } from '../storage/shared-log/shared-log.ts';
import { backgroundClock, systemClock } from '../system-clock.ts';
import { tlsOptions } from '../tls/tls-options.ts';
import { TcpTransport } from '../transport/tcp-transport.ts';
import { zlibChecksum } from '../transport/zlib-checksum.ts';
import { labelOf } from './group-label.ts';
import { HostFiles } from './host-files.ts';

export interface OpenHostOptions
  extends Pick<
    OpenNodeOptions,
    'id' | 'dataDir' | 'clusterToken' | 'listen' | 'tls' | 'onReachable' | 'onProblem'
  > {
  /**
   * The address of each host, including this one, as 'host:port' by id. These hosts are the default `members`
   * of a group.
   */
  readonly peers: OpenNodeOptions['peers'];
  /**
   * True if this host joins an existing cluster. It then receives shards of tables, and can be added to other
   * groups. `peers` must list this host and some of the others. Default: false.
   */
  readonly joinExisting?: boolean;
}

const openHostOptions: TypesOf<OpenHostOptions> = {
  id: 'any',
  dataDir: 'any',
  clusterToken: 'any',
  peers: 'any',
  joinExisting: 'flag',
  listen: 'text',
  tls: { options: tlsOptions },
  onReachable: 'function',
  onProblem: 'function',
};

/** Keeps hosts and standalone nodes from connecting to each other, even with the same cluster token. */
const CLUSTER_SUFFIX = '/hosts';

/** The options with which each host was opened. */
export const optionsOfHosts = new WeakMap<RaftHost, Pick<OpenHostOptions, 'clusterToken' | 'dataDir'>>();

/**
 * Opens the shared log in `dataDir` and listens for other hosts. Rejects with the same errors as `openNode`.
 * See docs/library/groups.md.
 */
export async function openHost(options: OpenHostOptions): Promise<RaftHost> {
  validateOptions('openHost', options, openHostOptions);
  const { id, dataDir, joinExisting = false } = options;
  refuseEmptyPath(dataDir);
  const peers = peersOf(options);
  const listen = addressOf(`host "${id}"`, options.listen ?? options.peers[id] ?? '');
  const clusterId = clusterIdOf(`${clusterIdOf(options.clusterToken)}${CLUSTER_SUFFIX}`);
  const onProblem = guardedCallback('onProblem', options.onProblem);
  const onReachable = guardedCallback('onReachable', options.onReachable, onProblem);
  const files = timedFileSystem(nodeFileSystem);
  const identity = { clusterId, nodeId: id };
  const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
  const clock = new HostClock(systemClock);
  const log = new SharedLog({ ...identity, directory: dataDir, codec, files, clock: clock.turnEnd });
  const register = new DiskRegister({ id: id as NodeId, dataDir, onProblem });
  const labels = new LabelledCodec();
  const common = { clock, random: Math.random, onProblem };
  const link = new TcpTransport({
    ...common,
    clusterId,
    nodeId: id as NodeId,
    listen,
    peers,
    screening: register,
    ...(options.tls === undefined ? {} : { tls: options.tls }),
    wrapCodec: (plain) => labels.wrap(plain),
  });
  const transport = new HostTransport({
    ...common,
    id: id as NodeId,
    peers: [...peers.keys()],
    link,
    codec: labels,
    labelOf,
    onReachable: (peer, reachable) => {
      if (!reachable) register.noticeLost(peer);
      onReachable(peer, reachable);
    },
  });
  const host = new RaftHost({
    ...common,
    id,
    joinExisting,
    peers: options.peers,
    backgroundClock,
    transport,
    storage: new HostFiles({ directory: dataDir, files, identity, log }, register),
  });
  optionsOfHosts.set(host, { clusterToken: options.clusterToken, dataDir });
  await start(host, { dataDir, log, register });
  return host;
}

interface HostDisk {
  readonly dataDir: string;
  readonly log: SharedLog;
  readonly register: DiskRegister;
}

/**
 * Opens the log before connecting, because each new connection reports the state of the disk to the peer.
 * Closes the host on failure.
 */
async function start(host: RaftHost, { dataDir, log, register }: HostDisk): Promise<void> {
  try {
    await log.open();
    settleIdentity(dataDir, { id: host.id, initialVoters: [] });
    register.open(0 as Term);
    register.follow({ status: () => progressOf(log), stopWith: (cause) => host.stopWith(cause) });
    await host.connect();
  } catch (cause) {
    await host.close();
    throw cause;
  }
}

/**
 * Reports the last record of the shared log as this disk's progress. Peers can then detect a data directory
 * that was restored from an older copy, no matter which groups have changed since.
 */
function progressOf({ lastRecord }: SharedLog): RegisteredProgress {
  const last = lastRecord as LogIndex;
  const configuration = simpleConfiguration([]);
  return {
    lastLogIndex: last,
    lastApplied: last,
    commitIndex: last,
    followers: {},
    configuration,
    committedConfiguration: configuration,
  };
}
