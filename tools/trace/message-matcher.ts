/** Matches the send of each message with its arrival, for `raftchart trace` and for the inspector. */

type End = 'send' | 'arrival';

interface Waiting<Value> {
  readonly end: End;
  readonly value: Value;
  /** Orders the ends of different keys. */
  readonly sequence: number;
}

/**
 * Either end of a message may come first, because the clocks of the servers are skewed. Equal messages are
 * matched in order. `Value` is what the caller keeps of an end until the other one comes.
 */
export class MessageMatcher<Value> {
  /** By key: the ends that wait for their counterpart, the oldest first. No queue is empty. */
  readonly #queues = new Map<string, Waiting<Value>[]>();
  #sequence = 0;

  /** The values of all ends that wait for their counterpart. */
  get unmatched(): readonly Value[] {
    const values: Value[] = [];
    for (const queue of this.#queues.values()) for (const { value } of queue) values.push(value);
    return values;
  }

  /** Returns the value of the other end. If that has not come yet, `value` waits for it, if there is one. */
  match(end: End, key: string, value?: Value): Value | undefined {
    const queue = this.#queues.get(key) ?? [];
    if (queue[0] !== undefined && queue[0].end !== end) {
      if (queue.length === 1) this.#queues.delete(key);
      return queue.shift()?.value;
    }
    if (value === undefined) return undefined;
    queue.push({ end, value, sequence: this.#sequence++ });
    this.#queues.set(key, queue);
    return undefined;
  }

  /** Matches the oldest waiting send that fits, for a message whose key is not known. */
  matchOldestSend(fits: (value: Value) => boolean): Value | undefined {
    let oldest = { key: '', sequence: Number.POSITIVE_INFINITY };
    for (const [key, queue] of this.#queues) {
      const { end, value, sequence } = queue[0] as Waiting<Value>;
      if (end === 'send' && sequence < oldest.sequence && fits(value)) oldest = { key, sequence };
    }
    return this.match('arrival', oldest.key);
  }

  forget(isObsolete: (value: Value) => boolean): void {
    for (const [key, queue] of this.#queues) {
      const kept = queue.filter(({ value }) => !isObsolete(value));
      if (kept.length === 0) this.#queues.delete(key);
      else this.#queues.set(key, kept);
    }
  }
}
