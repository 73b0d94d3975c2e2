/** Lease deadlines on the leader's clock, in a timing wheel. */
import type { ByteString } from '../../store/byte-string.ts';
import { KeyTable } from '../../store/key-table.ts';

/**
 * The length of a period, which is one slot of the wheel. All deadlines in a period are checked when it has
 * ended.
 */
const PERIOD_MS = 250;

interface Deadline {
  atMs: number;
  /** The period in which the lease is checked next. It may be earlier than the deadline. */
  period: number;
}

/**
 * A renewal only updates the lease's `atMs`, which keeps it cheap. The lease is moved to the period of its
 * new deadline when its old period ends.
 */
export class LeaseDeadlines {
  readonly #deadlines = new KeyTable<Deadline>();
  readonly #periods = new Map<number, ByteString[]>();
  /** The first period that was not checked yet. */
  #next: number;

  constructor(nowMs: number) {
    this.#next = periodOf(nowMs);
  }

  /** The deadline of a lease; undefined if it has none yet. */
  get(name: ByteString): number | undefined {
    return this.#deadlines.get(name)?.atMs;
  }

  /** Sets a deadline, which may have passed, or replaces it by a later one. */
  set(name: ByteString, atMs: number): void {
    const known = this.#deadlines.get(name);
    if (known !== undefined) known.atMs = atMs;
    else this.#enter(name, { atMs, period: Math.max(periodOf(atMs), this.#next) });
  }

  delete(name: ByteString): void {
    this.#deadlines.delete(name);
  }

  /**
   * Examines up to `limit` leases from ended periods, and removes and returns the expired ones. Returns
   * undefined if there are none left to examine.
   */
  takeExpired(nowMs: number, limit: number): ByteString[] | undefined {
    const names = this.#endedPeriod(nowMs);
    if (names === undefined) return undefined;
    const expired: ByteString[] = [];
    for (const name of names.splice(-limit)) {
      const deadline = this.#deadlines.get(name);
      // Skip a stale entry: the lease was revoked, and perhaps granted again with a deadline in another
      // period.
      if (deadline?.period !== this.#next) continue;
      this.#deadlines.delete(name);
      if (deadline.atMs <= nowMs) expired.push(name);
      else this.#enter(name, { atMs: deadline.atMs, period: periodOf(deadline.atMs) });
    }
    return expired;
  }

  /** The leases of the first period that has ended and has leases left. */
  #endedPeriod(nowMs: number): ByteString[] | undefined {
    for (; this.#next < periodOf(nowMs); this.#next++) {
      const names = this.#periods.get(this.#next);
      if (names !== undefined && names.length > 0) return names;
      this.#periods.delete(this.#next);
    }
    return undefined;
  }

  #enter(name: ByteString, deadline: Deadline): void {
    this.#deadlines.set(name, deadline);
    const names = this.#periods.get(deadline.period);
    if (names === undefined) this.#periods.set(deadline.period, [name]);
    else names.push(name);
  }
}

const periodOf = (atMs: number) => Math.floor(atMs / PERIOD_MS);
