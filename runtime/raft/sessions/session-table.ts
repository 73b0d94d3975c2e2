/** The open sessions, and the answers that a retry may need. @thesis §6.3 */

import { joinBytes } from '../join-bytes.ts';
import type { SessionAnswer } from './envelope.ts';

interface Session {
  /** Answers to calls up to this one have been deleted. */
  acknowledged: number;
  /** By sequence number, in the order in which the calls took effect. */
  readonly answers: Map<number, Uint8Array>;
}

export interface Call {
  readonly session: number;
  readonly sequence: number;
  readonly acknowledged: number;
}

const nothing = new Uint8Array(0);

/**
 * Equal on every server, because only log entries change it: there is no clock. With more than `maxSessions`
 * sessions, the least recently used one, by the order of the log, expires. @thesis §6.3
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

  /** Returns the number of a new session. Numbers start at 1 and are never reused. */
  open(): number {
    this.#openedCount += 1;
    this.#sessions.set(this.#openedCount, { acknowledged: 0, answers: new Map() });
    if (this.#sessions.size > this.#maxSessions) this.#sessions.delete(this.#oldest());
    return this.#openedCount;
  }

  close(session: number): void {
    this.#sessions.delete(session);
  }

  /** Whether the session is open and the call has not taken effect. */
  isNew({ session: number, sequence }: Call): boolean {
    const session = this.#sessions.get(number);
    return session !== undefined && sequence > session.acknowledged && !session.answers.has(sequence);
  }

  /** Keeps the answer to a new call, which has taken effect. */
  record(call: Call, answer: Uint8Array): void {
    this.#use(call)?.answers.set(call.sequence, answer);
  }

  /** Returns the kept answer to a call that has taken effect. */
  repeat(call: Call): SessionAnswer {
    const session = this.#use(call);
    if (session === undefined) return { status: 'expired', payload: nothing };
    const known = session.answers.get(call.sequence);
    return known === undefined ? { status: 'stale', payload: nothing } : { status: 'done', payload: known };
  }

  /** Marks the session as the most recently used one. */
  #use({ session: number, acknowledged }: Call): Session | undefined {
    const session = this.#sessions.get(number);
    if (session === undefined) return undefined;
    this.#sessions.delete(number);
    this.#sessions.set(number, session);
    this.#forget(session, acknowledged);
    return session;
  }

  /** For snapshots. Equal tables have equal bytes. */
  encode(): Uint8Array {
    const parts = [numbers(this.#openedCount, this.#sessions.size)];
    for (const [number, { acknowledged, answers }] of this.#sessions) {
      parts.push(numbers(number, acknowledged, answers.size));
      for (const [sequence, answer] of answers) parts.push(numbers(sequence, answer.length), answer);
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
      for (let answers = next(); answers > 0; answers -= 1) {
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

  #forget(session: Session, acknowledged: number): void {
    const { acknowledged: before, answers } = session;
    if (acknowledged <= before) return;
    session.acknowledged = acknowledged;
    // A client may have thousands of open calls, or may acknowledge calls that it never made.
    if (acknowledged - before <= answers.size)
      for (let sequence = before + 1; sequence <= acknowledged; sequence += 1) answers.delete(sequence);
    else for (const sequence of answers.keys()) if (sequence <= acknowledged) answers.delete(sequence);
  }
}

function numbers(...values: readonly number[]): Uint8Array {
  const bytes = new Uint8Array(8 * values.length);
  const view = new DataView(bytes.buffer);
  for (const [place, value] of values.entries()) view.setFloat64(8 * place, value, true);
  return bytes;
}
