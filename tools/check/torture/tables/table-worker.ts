/** A handle to a host process of the table, which can be killed, paused and restarted. */

import { TABLE_WORKER } from '../../../build/built-program.ts';
import type { Outcome } from '../gateway.ts';
import { ProxiedProcess } from '../proxied-process.ts';
import type { ProxyPorts } from '../proxy-ports.ts';
import type { Change, Entry, KeyRange, Label, Store } from '../workload/store.ts';
import type { TableCall, TableReport, TableWorkerOptions } from './table-messages.ts';

export class TableWorker extends ProxiedProcess implements Store {
  readonly name: string;
  readonly #onViolation: (message: string) => void;
  /** True while the table is open. */
  #isOpen = false;
  readonly #calls = new Map<number, (outcome: Outcome<unknown>) => void>();
  #lastId = 0;

  constructor(options: TableWorkerOptions, proxyPorts: ProxyPorts, onViolation: (message: string) => void) {
    super({ path: TABLE_WORKER, options, proxyPorts });
    this.name = options.id;
    this.#onViolation = onViolation;
  }

  /** Resolves when the table is open, or the process has exited. */
  async start(): Promise<void> {
    const child = this.fork();
    child.once('exit', () => {
      if (this.child === child) this.#onViolation(`${this.name} exited unexpectedly.`);
      this.#loseAll();
    });
    await new Promise<void>((resolve) => {
      child.on('message', (report: TableReport) => {
        if (report.kind === 'failed') return this.#onViolation(`${this.name} has failed: ${report.reason}`);
        if (report.kind === 'done') return this.#settle(report.id, report.outcome);
        this.#isOpen = true;
        resolve();
      });
      child.once('exit', resolve);
    });
  }

  /** Closes the host gracefully, and then kills the process. */
  async stop(): Promise<void> {
    const closed = this.call({ op: 'close' });
    this.#isOpen = false;
    await closed;
    await this.kill();
  }

  read(key: string) {
    return this.call<Label>({ op: 'read', key });
  }

  change(change: Change) {
    return this.call<boolean>({ op: 'change', change });
  }

  scan(range: KeyRange) {
    return this.call<readonly Entry[]>({ op: 'scan', range });
  }

  /** The call is rejected immediately while the table is not open. */
  async call<Result>(call: TableCall): Promise<Outcome<Result>> {
    const { child } = this;
    if (!this.#isOpen || child === null || !child.connected)
      return { kind: 'refused', reason: 'the table is not open' };
    this.#lastId += 1;
    const id = this.#lastId;
    return await new Promise((resolve) => {
      this.#calls.set(id, (outcome) => resolve(outcome as Outcome<Result>));
      // Ignore send errors: if the process is killed now, `#loseAll` reports an unknown outcome.
      child.send({ id, call }, () => {});
    });
  }

  #settle(id: number, outcome: Outcome<unknown>): void {
    this.#calls.get(id)?.(outcome);
    this.#calls.delete(id);
  }

  #loseAll(): void {
    this.#isOpen = false;
    for (const id of this.#calls.keys())
      this.#settle(id, { kind: 'unknown', reason: 'the process has ended' });
  }
}
