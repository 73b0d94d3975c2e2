/** The metrics of all groups of a host, for an application's `/metrics` endpoint. */

import { atLeast, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { type RaftHost, SHARED_GROUP } from '../../groups/raft-host.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import { tablesOf } from '../../tables/host-tables.ts';
import { isUnderReplicated } from '../../tables/planner/problems.ts';
import type { TableRecord } from '../../tables/table-record.ts';
import { clientPortMetrics } from './client-metrics.ts';
import { type Metric, metricsText } from './metric-text.ts';
import { diskMetrics, metricsOf } from './node-metrics.ts';

export interface HostMetricsOptions {
  /**
   * The maximum number of groups that get per-group metrics. If more are open, that of the host's maps and
   * typed machines is chosen first, then leaderless groups, active ones and quiesced ones. `raftchart_groups`
   * always counts all groups. Default: 100, which gives about 3000 lines.
   */
  readonly maxGroups?: number;
}

const hostMetricsOptions: TypesOf<HostMetricsOptions> = { maxGroups: atLeast(0) };

const STATES = ['without leader', 'in use', 'resting', 'stopped'] as const;
const HEALTHS = ['live', 'unreachable', 'lost'] as const;
type GroupState = (typeof STATES)[number];

/**
 * Returns the metrics of `nodeMetrics` for the groups of a host, each with the label `group`, and one fsync
 * latency histogram for their shared disk.
 */
export async function hostMetrics(host: RaftHost, options: HostMetricsOptions = {}): Promise<string> {
  validateOptions('hostMetrics', options, hostMetricsOptions);
  const { maxGroups = 100 } = options;
  // Groups that are being opened have no status yet.
  const opened = [...host.openNodes].filter(([, node]) => node.isRunning || node.isStopped);
  const groups = opened.map(([name, node]) => ({
    name,
    node,
    state: stateOf(host, name, node),
  }));
  const count: Metric = {
    name: 'raftchart_groups',
    help: 'The open groups of this host, by state.',
    samples: STATES.map((state) => [{ state }, groups.filter((group) => group.state === state).length]),
  };
  const shown = groups
    .filter(({ state }) => state !== 'stopped')
    .sort((one, other) => rankOf(one) - rankOf(other))
    .slice(0, maxGroups);
  const metrics = shown.flatMap(({ name, node }) => labelled(name, metricsOf(node)));
  const clients = clientPortMetrics(host);
  return metricsText([count, ...tableMetrics(host), ...clients, diskMetrics(), ...joined(metrics)]);
}

/** The whole cluster as this host sees it. It sends no request, so it works during an outage. */
function tableMetrics(host: RaftHost): readonly Metric[] {
  const tables = tablesOf(host);
  if (tables === undefined || tables.isClosed) return [];
  const view = tables.view();
  const records = [...view.desired.tables].filter(([, { isDropped }]) => !isDropped);
  const perTable = (name: string, help: string, count: (record: TableRecord) => number): Metric => ({
    name: `raftchart_table_${name}`,
    help,
    samples: records.map(([table, record]) => [{ table }, count(record)]),
  });
  const ofHost = (name: string, help: string, value: number): Metric => ({
    name: `raftchart_table_host_${name}`,
    help,
    samples: [[{}, value]],
  });
  const { space } = tables;
  const hosts = view.hosts.filter((name) => view.stateOf(name) !== 'removed');
  return [
    perTable('shards', 'The shards of the table.', ({ parts }) => parts.length),
    perTable(
      'under_replicated_shards',
      'The shards with fewer running replicas than the table has copies.',
      (record) => record.parts.filter((shard) => isUnderReplicated(view, record, shard)).length,
    ),
    perTable(
      'unavailable_shards',
      'The shards without a quorum.',
      ({ parts }) => parts.filter((shard) => !view.hasQuorum(shard)).length,
    ),
    perTable('migrations', 'The splits, merges and moves in progress.', ({ underWay }) => underWay.length),
    {
      name: 'raftchart_table_hosts',
      help: 'The hosts that have not been removed, by health.',
      samples: HEALTHS.map((health) => [
        { health },
        hosts.filter((name) => view.healthOf(name) === health).length,
      ]),
    },
    ofHost('used_bytes', 'The memory of the live rows of all replicas on this host.', space.usedBytes),
    ofHost('quota_bytes', 'The memory at which this host is full.', space.quotaBytes),
    ofHost('full', '1 while writes to the shards of this host are refused.', Number(space.isFull(host.id))),
  ];
}

/** The shared group comes first, or busy shards would hide the size of its store and its calls. */
function rankOf({ name, state }: { readonly name: string; readonly state: GroupState }): number {
  return name === SHARED_GROUP ? -1 : STATES.indexOf(state);
}

function stateOf(host: RaftHost, name: string, node: RaftNode): GroupState {
  if (node.isStopped) return 'stopped';
  if (node.status().leaderId === null) return 'without leader';
  return host.isResting(name) ? 'resting' : 'in use';
}

function labelled(group: string, metrics: readonly Metric[]): readonly Metric[] {
  return metrics.map(({ samples, ...metric }) => ({
    ...metric,
    samples: samples.map(([labels, ...sample]) => [{ group, ...labels }, ...sample]),
  }));
}

/** Prometheus requires all samples of a metric to be adjacent. */
function joined(metrics: readonly Metric[]): readonly Metric[] {
  const byName = new Map<string, Metric>();
  for (const metric of metrics) {
    const samples = [...(byName.get(metric.name)?.samples ?? []), ...metric.samples];
    byName.set(metric.name, { ...metric, samples });
  }
  return [...byName.values()];
}
