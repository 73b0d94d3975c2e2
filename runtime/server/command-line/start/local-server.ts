/** A local server whose process can be restarted. */

import type { ServerExit, ServerProcess } from './server-process.ts';

export abstract class LocalServer {
  #process: ServerProcess | null = null;
  #restart: NodeJS.Timeout | undefined;
  #shouldRun = false;
  #isPaused = false;

  protected abstract launch(): ServerProcess;

  /**
   * Called after each exit. Returns the restart delay in milliseconds, or null to stay down until `start`.
   */
  protected abstract noticeExit(exit: ServerExit): number | null;

  /** Null while the server is down. */
  get process(): ServerProcess | null {
    return this.#process;
  }

  /** True from `start` until `kill` or `stop`, even while the process is down. */
  get shouldRun(): boolean {
    return this.#shouldRun;
  }

  get isServing(): boolean {
    return this.#process?.isListening === true && !this.#isPaused;
  }

  start(): void {
    clearTimeout(this.#restart);
    this.#shouldRun = true;
    if (this.#process !== null) return;
    this.#process = this.launch();
    void this.#process.ended.then((exit) => this.#restartAfter(exit));
  }

  /** Simulates a crash, and waits for the process to exit. */
  kill(): Promise<void> {
    return this.#end('SIGKILL');
  }

  /** Shuts down gracefully, and waits for the process to exit. */
  stop(): Promise<void> {
    return this.#end('SIGTERM');
  }

  /** Suspends the process with SIGSTOP. */
  pause(): void {
    // Windows counts the pauses, and would need a resume for each.
    if (!this.#isPaused) this.#process?.signal('SIGSTOP');
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#process?.signal('SIGCONT');
  }

  async #end(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    clearTimeout(this.#restart);
    this.#shouldRun = false;
    this.#process?.signal(signal);
    // A paused process handles no other signals.
    this.resume();
    await this.#process?.ended;
  }

  #restartAfter(exit: ServerExit): void {
    this.#process = null;
    this.#isPaused = false;
    const afterMs = this.noticeExit(exit);
    if (afterMs !== null && this.#shouldRun) this.#restart = setTimeout(() => this.start(), afterMs);
  }
}
