/** The hosts of a table and its clients. */

import type { Outcome, Store } from '../../workload/store.ts';
import { tableLimits } from '../../workload/table-store.ts';
import { DataClients } from '../data-clients.ts';
import type { Run } from '../driver.ts';
import { eventually } from '../eventually.ts';
import { type WorkerProcess, workerFaults } from '../worker-process.ts';
import type { TableCalls, TableHostOptions } from './table-host.ts';

export type TableHost = WorkerProcess<TableHostOptions, TableCalls>;

const CLIENTS = 12;

export class TableCluster {
  /** The hosts that the clients and the operator use. */
  hosts: readonly TableHost[] = [];
  readonly clients: DataClients;
  readonly #run: Run;
  readonly #program: string;

  /** `program` is the path of the compiled `table-host.ts`. */
  constructor(run: Run, program: string, largeBytesPerSecond: number) {
    this.#run = run;
    this.#program = program;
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

  /** Resolves when the new hosts have opened the table. */
  async startHosts(ids: readonly string[], options: Omit<TableHostOptions, 'id' | 'dataDir'>) {
    const hosts = ids.map((id): TableHost => {
      const own = { ...options, id, dataDir: this.#run.path(id) };
      return this.#run.addWorker(id, { path: this.#program, options: own });
    });
    await Promise.all(hosts.map((host) => host.start()));
    return hosts;
  }

  anyHost(): TableHost {
    return this.#run.random.pick(this.hosts);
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

  /** Kills a random host, and starts it again at once. */
  crash(): Promise<void> {
    return this.#run.injectFault<TableHost>({
      random: this.#run.random,
      faults: { kill: workerFaults.kill },
      maxPauseMs: 0,
      maxFaultMs: 0,
      pickTarget: () => this.anyHost(),
      describeProgress: () => `${this.clients.counts.ok} calls`,
    });
  }
}

const storeOf = (host: TableHost): Store => ({
  name: host.name,
  read: (key) => host.call('read', key),
  change: (change) => host.call('change', change),
  scan: (range) => host.call('scan', range),
});
