/** Watchers, and the writes that they need, during a run of `npm run torture`. */

import { setTimeout as pause } from 'node:timers/promises';
import { SeededRandom } from '../../../lib/seeded-random.ts';
import type { Gateway } from '../gateway.ts';
import { WatchedHistory } from './watched-history.ts';
import { Watchers } from './watchers.ts';

const POLL_MS = 20;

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
  readonly #writer: MultiKeyWriter;

  constructor(options: WatchRunOptions) {
    const random = new SeededRandom(options.seed, 'watches');
    const history = this.#history;
    this.#options = options;
    this.#watchers = new Watchers({ ...options, random, history });
    this.#writer = new MultiKeyWriter({ ...options, random: random.fork('writer'), history });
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
    this.#writer.start();
  }

  /** Writes nothing while `work` runs. The watchers continue. */
  async withoutWrites(work: () => Promise<void>): Promise<void> {
    await this.#writer.stop();
    await work();
    this.#writer.start();
  }

  /** Call it when all faults have ended and no other client writes. Returns a message for each violation. */
  async finish(): Promise<readonly string[]> {
    await this.#writer.stop();
    const late = await this.#watchers.finish(await this.#revision(), this.#options.progressMs);
    return [...this.#history.violations, ...late];
  }

  /** The current revision of the store, or 0 if no server responds in time. */
  async #revision(): Promise<number> {
    const { endpoints, gateway, progressMs } = this.#options;
    for (const endMs = performance.now() + progressMs; performance.now() < endMs; await pause(POLL_MS)) {
      for (const endpoint of endpoints) {
        const outcome = await gateway.getPrefix(endpoint, 'nothing', false);
        if (outcome.kind === 'ok') return outcome.answer.revision;
      }
    }
    return 0;
  }
}

const PREFIX = 'together/';
const KEYS = ['a', 'b', 'c'].map((name) => PREFIX + name);
/** The longest pause between two writes. */
const MAX_PAUSE_MS = 60;
const COMPACTION_CHANCE = 0.1;
/** A compaction keeps this many recent revisions, so that only lagging watchers miss any. */
const KEPT_REVISIONS = 3;

interface MultiKeyWriterOptions {
  readonly gateway: Gateway;
  readonly endpoints: readonly string[];
  readonly random: SeededRandom;
  readonly history: WatchedHistory;
}

/**
 * Writes several keys at one revision, to detect a watcher that receives only some of them. Also compacts the
 * store.
 */
class MultiKeyWriter {
  readonly #options: MultiKeyWriterOptions;
  #writes = 0;
  #isStopped = false;
  #work: Promise<void> = Promise.resolve();

  constructor(options: MultiKeyWriterOptions) {
    this.#options = options;
  }

  start(): void {
    this.#isStopped = false;
    this.#work = this.#run();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#work;
  }

  async #run(): Promise<void> {
    const { random, endpoints } = this.#options;
    while (!this.#isStopped) {
      const endpoint = random.pick(endpoints);
      const revision = random.chance(0.3) ? await this.#remove(endpoint) : await this.#put(endpoint);
      if (revision > KEPT_REVISIONS && random.chance(COMPACTION_CHANCE))
        await this.#compact(endpoint, revision - KEPT_REVISIONS);
      await pause(random.below(MAX_PAUSE_MS));
    }
  }

  /** Resolves with the revision, or with 0 if the outcome is not known. */
  async #put(endpoint: string): Promise<number> {
    const { gateway, history } = this.#options;
    this.#writes += 1;
    const value = `${this.#writes}`;
    const outcome = await gateway.changeTogether(endpoint, KEYS, value);
    if (outcome.kind !== 'ok') return 0;
    const { revision } = outcome.answer;
    history.acknowledge(KEYS.map((key) => ({ revision, key, value })));
    return revision;
  }

  async #remove(endpoint: string): Promise<number> {
    const { gateway, history } = this.#options;
    const outcome = await gateway.removePrefix(endpoint, PREFIX);
    if (outcome.kind !== 'ok') return 0;
    const { revision, removed } = outcome.answer;
    if (removed.length > 0) history.acknowledge(removed.map((key) => ({ revision, key, value: null })));
    return revision;
  }

  async #compact(endpoint: string, revision: number): Promise<void> {
    const { gateway, history } = this.#options;
    history.compact(revision);
    await gateway.compact(endpoint, revision);
  }
}
