/** Tells which jobs the running code belongs to, by its async context. */

import { asyncStorage } from '../../base/async-context.ts';

export class JobScopes<Job> {
  readonly #running = new Set<Job>();
  /** A job that requests a lock is also the owner of what the inner job does, so a context has several. */
  readonly #storage = asyncStorage<readonly Job[]>();

  /** True if no job is running. */
  get isIdle(): boolean {
    return this.#running.size === 0;
  }

  /** The running jobs of the caller. Outside Node, where that is unknown, all running jobs. */
  current(): readonly Job[] {
    if (this.#storage === undefined) return [...this.#running];
    return this.#storage.getStore()?.filter((job) => this.#running.has(job)) ?? [];
  }

  /** Runs `work` as part of `job`, which must not be running. Settles like `work`. */
  async run(job: Job, work: () => unknown): Promise<unknown> {
    const storage = this.#storage;
    this.#running.add(job);
    try {
      return await (storage === undefined ? work() : storage.run([...this.current(), job], work));
    } finally {
      this.#running.delete(job);
      // Before Node 24, an enabled storage slows down every promise of the process.
      if (this.isIdle) storage?.disable();
    }
  }
}
