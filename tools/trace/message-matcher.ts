/** Matches the send of each message with its arrival, for `raftchart trace` and for the inspector. */

type End = 'send' | 'arrival';

/**
 * Either end of a message may come first, because the clocks of the servers are skewed. Equal messages are
 * matched in order. `Value` is what the caller keeps of an end until the other one comes.
 */
export class MessageMatcher<Value> {
  /** By key: the ends that wait for their counterpart, the oldest first. No queue is empty. */
  readonly #queues = new Map<string, { readonly end: End; values: Value[] }>();

  /** The values of all ends that wait for their counterpart. */
  get unmatched(): readonly Value[] {
    return [...this.#queues.values()].flatMap(({ values }) => values);
  }

  /** Returns the value of the other end. If that has not come yet, `value` waits for it, if there is one. */
  match(end: End, key: string, value?: Value): Value | undefined {
    const queue = this.#queues.get(key);
    if (queue !== undefined && queue.end !== end) {
      if (queue.values.length === 1) this.#queues.delete(key);
      return queue.values.shift();
    }
    if (value === undefined) return undefined;
    if (queue === undefined) this.#queues.set(key, { end, values: [value] });
    else queue.values.push(value);
    return undefined;
  }

  forget(isObsolete: (value: Value) => boolean): void {
    for (const [key, queue] of this.#queues) {
      queue.values = queue.values.filter((value) => !isObsolete(value));
      if (queue.values.length === 0) this.#queues.delete(key);
    }
  }
}
