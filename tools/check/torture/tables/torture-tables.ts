/**
 * Four hosts serve a table. Every second a shard is split, merged or moved, while clients use the table and
 * hosts are killed, paused and partitioned. The history of each key must be linearizable across migrations,
 * and no two shards may own the same key.
 */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { restoreBackup } from '../../../../runtime/node/backup/restore-backup.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { eventually } from '../eventually.ts';
import { Network } from '../network.ts';
import { DataClients } from '../workload/data-clients.ts';
import type { Guarantees, Store } from '../workload/store.ts';
import { checkHostMemory } from './host-memory.ts';
import { ShardChanges } from './shard-changes.ts';
import type { LockResult } from './table-messages.ts';
import { RunSteps } from './table-phases.ts';
import { TableWorker } from './table-worker.ts';

export interface TortureTablesOptions {
  /** For the data of the hosts. It is created if necessary. */
  readonly directory: string;
  /** How long to inject faults. Extended until at least one migration has completed. */
  readonly forMs: number;
  /** As in DataClientsOptions. */
  readonly largeBytesPerSecond: number;
  readonly checksMemory: boolean;
  readonly random: SeededRandom;
  readonly printProgress: (line: string) => void;
}

export type TortureTablesResult = Awaited<ReturnType<typeof tortureTables>>;

const NAMES = ['h1', 'h2', 'h3', 'h4'] as const;
/** The subdirectory for the data of the restored hosts, which are all but the first. */
const RESTORED = 'restored';
export const CLIENTS = 12;
/** The longest time between two faults, and the longest duration of a fault. */
const PAUSE_MS = 4000;
const FAULT_MS = 3000;
const CHECK_MS = 500;

/** The limits that the manual documents for tables. */
export const guarantees: Guarantees = {
  valueBytes: {
    accepted: 3_999_900,
    refused: 4 * 1024 * 1024 + 1,
    error: /RequestTooLargeError.*\d/,
  },
  keysPerChange: { accepted: 127, refused: 128, error: /RequestTooLargeError.*127/ },
  keyBytes: { accepted: 1024, refused: 1025, error: /1024 bytes/ },
  hasAtomicScans: false,
};

export async function tortureTables(options: TortureTablesOptions) {
  mkdirSync(options.directory, { recursive: true });
  const { network, peers } = await Network.between(NAMES);
  const run = new TablesRun(options, network, peers);
  try {
    return await run.run();
  } finally {
    await run.end();
    await network.close();
  }
}

class TablesRun {
  readonly #options: TortureTablesOptions;
  readonly #network: Network;
  /** The clients share this array. A restore replaces its elements. */
  readonly #workers: TableWorker[];
  /** The hosts that are restored from a backup. They do not run until then. */
  readonly #restored: readonly TableWorker[];
  readonly #clients: DataClients;
  readonly #changes: ShardChanges;
  readonly #faults = { kill: 0, close: 0, stop: 0, cut: 0 };
  readonly #steps: RunSteps;
  #migrations = 0;
  #memory: Awaited<ReturnType<typeof checkHostMemory>> | null = null;
  #isOver = false;

