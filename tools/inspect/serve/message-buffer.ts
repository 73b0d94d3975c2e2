/** A bounded buffer of one source's messages, for pages that connect later. */

import type { Inspection } from '../protocol/inspection.ts';

export interface BufferedMessage {
  /** The position among the messages of all sources. */
  readonly sequence: number;
  readonly text: string;
  readonly type: Inspection['type'];
  /** Empty: the message belongs to no actor. */
  readonly sessionId: string;
  /** True for the last snapshot of an actor that has ended. */
  readonly isLast: boolean;
}

export interface BufferLimits {
  readonly messages: number;
  readonly characters: number;
}

const nothing: BufferLimits = { messages: 0, characters: 0 };

export class MessageBuffer {
  readonly #bounds: BufferLimits;
  #messages: BufferedMessage[] = [];
  #characters = 0;
  /** The size of the state with which the source began. It does not count towards the limits. */
  #beginning = nothing;

  constructor(bounds: BufferLimits) {
    this.#bounds = bounds;
  }

  get isFull(): boolean {
    return (
      this.#messages.length - this.#beginning.messages > this.#bounds.messages ||
      this.#characters - this.#beginning.characters > this.#bounds.characters
    );
  }

  get all(): readonly BufferedMessage[] {
    return this.#messages;
  }

  get characters(): number {
    return this.#characters;
  }

  add(message: BufferedMessage): void {
    this.#messages.push(message);
    this.#characters += message.text.length;
  }

  /** Replaces all messages. If a large state filled the buffer, the source would resend it without end. */
  begin(messages: readonly BufferedMessage[]): void {
    this.#messages = [...messages];
    this.#characters = charactersOf(messages);
    this.#beginning = { messages: messages.length, characters: this.#characters };
  }

  /** The registration and the last snapshot of each actor that has not ended, in order. */
  essentials(upTo = this.#messages.length): readonly BufferedMessage[] {
    const registrations = new Map<string, BufferedMessage>();
    const snapshots = new Map<string, BufferedMessage>();
    for (let position = 0; position < upTo; position += 1) {
      const message = this.#messages[position] as BufferedMessage;
      const { type, sessionId } = message;
      if (type === '@xstate.actor') registrations.set(sessionId, message);
      if (type === '@xstate.actor' || message.isLast) snapshots.delete(sessionId);
      if (message.isLast) registrations.delete(sessionId);
      else if (type === '@xstate.snapshot') snapshots.set(sessionId, message);
    }
    return [...registrations.values(), ...snapshots.values()].sort(
      (one, other) => one.sequence - other.sequence,
    );
  }

  /**
   * Drops the older half of the buffer, except its `essentials`. If the rest is still too large, keeps only
   * the essentials, or the newest of them. Returns the number of dropped messages.
   */
  dropOlderHalf(): number {
    const before = this.#messages.length;
    const cut = Math.ceil(before / 2);
    const fits = (count: number, characters: number) =>
      count <= this.#bounds.messages / 1.5 && characters <= this.#bounds.characters / 1.5;
    const half = [...this.essentials(cut), ...this.#messages.slice(cut)];
    const kept = fits(half.length, charactersOf(half)) ? half : this.essentials();
    let characters = charactersOf(kept);
    let first = 0;
    for (; !fits(kept.length - first, characters); first += 1) characters -= kept[first]?.text.length ?? 0;
    this.#messages = kept.slice(first);
    this.#characters = characters;
    this.#beginning = nothing;
    return before - this.#messages.length;
  }
}

const charactersOf = (messages: readonly BufferedMessage[]) =>
  messages.reduce((sum, { text }) => sum + text.length, 0);
