/**
 * How many bytes a window may have in flight. More than the links and disks can carry would only wait in the
 * leader's log, ahead of the lock renewals and the writes of every other process.
 */

const MIN_BYTES = 64 * 1024;
const MAX_BYTES = 4 * 1024 * 1024;
/**
 * The limit shrinks if a response takes this much longer than twice the fastest one. A write may wait for the
 * sync before its own, and so take twice as long. One that is later still has waited behind other calls.
 */
const MAX_QUEUED_MS = 250;
/**
 * The limit always shrinks if a response takes longer than this, because a process that starts during the
 * imports of others has never seen a fast response to compare with.
 */
const MAX_RESPONSE_MS = 2500;
/** The latency above which growth is a quarter per round trip, so that many processes do not overshoot. */
const SLOW_RESPONSE_MS = 750;
/** After this idle time the limit starts over, as in TCP: others may have begun to use the links. */
const IDLE_MS = 1000;

export class FlightLimit {
  bytes = MIN_BYTES;
  #fastestMs = Number.POSITIVE_INFINITY;
  #respondedMs = Number.NEGATIVE_INFINITY;

  /** Adjusts the limit, which can double or halve per round trip. `hasBacklog` is true if calls wait. */
  noteResponse(bytes: number, { sentMs, nowMs }: Record<'sentMs' | 'nowMs', number>, hasBacklog: boolean) {
    const tookMs = nowMs - sentMs;
    this.#respondedMs = nowMs;
    this.#fastestMs = Math.min(this.#fastestMs, tookMs);
    const isLate = tookMs > Math.min(2 * this.#fastestMs + MAX_QUEUED_MS, MAX_RESPONSE_MS);
    const growth = tookMs > SLOW_RESPONSE_MS ? bytes / 4 : bytes;
    if (isLate) this.bytes = Math.max(MIN_BYTES, this.bytes - bytes / 2);
    else if (hasBacklog) this.bytes = Math.min(MAX_BYTES, this.bytes + growth);
    // The round trip may have grown for good, as after a failover to another region. Each backlog measures
    // anew.
    if (!hasBacklog) this.#fastestMs = Number.POSITIVE_INFINITY;
  }

  /** Resets the limit after an idle period. Call it before sending, if nothing is in flight. */
  resume(nowMs: number): void {
    if (nowMs - this.#respondedMs >= IDLE_MS) this.bytes = MIN_BYTES;
  }
}
