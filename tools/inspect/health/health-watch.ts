/** Polls a cluster, and keeps the last hour of samples for browsers that connect later. */

import { appended, type HealthSample } from './sample.ts';

const POLL_MS = 2000;
export const POLL_TIMEOUT_MS = 1500;

export interface Poller {
  /** Resolves with the new samples. The list is empty until the cluster first responds. Never rejects. */
  poll(): Promise<readonly HealthSample[]>;
}

export class HealthWatch {
  readonly #poller: Poller;
  readonly #listeners = new Set<(samples: readonly HealthSample[]) => void>();
  #samples: readonly HealthSample[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(poller: Poller) {
    this.#poller = poller;
    void this.#poll();
  }

  /** Calls the listener with new samples, until the returned function is called. */
  listen(listener: (samples: readonly HealthSample[]) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  get samples(): readonly HealthSample[] {
    return this.#samples;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  async #poll(): Promise<void> {
    const beganMs = performance.now();
    const samples = await this.#poller.poll();
    if (samples.length > 0) {
      this.#samples = appended(this.#samples, samples);
      for (const listener of this.#listeners) listener(samples);
    }
    if (this.#isClosed) return;
    const restMs = Math.max(0, POLL_MS - (performance.now() - beganMs));
    this.#timer = setTimeout(() => void this.#poll(), restMs);
  }
}
