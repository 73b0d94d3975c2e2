/** The messages in flight, on links that are lossy or reliable, and unordered or FIFO. */

import type { Network } from '../system.ts';
import type { Step, Steps } from './numbered-steps.ts';

/**
 * Has the entry 2m for each copy of the message m, or the single entry 2m + 1 for "many copies". On unordered
 * links the entries are sorted. On FIFO links they are grouped by link, in the order in which they were sent.
 */
export type InFlight = readonly number[];

/** The capacity of FIFO links if the system declares none. A run that exceeds it prevents a safe verdict. */
export const defaultCapacity = 16;

const copyOf = (message: number) => 2 * message;
const manyOf = (message: number) => 2 * message + 1;
export const messageIn = (entry: number) => entry >> 1;
export const isMany = (entry: number) => (entry & 1) === 1;

/** Infinity stands for "many". */
export function countOf(inFlight: InFlight, message: number): number {
  if (inFlight.includes(manyOf(message))) return Number.POSITIVE_INFINITY;
  return inFlight.filter((entry) => entry === copyOf(message)).length;
}

/** Replaces the copies of a message on an unordered link. */
export function withCount(inFlight: InFlight, message: number, count: number): InFlight {
  const entries = Number.isFinite(count) ? Array<number>(count).fill(copyOf(message)) : [manyOf(message)];
  return [...inFlight.filter((entry) => messageIn(entry) !== message), ...entries].sort(ascending);
}

const ascending = (one: number, other: number) => one - other;

export class Links {
  readonly isFifo: boolean;
  readonly isLossy: boolean;
  /** True if a step was left out because it would exceed the capacity of a link. */
  hasOverflowed = false;
  readonly #capacity: number;
  /** True if equal messages that follow each other on a FIFO link are kept as one. */
  readonly #mergesRepeats: boolean;
  readonly #steps: Steps;

  constructor({ order, loss, capacity = defaultCapacity }: Network, steps: Steps, mergesRepeats = false) {
    this.isFifo = order === 'fifo';
    this.isLossy = loss !== 0;
    this.#mergesRepeats = mergesRepeats;
    this.#capacity = capacity;
    this.#steps = steps;
  }

  /** The messages that may arrive next. */
  arrivals(inFlight: InFlight): readonly number[] {
    const messages: number[] = [];
    let last = -1;
    for (const entry of inFlight) {
      const group = this.#groupOf(entry);
      if (group !== last) messages.push(messageIn(entry));
      last = group;
    }
    return messages;
  }

  /** Even a reliable link does not deliver to an actor while it is down. */
  mayLose({ recovering }: { readonly recovering: number }, message: number): boolean {
    return this.isLossy || ((recovering >> this.#steps.actorOf(message)) & 1) === 1;
  }

  /**
   * What may be left in flight if the step loses messages. Even on reliable links, a crash loses what the
   * actor has saved but not yet sent: any of its messages, or on a FIFO link its last ones. "Many" copies
   * may shrink to any number up to `threshold`.
   */
  afterLoss(inFlight: InFlight, { actor, result }: Step, threshold = 0): readonly InFlight[] {
    if (this.isLossy || (result.event.kind !== 'crash' && result.event.kind !== 'stop')) return [];
    let all: InFlight[] = [[]];
    for (const group of new Set(inFlight.map((entry) => this.#groupOf(entry)))) {
      const entries = inFlight.filter((entry) => this.#groupOf(entry) === group);
      const first = entries[0] as number;
      const copies = isMany(first) ? Array<number>(threshold + 1).fill(first - 1) : entries;
      const isOwn = this.#steps.senderOf(messageIn(first)) === actor;
      const parts = [entries, ...(isOwn ? copies.map((_, count) => copies.slice(0, count)) : [])];
      all = all.flatMap((earlier) => parts.map((part) => [...earlier, ...part]));
    }
    // The first one has lost nothing.
    return all.slice(1);
  }

  /** Removes the first copy of the message. "Many" remain many. */
  without(inFlight: InFlight, message: number): InFlight {
    const at = inFlight.indexOf(copyOf(message));
    return at < 0 ? inFlight : inFlight.filter((_, index) => index !== at);
  }

  /** Null if a link would exceed its capacity. */
  with(inFlight: InFlight, sent: readonly number[]): InFlight | null {
    if (sent.length === 0) return inFlight;
    const added = sent.filter((message) => !inFlight.includes(manyOf(message))).map(copyOf);
    const queued = this.#arranged(inFlight.concat(added));
    const all = this.#mergesRepeats ? queued.filter((entry, at) => entry !== queued[at - 1]) : queued;
    const fits = (entry: number, at: number, entries: InFlight) =>
      at < this.#capacity || this.#groupOf(entries[at - this.#capacity] as number) !== this.#groupOf(entry);
    if (!this.isFifo || all.every(fits)) return all;
    this.hasOverflowed = true;
    return null;
  }

  renamed(inFlight: InFlight, permutation: number): InFlight {
    if (permutation === 0) return inFlight;
    const { inputs } = this.#steps;
    return this.#arranged(
      inFlight.map((entry) => copyOf(inputs.renamed(messageIn(entry), permutation)) + (entry & 1)),
    );
  }

  /** The sort is stable, so it keeps the order on each FIFO link. */
  #arranged(entries: number[]): InFlight {
    return entries.sort(this.isFifo ? (one, other) => this.#groupOf(one) - this.#groupOf(other) : ascending);
  }

  #groupOf(entry: number): number {
    return this.isFifo ? this.#steps.linkOf(messageIn(entry)) : messageIn(entry);
  }
}

/** True if `larger` has at least as many copies of every message. Only for unordered links. */
export function includesAll(larger: InFlight, smaller: InFlight): boolean {
  let at = 0;
  for (const entry of smaller) {
    while (at < larger.length && (larger[at] as number) < entry) at += 1;
    if (larger[at] === (entry | 1)) continue;
    if (larger[at] !== entry) return false;
    at += 1;
  }
  return true;
}
