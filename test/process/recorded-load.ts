/** Concurrent writers that use the gateways of random servers, and the record of their puts. */

import { setTimeout as pause } from 'node:timers/promises';
import type { StoredKey } from '../../tools/processes/torture/gateway.ts';
import { eventually } from './eventually.ts';
import { keysBelow, type PutOutcome, putKey } from './gateway-client.ts';
import { PutHistory } from './put-history.ts';
import { type Choose, oneOf } from './seeded-random.ts';

/**
 * After a refusal. A server that is down refuses at once, and constant calls would slow down the servers that
 * are starting.
 */
const REFUSED_PAUSE_MS = 25;

export interface LoadOptions {
  readonly endpoints: readonly string[];
  readonly choose: Choose;
  /** Default: 6. */
  readonly writerCount?: number;
}

export class RecordedLoad {
  /** The number of puts by outcome. */
  readonly counts = { acknowledged: 0, refused: 0, unknown: 0 };
  readonly #endpoints: readonly string[];
  readonly #choose: Choose;
  /** Open calls, each with the controller that aborts it. */
  readonly #calls = new Map<string, AbortController>();
  readonly #histories: readonly PutHistory[];
  #writers: Promise<unknown> = Promise.resolve();
  #held: Promise<void> = Promise.resolve();
  #isRunning = false;
  /** The first acknowledged put that was sent after `sinceMs`. */
  #recovery = { sinceMs: Number.POSITIVE_INFINITY, answeredMs: Number.NaN };

  constructor({ endpoints, writerCount = 6, choose }: LoadOptions) {
    this.#endpoints = endpoints;
    this.#choose = choose;
    for (const endpoint of endpoints) this.#calls.set(endpoint, new AbortController());
    this.#histories = Array.from({ length: writerCount }, (_, writer) => new PutHistory(`load/${writer}/`));
  }

  start(): void {
    this.#isRunning = true;
    this.#writers = Promise.all(this.#histories.map((history) => this.#write(history)));
  }

  /** Resolves when every put has an outcome. */
  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#writers;
  }

  /**
   * Begins no put until the server listens. Writers would use the processors that Node needs to load the
   * program, and could not meet that server yet.
   */
  async holdUntil(listening: Promise<void>): Promise<void> {
    this.#held = listening.catch(() => undefined);
    await listening;
  }

  /** Aborts the calls to this server, and makes no new ones until `useAgain`. Their outcomes are unknown. */
  stopUsing(endpoint: string): void {
    this.#calls.get(endpoint)?.abort();
    this.#calls.delete(endpoint);
  }

  useAgain(endpoint: string): void {
    this.#calls.set(endpoint, new AbortController());
  }

  /** Aborts all open calls. Their outcomes are unknown. */
  async stopAtOnce(): Promise<void> {
    this.#isRunning = false;
    for (const endpoint of [...this.#calls.keys()]) {
      this.stopUsing(endpoint);
      this.useAgain(endpoint);
    }
    await this.#writers;
  }

  /** Waits for this many more acknowledged puts. */
  async progress(count: number): Promise<void> {
    const goal = this.counts.acknowledged + count;
    await eventually(`${count} more puts are acknowledged`, () => this.counts.acknowledged >= goal);
  }

  /** Waits for an acknowledged put that was sent after `sinceMs`. Returns the milliseconds that this took. */
  async recoveryMs(sinceMs: number): Promise<number> {
    this.#recovery = { sinceMs, answeredMs: Number.NaN };
    await eventually('a put is acknowledged again', () => this.#recovery.answeredMs > sinceMs);
    return this.#recovery.answeredMs - sinceMs;
  }

  /** Reads everything at each endpoint in turn, and describes the differences from the history. */
  async differences(endpoints = this.#endpoints): Promise<string[]> {
    const found: string[] = [];
    for (const endpoint of endpoints)
      found.push(...this.differencesIn(endpoint, await keysBelow(endpoint, 'load/')));
    return found;
  }

  /** The same for content that was read already. */
  differencesIn(endpoint: string, stored: readonly StoredKey[]): string[] {
    const found = this.#histories.flatMap((history) => history.differences(stored));
    return found.map((text) => `At ${endpoint} ${text}`);
  }

  async #write(history: PutHistory): Promise<void> {
    while (this.#isRunning) {
      const { key, value } = history.next();
      const endpoint = oneOf([...this.#calls.keys()], this.#choose);
      const sentMs = performance.now();
      const outcome = await putKey(endpoint, key, String(value), this.#calls.get(endpoint)?.signal);
      history.record(outcome);
      this.#count(outcome, sentMs);
      if (outcome.kind === 'refused') await pause(REFUSED_PAUSE_MS);
      await this.#held;
    }
  }

  #count(outcome: PutOutcome, sentMs: number): void {
    this.counts[outcome.kind] += 1;
    const { sinceMs, answeredMs } = this.#recovery;
    if (outcome.kind === 'acknowledged' && sentMs > sinceMs && Number.isNaN(answeredMs))
      this.#recovery = { sinceMs, answeredMs: performance.now() };
  }
}
