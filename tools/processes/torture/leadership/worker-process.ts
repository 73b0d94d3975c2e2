/** A handle to a worker process, which can be killed, paused, blocked and restarted. */

import { LEADER_JOB_WORKER } from '../../../build/built-program.ts';
import { ProxiedProcess } from '../proxied-process.ts';
import type { ProxyPorts } from '../proxy-ports.ts';
import type { WorkerOptions, WorkerReport, WorkerRequest } from './worker-messages.ts';

export interface WorkerProcessOptions extends WorkerOptions {
  readonly proxyPorts: ProxyPorts;
  readonly onReport: (worker: WorkerProcess, report: WorkerReport) => void;
  /** Called if the process exits without having been killed. */
  readonly onCrash: (worker: WorkerProcess) => void;
}

export class WorkerProcess extends ProxiedProcess {
  readonly id: string;
  readonly #options: WorkerProcessOptions;

  constructor(given: WorkerProcessOptions) {
    const { proxyPorts, onReport: _, onCrash: __, ...options } = given;
    super({ path: LEADER_JOB_WORKER, options, proxyPorts });
    this.id = given.id;
    this.#options = given;
  }

  start(): void {
    const { onReport, onCrash } = this.#options;
    const child = this.fork();
    child.on('message', (report: WorkerReport) => onReport(this, report));
    child.on('exit', () => this.child === child && onCrash(this));
  }

  send(request: WorkerRequest): void {
    // Ignore send errors: a killed worker no longer needs the request.
    this.child?.send(request, () => {});
  }
}
