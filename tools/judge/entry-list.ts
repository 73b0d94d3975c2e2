/**
 * The calls and returns of the operations that are not linearized yet, in time order. As in Lowe's algorithm,
 * they are a doubly linked list. Removing and restoring an operation takes constant time, because a removed
 * entry keeps its neighbours.
 *
 * Entry i < count is the call of operation i; entry count + i is its return.
 */

export class EntryList {
  readonly count: number;
  readonly #next: Int32Array;
  readonly #previous: Int32Array;

  /** `order` has all entries in time order. */
  constructor(order: Int32Array) {
    this.count = order.length >>> 1;
    const head = order.length;
    this.#next = new Int32Array(head + 1);
    this.#previous = new Int32Array(head + 1);
    let last = head;
    for (const entry of order) {
      this.#next[last] = entry;
      this.#previous[entry] = last;
      last = entry;
    }
    this.#next[last] = head;
    this.#previous[head] = last;
  }

  /**
   * The earliest entry. It is a call, because every call comes before its return. `2 * count` if the list is
   * empty.
   */
  get first(): number {
    return this.#next[this.#next.length - 1] as number;
  }

  after(entry: number): number {
    return this.#next[entry] as number;
  }

  /** Removes the call and the return of an operation. */
  remove(operation: number): void {
    this.#removeEntry(operation);
    this.#removeEntry(this.count + operation);
  }

  /** Undoes the latest {@link remove}. Operations must be restored in the reverse order of their removal. */
  restore(operation: number): void {
    this.#restoreEntry(this.count + operation);
    this.#restoreEntry(operation);
  }

  #removeEntry(entry: number): void {
    const next = this.#next[entry] as number;
    const previous = this.#previous[entry] as number;
    this.#next[previous] = next;
    this.#previous[next] = previous;
  }

  #restoreEntry(entry: number): void {
    this.#next[this.#previous[entry] as number] = entry;
    this.#previous[this.#next[entry] as number] = entry;
  }
}
