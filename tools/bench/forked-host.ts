/** A server or host of a benchmark in a child process, controlled over IPC. */

import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';

interface Message {
  readonly kind: string;
}

export class ForkedHost<Request extends Message, Report extends Message> {
  readonly #path: string;
  /** Passed to the process as a JSON argument. */
  readonly #options: object;
  #child: ChildProcess | null = null;

  constructor(path: string, options: object) {
    this.#path = path;
    this.#options = options;
  }

  fork(): ChildProcess {
    this.#child = fork(this.#path, [JSON.stringify(this.#options)]);
    return this.#child;
  }

  send(request: Request): void {
    this.#child?.send(request);
  }

  request<Kind extends Report['kind']>(request: Request, kind: Kind) {
    this.send(request);
    return this.next(kind);
  }

  /** Resolves with the next report of this kind. */
  next<Kind extends Report['kind']>(kind: Kind): Promise<Extract<Report, { kind: Kind }>> {
    return new Promise((resolve, reject) => {
      const child = this.#child as ChildProcess;
      const end = () =>
        reject(new Error(`A process of the benchmark has exited before its report "${kind}".`));
      const take = (report: Report) => {
        if (report.kind !== kind) return;
        child.off('message', take).off('exit', end);
        resolve(report as Extract<Report, { kind: Kind }>);
      };
      child.on('message', take).once('exit', end);
    });
  }

  async kill(): Promise<void> {
    const child = this.#child;
    if (child === null || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    child.kill('SIGKILL');
    await ended;
  }
}
