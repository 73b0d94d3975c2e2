/** A process whose connections go through proxies. It can be killed, paused and restarted. */

import { type ChildProcess, fork, type Serializable } from 'node:child_process';
import { once } from 'node:events';
import { pathToFileURL } from 'node:url';
import { LINK_PRELOAD } from '../../build/built-program.ts';
import { PROXY_PORTS, type ProxyPorts } from './proxy-ports.ts';

export interface ProxiedProgram {
  readonly path: string;
  /** Passed to the program as a JSON argument. */
  readonly options: object;
  readonly proxyPorts: ProxyPorts;
}

export class ProxiedProcess {
  readonly #program: ProxiedProgram;
  #child: ChildProcess | null = null;

  constructor(program: ProxiedProgram) {
    this.#program = program;
  }

  /** Null before the start, and after `kill`. */
  protected get child(): ChildProcess | null {
    return this.#child;
  }

  protected fork(): ChildProcess {
    const { path, options, proxyPorts } = this.#program;
    this.#child = fork(path, [JSON.stringify(options)], {
      execArgv: ['--expose-gc', `--import=${pathToFileURL(LINK_PRELOAD)}`],
      env: { ...process.env, [PROXY_PORTS]: JSON.stringify(proxyPorts) },
    });
    return this.#child;
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#child?.kill(signal);
  }

  /** Resolves when the process has exited. */
  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    const child = this.#child;
    this.#child = null;
    if (child === null || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    child.kill(signal);
    await ended;
  }
}

export interface ProcessEvents<Report> {
  readonly onReport: (report: Report) => void;
  /** Called if the process exits without having been killed. */
  readonly onCrash: (message: string) => void;
}

/** A process that sends reports, and receives requests that need no response. */
export class ReportingProcess<Report, Request extends Serializable = never> extends ProxiedProcess {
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

  send(request: Request): void {
    // Ignore send errors: a killed process no longer needs the request.
    this.child?.send(request, () => {});
  }
}
