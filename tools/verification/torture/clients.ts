/**
 * Concurrent clients. They put, get and delete keys at random servers, and record every call and its
 * response.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { keyValueStore } from '../../judge/models/key-value-store.ts';
import { SeededRandom } from '../../lib/seeded-random.ts';
import type { Outcome } from '../workload/store.ts';
import { labelFor, labelOf, valueWith } from '../workload/store.ts';
import { ClientLoops } from './client-loops.ts';
import { Violation } from './eventually.ts';
import { type Access, Gateway, type StoredKey } from './gateway.ts';
import { History, KeyHistory } from './history.ts';

type OutcomeKind = Outcome<unknown>['kind'];

export const KEY_PREFIX = 'torture/';

export interface ClientsOptions {
  readonly seed: number;
  readonly count: number;
  readonly endpoints: readonly string[];
  /** Clients only call endpoints for which this returns true. Default: all. */
  readonly isUp?: (endpoint: string) => boolean;
  readonly access?: Access;
  /** A call without a response after this time has an unknown outcome. */
  readonly timeoutMs: number;
  /** The maximum think time between two calls of a client. It limits the growth of the log. */
  readonly maxThinkMs: number;
  /** An injected bug: the fraction of gets, from 0 to 1, that return a stale value. */
  readonly staleShare: number;
}

/**
 * The number of keys in use at the same time. Half of them are never deleted, so their version equals their
 * number of puts.
 */
const CONCURRENT_KEYS = 6;
/**
 * A key that exceeds these numbers of writes or unknown outcomes is replaced by a new one, to keep the
 * linearizability check fast.
 */
const MAX_WRITES_PER_KEY = 300;
const MAX_UNKNOWN_PER_KEY = 6;
const POLL_MS = 10;
/** In bytes. Most values are small; some take several sectors, so that the log has records of all sizes. */
const SIZES: readonly number[] = [0, 16, 16, 100, 100, 300, 700, 3000];

export class Clients {
  readonly history = new History(keyValueStore);
  readonly keyHistories: KeyHistory[] = [];
  readonly counts = { ok: 0, unknown: 0, refused: 0 };
  /** The total size of the values of acknowledged puts. */
  putBytes = 0;
  readonly gateway: Gateway;
  readonly #options: ClientsOptions;
  /** The keys that are in use. */
  readonly #current: KeyHistory[];
  /** The first response to a get, for each key. The injected bug (`staleShare`) replays it. */
  readonly #firstResponses = new Map<string, StoredKey | null>();
  #lastValue = 0;
  #lastClient = 0;
  readonly #loops = new ClientLoops();
  readonly #random: SeededRandom;

