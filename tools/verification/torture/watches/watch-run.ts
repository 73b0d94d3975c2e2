/**
 * Clients that watch the whole store, and the writes that they need. The watchers read slowly at times, and
 * fail over to other servers.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { SeededRandom } from '../../../lib/seeded-random.ts';
import { ClientLoops } from '../client-loops.ts';
import { poll } from '../eventually.ts';
import { fromBase64, type Gateway } from '../gateway.ts';
import { type WatchedEvent, WatchedHistory } from './watched-history.ts';

const PREFIX = 'together/';
const KEYS = ['a', 'b', 'c'].map((name) => PREFIX + name);
/** The longest pause between two writes. */
const MAX_PAUSE_MS = 60;
const COMPACTION_CHANCE = 0.1;
/** A compaction keeps this many recent revisions, so that only lagging watchers miss any. */
const KEPT_REVISIONS = 3;

const WATCHERS = ['Watcher 1', 'Watcher 2', 'Watcher 3', 'Watcher 4'];
/**
 * The longest pause of a slow reader. It must be shorter than the gateway's timeout, which ends an idle
 * stream.
 */
const MAX_READ_DELAY_MS = 500;
const MAX_RECONNECT_DELAY_MS = 4000;
const USUAL_RECONNECT_DELAY_MS = 20;

interface Watcher {
  readonly name: string;
  readonly random: SeededRandom;
  /** The first revision that it has not received. */
  next: number;
}

export interface WatchRunOptions {
  readonly seed: number;
  readonly endpoints: readonly string[];
  readonly gateway: Gateway;
  /** How long a server may take to respond, and a watcher to catch up, while there is no fault. */
  readonly progressMs: number;
  /** An injected bug: the fraction of watch responses, from 0 to 1, that are lost. */
  readonly lostShare: number;
}

export class WatchRun {
  readonly #options: WatchRunOptions;
  readonly #history = new WatchedHistory();
  /** How often a watcher has connected to a server, and how often one fell behind a compaction. */
  readonly #counts = { calls: 0, compactions: 0 };
  readonly #watchers: Watcher[] = [];
  readonly #readers = new ClientLoops();
  readonly #writer = new ClientLoops();
  readonly #random: SeededRandom;
  #writes = 0;

  constructor(options: WatchRunOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed, 'watches');
  }

  get counts() {
    return { revisions: this.#history.comparedCount, ...this.#counts };
  }

  /**
   * Starts the watchers and the writer. The cluster must be available, because this reads the current
   * revision.
   */
  async start(): Promise<void> {
    const next = (await this.#revision()) + 1;
    for (const name of WATCHERS) this.#watchers.push({ name, random: this.#random.fork(name), next });
    this.#readers.start(WATCHERS.length, async (number, signal) => {
      const watcher = this.#watchers[number] as Watcher;
      // The server may be down or unresponsive. The watcher then resumes on another one.
      await this.#watch(watcher, signal).catch(() => undefined);
      const maxDelayMs = watcher.random.chance(0.1) ? MAX_RECONNECT_DELAY_MS : USUAL_RECONNECT_DELAY_MS;
      return watcher.random.below(maxDelayMs);
    });
    this.#writer.start(1, () => this.#write());
  }

  /** Writes nothing while `work` runs. The watchers continue. */
  async withoutWrites(work: () => Promise<void>): Promise<void> {
    await this.#writer.stop();
    await work();
    this.#writer.start(1, () => this.#write());
  }

  /**
   * Waits until all watchers have received everything, and ends them. Call it when all faults have ended and
   * no other client writes. Returns a message for each violation.
   */
  async finish(): Promise<readonly string[]> {
    await this.#writer.stop();
    const { progressMs } = this.#options;
    const revision = await this.#revision();
    const late = () => this.#watchers.filter(({ next }) => next <= revision);
    await poll(progressMs, () => late().length === 0);
    const messages = late().map(
      ({ name, next }) => `${name} did not receive revisions ${next} to ${revision} within ${progressMs} ms.`,
    );
    await this.#readers.stop();
    return [...this.#history.violations, ...messages];
  }

  stop(): Promise<unknown> {
    return Promise.all([this.#writer.stop(), this.#readers.stop()]);
  }

  /** Resolves when the watcher leaves this server. */
  async #watch(watcher: Watcher, signal: AbortSignal): Promise<void> {
    const { endpoints, gateway, lostShare } = this.#options;
    const { random, name } = watcher;
    const create_request = { key: ALL_KEYS, range_end: ALL_KEYS, start_revision: `${watcher.next}` };
    const responses = gateway.stream<WatchResponse>(
      random.pick(endpoints),
      'watch',
      { create_request },
      { signal },
    );
    this.#counts.calls += 1;
    for await (const { compact_revision = 0, events = [] } of responses) {
      if (Number(compact_revision) > 0) {
        this.#counts.compactions += 1;
        watcher.next = this.#history.skip(name, watcher.next, Number(compact_revision));
        return;
      }
      if (!random.chance(lostShare))
        watcher.next = this.#history.take(name, watcher.next, events.map(eventOf));
      if (random.chance(0.01)) return;
      if (random.chance(0.02)) await pause(random.below(MAX_READ_DELAY_MS));
    }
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

/** A zero byte, in base64: as key and range end it stands for all keys. */
const ALL_KEYS = 'AA==';
/**
 * Only this many base64 characters of a value are decoded. The history keeps a prefix of each value, and in
 * V8 a substring keeps the whole string in memory.
 */
const DECODED_LENGTH = 64;

/** The fields that are used here. The gateway leaves out empty fields. */
interface WatchResponse {
  /** The first revision that can be watched, if the watcher was canceled because of a compaction. */
  readonly compact_revision?: string;
  readonly events?: readonly GatewayEvent[];
}

interface GatewayEvent {
  readonly type?: 'DELETE';
  readonly kv: { readonly key: string; readonly value?: string; readonly mod_revision: string };
}

function eventOf({ type, kv }: GatewayEvent): WatchedEvent {
  const value = type === 'DELETE' ? null : fromBase64((kv.value ?? '').slice(0, DECODED_LENGTH));
  return { revision: Number(kv.mod_revision), key: fromBase64(kv.key), value };
}
