/**
 * Runs the torture test's clients against other clusters. The only deadline is the one that detects a hang.
 */

import { expect, onTestFinished } from 'vitest';
import { Clients } from '../../../tools/verification/torture/clients.ts';
import { differences } from '../../../tools/verification/torture/final-check.ts';
import { HUNG_MS } from './eventually.ts';

interface Cluster {
  endpointOf(name: string): string;
  /** True if the server runs and accepts clients. */
  isUp(name: string): boolean;
}

export class CheckedLoad {
  readonly #cluster: Cluster;
  readonly #clients: Clients;

  /**
   * Starts clients that put, get and delete keys on the running servers. By default they hardly pause, and
   * take all the CPU time that they get.
   */
  constructor(cluster: Cluster, names: readonly string[], { maxThinkMs = 1 } = {}) {
    this.#cluster = cluster;
    this.#clients = new Clients({
      seed: 1,
      count: 6,
      endpoints: names.map((name) => cluster.endpointOf(name)),
      isUp: (endpoint) => names.some((name) => cluster.endpointOf(name) === endpoint && cluster.isUp(name)),
      timeoutMs: HUNG_MS,
      maxThinkMs,
      staleShare: 0,
    });
    onTestFinished(async () => {
      const stopped = this.stop();
      this.#clients.gateway.close();
      await stopped;
    });
    this.#clients.start();
  }

  /** Waits until `count` puts sent from now on have been acknowledged. */
  awaitPuts(count: number): Promise<void> {
    return this.#clients.awaitPuts(count, HUNG_MS);
  }

  /** Resolves when every call has an outcome. */
  stop(): Promise<void> {
    return this.#clients.stop();
  }

  /**
   * Expects a linearizable history, and that each of these servers has every acknowledged write exactly once
   * in its own store. Call it after `stop`.
   */
  async expectIntactAt(names: readonly string[]): Promise<void> {
    const servers = names.map((name) => ({ name, endpoint: this.#cluster.endpointOf(name) }));
    expect(await differences({ servers }, this.#clients, HUNG_MS)).toEqual([]);
    expect(this.#clients.history.judge(HUNG_MS).verdict).toBe('ok');
  }
}
