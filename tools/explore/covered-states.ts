/**
 * Subsumption: skips a state if another one covers it, that is, differs only by having more messages in
 * flight. A message need never be delivered, so every run from the smaller state is also possible from the
 * larger one.
 */

import { localsAt } from './packed-state.ts';
import { PairMap } from './pair-map.ts';
import { type OpenStates, StateQueue } from './visited-states.ts';

/** The messages in flight of a state. */
interface Flight {
  readonly messages: Int32Array;
  /** A 32-bit Bloom filter of the message ids, for a fast subset test. */
  readonly bits: number;
}

export class CoveredStates {
  readonly #messagesAt: number;
  /** Interns the part of a state that precedes its messages. */
  readonly #chains = new PairMap();
  #chainCount = 0;
  /** For each such prefix, the maximal sets of messages. */
  readonly #largest: Flight[][] = [];

  constructor(actors: number) {
    this.#messagesAt = localsAt + actors;
  }

  /** Returns false if a known state covers or equals this one. */
  add(state: Int32Array, length: number): boolean {
    const number = this.#chainOf(state);
    const known = this.#largest[number] ?? [];
    const added = this.#flightOf(state, length);
    for (const flight of known) if (isSubset(added, flight)) return false;
    this.#largest[number] = [...known.filter((flight) => !isSubset(flight, added)), added];
    return true;
  }

  /** False if this state is covered by a state that was added after it. */
  isLargest(state: Int32Array, length: number): boolean {
    const searched = this.#flightOf(state, length);
    const known = this.#largest[this.#chainOf(state)] ?? [];
    return known.some(
      (flight) => flight.messages.length === searched.messages.length && isSubset(searched, flight),
    );
  }

  #chainOf(state: Int32Array): number {
    let chain = -1;
    for (let at = 0; at < this.#messagesAt; at += 1) {
      const value = state[at] as number;
      const known = this.#chains.get(chain, value);
      if (known >= 0) {
        chain = known;
        continue;
      }
      this.#chains.set(chain, value, this.#chainCount);
      chain = this.#chainCount;
      this.#chainCount += 1;
    }
    return chain;
  }

  #flightOf(state: Int32Array, length: number): Flight {
    const messages = state.slice(this.#messagesAt, length);
    let bits = 0;
    for (const message of messages) bits |= 1 << (message & 31);
    return { messages, bits };
  }
}

/** True if `other` contains all messages of the first argument. Both lists are sorted. */
function isSubset({ messages, bits }: Flight, other: Flight): boolean {
  if ((bits & ~other.bits) !== 0 || messages.length > other.messages.length) return false;
  let at = 0;
  for (const message of messages) {
    while (at < other.messages.length && (other.messages[at] as number) < message) at += 1;
    if (other.messages[at] !== message) return false;
    at += 1;
  }
  return true;
}

/** Returns the states with the most messages first, because they cover many others. */
export class MostMessagesFirst implements OpenStates {
  lastNumber = -1;
  size = 0;
  /** One queue per length of the packed state, which grows with the number of messages in flight. */
  readonly #queues: StateQueue[] = [];
  readonly #numbers: number[][] = [];

  push(state: Int32Array, length: number, number: number): void {
    while (this.#queues.length <= length) {
      this.#queues.push(new StateQueue());
      this.#numbers.push([]);
    }
    (this.#queues[length] as StateQueue).push(state, length);
    (this.#numbers[length] as number[]).push(number);
    this.size += 1;
  }

  shift(state: Int32Array): number {
    let length = this.#queues.length - 1;
    while ((this.#queues[length] as StateQueue).size === 0) length -= 1;
    const queue = this.#queues[length] as StateQueue;
    queue.shift(state);
    this.lastNumber = (this.#numbers[length] as number[])[queue.lastNumber] as number;
    this.size -= 1;
    return length;
  }
}
