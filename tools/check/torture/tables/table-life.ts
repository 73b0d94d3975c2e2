/**
 * The whole life of a table, under load: it starts on one host, is upgraded, grows to six hosts, loses two
 * for ever, leaves all its original hosts, and is restored into a new cluster. The operator uses only
 * documented calls. The history of each key must be linearizable from the first host to the last.
 */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import type { TablesStatus } from '../../../../runtime/tables/tables-status.ts';
import { eventually, Violation } from '../eventually.ts';
import type { Outcome } from '../gateway.ts';
import { buildReleasedProgram } from '../released-program.ts';
import { DataClients } from '../workload/data-clients.ts';
import type { Entry, Store } from '../workload/store.ts';
import type { TableCall, TableWorkerOptions } from './table-messages.ts';
import { RunSteps } from './table-phases.ts';
import { TableWorker } from './table-worker.ts';
import { CLIENTS, guarantees, type TortureTablesOptions } from './torture-tables.ts';

export interface TableLifeOptions extends Omit<TortureTablesOptions, 'checksMemory'> {
  /** The commit, or an archive of it, with which the first hosts start. Null: there is no upgrade. */
  readonly from: string | null;
}

export type TableLifeResult = Awaited<ReturnType<typeof tableLife>>;

const ORIGINAL = ['h1', 'h2', 'h3', 'h4', 'h5', 'h6'] as const;
const SUCCESSORS = ['h7', 'h8', 'h9'] as const;
const RESTORED = ['r1', 'r2', 'r3'] as const;
const NAMES: readonly string[] = [...ORIGINAL, ...SUCCESSORS, ...RESTORED];
const COPIES = 3;
const SHARDS = 8;
const LOST_AFTER_MS = 15_000;
/** The duration of the run is divided evenly among this many stages. A stage may take longer. */
const STAGES = 8;
/** The longest time between two crashes, while a stage waits for its end. */
const CRASH_INTERVAL_MS = 20_000;

export async function tableLife(options: TableLifeOptions) {
  const { directory, from } = options;
  mkdirSync(directory, { recursive: true });
  const released =
    from === null
      ? null
      : await buildReleasedProgram(from, join(directory, 'release'), 'runtime/server/index.ts');
  const life = new TableLife(options, await freePortRun(NAMES.length), released);
  try {
    return await life.run();
  } finally {
    await life.end();
  }
}

class TableLife {
  readonly #options: TableLifeOptions;
  readonly #firstPort: number;
  /** The path of the previous release's library. */
  readonly #released: string | null;
  readonly #steps: RunSteps;
  readonly #clients: DataClients;
  readonly #workers = new Map<string, TableWorker>();
  readonly #workerOptions = new Map<string, TableWorkerOptions>();
  /** The hosts that clients use. The clients share this array. */
  readonly #stores: Store[] = [];
  readonly #counts = { crashes: 0, versionChanges: 0, backups: 0 };
  /** The previous release loses large values, and keys that a split separates, so it gets neither. */
  #isUpgraded: boolean;
  /** While this is set, the next scan reads a backup instead of the table. */
  #wantsBackup = false;

