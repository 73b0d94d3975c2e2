/**
 * Four hosts serve a table. Every second a shard is split, merged or moved, while clients use the table and
 * hosts are killed, paused and partitioned. The history of each key must be linearizable across migrations,
 * and no two shards may own the same key.
 */

import { restoreBackup } from '../../../../runtime/node/backup/restore-backup.ts';
import { ClientLoops } from '../client-loops.ts';
import { describeData } from '../data-clients.ts';
import { drive, type Run, type TortureTest } from '../driver.ts';
import { eventually } from '../eventually.ts';
import { inMiB } from '../process-memory.ts';
import { checkHostMemory } from './host-memory.ts';
import { ShardChanges } from './shard-changes.ts';
import { TableCluster, type TableHost, type TableRunOptions } from './table-cluster.ts';

export interface TortureTablesOptions extends TableRunOptions {
  readonly checksMemory: boolean;
}

type Peers = Readonly<Record<string, string>>;

const NAMES = ['h1', 'h2', 'h3', 'h4'] as const;
/** The subdirectory for the data of the restored hosts, which are all but the first. */
const RESTORED = 'restored';
const CHECK_MS = 500;

export const tortureTables = (options: TortureTablesOptions) =>
  drive(options, async (run) => new TablesTest(run, options, await run.openNetwork(NAMES)));

class TablesTest implements TortureTest<unknown> {
  readonly #run: Run;
  readonly #checksMemory: boolean;
  readonly #peers: Peers;
  readonly #cluster: TableCluster;
  readonly #changes: ShardChanges;
  readonly #ownerChecks = new ClientLoops();
  #migrations: number | null = 0;
  #memory: Awaited<ReturnType<typeof checkHostMemory>> | null = null;

  constructor(run: Run, { checksMemory, largeBytesPerSecond }: TortureTablesOptions, peers: Peers) {
    this.#run = run;
    this.#checksMemory = checksMemory;
    this.#peers = peers;
    this.#cluster = new TableCluster(run, largeBytesPerSecond);
    this.#changes = new ShardChanges(this.#cluster, run.random.fork('changes'));
    run.defer(() => Promise.all([this.#changes.stop(), this.#ownerChecks.stop()]));
  }

  async start(): Promise<void> {
    const cluster = this.#cluster;
    cluster.hosts = await this.#run.step('Starting the hosts', () =>
      cluster.startHosts(NAMES, { peers: this.#peers }),
    );
    cluster.clients.start();
    this.#changes.start();
    this.#ownerChecks.start(1, async () => {
      const outcome = await cluster.anyHost().call('doublyOwnedKey');
      if (outcome.kind === 'ok' && outcome.answer !== null)
        this.#run.violate(`Two shards own the shard key ${JSON.stringify(outcome.answer)}.`);
      return CHECK_MS;
    });
  }

  /** Goes on until at least one migration has completed. */
  injectFaults(): Promise<void> {
    return this.#run.injectFaults(this.#cluster.faults, () => this.#changes.count > 0);
  }

  async checkCluster(): Promise<void> {
    const [run, cluster] = [this.#run, this.#cluster];
    const { clients } = cluster;
    await run.step('Waiting for all calls and migrations', async () => {
      await Promise.all([clients.stop(), this.#changes.stop(), this.#ownerChecks.stop()]);
      const count = (host: TableHost) => host.call('migrations');
      this.#migrations = await cluster.retry('finishing all migrations', count, (answer) => answer !== null);
    });
    await run.step('Comparing all data', () => clients.compareAll());
    if (this.#checksMemory)
      this.#memory = await run.step('Measuring memory', () => checkHostMemory(cluster, run.violate));
    await run.step('Trying the limits', () => clients.checkLimits());
    await run.step('Closing all hosts', () => cluster.onAll((host) => host.kill('SIGTERM')));
    await run.step('Opening all hosts again', () => cluster.onAll((host) => host.start()));
    await run.step('Comparing all data after the restart', () => clients.compareAll());
    await run.step('Backing up under load, and restoring', () => this.#checkRestore());
  }

  conclude() {
    const { counts, most, tookMs } = this.#changes;
    const data = this.#cluster.clients.counts;
    return {
      data,
      undecided: data.undecided,
      changes: { ...counts, most, tookMs: tookMs.toSorted((one, other) => one - other) },
      handovers: this.#migrations,
      memory: this.#memory,
    };
  }

  /** The restored table enters the history as a scan that began with the backup. */
  async #checkRestore(): Promise<void> {
    const [run, cluster] = [this.#run, this.#cluster];
    const lock = () => cluster.retry('a lock', (host) => host.call('lock'));
    const before = await lock();
    let after = before;
    let restored: readonly TableHost[] = [];
    await cluster.clients.scanUnderLoad('the restored cluster', async () => {
      const file = run.path('cluster.backup');
      await this.#backUpDuringFault(file);
      after = await lock();
      await cluster.onAll((host) => host.kill());
      restored = await this.#restore(file);
      const host = run.random.pick(restored);
      return await eventually('a scan of the restored table', () => host.call('scan', {}));
    });
    // Only now do the clients switch: they must not write to the restored table before it has been scanned.
    cluster.hosts = restored;
    const { token, stored } = await lock();
    if (token <= after.token) run.violate(`The restored cluster gave out ${token}, after ${after.token}.`);
    // A higher value is that of an attempt in the restored cluster whose outcome was unknown.
    if (stored !== before.token && stored <= after.token)
      run.violate(`The restored map has ${stored}, not ${before.token}.`);
    await cluster.clients.overwrite(1, 1);
  }

  /** Migrations go on meanwhile. */
  async #backUpDuringFault(file: string): Promise<void> {
    this.#changes.start();
    await Promise.all([
      this.#run.injectFault(this.#cluster.faults),
      this.#cluster.retry('a backup', (host) => host.call('backUpAll', file)),
    ]);
    await this.#changes.stop();
  }

  async #restore(file: string): Promise<readonly TableHost[]> {
    const peers = Object.fromEntries(Object.entries(this.#peers).slice(1));
    for (const name of Object.keys(peers)) await restoreBackup(file, this.#run.path(RESTORED, name));
    return await this.#cluster.startHosts(Object.keys(peers), { peers }, RESTORED);
  }
}

export function describeTables({ data, changes, handovers, memory }: ReturnType<TablesTest['conclude']>) {
  const { split, merge, move, most, tookMs } = changes;
  const seconds = (share: number) => ((tookMs[Math.floor(tookMs.length * share)] ?? 0) / 1000).toFixed(1);
  return [
    describeData(data),
    `migrations: ${handovers}. Clients completed ${split} splits, ${merge} merges and ${move} moves`,
    `  duration: p50 ${seconds(0.5)} s, p90 ${seconds(0.9)} s; at most ${most} at a time`,
    ...(memory?.hosts ?? []).map(
      ({ name, replicas, beforeBytes, afterBytes }) =>
        `${name} memory: ${inMiB(beforeBytes)}, after overwrites ${inMiB(afterBytes)}; ` +
        `${replicas} replicas, ${inMiB(memory?.dataBytes ?? 0)} in the table`,
    ),
  ];
}
