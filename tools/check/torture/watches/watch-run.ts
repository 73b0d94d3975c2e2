/** Watchers, and the writes that they need, during a run of `npm run torture`. */

import { SeededRandom } from '../../../lib/seeded-random.ts';
import { ClientLoops } from '../client-loops.ts';
import { poll } from '../eventually.ts';
import type { Gateway } from '../gateway.ts';
import { WatchedHistory } from './watched-history.ts';
import { Watchers } from './watchers.ts';

const PREFIX = 'together/';
const KEYS = ['a', 'b', 'c'].map((name) => PREFIX + name);
/** The longest pause between two writes. */
const MAX_PAUSE_MS = 60;
const COMPACTION_CHANCE = 0.1;
/** A compaction keeps this many recent revisions, so that only lagging watchers miss any. */
const KEPT_REVISIONS = 3;

export interface WatchRunOptions {
  readonly seed: number;
  readonly endpoints: readonly string[];
  readonly gateway: Gateway;
  /** How long a server may take to respond, and a watcher to catch up, while there is no fault. */
  readonly progressMs: number;
  /** As in WatchersOptions. */
  readonly lostShare: number;
}

export class WatchRun {
  readonly #options: WatchRunOptions;
  readonly #history = new WatchedHistory();
  readonly #watchers: Watchers;
  readonly #writer = new ClientLoops();
  readonly #random: SeededRandom;
  #writes = 0;

  constructor(options: WatchRunOptions) {
    const random = new SeededRandom(options.seed, 'watches');
    this.#options = options;
    this.#watchers = new Watchers({ ...options, random, history: this.#history });
    this.#random = random.fork('writer');
  }

  /** `compactions` counts how often a watcher fell behind a compaction. */
  get counts() {
    const { callCount: calls, compactedCount: compactions } = this.#watchers;
    return { revisions: this.#history.comparedCount, calls, compactions };
  }

  /**
   * Starts the watchers and the writer. The cluster must be available, because this reads the current
   * revision.
   */
  async start(): Promise<void> {
    this.#watchers.start((await this.#revision()) + 1);
    this.#writer.start(1, () => this.#write());
  }

  /** Writes nothing while `work` runs. The watchers continue. */
  async withoutWrites(work: () => Promise<void>): Promise<void> {
    await this.#writer.stop();
    await work();
    this.#writer.start(1, () => this.#write());
  }

  /** Call it when all faults have ended and no other client writes. Returns a message for each violation. */
  async finish(): Promise<readonly string[]> {
    await this.#writer.stop();
    const late = await this.#watchers.finish(await this.#revision(), this.#options.progressMs);
    return [...this.#history.violations, ...late];
  }

  stop(): Promise<unknown> {
    return Promise.all([this.#writer.stop(), this.#watchers.stop()]);
  }

  /** The current revision of the store, or 0 if no server responds in time. */
  async #revision(): Promise<number> {
    const { endpoints, gateway, progressMs } = this.#options;
    return (await poll(progressMs, () => gateway.revisionAt(this.#random.pick(endpoints)))) ?? 0;
  }

  /**
   * Writes several keys at one revision, to detect a watcher that receives only some of them. Also compacts
   * the store. Returns the pause before the next write.
   */
  async #write(): Promise<number> {
    const random = this.#random;
    const endpoint = random.pick(this.#options.endpoints);
    const revision = random.chance(0.3) ? await this.#remove(endpoint) : await this.#put(endpoint);
    if (revision > KEPT_REVISIONS && random.chance(COMPACTION_CHANCE)) {
      this.#history.compact(revision - KEPT_REVISIONS);
      await this.#options.gateway.compact(endpoint, revision - KEPT_REVISIONS);
    }
    return random.below(MAX_PAUSE_MS);
  }

  /** Resolves with the revision, or with 0 if the outcome is not known. */
  async #put(endpoint: string): Promise<number> {
    this.#writes += 1;
    const value = `${this.#writes}`;
    const outcome = await this.#options.gateway.changeTogether(endpoint, KEYS, value);
    if (outcome.kind !== 'ok') return 0;
    const { revision } = outcome.answer;
    this.#history.acknowledge(KEYS.map((key) => ({ revision, key, value })));
    return revision;
  }

  async #remove(endpoint: string): Promise<number> {
    const outcome = await this.#options.gateway.removePrefix(endpoint, PREFIX);
    if (outcome.kind !== 'ok') return 0;
    const { revision, removed } = outcome.answer;
    if (removed.length > 0) this.#history.acknowledge(removed.map((key) => ({ revision, key, value: null })));
    return revision;
  }
}
