/** Begins a change of the parts every second, also while earlier ones are under way. */

import { setTimeout as pause } from 'node:timers/promises';
import type { SeededRandom } from '../../../explore/seeded-random.ts';
import type { TableWorker } from './table-worker.ts';
import type { PartChange } from './worker-messages.ts';

const CHANGE_MS = 1000;
const COPIES = 3;
const REFUSED_MS = 20;
/** On a busy machine, changes would otherwise pile up. */
const MAX_UNDER_WAY = 6;
/** The clients keep using new keys, so the parts would otherwise become more and more. */
const MAX_PARTS = 12;

export class PartChanges {
  readonly counts = { split: 0, merge: 0, move: 0 };
  /** The most that were under way at the same time. */
  most = 0;
  /** The time that each has taken. */
  readonly tookMs: number[] = [];
  readonly #workers: readonly TableWorker[];
  readonly #random: SeededRandom;
  readonly #underWay = new Set<Promise<void>>();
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
      if (this.#underWay.size >= MAX_UNDER_WAY) return;
      const change = this.#changeAny().finally(() => this.#underWay.delete(change));
      this.#underWay.add(change);
      this.most = Math.max(this.most, this.#underWay.size);
    }, CHANGE_MS);
  }

  /** Resolves when the last change has ended. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#timer = undefined;
    await Promise.all(this.#underWay);
  }

  /**
   * Tries another change if a part begins at the key already and cannot be split there, and if the host does
   * not run or has refused the change.
   */
  async #changeAny(): Promise<void> {
    const beginMs = performance.now();
    for (; this.#timer !== undefined; await pause(REFUSED_MS)) {
      const worker = this.#random.pick(this.#workers);
      const parts = await worker.call<readonly string[]>({ op: 'parts' });
      if (parts.kind !== 'ok') continue;
      const change = this.#anyChange(parts.answer);
      const outcome = await worker.call<boolean>(change);
      if (outcome.kind === 'unknown') return;
      if (outcome.kind === 'refused' || !outcome.answer) continue;
      this.counts[change.op] += 1;
      this.tookMs.push(performance.now() - beginMs);
      return;
    }
  }

  /** `parts` has the first key of each part. */
  #anyChange(parts: readonly string[]): PartChange {
    const op = this.#random.pick(['split', 'split', 'merge', 'move'] as const);
    if (op === 'merge' || parts.length > MAX_PARTS)
      return { op: 'merge', key: this.#random.pick(parts) || this.#anyKey() };
    const key = this.#anyKey();
    if (op === 'split') return { op, key };
    const hosts = this.#workers.map(({ name }) => name);
    while (hosts.length > COPIES) hosts.splice(this.#random.below(hosts.length), 1);
    return { op, key, hosts };
  }
}
