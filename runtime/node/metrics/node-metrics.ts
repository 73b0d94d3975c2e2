/** The metrics of a node and its disk, for the `/metrics` endpoint of the server or of an application. */

import { statfs } from 'node:fs/promises';
import { countsAsLearner } from '../../../generated/vocabulary.ts';
import { defined } from '../../base/assert.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import type { NodeStatus } from '../../raft/node-status.ts';
import { diskSyncs } from '../system/disk-syncs.ts';
import { clientPortMetrics } from './client-metrics.ts';
import { histogramSamples, type Metric, metric, metricsText } from './metric-text.ts';
import { storeMetrics } from './store-metrics.ts';

type LogFigure = 'firstLogIndex' | 'lastLogIndex' | 'durableIndex' | 'snapshotIndex';
type RequestFigure = 'commitIndex' | 'lastApplied' | 'openRequests' | 'uncommittedBytes';
type FollowerFigure = 'nextIndex' | 'matchIndex' | 'inFlightMessages' | 'inFlightBytes';

export interface MeasuredStatus extends Readonly<Record<LogFigure | RequestFigure, number>> {
  readonly role: string;
  readonly term: number;
  readonly hasLeader: boolean;
  readonly isLeader: boolean;
  readonly isLearner: boolean;
  /** The other members. `member` becomes the value of the Prometheus label of that name. */
  readonly peers: readonly { readonly member: string; readonly isReachable: boolean }[];
  /** Empty unless this server is the leader. */
  readonly followers: readonly MeasuredFollower[];
}

interface MeasuredFollower extends Readonly<Record<FollowerFigure, number>> {
  readonly member: string;
  /** The active state of the progress chart that the leader runs for this follower. */
  readonly progress: string;
  readonly isCaughtUp: boolean;
}

/** These have the same names as in etcd. */
export function requestMetrics(status: MeasuredStatus): readonly Metric[] {
  const { hasLeader, isLeader, isLearner, commitIndex, lastApplied, openRequests } = status;
  return [
    metric('etcd_server_has_leader', 'Whether this server knows of a leader.', hasLeader),
    metric('etcd_server_is_leader', 'Whether this server is the leader.', isLeader),
    metric('etcd_server_is_learner', 'Whether this server is a learner.', isLearner),
    metric('etcd_server_proposals_committed_total', 'The commit index.', commitIndex),
    metric('etcd_server_proposals_applied_total', 'The index of the last applied entry.', lastApplied),
    metric('etcd_server_proposals_pending', 'The number of pending requests.', openRequests),
  ];
}

export const fullDiskMetric = ({ diskIsFull = false }: { readonly diskIsFull?: boolean }): Metric =>
  metric(
    'raftchart_disk_full',
    'Whether the disk is full, so that this server rejects commands.',
    diskIsFull,
  );

export function chartMetrics(status: MeasuredStatus): readonly Metric[] {
  const { role, firstLogIndex, lastLogIndex, durableIndex, snapshotIndex } = status;
  return [
    {
      name: 'raftchart_role',
      help: 'The active state of the chart, and its top-level state as the role.',
      samples: [[{ role: defined(role.split('.')[0]), state: role }, 1]],
    },
    metric('raftchart_current_term', 'The term of this server.', status.term),
    metric(
      'raftchart_first_log_index',
      'The first entry in the log; one past the last if it is empty.',
      firstLogIndex,
    ),
    metric('raftchart_last_log_index', 'The last entry in the log.', lastLogIndex),
    metric('raftchart_durable_index', 'The last entry that is durable on this server.', durableIndex),
    metric(
      'raftchart_snapshot_index',
      'The last entry in the newest snapshot; 0 without one.',
      snapshotIndex,
    ),
    metric(
      'raftchart_uncommitted_bytes',
      'The size of the commands that a leader has not committed yet.',
      status.uncommittedBytes,
    ),
    ...memberMetrics(status),
  ];
}

