/** Makes compare-and-swap fair among the callers within one process, as KeyTurns does among processes. */

import { type Clock, settledWithin } from '../raft/clock/clock.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { Comparison } from '../store/requests.ts';
import type { KvResult } from '../store/results.ts';

/** The key that a transaction tests for equality, if that is its only comparison; otherwise undefined. */
export function comparedKey(comparisons: readonly Comparison[]): ByteString | undefined {
  if (comparisons.length !== 1) return undefined;
  const [comparison] = comparisons;
  const isSingleKey = comparison?.rangeEnd === '' && comparison.result === 'equal';
  return isSingleKey ? comparison.key : undefined;
}

export class OwnAttempts {
  readonly #clock: Clock;
  /** The attempts in flight, by key. */
  readonly #open = new Map<ByteString, Set<Promise<KvResult>>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Settles like `attempt`. When a compare-and-swap succeeds, the other attempts in flight on that key fail.
   * The winner's response is delayed briefly, so that the losers get their responses and retry first.
   */
  async run(key: ByteString, attempt: () => Promise<KvResult>): Promise<KvResult> {
    const startMs = this.#clock.nowMs();
    const open = this.#open.get(key) ?? new Set();
    const pending = attempt();
    this.#open.set(key, open.add(pending));
    try {
      const response = await pending;
      open.delete(pending);
      if (response.kind === 'txn' && response.succeeded && open.size > 0)
        await this.#settled([...open], this.#clock.nowMs() - startMs);
      return response;
    } finally {
      open.delete(pending);
      if (open.size === 0) this.#open.delete(key);
    }
  }

  async #settled(others: readonly Promise<KvResult>[], atMostMs: number): Promise<void> {
    await settledWithin(this.#clock, atMostMs, Promise.allSettled(others));
    await new Promise<void>((resolve) => this.#clock.defer(resolve));
  }
}