  constructor(options: TableLifeOptions, firstPort: number, released: string | null) {
    this.#options = options;
    this.#firstPort = firstPort;
    this.#released = released;
    this.#isUpgraded = released === null;
    this.#steps = new RunSteps(options.printProgress);
    const largeBytesPerSecond = () => (this.#isUpgraded ? options.largeBytesPerSecond : 0);
    this.#clients = new DataClients({
      stores: this.#stores,
      guarantees,
      count: CLIENTS,
      get largeBytesPerSecond() {
        return largeBytesPerSecond();
      },
      random: options.random.fork('clients'),
      onViolation: this.#steps.violate,
    });
  }

  async run() {
    await this.#step('Starting h1', () => this.#found(['h1']));
    this.#clients.start();
    await this.#stage(() => this.#join(['h2', 'h3']), false);
    await this.#stage(() => this.#upgrade());
    await this.#stage(() => this.#join(['h4', 'h5', 'h6']));
    await this.#stage(() => this.#lose('h2', 'after its replicas were replaced'));
    await this.#stage(() => this.#lose('h5', 'at once'));
    await this.#stage(async () => {
      await this.#join(SUCCESSORS);
      for (const name of ['h1', 'h3', 'h4', 'h6']) await this.#retire(name);
    });
    await this.#stage(() => this.#checkLiveBackup());
    await this.#stage(() => this.#moveToNewCluster());
    await this.#step('Comparing all data', () => this.#clients.stop().then(() => this.#clients.compareAll()));
    return { data: this.#clients.counts, ...this.#counts, violations: [...this.#steps.violations] };
  }

  async end(): Promise<void> {
    await Promise.all([...this.#workers.values()].map((worker) => worker.kill()));
    await this.#clients.stop();
  }

  /** Does the work, and then lets the clients run for the rest of the stage, while hosts crash. */
  async #stage(work: () => Promise<void>, hasCrashes = true): Promise<void> {
    const { forMs, random } = this.#options;
    const endMs = performance.now() + forMs / STAGES;
    await work();
    // On a slow machine the work takes up the whole stage, and no host would ever crash.
    if (hasCrashes && forMs / STAGES >= CRASH_INTERVAL_MS) await this.#crash();
    while (this.#steps.violations.length === 0 && performance.now() < endMs) {
      await pause(Math.min(endMs - performance.now(), CRASH_INTERVAL_MS * random.fraction()));
      if (hasCrashes && performance.now() < endMs) await this.#crash();
    }
  }

  #crash(): Promise<void> {
    const worker = this.#anyWorker();
    return this.#step(`Killing and starting ${worker.name}`, async () => {
      await worker.kill();
      await worker.start();
      this.#counts.crashes += 1;
    });
  }

  async #found(names: readonly string[], options: Partial<TableWorkerOptions> = {}): Promise<void> {
    await Promise.all(names.map((id) => this.#start({ ...this.#optionsOf(id, names), ...options })));
  }

  async #join(names: readonly string[]): Promise<void> {
    for (const id of names) {
      const options = this.#optionsOf(id, [id, this.#anyWorker().name]);
      await this.#step(`Adding ${id}`, () => this.#start({ ...options, joinExisting: true }));
    }
    if (this.#isUpgraded) await this.#settle();
  }

  /** Goes back once while that is allowed, with everything that the new version has written meanwhile. */
  async #upgrade(): Promise<void> {
    const released = this.#released;
    const changes = [
      ['h1', null],
      ['h2', null],
      ['h1', released],
      ['h3', null],
      ['h2', released],
      ['h1', null],
      ['h2', null],
    ] as const;
    for (const [name, library] of released === null ? [] : changes)
      await this.#step(`Starting ${name} with the ${library === null ? 'new' : 'old'} version`, async () => {
        await this.#workers.get(name)?.stop();
        await this.#start({ ...(this.#workerOptions.get(name) as TableWorkerOptions), library });
        this.#counts.versionChanges += 1;
        await eventually(`a scan at ${name}`, () => (this.#workers.get(name) as TableWorker).scan({}));
        await pause(this.#options.forMs / STAGES / (2 * changes.length));
      });
    await this.#waitFor('version 2', ({ version }) => version === 2);
    await this.#step('Splitting the table', async () => {
      // The clients read the rate of large values when they start.
      await this.#clients.stop();
      this.#isUpgraded = true;
      this.#clients.start();
      for (let count = 1; count < SHARDS; count += 1)
        await this.#call({ op: 'split', key: this.#clients.anyKey() });
    });
    await this.#settle();
  }

  async #lose(name: string, removal: 'at once' | 'after its replicas were replaced'): Promise<void> {
    await this.#step(`Losing ${name}, and removing it ${removal}`, () => this.#forget(name).kill());
    if (removal !== 'at once')
      await this.#waitFor(`no replica on ${name}`, ({ hosts }) =>
        hosts.some((host) => host.name === name && host.replicas === 0),
      );
    await this.#step(`Removing ${name}`, () => this.#call({ op: 'remove', name }));
    await this.#settle();
  }

  async #retire(name: string): Promise<void> {
    await this.#step(`Retiring ${name}`, async () => {
      const worker = this.#forget(name);
      await this.#call({ op: 'retire', name }).finally(() => worker.kill());
    });
    await this.#settle();
  }

  /** The rows of a backup enter the history as the result of a scan. */
  async #checkLiveBackup(): Promise<void> {
    await this.#step('Restoring a backup that is taken under load', async () => {
      const { backups } = this.#counts;
      this.#wantsBackup = true;
      while (this.#counts.backups === backups && this.#steps.violations.length === 0) await pause(100);
    });
  }

  /** The clients pause, because a write to the old cluster after the backup would be lost by design. */
  async #moveToNewCluster(): Promise<void> {
    const file = join(this.#options.directory, 'final.table');
    await this.#step('Taking the last backup', async () => {
      await this.#clients.stop();
      await this.#call({ op: 'backUp', file });
      await Promise.all([...this.#workers.keys()].map((name) => this.#forget(name).kill()));
    });
    await this.#step('Restoring it into a new cluster', async () => {
      await this.#found(RESTORED, { clusterToken: 'restored tables', restoresFrom: file });
      await this.#clients.compareAll();
      this.#clients.start();
    });
    await this.#settle();
  }

  /** Compares the cluster with what the operator asked for, and not only with its own opinion. */
  #settle(): Promise<void> {
    const names = [...this.#workers.keys()];
    const isInPlace = ({ hosts, liveCopies }: TablesStatus['tables'][number]['parts'][number]) =>
      hosts.length === COPIES && liveCopies === COPIES && hosts.every((host) => names.includes(host));
    return this.#waitFor(
      `${COPIES} replicas of each shard on ${names.join(', ')}, and a quiet planner`,
      ({ isSettled, tables }) => isSettled && tables.every(({ parts }) => parts.every(isInPlace)),
    );
  }

  #waitFor(what: string, isReached: (status: TablesStatus) => boolean): Promise<void> {
    return this.#step(`Waiting for ${what}`, () =>
      eventually(`reaching ${what}`, async () => {
        const outcome = await this.#anyWorker().call<TablesStatus>({ op: 'status' });
        if (outcome.kind !== 'ok' || isReached(outcome.answer)) return outcome;
        return { kind: 'refused', reason: JSON.stringify(outcome.answer) };
      }),
    );
  }

  #optionsOf(id: string, peers: readonly string[]): TableWorkerOptions {
    return {
      id,
      dataDir: join(this.#options.directory, id),
      peers: Object.fromEntries(
        peers.map((name) => [name, `127.0.0.1:${this.#firstPort + NAMES.indexOf(name)}`]),
      ),
      library: this.#isUpgraded ? null : this.#released,
      lostAfterMs: LOST_AFTER_MS,
    };
  }

  async #start(options: TableWorkerOptions): Promise<void> {
    const { id } = options;
    const worker = new TableWorker(options, {}, this.#steps.violate);
    const isNew = !this.#workers.has(id);
    this.#workerOptions.set(id, options);
    this.#workers.set(id, worker);
    await worker.start();
    if (isNew) this.#stores.push(this.#storeOf(id, worker));
    else this.#stores[this.#stores.findIndex(({ name }) => name === id)] = this.#storeOf(id, worker);
  }

  #storeOf(name: string, worker: TableWorker): Store {
    const scanBackup: Store['scan'] = async (range) => {
      this.#wantsBackup = false;
      const file = join(this.#options.directory, 'live.table');
      const outcome: Outcome<readonly Entry[]> = await worker.call({ op: 'scanBackup', file, range });
      if (outcome.kind === 'ok') this.#counts.backups += 1;
      else this.#wantsBackup = true;
      return outcome;
    };
    return {
      name,
      read: (key) => worker.read(key),
      change: (change) => worker.change(change),
      scan: (range) => (this.#wantsBackup ? scanBackup(range) : worker.scan(range)),
    };
  }

  /** Clients and the operator stop using the host. */
  #forget(name: string): TableWorker {
    const worker = this.#workers.get(name);
    if (worker === undefined) throw new Violation(`${name} is not running.`);
    this.#workers.delete(name);
    this.#stores.splice(
      this.#stores.findIndex((store) => store.name === name),
      1,
    );
    return worker;
  }

  #call(call: TableCall): Promise<unknown> {
    return eventually(JSON.stringify(call), () => this.#anyWorker().call(call));
  }

  #anyWorker(): TableWorker {
    return this.#options.random.pick([...this.#workers.values()]);
  }

  #step(title: string, work: () => Promise<unknown>): Promise<void> {
    return this.#steps.step(title, work);
  }
}
