/**
 * Runs a schedule one fault at a time, paced by acknowledged puts instead of the clock. So the cluster must
 * make progress during each fault, however slow the machine is. All servers are compared after each fault.
 */

import { SeededRandom } from '../../lib/seeded-random.ts';
import type { Clients } from './clients.ts';
import { Violation } from './eventually.ts';
import { awaitProgress } from './final-check.ts';
import type { Gateway } from './gateway.ts';
import type { Nemesis } from './nemesis.ts';
import type { ScheduledFault } from './schedule.ts';
import type { TortureCluster } from './torture-cluster.ts';

export interface RoundsOptions {
  readonly cluster: TortureCluster;
  readonly clients: Clients;
  readonly nemesis: Nemesis;
  /** A gateway with a long timeout, for calls to a paused server, which can respond only after it resumes. */
  readonly longGateway: Gateway;
  /** How long the cluster may go without acknowledging a put before that counts as a violation. */
  readonly progressMs: number;
  /** Stops all writers, compares the servers with the history, and restarts the writers. */
  readonly compareServers: () => Promise<void>;
}

/** The minimum and maximum number of puts before a fault. */
const PUTS_BEFORE = [20, 120] as const;
const PUTS_DURING = 30;
const PUTS_AFTER = 10;

/** Rejects with a Violation if the cluster makes no progress. */
export async function runRounds(schedule: readonly ScheduledFault[], options: RoundsOptions): Promise<void> {
  for (const fault of schedule) {
    await runRound(fault, options);
    await options.compareServers();
  }
}

async function runRound(fault: ScheduledFault, options: RoundsOptions): Promise<void> {
  const { cluster, clients, nemesis, longGateway, progressMs } = options;
  await clients.awaitPuts(new SeededRandom(fault.draw, 'round').between(...PUTS_BEFORE), progressMs);
  while (cluster.leader === null) await clients.awaitPuts(1, progressMs);

  const { targets, end } = await nemesis.begin(fault);
  const paused = fault.kind === 'pause' ? targets : [];
  // A paused leader finds these calls when it resumes, and may not know yet that it was deposed. It must not
  // acknowledge the put on its own, nor serve the reads from its stale store.
  const latePuts = paused.map(({ endpoint }) => clients.putAt(endpoint, `late/${fault.number}`, longGateway));
  if (fault.targets !== 'all') await clients.awaitPuts(PUTS_DURING, progressMs);
  const lateReads = paused.map(({ endpoint }) => clients.readAllAt(endpoint, longGateway));
  await end();

  const progress = await awaitProgress(cluster, clients, progressMs);
  await Promise.all([...latePuts, ...lateReads]);
  if (typeof progress === 'string') throw new Violation(progress);
  await clients.awaitPuts(PUTS_AFTER, progressMs);
}
