/** Waits for work that other hosts do in the background, but not for hosts that stay down. */

import { type Outcome, RequestTimeoutError } from '../base/errors.ts';
import type { HostTables } from './host-tables.ts';
import type { ClusterView } from './planner/cluster-view.ts';
import type { NewShard } from './table-record.ts';

/**
 * A call gives up if a quorum is missing at two checks in a row. That outlasts the restart of a host, and the
 * time after which the planner cancels a migration whose target is down.
 */
const CHECK_INTERVAL_MS = 15_000;

export interface AwaitedWork {
  /** The subject of the error message, such as 'The drop of the table "orders"'. */
  readonly description: string;
  /** `unknown` if the caller has started the work, and `refused` if it is waiting to start its own. */
  readonly outcome: Outcome;
  readonly isRunning: () => boolean;
  /** A shard that the work needs, and that has no quorum. */
  readonly blockingShard: (view: ClusterView) => NewShard | undefined;
}

/**
 * Resolves once the work is over, or `signal` is aborted. Rejects with RequestTimeoutError if the directory
 * or one of the work's shards stays without a quorum.
 */
export async function waitForWork(
  tables: HostTables,
  work: AwaitedWork,
  signal?: AbortSignal,
): Promise<void> {
  const isWaiting = () => work.isRunning() && !signal?.aborted;
  for (let wasBlocked = false; ; ) {
    const checkAtMs = tables.nowMs() + CHECK_INTERVAL_MS;
    while (isWaiting() && tables.nowMs() < checkAtMs) await tables.progress(signal);
    if (!isWaiting()) return;
    // The next check is the retry.
    await tables.monitor.poll(tables.view().hosts);
    const obstacle = obstacleIn(tables.view(), work);
    if (obstacle !== null && wasBlocked && isWaiting()) throw blocked(work, obstacle);
    wasBlocked = obstacle !== null;
  }
}

function obstacleIn(view: ClusterView, { blockingShard }: AwaitedWork): string | null {
  if (!view.canFormQuorum(view.voters)) return 'the directory';
  const shard = blockingShard(view);
  return shard === undefined ? null : `the shard on ${shard.members.toSorted().join(', ')}`;
}

function blocked({ description, outcome }: AwaitedWork, obstacle: string): RequestTimeoutError {
  return new RequestTimeoutError(
    `${description} has not finished: ${obstacle} has no quorum. It goes on once there is one. Call ` +
      'tablesStatus to see which hosts to start.',
    outcome,
  );
}
