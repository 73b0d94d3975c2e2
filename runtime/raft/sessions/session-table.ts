/** The open sessions, and the cached results that retries may need. @thesis §6.3 */

import { assert, defined } from '../../base/assert.ts';
import { joinBytes } from '../../base/join-bytes.ts';
import type { SessionResponse } from './envelope.ts';

interface Session {
  /** Only grows. The results of calls up to this sequence number have been discarded. */
  acknowledged: number;
  /** The cached results by sequence number, in the order in which the calls were applied. */
  readonly results: Map<number, Uint8Array>;
  /** The total size of `results`. */
  bytes: number;
}

export interface Call {
  readonly session: number;
  readonly sequence: number;
  readonly acknowledged: number;
}

/** The first id that is derived from a salt, and the number of such ids. */
export const SALTED_IDS = 2 ** 52;

const nothing = new Uint8Array(0);
const emptySession = (): Session => ({ acknowledged: 0, results: new Map(), bytes: 0 });

/**
 * Identical on every server, because only log entries change it. Sessions expire by LRU in log order when
 * there are more than `maxSessions`, never by time: with clocks, one replica could apply a command that
 * another rejects as expired. @thesis §6.3
 */
export class SessionTable {
  readonly #maxSessions: number;
  /** The least recently used session comes first. */
  readonly #sessions = new Map<number, Session>();
  /** How many sessions were ever opened. It is part of a snapshot, so every replica derives the same ids. */
  #openedCount = 0;
  /**
   * The sum of `bytes` over all sessions. It decides evictions, and `decode` computes it anew. If it drifted,
   * a replica that has restored a snapshot would evict other sessions than the rest.
   */
  #bytes = 0;

  constructor(maxSessions: number) {
    this.#maxSessions = maxSessions;
  }

  get count(): number {
    return this.#sessions.size;
  }

  /** The total size of the cached results. */
  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Returns the id of a new session. Without a salt, ids count from 1: they are never reused in one history,
   * but a cluster that is created again, or restored, gives them to other clients.
   */
  open(salt?: number): number {
    this.#openedCount += 1;
    const id =
      salt === undefined ? this.#openedCount : SALTED_IDS + ((salt + this.#openedCount) % SALTED_IDS);
    // Two salts can give the same id. The new session then replaces the old one, with its results.
    this.#bytes -= this.#sessions.get(id)?.bytes ?? 0;
    this.#sessions.set(id, emptySession());
    if (this.#sessions.size > this.#maxSessions) this.close(defined(this.#sessions.keys().next().value));
    return id;
  }

  close(session: number): void {
    this.#bytes -= this.#sessions.get(session)?.bytes ?? 0;
    this.#sessions.delete(session);
  }

  /**
   * Closes the least recently used session that caches at least the average number of bytes. So a client that
   * hoards results cannot evict those with few, and an abandoned session goes before one that is in use.
   */
  evictLarge(): void {
    for (const [number, { bytes }] of this.#sessions)
      if (bytes * this.count >= this.#bytes) return this.close(number);
  }

  /**
   * Whether the session is open and the call has not been applied. The check against `acknowledged` catches a
   * delayed duplicate whose result has already been discarded.
   */
  isNew({ session: number, sequence }: Call): boolean {
    const session = this.#sessions.get(number);
    return session !== undefined && sequence > session.acknowledged && !session.results.has(sequence);
  }

  /** Caches the result of a call that was just applied. */
  record(call: Call, response: Uint8Array): void {
    const session = this.#touch(call);
    if (session !== undefined) this.#cache(session, call.sequence, response);
  }

  /**
   * Returns the cached result of a call that was applied earlier. A call is 'stale' if its client has
   * acknowledged it, as when the network has delayed a duplicate.
   */
  repeat(call: Call): SessionResponse {
    const session = this.#touch(call);
    if (session === undefined) return { status: 'expired', payload: nothing };
    const known = session.results.get(call.sequence);
    return known === undefined ? { status: 'stale', payload: nothing } : { status: 'done', payload: known };
  }

  /** Marks the session as most recently used, and discards its acknowledged results. */
  #touch({ session: number, acknowledged }: Call): Session | undefined {
    const session = this.#sessions.get(number);
    if (session === undefined) return undefined;
    this.#sessions.delete(number);
    this.#sessions.set(number, session);
    this.#discardAcknowledged(session, acknowledged);
    return session;
  }

  /** Encodes the table for a snapshot. Equal tables give identical bytes. */
  encode(): Uint8Array {
    const parts = [numbers(this.#openedCount, this.#sessions.size)];
    let totalBytes = 0;
    for (const [number, { acknowledged, results, bytes }] of this.#sessions) {
      totalBytes += bytes;
      parts.push(numbers(number, acknowledged, results.size));
      for (const [sequence, response] of results) parts.push(numbers(sequence, response.length), response);
    }
    assert(totalBytes === this.#bytes, 'the byte count that evicts sessions is the sum of their results');
    return joinBytes(parts);
  }

  /** Decodes the bytes of `encode`. Throws RangeError for other bytes. */
  static decode(bytes: Uint8Array, maxSessions: number): SessionTable {
    const table = new SessionTable(maxSessions);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    let offset = 0;
    const next = () => {
      offset += 8;
      return view.getFloat64(offset - 8, true);
    };
    table.#openedCount = next();
    for (let left = next(); left > 0; left -= 1) {
      const session: Session = emptySession();
      table.#sessions.set(next(), session);
      session.acknowledged = next();
      for (let responses = next(); responses > 0; responses -= 1) {
        const sequence = next();
        const length = next();
        table.#cache(session, sequence, bytes.slice(offset, offset + length));
        offset += length;
      }
    }
    if (offset !== bytes.length)
      throw new RangeError(`The sessions of a snapshot have ${bytes.length - offset} extra bytes.`);
    return table;
  }

  #cache(session: Session, sequence: number, result: Uint8Array): void {
    session.results.set(sequence, result);
    session.bytes += result.length;
    this.#bytes += result.length;
  }

  #discard(session: Session, sequence: number): void {
    const bytes = session.results.get(sequence)?.length ?? 0;
    session.results.delete(sequence);
    session.bytes -= bytes;
    this.#bytes -= bytes;
  }

  #discardAcknowledged(session: Session, acknowledged: number): void {
    const { acknowledged: before, results } = session;
    // Calls may be applied out of order, so a later one can carry an older acknowledgement.
    if (acknowledged <= before) return;
    session.acknowledged = acknowledged;
    // Iterate over the smaller set: a client may have thousands of unfinished calls, or acknowledge calls
    // that it never made.
    if (acknowledged - before <= results.size)
      for (let sequence = before + 1; sequence <= acknowledged; sequence += 1)
        this.#discard(session, sequence);
    else
      for (const sequence of results.keys()) if (sequence <= acknowledged) this.#discard(session, sequence);
  }
}

function numbers(...values: readonly number[]): Uint8Array {
  const bytes = new Uint8Array(8 * values.length);
  const view = new DataView(bytes.buffer);
  for (const [index, value] of values.entries()) view.setFloat64(8 * index, value, true);
  return bytes;
}
