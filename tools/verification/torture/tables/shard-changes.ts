/** Starts a shard split, merge or move every second, even while earlier migrations are in progress. */

import { setTimeout as pause } from 'node:timers/promises';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { TableCluster, TableHost } from './table-cluster.ts';

const CHANGE_MS = 1000;
const REPLICAS = 3;
const RETRY_MS = 20;
/** Without this limit, migrations would pile up on a busy machine. */
const MAX_CONCURRENT = 6;
/** The clients keep using new keys, so the number of shards would otherwise grow without bound. */
const MAX_SHARDS = 12;

export class ShardChanges {
  readonly counts = { split: 0, merge: 0, move: 0 };
  /** The highest number of concurrent migrations seen so far. */
  most = 0;
  /** The duration of each completed migration. */
  readonly tookMs: number[] = [];
  readonly #cluster: TableCluster;
  readonly #random: SeededRandom;
  readonly #inProgress = new Set<Promise<void>>();
  #timer: NodeJS.Timeout | undefined;

  constructor(cluster: TableCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
  }

  get count(): number {
    return this.tookMs.length;
  }

  start(): void {
    this.#timer = setInterval(() => {
      if (this.#inProgress.size >= MAX_CONCURRENT) return;
      const change = this.#changeAny().finally(() => this.#inProgress.delete(change));
      this.#inProgress.add(change);
      this.most = Math.max(this.most, this.#inProgress.size);
    }, CHANGE_MS);
  }

  /** Resolves when the last migration has finished. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#timer = undefined;
    await Promise.all(this.#inProgress);
  }

  /**
   * Runs one random migration. Picks another if the host is down or rejects the request, or if the migration
   * is a no-op, such as a split at an existing shard boundary.
   */
  async #changeAny(): Promise<void> {
    const beginMs = performance.now();
    for (; this.#timer !== undefined; await pause(RETRY_MS)) {
      const host = this.#cluster.anyHost();
      const shards = await host.call('shards');
      if (shards.kind !== 'ok') continue;
      const drawn = this.#random.pick(['split', 'split', 'merge', 'move'] as const);
      const op = shards.answer.length > MAX_SHARDS ? 'merge' : drawn;
      const outcome = await this.#request(host, op, shards.answer);
      if (outcome.kind === 'unknown') return;
      if (outcome.kind === 'refused' || !outcome.answer) continue;
      this.counts[op] += 1;
      this.tookMs.push(performance.now() - beginMs);
      return;
    }
  }

  /** `shards` holds the first key of each shard. */
  #request(host: TableHost, op: 'split' | 'merge' | 'move', shards: readonly string[]) {
    const key = this.#cluster.clients.anyKey();
    if (op === 'merge') return host.call(op, this.#random.pick(shards) || key);
    if (op === 'split') return host.call(op, key);
    const hosts = this.#cluster.hosts.map(({ name }) => name);
    return host.call(op, key, this.#random.sample(hosts, REPLICAS));
  }
}
