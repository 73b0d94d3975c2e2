/**
 * What every server knows about lease deadlines from the log, so that a new leader need not restart them. A
 * grant, or a new leader's checkpoint, sets a deadline. The first renewal after that is logged too, and
 * removes it. Each server measures from when it applies the entry, so a replay can only make a deadline
 * later.
 */
import type { ByteString } from '../../store/byte-string.ts';
import { KeyTable } from '../../store/key-table.ts';

export class LoggedDeadlines {
  /** Undefined until the first checkpoint: earlier leaders may have renewed leases without logging that. */
  #deadlines: KeyTable<number> | undefined;

  /** Undefined if the lease may have been renewed at any time. */
  get(name: ByteString): number | undefined {
    return this.#deadlines?.get(name);
  }

  onGranted(name: ByteString, atMs: number): void {
    this.#deadlines?.set(name, atMs);
  }

  /** The leader may know less than this server, if it has restarted. */
  onCheckpoint(name: ByteString, atMs: number): void {
    this.#deadlines ??= new KeyTable();
    this.#deadlines.set(name, Math.min(atMs, this.#deadlines.get(name) ?? atMs));
  }

  /** Call this when the lease is renewed or revoked. */
  forget(name: ByteString): void {
    this.#deadlines?.delete(name);
  }

  /** A snapshot may stand for renewals that this server has not seen. */
  onRestored(): void {
    this.#deadlines = undefined;
  }
}
