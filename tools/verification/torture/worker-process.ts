/** The handle of a worker: a process that uses the library, serves calls and sends reports. */

import type { ChildProcess, Serializable } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { LINK_PRELOAD } from '../../build/built-program.ts';
import { ForkedProgram } from '../../lib/subprocess.ts';
import type { Outcome } from '../workload/store.ts';
import { Violation } from './eventually.ts';
import type { Network } from './network.ts';
import { PROXY_PORTS } from './proxy-ports.ts';
import type { WorkerMessage } from './worker-side.ts';

/** A change takes effect at the next start. */
export interface WorkerProgram<Options> {
  path: string;
  /** Passed to the program as a JSON argument. */
  options: Options;
}

interface Surroundings {
  /** Null: the worker dials its peers directly. */
  readonly network: Network | null;
  readonly onReport: (report: unknown) => void;
  /** Called if the worker fails, or exits without having been killed. */
  readonly onViolation: (message: string) => void;
}

/** For a worker that meets no faults. If it exits, its calls reject. */
const undisturbed: Surroundings = { network: null, onReport: () => {}, onViolation: console.error };

type ArgumentsOf<Call> = Call extends (...given: infer Arguments) => unknown ? Arguments : never;
type AnswerOf<Call> = Call extends (...given: never) => infer Answer ? Awaited<Answer> : never;

/** `Calls` is the type of the object that the worker passes to `serve`. */
export class WorkerProcess<
  Options extends object = object,
  Calls = unknown,
> extends ForkedProgram<Serializable> {
  readonly name: string;
  readonly network: Network | null;
  readonly program: WorkerProgram<Options>;
  readonly #surroundings: Surroundings;
  readonly #pending = new Map<number, (outcome: Outcome<unknown>) => void>();
  /** Unlike `child`, it is still set while the process shuts down. */
  #latest: ChildProcess | null = null;
  #servingChild: ChildProcess | null = null;
  #isClosed = false;
  #lastId = 0;

  constructor(name: string, program: WorkerProgram<Options>, surroundings = undisturbed) {
    super(program);
    this.name = name;
    this.network = surroundings.network;
    this.program = program;
    this.#surroundings = surroundings;
  }

  /** Resolves when the worker serves calls, or has exited. */
  async start(): Promise<void> {
    if (this.#isClosed) return;
    const { onReport, onViolation } = this.#surroundings;
    const env = {
      ...process.env,
      [PROXY_PORTS]: JSON.stringify(this.network?.proxyPortsFor(this.name) ?? {}),
    };
    const child = this.fork([`--import=${pathToFileURL(LINK_PRELOAD)}`], env);
    this.#latest = child;
    await new Promise<void>((resolve) => {
      child.on('message', (message: WorkerMessage) => {
        if (message.kind === 'serving') resolve();
        else if (message.kind === 'response') this.#settle(message.id, message.outcome);
        else if (message.kind === 'failure') onViolation(`${this.name} has failed: ${message.reason}`);
        else onReport(message);
      });
      child.once('exit', () => {
        if (this.child === child) onViolation(`${this.name} exited unexpectedly.`);
        for (const id of this.#pending.keys()) this.#settle(id, { kind: 'unknown', reason: 'it has exited' });
        resolve();
      });
    });
    this.#servingChild = child;
  }

  /** The call is refused at once while the worker does not serve. */
  async call<Name extends keyof Calls>(
    name: Name,
    ...given: ArgumentsOf<Calls[Name]>
  ): Promise<Outcome<AnswerOf<Calls[Name]>>> {
    if (!this.child?.connected || this.child !== this.#servingChild)
      return { kind: 'refused', reason: 'it does not run' };
    this.#lastId += 1;
    const id = this.#lastId;
    this.send({ id, name, given });
    return await new Promise((resolve) => this.#pending.set(id, resolve as (outcome: unknown) => void));
  }

  /** A call that must succeed. Rejects with a Violation otherwise. */
  async ask<Name extends keyof Calls>(name: Name, ...given: ArgumentsOf<Calls[Name]>) {
    const outcome = await this.call(name, ...given);
    if (outcome.kind === 'ok') return outcome.answer;
    throw new Violation(`The call ${String(name)} to ${this.name} has failed: ${outcome.reason}.`);
  }

  /** SIGTERM lets the worker shut down gracefully. */
  async restart(signal: 'SIGKILL' | 'SIGTERM', changes: Partial<Options> = {}): Promise<void> {
    await this.kill(signal);
    this.program.options = { ...this.program.options, ...changes };
    await this.start();
  }

  /** Kills the worker for good, so that a fault which ends after the run cannot start it again. */
  close(): Promise<void> {
    this.#isClosed = true;
    this.#latest?.kill('SIGKILL');
    return this.kill();
  }

  #settle(id: number, outcome: Outcome<unknown>): void {
    this.#pending.get(id)?.(outcome);
    this.#pending.delete(id);
  }
}

/** Begins a fault, and heals it when `wait` has resolved. */
export type Fault<Target> = (target: Target, wait: () => Promise<void>) => Promise<void>;

type AnyWorker = Pick<WorkerProcess, 'name' | 'network' | 'start' | 'signal' | 'kill'>;

export const workerFaults = {
  async kill(worker, wait) {
    await worker.kill('SIGKILL');
    await wait();
    await worker.start();
  },
  async pause(worker, wait) {
    worker.signal('SIGSTOP');
    await wait();
    worker.signal('SIGCONT');
  },
  /** Cuts the worker off from its peers. */
  async cut({ name, network }, wait) {
    network?.isolate(name);
    await wait();
    network?.restore();
  },
} satisfies Record<string, Fault<AnyWorker>>;