  constructor(options: TortureTablesOptions, network: Network, peers: Readonly<Record<string, string>>) {
    const { directory, largeBytesPerSecond, random } = options;
    this.#steps = new RunSteps(options.printProgress);
    const onViolation = this.#steps.violate;
    this.#options = options;
    this.#network = network;
    const workersOf = (own: typeof peers, parent: string) =>
      Object.keys(own).map(
        (id) =>
          new TableWorker(
            { id, dataDir: join(parent, id), peers: own },
            network.proxyPortsFor(id),
            onViolation,
          ),
      );
    this.#workers = workersOf(peers, directory);
    this.#restored = workersOf(Object.fromEntries(Object.entries(peers).slice(1)), join(directory, RESTORED));
    this.#clients = new DataClients({
      stores: this.#workers,
      guarantees,
      count: CLIENTS,
      largeBytesPerSecond,
      random: random.fork('clients'),
      onViolation,
    });
    this.#changes = new ShardChanges(this.#workers, () => this.#clients.anyKey(), random.fork('changes'));
  }

  /** Ends after the first violation: if a host has failed, the later checks would only time out. */
  async run() {
    await this.#steps.step('Starting the hosts', () => this.#onAll((worker) => worker.start()));
    const endMs = performance.now() + this.#options.forMs;
    this.#clients.start();
    this.#changes.start();
    const checking = this.#checkOwners();
    const isDone = () => performance.now() >= endMs && this.#changes.count > 0;
    while (!isDone() && this.#steps.violations.length === 0) await this.#injectFault();
    this.#isOver = true;
    const stopped = Promise.all([this.#clients.stop(), this.#changes.stop(), checking]);
    await this.#steps.step('Waiting for all calls and migrations', () => stopped);
    await this.#checkWithoutFaults();
    await this.#steps.step('Backing up under load, and restoring', () => this.#checkRestore());
    const { counts, most, tookMs } = this.#changes;
    return {
      data: this.#clients.counts,
      changes: { ...counts, most, tookMs: tookMs.toSorted((one, other) => one - other) },
      handovers: this.#migrations,
      faults: this.#faults,
      memory: this.#memory,
      violations: [...this.#steps.violations],
    };
  }

  async end(): Promise<void> {
    await Promise.all([...this.#workers, ...this.#restored].map((worker) => worker.kill()));
  }

  async #checkWithoutFaults(): Promise<void> {
    await this.#steps.step('Waiting for the last migrations', async () => {
      this.#migrations = await eventually<number>('finishing all migrations', async () => {
        const outcome = await this.#anyWorker().call<number>({ op: 'handovers' });
        return outcome.kind === 'ok' && outcome.answer === null
          ? { kind: 'unknown', reason: 'some are in progress' }
          : outcome;
      });
    });
    await this.#steps.step('Comparing all data', () => this.#clients.compareAll());
    if (this.#options.checksMemory)
      await this.#steps.step('Measuring memory', async () => {
        this.#memory = await checkHostMemory(this.#workers, this.#clients, this.#steps.violate);
      });
    await this.#steps.step('Trying the limits', () => this.#clients.checkLimits());
    await this.#steps.step('Closing all hosts', () => this.#onAll((worker) => worker.stop()));
    await this.#steps.step('Opening all hosts again', () => this.#onAll((worker) => worker.start()));
    await this.#steps.step('Comparing all data after the restart', () => this.#clients.compareAll());
  }

  /** The restored table enters the history as a scan that began with the backup. */
  async #checkRestore(): Promise<void> {
    const before = await this.#lock();
    let after = before;
    const scan: Store['scan'] = async (range) => {
      const file = join(this.#options.directory, 'cluster.backup');
      await this.#backUpDuringFault(file);
      after = await this.#lock();
      await this.#onAll((worker) => worker.kill());
      for (const { name } of this.#restored)
        await restoreBackup(file, join(this.#options.directory, RESTORED, name));
      await Promise.all(this.#restored.map((worker) => worker.start()));
      const host = this.#options.random.pick(this.#restored);
      return { kind: 'ok', answer: await eventually('a scan of the restored table', () => host.scan(range)) };
    };
    await this.#clients.scanUnderLoad({ name: 'the restored cluster', scan });
    this.#workers.splice(0, NAMES.length, ...this.#restored);
    const { token, stored } = await this.#lock();
    if (token <= after.token)
      this.#steps.violate(`The restored cluster gave out ${token}, after ${after.token}.`);
    // A higher value is that of an attempt in the restored cluster whose outcome was unknown.
    if (stored !== before.token && stored <= after.token)
      this.#steps.violate(`The restored map has ${stored}, not ${before.token}.`);
    await this.#clients.overwrite(1, 1);
  }

  /** Migrations go on meanwhile. */
  async #backUpDuringFault(file: string): Promise<void> {
    this.#changes.start();
    const backUp = () => eventually('a backup', () => this.#anyWorker().call({ op: 'backUpAll', file }));
    await Promise.all([this.#injectFault(0), backUp()]).finally(() => this.#changes.stop());
  }

  #lock(): Promise<LockResult> {
    return eventually('a lock', () => this.#anyWorker().call<LockResult>({ op: 'lock' }));
  }

  async #checkOwners(): Promise<void> {
    while (!this.#isOver) {
      const outcome = await this.#anyWorker().call<string | null>({ op: 'sharedPlace' });
      if (outcome.kind === 'ok' && outcome.answer !== null)
        this.#steps.violate(`Two shards own the shard key ${JSON.stringify(outcome.answer)}.`);
      await pause(CHECK_MS);
    }
  }

  #onAll(act: (worker: TableWorker) => Promise<void>): Promise<unknown> {
    return Promise.all(this.#workers.map(act));
  }

  #anyWorker(): TableWorker {
    return this.#options.random.pick(this.#workers);
  }

  async #injectFault(maxPauseMs = PAUSE_MS): Promise<void> {
    const { random } = this.#options;
    await pause(maxPauseMs * random.fraction());
    const worker = this.#anyWorker();
    const fault = random.pick(['kill', 'close', 'stop', 'stop', 'cut', 'cut'] as const);
    const forMs = FAULT_MS * random.fraction();
    const title = `After ${this.#clients.counts.ok} calls and ${this.#changes.count} migrations: ${fault} ${worker.name}`;
    await this.#steps.step(title, async () => {
      this.#faults[fault] += 1;
      if (fault === 'kill') await worker.kill();
      else if (fault === 'close') await worker.stop();
      else if (fault === 'stop') worker.signal('SIGSTOP');
      else this.#network.isolate(worker.name);
      await pause(forMs);
      if (fault === 'stop') worker.signal('SIGCONT');
      else if (fault === 'cut') this.#network.restore();
      else await worker.start();
    });
  }
}