function memberMetrics({ peers, followers }: MeasuredStatus): readonly Metric[] {
  const of = (
    name: string,
    help: string,
    valueIn: (follower: MeasuredFollower) => number | boolean,
  ): Metric => ({
    name: `raftchart_follower_${name}`,
    help,
    samples: followers.map((follower) => [{ member: follower.member }, valueIn(follower)]),
  });
  return [
    {
      name: 'raftchart_peer_reachable',
      help: 'Whether this server is connected to the member.',
      samples: peers.map(({ member, isReachable }) => [{ member }, isReachable]),
    },
    {
      name: 'raftchart_follower_progress',
      help: 'The replication state that a leader tracks for the member.',
      samples: followers.map(({ member, progress }) => [{ member, progress }, 1]),
    },
    of('next_index', 'The entry that a leader sends next.', ({ nextIndex }) => nextIndex),
    of('match_index', 'The last entry that the member is known to have.', ({ matchIndex }) => matchIndex),
    of(
      'in_flight_messages',
      'Messages that were sent and not acknowledged yet.',
      ({ inFlightMessages }) => inFlightMessages,
    ),
    of('in_flight_bytes', 'The size of the commands in flight.', ({ inFlightBytes }) => inFlightBytes),
    of('caught_up', 'Whether the member keeps up with the log.', ({ isCaughtUp }) => isCaughtUp),
  ];
}

/** The fsync latency of all storages in this thread. */
export function diskMetrics(): Metric {
  return {
    name: 'etcd_disk_wal_fsync_duration_seconds',
    help: 'The latency of fsync.',
    type: 'histogram',
    samples: diskSyncs.count === 0 ? [] : histogramSamples(diskSyncs, {}),
  };
}

/**
 * The size and the free space of the disk. As in `df`, space that is reserved for root is not counted as
 * available; it is excluded from the size too.
 */
export async function diskSpaceMetrics(dataDir: string | undefined): Promise<readonly Metric[]> {
  // A directory that is gone or unreadable must not fail the other metrics.
  const found = dataDir === undefined ? null : await statfs(dataDir).catch(() => null);
  if (found === null) return [];
  const { blocks, bfree, bavail, bsize } = found;
  return [
    metric(
      'raftchart_disk_size_bytes',
      'The size of the file system that holds the data directory.',
      (blocks - bfree + bavail) * bsize,
    ),
    metric('raftchart_disk_free_bytes', 'The disk space that is available to this server.', bavail * bsize),
  ];
}

/** The result of `openNode` or `openNodeInThread`. */
export interface MeasuredNode {
  status(): NodeStatus | Promise<NodeStatus>;
  isReachable(id: string): boolean;
}

/**
 * Returns the metrics of docs/operations/metrics.md in the Prometheus text format 0.0.4. Rejects with
 * NodeStoppedError after the node has stopped.
 */
export async function nodeMetrics(node: MeasuredNode): Promise<string> {
  const inThread = node as { metricsInThread?(): Promise<string> };
  if (inThread.metricsInThread !== undefined) return await inThread.metricsInThread();
  return metricsText([...metricsOf(node as RaftNode), ...clientPortMetrics(node), diskMetrics()]);
}

/** All metrics of a node except those of the disk, which it may share with others. */
export function metricsOf(node: RaftNode): readonly Metric[] {
  const { id, leaderId, currentTerm, committedConfiguration, followers, machineVersion, ...status } =
    node.status();
  const others = committedConfiguration.addresses.filter((member) => member.id !== id);
  const measured = {
    ...status,
    term: currentTerm,
    hasLeader: leaderId !== null,
    isLeader: leaderId === id,
    isLearner: countsAsLearner(committedConfiguration, id),
    peers: others.map((other) => ({ member: other.id, isReachable: node.isReachable(other.id) })),
    followers: Object.entries(followers).map(([member, follower]) => ({ member, ...follower })),
  };
  const version = metric(
    'raftchart_machine_version',
    'The active version of the state machine.',
    machineVersion,
  );
  const replays = metric(
    'raftchart_replays_commands',
    'Whether this server may run typed commands from its log, so that they must not change.',
    status.replaysCommands,
  );
  const all = [
    ...requestMetrics(measured),
    ...chartMetrics(measured),
    fullDiskMetric(status),
    version,
    replays,
    ...storeMetrics(node),
  ];
  if (status.machineBytes === undefined) return all;
  return [
    ...all,
    metric('raftchart_machine_bytes', 'The saved size of the machine on disk.', status.machineBytes),
  ];
}
