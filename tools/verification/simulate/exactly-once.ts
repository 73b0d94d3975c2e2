/** Checks that each call of a session takes effect at most once, in log order. @thesis §6.3 */

import {
  decodeCommand,
  decodeNumber,
  decodeSessionResponse,
  type SessionCommand,
  type SessionResponse,
} from '../../../runtime/raft/sessions/envelope.ts';

type Call = Extract<SessionCommand, { kind: 'call' }>;

/** A request that the store received, and its response. */
export interface TookEffect {
  readonly request: Uint8Array;
  readonly answer: Uint8Array;
}

export interface Applied {
  readonly command: Uint8Array;
  readonly answer: Uint8Array;
  /** The request that reached the store, and its response; null if the command did not reach the store. */
  readonly effect: TookEffect | null;
}

export class ExactlyOnce {
  readonly #maxSessions: number;
  /** The sessions that have not expired. The least recently used one is first. */
  #sessions: number[] = [];
  #openedCount = 0;
  /** The first response to each call, by session and sequence number. */
  readonly #responses = new Map<string, Uint8Array>();
  /** Per session, the sequence number up to which its client has acknowledged all responses. */
  readonly #acknowledged = new Map<number, number>();

  constructor(maxSessions: number) {
    this.#maxSessions = maxSessions;
  }

  /** Checks the next command in the log. Returns a description of the violation, or null. */
  check(applied: Applied): string | null {
    const command = decodeCommand(applied.command);
    const answer = decodeSessionResponse(applied.answer);
    const tookEffect = applied.effect !== null;
    switch (command?.kind) {
      case 'plain':
        return tookEffect ? null : 'A command without a session took no effect.';
      case 'open':
        return this.#checkOpen(answer);
      case 'close':
        this.#sessions = this.#sessions.filter((session) => session !== command.session);
        return null;
      case 'call':
        return this.#checkCall(command, answer, tookEffect);
      default:
        return 'A command has no valid envelope for sessions.';
    }
  }

  #checkOpen({ payload }: SessionResponse): string | null {
    this.#openedCount += 1;
    this.#sessions.push(this.#openedCount);
    if (this.#sessions.length > this.#maxSessions) this.#sessions.shift();
    const given = decodeNumber(payload);
    return given === this.#openedCount ? null : `Session ${this.#openedCount} was given the number ${given}.`;
  }

  #checkCall(call: Call, answer: SessionResponse, tookEffect: boolean): string | null {
    const { session, sequence } = call;
    const name = `Call ${sequence} of session ${session}`;
    const known = this.#responses.get(`${session}/${sequence}`);
    if (tookEffect && known !== undefined) return `${name} took effect twice.`;
    const expected = this.#statusOf(call);
    if (answer.status !== expected) return `${name} was answered as ${answer.status} instead of ${expected}.`;
    if (expected !== 'done') return tookEffect ? `${name} took effect, although it is ${expected}.` : null;
    if (known === undefined && !tookEffect) return `${name} was answered, but never took effect.`;
    this.#responses.set(`${session}/${sequence}`, known ?? answer.payload.slice());
    if (known === undefined || Buffer.compare(known, answer.payload) === 0) return null;
    return `${name} got another answer than the first time.`;
  }

  /** The status that the response must have, according to the log. */
  #statusOf({ session, sequence, acknowledged }: Call): SessionResponse['status'] {
    const index = this.#sessions.indexOf(session);
    if (index < 0) return 'expired';
    this.#sessions.push(...this.#sessions.splice(index, 1));
    const before = this.#acknowledged.get(session) ?? 0;
    this.#acknowledged.set(session, Math.max(before, acknowledged));
    return sequence <= before ? 'stale' : 'done';
  }
}
