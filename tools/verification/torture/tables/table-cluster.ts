/** The hosts of a table and its clients, for `--tables` with and without `--life`. */

import { TABLE_WORKER } from '../../../build/built-program.ts';
import type { Outcome, Store } from '../../workload/store.ts';
import { tableLimits } from '../../workload/table-store.ts';
import { DataClients } from '../data-clients.ts';
import type { FaultSeries, Run, RunOptions } from '../driver.ts';
import { eventually } from '../eventually.ts';
import { type WorkerProcess, workerFaults } from '../worker-process.ts';
import type { TableCalls, TableHostOptions } from './table-host.ts';

export interface TableRunOptions extends RunOptions {
  /** As in DataClientsOptions. */
  readonly largeBytesPerSecond: number;
}

export type TableHost = WorkerProcess<TableHostOptions, TableCalls>;

const CLIENTS = 12;

export class TableCluster {
  /** The hosts that the clients and the operator use. */
  hosts: readonly TableHost[] = [];
  readonly clients: DataClients;
  readonly #run: Run;

  constructor(run: Run, largeBytesPerSecond: number) {
    this.#run = run;
    this.clients = new DataClients({
      stores: () => this.hosts.map(storeOf),
      limits: tableLimits,
      count: CLIENTS,
      largeBytesPerSecond,
      random: run.random.fork('clients'),
      onViolation: run.violate,
    });
    run.defer(() => this.clients.stop());
  }

  /** Resolves when the new hosts have opened the table. Their data is in the run's directory by default. */
  async startHosts(ids: readonly string[], options: Omit<TableHostOptions, 'id' | 'dataDir'>, folder = '') {
    const hosts = ids.map((id): TableHost => {
      const own = { ...options, id, dataDir: this.#run.path(folder, id) };
      return this.#run.addWorker(id, { path: TABLE_WORKER, options: own });
    });
    await Promise.all(hosts.map((host) => host.start()));
    return hosts;
  }

  anyHost(): TableHost {
    return this.#run.random.pick(this.hosts);
  }

  onAll(act: (host: TableHost) => Promise<void>): Promise<unknown> {
    return Promise.all(this.hosts.map(act));
  }

  /** Repeats a call at random hosts until it succeeds with an answer that satisfies `isReached`. */
  retry<Answer>(
    what: string,
    call: (host: TableHost) => Promise<Outcome<Answer>>,
    isReached = (_: Answer) => true,
  ): Promise<Answer> {
    return eventually(what, async () => {
      const outcome = await call(this.anyHost());
      if (outcome.kind !== 'ok' || isReached(outcome.answer)) return outcome;
      return { kind: 'refused', reason: JSON.stringify(outcome.answer) };
    });
  }

  get faults(): FaultSeries<TableHost> {
    const { kill, shutDown, pause, cut } = workerFaults;
    return {
      random: this.#run.random,
      faults: { kill, close: shutDown, stop: pause, cut },
      mix: ['kill', 'close', 'stop', 'stop', 'cut', 'cut'],
      maxPauseMs: 4000,
      maxFaultMs: 3000,
      pickTarget: () => this.anyHost(),
      describeProgress: () => `${this.clients.counts.ok} calls`,
    };
  }
}

const storeOf = (host: TableHost): Store => ({
  name: host.name,
  read: (key) => host.call('read', key),
  change: (change) => host.call('change', change),
  scan: (range) => host.call('scan', range),
});
