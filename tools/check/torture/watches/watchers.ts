/** Clients that watch the whole store. They read slowly at times, and fail over to other servers. */

import { setTimeout as pause } from 'node:timers/promises';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { ClientLoops } from '../client-loops.ts';
import { poll } from '../eventually.ts';
import { fromBase64, type Gateway } from '../gateway.ts';
import type { WatchedEvent, WatchedHistory } from './watched-history.ts';

const COUNT = 4;
/**
 * The longest pause of a slow reader. It must be shorter than the gateway's timeout, which ends an idle
 * stream.
 */
const MAX_READ_DELAY_MS = 500;
const MAX_RECONNECT_DELAY_MS = 4000;
const USUAL_RECONNECT_DELAY_MS = 20;

export interface WatchersOptions {
  readonly endpoints: readonly string[];
  readonly gateway: Gateway;
  readonly random: SeededRandom;
  readonly history: WatchedHistory;
  /** An injected bug: the fraction of responses, from 0 to 1, that are lost. */
  readonly lostShare: number;
}

interface Watcher {
  readonly name: string;
  readonly random: SeededRandom;
  /** The first revision that it has not received. */
  next: number;
}

export class Watchers {
  /** How often a watcher has connected to a server. */
  callCount = 0;
  /** How often a watcher fell behind a compaction. */
  compactedCount = 0;
  readonly #options: WatchersOptions;
  readonly #watchers: readonly Watcher[];
  readonly #loops = new ClientLoops();

  constructor(options: WatchersOptions) {
    this.#options = options;
    this.#watchers = Array.from({ length: COUNT }, (_, number) => {
      return { name: `Watcher ${number + 1}`, random: options.random.fork(`watcher ${number}`), next: 0 };
    });
  }

  /** `next` is the first revision to watch. */
  start(next: number): void {
    for (const watcher of this.#watchers) watcher.next = next;
    this.#loops.start(COUNT, async (number, signal) => {
      const watcher = this.#watchers[number] as Watcher;
      // The server may be down or unresponsive. The watcher then resumes on another one.
      await this.#watch(watcher, signal).catch(() => undefined);
      return watcher.random.below(
        watcher.random.chance(0.1) ? MAX_RECONNECT_DELAY_MS : USUAL_RECONNECT_DELAY_MS,
      );
    });
  }

  /**
   * Waits until all watchers have received everything up to a revision, and ends them. Returns a message for
   * each one that takes too long.
   */
  async finish(revision: number, maxMs: number): Promise<readonly string[]> {
    const late = () => this.#watchers.filter(({ next }) => next <= revision);
    await poll(maxMs, () => late().length === 0);
    const messages = late().map(
      ({ name, next }) => `${name} did not receive revisions ${next} to ${revision} within ${maxMs} ms.`,
    );
    await this.stop();
    return messages;
  }

  stop(): Promise<void> {
    return this.#loops.stop();
  }

  /** Resolves when the watcher leaves this server. */
  async #watch(watcher: Watcher, signal: AbortSignal): Promise<void> {
    const { endpoints, gateway, history, lostShare } = this.#options;
    const { random, name } = watcher;
    const create_request = { key: ALL_KEYS, range_end: ALL_KEYS, start_revision: `${watcher.next}` };
    const responses = gateway.stream<WatchResponse>(
      random.pick(endpoints),
      'watch',
      { create_request },
      { signal },
    );
    this.callCount += 1;
    for await (const { compact_revision = 0, events = [] } of responses) {
      if (Number(compact_revision) > 0) {
        this.compactedCount += 1;
        watcher.next = history.skip(name, watcher.next, Number(compact_revision));
        return;
      }
      if (!random.chance(lostShare)) watcher.next = history.take(name, watcher.next, events.map(eventOf));
      if (random.chance(0.01)) return;
      if (random.chance(0.02)) await pause(random.below(MAX_READ_DELAY_MS));
    }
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