  constructor(options: ClientsOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed, 'clients');
    this.gateway = new Gateway(options.timeoutMs, options.access);
    this.#current = Array.from({ length: CONCURRENT_KEYS }, (_, slot) => this.#newKey(slot));
  }

  /** With `readsOnly`, the clients only get keys, and the log does not grow. */
  start(readsOnly = false): void {
    const { count, endpoints, isUp = () => true, maxThinkMs } = this.#options;
    const names = Array.from({ length: count }, () => this.#newName());
    this.#loops.start(count, async (client) => {
      const usable = endpoints.filter(isUp);
      if (usable.length === 0) return POLL_MS;
      const kind = await this.#call(names[client] as string, this.#random.pick(usable), readsOnly);
      this.counts[kind] += 1;
      // The call may still take effect. A client in a history has only one call in flight, so continue under
      // a new client name.
      if (kind === 'unknown') names[client] = this.#newName();
      return 1 + this.#random.below(maxThinkMs) + (kind === 'refused' ? 10 : 0);
    });
  }

  /** Resolves when every call has an outcome. */
  stop(): Promise<void> {
    return this.#loops.stop();
  }

  /**
   * Waits until this many puts that are sent from now on have been acknowledged. Rejects with a Violation if
   * none is acknowledged for `maxMs`.
   */
  async awaitPuts(count: number, maxMs: number): Promise<void> {
    const { calls } = this.history;
    const firstIndex = calls.length;
    const sinceMs = performance.now();
    for (;;) {
      const puts = calls
        .slice(firstIndex)
        .filter((each) => each.input.op === 'put' && each.call > sinceMs && each.return !== null);
      if (puts.length >= count) return;
      if (performance.now() - (puts.at(-1)?.return ?? sinceMs) > maxMs)
        throw new Violation(`No put was acknowledged for ${maxMs} ms.`);
      await pause(POLL_MS);
    }
  }

  /** Gets all keys that are in use through one server, and records the calls like those of the clients. */
  async readAllAt(endpoint: string, gateway: Gateway): Promise<void> {
    const read = ({ key }: KeyHistory, slot: number) =>
      this.#get(`reader${slot}`, key, () => gateway.get(endpoint, key));
    await Promise.all(this.#current.map(read));
  }

  /** Puts a key through one server, and records the call like those of the clients. */
  async putAt(endpoint: string, key: string, gateway = this.gateway): Promise<OutcomeKind> {
    const known = this.keyHistories.find((each) => each.key === KEY_PREFIX + key);
    const keyHistory = known ?? new KeyHistory(KEY_PREFIX + key);
    if (known === undefined) this.keyHistories.push(keyHistory);
    return this.#put('checker', endpoint, keyHistory, gateway);
  }

  #newName(): string {
    this.#lastClient += 1;
    return `c${this.#lastClient}`;
  }

  #call(client: string, endpoint: string, readsOnly: boolean): Promise<OutcomeKind> {
    const slot = this.#random.below(CONCURRENT_KEYS);
    const chance = readsOnly ? 0 : this.#random.below(100);
    const keyHistory = this.#keyAt(slot);
    const { key } = keyHistory;
    if (chance < 45) return this.#get(client, key, () => this.#maybeStale(endpoint, key));
    if (chance < 90 || slot % 2 === 0) return this.#put(client, endpoint, keyHistory);
    return this.#remove(client, endpoint, keyHistory);
  }

  #keyAt(slot: number): KeyHistory {
    const current = this.#current[slot] as KeyHistory;
    if (current.writes < MAX_WRITES_PER_KEY && current.unknownOutcomes < MAX_UNKNOWN_PER_KEY) return current;
    const next = this.#newKey(slot);
    this.#current[slot] = next;
    return next;
  }

  #newKey(slot: number): KeyHistory {
    const keyHistory = new KeyHistory(`${KEY_PREFIX}${slot}/${this.keyHistories.length}`);
    this.keyHistories.push(keyHistory);
    return keyHistory;
  }

  async #get(
    client: string,
    key: string,
    send: () => Promise<Outcome<StoredKey | null>>,
  ): Promise<OutcomeKind> {
    const input = { op: 'get', key } as const;
    const outcome = await this.history.record(client, input, send, (found) => {
      const value = found === null ? null : labelOf(found.value);
      if (!this.#firstResponses.has(key)) this.#firstResponses.set(key, found);
      return { value };
    });
    return outcome.kind;
  }

  async #maybeStale(endpoint: string, key: string): Promise<Outcome<StoredKey | null>> {
    if (this.#random.chance(this.#options.staleShare) && this.#firstResponses.has(key))
      return { kind: 'ok', answer: this.#firstResponses.get(key) ?? null };
    return this.gateway.get(endpoint, key);
  }

  async #put(
    client: string,
    endpoint: string,
    keyHistory: KeyHistory,
    gateway = this.gateway,
  ): Promise<OutcomeKind> {
    this.#lastValue += 1;
    const label = labelFor(this.#lastValue, SIZES[this.#lastValue % SIZES.length] ?? 0);
    const value = valueWith(label);
    keyHistory.writes += 1;
    const input = { op: 'put', key: keyHistory.key, value: label } as const;
    const send = () => gateway.put(endpoint, keyHistory.key, value);
    const outcome = await this.history.record(client, input, send, () => ({}));
    if (outcome.kind === 'ok') {
      keyHistory.acknowledgePut(outcome.answer.revision, value);
      this.putBytes += value.length;
    }
    if (outcome.kind === 'unknown') keyHistory.recordUnknownPut(value);
    return outcome.kind;
  }

  async #remove(client: string, endpoint: string, keyHistory: KeyHistory): Promise<OutcomeKind> {
    keyHistory.writes += 1;
    const input = { op: 'delete', key: keyHistory.key } as const;
    const send = () => this.gateway.remove(endpoint, keyHistory.key);
    const outcome = await this.history.record(client, input, send, ({ deleted }) => ({ deleted }));
    if (outcome.kind === 'ok' && outcome.answer.deleted > 0)
      keyHistory.acknowledgeRemoval(outcome.answer.revision);
    if (outcome.kind === 'unknown') keyHistory.recordUnknownRemoval();
    return outcome.kind;
  }
}
