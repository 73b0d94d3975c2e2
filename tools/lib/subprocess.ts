/** Starts, signals and awaits other processes, and collects their output. */

import { type ChildProcess, type Serializable, type SpawnOptions, spawn } from 'node:child_process';

export interface ProcessExit {
  /** Null if a signal has ended the process. */
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** How much of the output an error quotes. */
const QUOTED_CHARACTERS = 4000;

/** One run of a program. Whatever it writes to a pipe is collected. */
export class Subprocess {
  readonly child: ChildProcess;
  /** Resolves when the process has exited, or could not be started. Its children may still write output. */
  readonly exited: Promise<ProcessExit>;
  /** Like `exited`, but the output is then complete. */
  readonly ended: Promise<ProcessExit>;
  stdout = '';
  stderr = '';
  /** Both streams, in the order of arrival. */
  output = '';
  hasEnded = false;
  readonly #isGroup: boolean;
  readonly #waiters: (() => void)[] = [];

  /** With `detached`, the process leads a new process group, and signals reach its children too. */
  constructor([program = '', ...words]: readonly string[], options: SpawnOptions = {}) {
    const child = spawn(program, words, options);
    this.child = child;
    this.#isGroup = options.detached === true;
    // A program that needs no input may have exited before its input is written.
    child.stdin?.on('error', () => undefined);
    child.on('message', () => this.#wake());
    this.exited = new Promise((resolve) => {
      child.once('exit', (code, signal) => resolve({ code, signal }));
      child.on('error', ({ message }) => {
        this.#append('stderr', message);
        if (child.pid === undefined) resolve({ code: child.exitCode, signal: null });
      });
    });
    // The child emits no 'close' if this side has disconnected, so the streams are watched instead.
    const readings = [this.#collect('stdout'), this.#collect('stderr')];
    this.ended = Promise.all([this.exited, ...readings]).then(([exit]) => {
      this.hasEnded = true;
      this.#wake();
      return exit;
    });
  }

  get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** Does nothing once the process has ended, because its pid may be in use again. */
  signal(signal: NodeJS.Signals): void {
    if (this.hasEnded) return;
    try {
      if (this.#isGroup) process.kill(-Number(this.child.pid), signal);
      else this.child.kill(signal);
    } catch {
      // The last process of the group has just exited.
    }
  }

  /** Sends the signal before it returns. SIGKILL also ends a paused process. */
  end(signal: NodeJS.Signals = 'SIGKILL'): Promise<ProcessExit> {
    this.signal(signal);
    return this.ended;
  }

  /**
   * Calls `find` after each piece of output and each IPC message, until it returns neither undefined nor
   * false. Rejects with the output if the process ends first.
   */
  async until<Found>(find: () => Found | undefined | false): Promise<Found> {
    for (;;) {
      const found = find();
      if (found !== undefined && found !== false) return found;
      if (this.hasEnded) throw this.failure();
      await new Promise<void>((resolve) => this.#waiters.push(resolve));
    }
  }

  /** Resolves with stdout when the process has ended. Rejects with the output unless its exit code is 0. */
  async succeeded(): Promise<string> {
    if ((await this.ended).code !== 0) throw this.failure();
    return this.stdout;
  }

  /** An error that says how the process has ended, and quotes its last output. */
  failure(): Error {
    const { spawnargs, exitCode, signalCode } = this.child;
    const output = this.output.slice(-QUOTED_CHARACTERS);
    return new Error(
      `\`${spawnargs.slice(0, 3).join(' ')}\` ended with ${exitCode ?? signalCode}:\n${output}`,
    );
  }

  #collect(name: 'stdout' | 'stderr'): Promise<void> {
    const stream = this.child[name];
    if (!stream) return Promise.resolve();
    stream.setEncoding('utf8').on('data', (text: string) => this.#append(name, text));
    return new Promise((resolve) => stream.once('close', resolve));
  }

  #append(name: 'stdout' | 'stderr', text: string): void {
    this[name] += text;
    this.output += text;
    this.#wake();
  }

  #wake(): void {
    for (const resolve of this.#waiters.splice(0)) resolve();
  }
}

/** A Node.js module. It is read at each start, so a restart can change the version or the options. */
export interface NodeProgram {
  readonly path: string;
  /** Passed to the program as a JSON argument. */
  readonly options: object;
}

type KindOf<Report> = Report extends { readonly kind: infer Kind extends string } ? Kind : never;

/** A program that takes requests and sends reports over IPC. It can be killed and started again. */
export class ForkedProgram<Request extends Serializable = never, Report = unknown> {
  readonly #program: NodeProgram;
  #process: Subprocess | null = null;

  constructor(program: NodeProgram) {
    this.#program = program;
  }

  /** Null before the start, and after `kill`. */
  protected get child(): ChildProcess | null {
    return this.#process?.child ?? null;
  }

  /** Starts a process, which writes to the stdout and stderr of this one. */
  fork(nodeOptions: readonly string[] = process.execArgv, env = process.env): ChildProcess {
    const { path, options } = this.#program;
    const command = [process.execPath, ...nodeOptions, path, JSON.stringify(options)];
    this.#process = new Subprocess(command, { env, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
    return this.#process.child;
  }

  send(request: Request): void {
    // Ignore send errors: a killed process no longer needs the request.
    this.child?.send(request, () => {});
  }

  request<Kind extends KindOf<Report>>(request: Request, kind: Kind) {
    this.send(request);
    return this.next(kind);
  }

  /** Resolves with the next report of this kind. Rejects if the process exits first. */
  async next<Kind extends KindOf<Report>>(kind: Kind): Promise<Extract<Report, { kind: Kind }>> {
    const running = this.#process;
    if (running === null) throw new Error(`Cannot wait for "${kind}": ${this.#program.path} is not running.`);
    let found: Extract<Report, { kind: Kind }> | undefined;
    const take = (report: Extract<Report, { kind: Kind }>) => {
      if (report.kind === kind) found ??= report;
    };
    running.child.on('message', take);
    return await running.until(() => found).finally(() => running.child.off('message', take));
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#process?.signal(signal);
  }

  /** Sends the signal before it returns, and resolves when the process has exited. */
  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    const running = this.#process;
    this.#process = null;
    await running?.end(signal);
  }
}
