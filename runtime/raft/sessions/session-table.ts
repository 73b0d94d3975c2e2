/** The open sessions, and the cached results that retries may need. @thesis §6.3 */

import { joinBytes } from '../join-bytes.ts';
import type { SessionResponse } from './envelope.ts';

interface Session {
  /** The results of calls up to this sequence number have been discarded. */
  acknowledged: number;
  /** The cached results by sequence number, in the order in which the calls were applied. */
  readonly answers: Map<number, Uint8Array>;
}

export interface Call {
  readonly session: number;
  readonly sequence: number;
  readonly acknowledged: number;
}

const nothing = new Uint8Array(0);

/**
 * Identical on every server, because only log entries change it. Sessions expire by LRU in log order when
 * there are more than `maxSessions`, never by time: with clocks, one replica could apply a command that
 * another rejects as expired. @thesis §6.3
 */
export class SessionTable {
  readonly #maxSessions: number;
  /** The least recently used session comes first. */
  readonly #sessions = new Map<number, Session>();
  #openedCount = 0;

  constructor(maxSessions: number) {
    this.#maxSessions = maxSessions;
  }

  get count(): number {
    return this.#sessions.size;
  }

  /** Returns the id of a new session. Ids start at 1 and are never reused. */
  open(): number {
    this.#openedCount += 1;
    this.#sessions.set(this.#openedCount, { acknowledged: 0, answers: new Map() });
    if (this.#sessions.size > this.#maxSessions) this.#sessions.delete(this.#oldest());
    return this.#openedCount;
  }

  close(session: number): void {
    this.#sessions.delete(session);
  }

  /**
   * Whether the session is open and the call has not been applied. The check against `acknowledged` catches a
   * delayed duplicate whose result has already been discarded.
   */
  isNew({ session: number, sequence }: Call): boolean {
    const session = this.#sessions.get(number);
    return session !== undefined && sequence > session.acknowledged && !session.answers.has(sequence);
  }

  /** Caches the result of a call that was just applied. */
  record(call: Call, response: Uint8Array): void {
    this.#touch(call)?.answers.set(call.sequence, response);
  }

  /** Returns the cached result of a call that was applied earlier. */
  repeat(call: Call): SessionResponse {
    const session = this.#touch(call);
    if (session === undefined) return { status: 'expired', payload: nothing };
    const known = session.answers.get(call.sequence);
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
    for (const [number, { acknowledged, answers }] of this.#sessions) {
      parts.push(numbers(number, acknowledged, answers.size));
      for (const [sequence, response] of answers) parts.push(numbers(sequence, response.length), response);
    }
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
      const session: Session = { acknowledged: 0, answers: new Map() };
      table.#sessions.set(next(), session);
      session.acknowledged = next();
      for (let responses = next(); responses > 0; responses -= 1) {
        const sequence = next();
        const length = next();
        session.answers.set(sequence, bytes.slice(offset, offset + length));
        offset += length;
      }
    }
    if (offset !== bytes.length)
      throw new RangeError(`The sessions of a snapshot have ${bytes.length - offset} extra bytes.`);
    return table;
  }

  #oldest(): number {
    return this.#sessions.keys().next().value as number;
  }

  #discardAcknowledged(session: Session, acknowledged: number): void {
    const { acknowledged: before, answers } = session;
    if (acknowledged <= before) return;
    session.acknowledged = acknowledged;
    // Iterate over the smaller set: a client may have thousands of unfinished calls, or acknowledge calls
    // that it never made.
    if (acknowledged - before <= answers.size)
      for (let sequence = before + 1; sequence <= acknowledged; sequence += 1) answers.delete(sequence);
    else for (const sequence of answers.keys()) if (sequence <= acknowledged) answers.delete(sequence);
  }
}

function numbers(...values: readonly number[]): Uint8Array {
  const bytes = new Uint8Array(8 * values.length);
  const view = new DataView(bytes.buffer);
  for (const [index, value] of values.entries()) view.setFloat64(8 * index, value, true);
  return bytes;
}
