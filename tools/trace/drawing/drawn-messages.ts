/** Finds out, in two passes through a trace, which messages arrive and which step has sent them. */

import { MessageMatcher } from '../message-matcher.ts';
import type { NumberedEvent } from './read-traces.ts';

const matchKeyOf = (to: string, key: string) => `${to} ${key}`;

/** The number of arrived messages that are kept, to recognise duplicates. */
const MAX_ARRIVED = 50_000;
/** Stands for an arrival that precedes its send in the merged trace, because of clock skew. */
const EARLY = -1;

/** For the first pass through the trace: collects the servers, and the messages that arrive. */
export class MessageSurvey {
  /** All names in the trace. */
  readonly servers = new Set<string>();
  /** The servers whose steps are in the trace. */
  readonly traced = new Set<string>();
  /** The servers with missing steps. */
  readonly incomplete = new Set<string>();
  #sentCount = 0;
  #arrived = new Uint8Array(1024);
  readonly #matcher = new MessageMatcher<number>();

  add({ server, kind, from, key, sent, isOfCluster }: NumberedEvent): void {
    if (server === null) return;
    this.servers.add(server);
    if (kind !== 'loss') this.traced.add(server);
    if (kind === 'aside') this.incomplete.add(server);
    if (from !== null) this.servers.add(from);
    if (from !== null) this.#receive(matchKeyOf(server, key), !isOfCluster);
    for (const { to, key: sentKey } of sent) {
      this.servers.add(to);
      this.#send(matchKeyOf(to, sentKey));
    }
  }

  /** True if a message arrives. Messages are numbered from 0, in the order in which they are sent. */
  arrives(message: number): boolean {
    return ((this.#arrived[message >> 3] ?? 0) & (1 << (message & 7))) !== 0;
  }

  #send(matchKey: string): void {
    const message = this.#sentCount;
    this.#sentCount += 1;
    if (this.#matcher.match('send', matchKey, message) === EARLY) this.#markArrived(message);
  }

  #receive(matchKey: string, mayBeEarly: boolean): void {
    const message = this.#matcher.match('arrival', matchKey, mayBeEarly ? EARLY : undefined);
    if (message !== undefined) this.#markArrived(message);
  }

  /** `#arrived` has one bit per message. */
  #markArrived(message: number): void {
    const byte = message >> 3;
    if (byte >= this.#arrived.length) {
      const larger = new Uint8Array(2 * Math.max(byte, this.#arrived.length));
      larger.set(this.#arrived);
      this.#arrived = larger;
    }
    this.#arrived[byte] = (this.#arrived[byte] as number) | (1 << (message & 7));
  }
}

/** For the second pass through the trace: finds the step that sent each message. */
export class MessageSenders {
  readonly #survey: MessageSurvey;
  #sentCount = 0;
  readonly #matcher = new MessageMatcher<number>();
  readonly #arrived = new Set<string>();

  constructor(survey: MessageSurvey) {
    this.#survey = survey;
  }

  /** Records a message that is sent. Returns true if it arrives. */
  send(to: string, key: string, step: number): boolean {
    const message = this.#sentCount;
    this.#sentCount += 1;
    if (!this.#survey.arrives(message)) return false;
    this.#matcher.match('send', matchKeyOf(to, key), step);
    return true;
  }

  /** Returns the step that sent the message, 'again' if it has arrived before, or null if it is unknown. */
  receive(to: string, key: string): number | 'again' | null {
    const matchKey = matchKeyOf(to, key);
    const step = this.#matcher.match('arrival', matchKey);
    if (step === undefined) return this.#arrived.has(matchKey) ? 'again' : null;
    this.#arrived.add(matchKey);
    if (this.#arrived.size > MAX_ARRIVED) {
      const [oldest] = this.#arrived;
      this.#arrived.delete(oldest as string);
    }
    return step;
  }
}
