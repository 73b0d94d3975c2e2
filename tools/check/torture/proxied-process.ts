/** A process whose connections go through proxies. It can be killed, paused and restarted. */

import type { ChildProcess, Serializable } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { LINK_PRELOAD } from '../../build/built-program.ts';
import { ForkedProgram, type NodeProgram } from '../../lib/subprocess.ts';
import { PROXY_PORTS, type ProxyPorts } from './proxy-ports.ts';

export interface ProxiedProgram extends NodeProgram {
  readonly proxyPorts: ProxyPorts;
}

export class ProxiedProcess<Request extends Serializable = never, Report = unknown> extends ForkedProgram<
  Request,
  Report
> {
  readonly #program: ProxiedProgram;

  constructor(program: ProxiedProgram) {
    super(program);
    this.#program = program;
  }

  override fork(): ChildProcess {
    const env = { ...process.env, [PROXY_PORTS]: JSON.stringify(this.#program.proxyPorts) };
    return super.fork(['--expose-gc', `--import=${pathToFileURL(LINK_PRELOAD)}`], env);
  }
}

export interface ProcessEvents<Report> {
  readonly onReport: (report: Report) => void;
  /** Called if the process exits without having been killed. */
  readonly onCrash: (message: string) => void;
}

/** A process that sends reports, and receives requests that need no response. */
export class ReportingProcess<Report, Request extends Serializable = never> extends ProxiedProcess<
  Request,
  Report
> {
  readonly name: string;
  readonly #events: ProcessEvents<Report>;

  constructor(name: string, program: ProxiedProgram, events: ProcessEvents<Report>) {
    super(program);
    this.name = name;
    this.#events = events;
  }

  start(): void {
    const { onReport, onCrash } = this.#events;
    const child = this.fork();
    child.on('message', (report) => onReport(report as Report));
    child.on('exit', () => this.child === child && onCrash(`${this.name} exited unexpectedly`));
  }
}
