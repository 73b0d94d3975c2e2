/** The metrics of a node and of its disk, for `/metrics` and for the pages of programs. */

import { statfs } from 'node:fs/promises';
import { countsAsLearner } from '../../../generated/vocabulary.ts';
import { diskSyncs } from '../storage/disk-syncs.ts';
import type { OpenedNode } from '../thread/opened-node.ts';
import { histogramSamples, type Metric, metric, metricsText } from './metric-text.ts';

type LogFigure = 'firstLogIndex' | 'lastLogIndex' | 'durableIndex' | 'snapshotIndex';
type RequestFigure = 'commitIndex' | 'lastApplied' | 'openRequests' | 'uncommittedBytes';
type FollowerFigure = 'nextIndex' | 'matchIndex' | 'inFlightMessages' | 'inFlightBytes';

export interface MeasuredStatus extends Readonly<Record<LogFigure | RequestFigure, number>> {
  readonly role: string;
  readonly term: number;
  readonly hasLeader: boolean;
  readonly isLeader: boolean;
  readonly isLearner: boolean;
  /** The other members. `member` is the value of the label. */
  readonly peers: readonly { readonly member: string; readonly isReachable: boolean }[];
  /** Empty on a server that does not lead. */
  readonly followers: readonly MeasuredFollower[];
}

interface MeasuredFollower extends Readonly<Record<FollowerFigure, number>> {
  readonly member: string;
  /** The active state of the follower's chart. */
  readonly progress: string;
  readonly isCaughtUp: boolean;
}

/** Under the names that etcd uses. */
export function requestMetrics(status: MeasuredStatus): readonly Metric[] {
  const { hasLeader, isLeader, isLearner, commitIndex, lastApplied, openRequests } = status;
  return [
    metric('etcd_server_has_leader', 'Whether this server knows of a leader.', hasLeader),
    metric('etcd_server_is_leader', 'Whether this server leads.', isLeader),
    metric('etcd_server_is_learner', 'Whether this server only learns.', isLearner),
    metric('etcd_server_proposals_committed_total', 'The last entry that is committed.', commitIndex),
    metric('etcd_server_proposals_applied_total', 'The last entry that is applied.', lastApplied),
    metric('etcd_server_proposals_pending', 'Requests that are not answered yet.', openRequests),
  ];
}

export const fullDiskMetric = ({ diskIsFull = false }: { readonly diskIsFull?: boolean }): Metric =>
  metric(
    'raftchart_disk_full',
    'Whether the disk lacks space, so that this server takes no commands.',
    diskIsFull,
  );

export function chartMetrics(status: MeasuredStatus): readonly Metric[] {
  const { role, firstLogIndex, lastLogIndex, durableIndex, snapshotIndex } = status;
  return [
    {
      name: 'raftchart_role',
      help: 'The active state of the chart, and what stands first in its path.',
      samples: [[{ role: role.split('.')[0] as string, state: role }, 1]],
    },
    metric('raftchart_current_term', 'The term of this server.', status.term),
    metric(
      'raftchart_first_log_index',
      'The first entry in the log; one past the last if it is empty.',
      firstLogIndex,
    ),
    metric('raftchart_last_log_index', 'The last entry in the log.', lastLogIndex),
    metric('raftchart_durable_index', 'The last entry that is on the own disk.', durableIndex),
    metric(
      'raftchart_snapshot_index',
      'The last entry in the newest snapshot; 0 without one.',
      snapshotIndex,
    ),
    metric(
      'raftchart_uncommitted_bytes',
      'Of commands that a leader has not committed yet.',
      status.uncommittedBytes,
    ),
    ...memberMetrics(status),
  ];
}

function memberMetrics({ peers, followers }: MeasuredStatus): readonly Metric[] {
  const of = (
    name: string,
    help: string,
    told: (follower: MeasuredFollower) => number | boolean,
  ): Metric => ({
    name: `raftchart_follower_${name}`,
    help,
    samples: followers.map((follower) => [{ member: follower.member }, told(follower)]),
  });
  return [
    {
      name: 'raftchart_peer_reachable',
      help: 'Whether this server is connected to the member.',
      samples: peers.map(({ member, isReachable }) => [{ member }, isReachable]),
    },
    {
      name: 'raftchart_follower_progress',
      help: 'The active state of the chart that a leader has for the member.',
      samples: followers.map(({ member, progress }) => [{ member, progress }, 1]),
    },
    of('next_index', 'The entry that a leader sends next.', ({ nextIndex }) => nextIndex),
    of('match_index', 'The last entry that the member is known to have.', ({ matchIndex }) => matchIndex),
    of('in_flight_messages', 'Sent and not acknowledged.', ({ inFlightMessages }) => inFlightMessages),
    of('in_flight_bytes', 'Of the commands in them.', ({ inFlightBytes }) => inFlightBytes),
    of('caught_up', 'Whether the member keeps up with the log.', ({ isCaughtUp }) => isCaughtUp),
  ];
}

/** Of all storages in this thread. */
export function diskMetrics(): Metric {
  return {
    name: 'etcd_disk_wal_fsync_duration_seconds',
    help: 'How long the disk takes to make a write durable.',
    type: 'histogram',
    samples: diskSyncs.count === 0 ? [] : histogramSamples(diskSyncs, {}),
  };
}

/** As `df` counts: without the space that only root may use. */
export async function diskSpaceMetrics(dataDir: string | undefined): Promise<readonly Metric[]> {
  const found = dataDir === undefined ? null : await statfs(dataDir).catch(() => null);
  if (found === null) return [];
  const { blocks, bfree, bavail, bsize } = found;
  return [
    metric('raftchart_disk_size_bytes', 'The disk of the data directory.', (blocks - bfree + bavail) * bsize),
    metric('raftchart_disk_free_bytes', 'Of that, what this server can still use.', bavail * bsize),
  ];
}

/**
 * Returns metrics in the text format of Prometheus 0.0.4, under the names that the API server uses. The label
 * `member` has the name of a server. Rejects with NodeStoppedError after stop.
 */
export async function nodeMetrics(node: OpenedNode): Promise<string> {
  return metricsText([...(await metricsOf(node)), diskMetrics()]);
}

/** All metrics of a node except those of the disk, which it may share with others. */
export async function metricsOf(node: OpenedNode): Promise<readonly Metric[]> {
  const { id, leaderId, currentTerm, committedConfiguration, followers, machineVersion, ...status } =
    await node.status();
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
    'The version of the state machine that is in force.',
    machineVersion,
  );
  return [...requestMetrics(measured), ...chartMetrics(measured), fullDiskMetric(status), version];
}
