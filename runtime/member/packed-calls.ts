/**
 * Holds calls that are far back in a queue. A program may make a hundred thousand calls in one turn, and
 * collecting the garbage of that turn takes time for each object that survives. Here the calls share the
 * functions that settle their promises, so that a leader's event loop is blocked for a third less.
 */

import { defined } from '../base/assert.ts';
export class PackedCalls<Item, Result> {
  readonly #items: Item[] = [];
  readonly #bytes: number[] = [];
  #results: Iterator<Promise<Result>> = [].values();
  #onUnpacked = () => {};
  #onRefused = (_error: Error) => {};
  readonly #unpacked = new Promise<void>((resolve, reject) => {
    this.#onUnpacked = resolve;
    this.#onRefused = reject;
  });
  /** The reactions of a promise run in the order in which they were added, so each takes its own result. */
  readonly #takeResult = (): Promise<Result> => this.#results.next().value;

  get count(): number {
    return this.#items.length;
  }

  /** Settles like the promise that `unpack` gets for this call. */
  add(item: Item, bytes: number): Promise<Result> {
    this.#items.push(item);
    this.#bytes.push(bytes);
    return this.#unpacked.then(this.#takeResult);
  }

  /** Passes each call to `enqueue`, in order. */
  unpack(enqueue: (item: Item, bytes: number) => Promise<Result>): void {
    this.#results = this.#items.map((item, index) => enqueue(item, defined(this.#bytes[index]))).values();
    this.#onUnpacked();
  }

  /** Instead of `unpack`: rejects all calls, which takes a tenth of the time. Returns the bytes of each. */
  refuse(error: Error): readonly number[] {
    this.#onRefused(error);
    return this.#bytes;
  }
}
