/** Starts a shard split, merge or move every second, even while earlier migrations are in progress. */

import { setTimeout as pause } from 'node:timers/promises';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { ShardChange } from './table-messages.ts';
import type { TableWorker } from './table-worker.ts';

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
  readonly #workers: readonly TableWorker[];
  readonly #random: SeededRandom;
  readonly #inProgress = new Set<Promise<void>>();
  readonly #anyKey: () => string;
  #timer: NodeJS.Timeout | undefined;

  /** `anyKey` returns a key that clients use. */
  constructor(workers: readonly TableWorker[], anyKey: () => string, random: SeededRandom) {
    this.#workers = workers;
    this.#anyKey = anyKey;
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
      const worker = this.#random.pick(this.#workers);
      const shards = await worker.call<readonly string[]>({ op: 'parts' });
      if (shards.kind !== 'ok') continue;
      const change = this.#anyChange(shards.answer);
      const outcome = await worker.call<boolean>(change);
      if (outcome.kind === 'unknown') return;
      if (outcome.kind === 'refused' || !outcome.answer) continue;
      this.counts[change.op] += 1;
      this.tookMs.push(performance.now() - beginMs);
      return;
    }
  }

  /** `shards` holds the first key of each shard. */
  #anyChange(shards: readonly string[]): ShardChange {
    const op = this.#random.pick(['split', 'split', 'merge', 'move'] as const);
    if (op === 'merge' || shards.length > MAX_SHARDS)
      return { op: 'merge', key: this.#random.pick(shards) || this.#anyKey() };
    const key = this.#anyKey();
    if (op === 'split') return { op, key };
    const hosts = this.#workers.map(({ name }) => name);
    while (hosts.length > REPLICAS) hosts.splice(this.#random.below(hosts.length), 1);
    return { op, key, hosts };
  }
}
