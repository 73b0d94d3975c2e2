/** The calls of this process for each actor. They wait in order, so they do not conflict with each other. */

import { defined } from '../base/assert.ts';
import { AbortError, onAbort } from '../calls/abort.ts';

export class Call<Request, Result> {
  readonly request: Request;
  readonly result: Promise<Result>;
  /** True while a commit that includes it is in flight. */
  isSent = false;
  hasEnded = false;
  /** True if it must not share its commit. */
  isAlone = false;
  /**
   * True once a commit that began after this call has ended, even in a conflict. A follower's read may be
   * behind the leader's clock, but not behind a commit. So only a later read shows all that was due before
   * the call was made.
   */
  isDated = false;
  /**
   * The cluster's time of the first such read. Only the messages and timers that were due by then go before
   * the call. Otherwise a mailbox that never empties would starve it.
   */
  readMs: number | undefined;
  #settle: (outcome: Promise<Result> | Result) => void = () => {};
  #stopListening = () => {};

  constructor(request: Request, signal: AbortSignal | undefined) {
    this.request = request;
    this.result = new Promise((resolve) => {
      this.#settle = resolve;
    });
    const abort = () => this.reject(new AbortError(signal?.reason, this.isSent ? 'unknown' : 'refused'));
    if (signal?.aborted) abort();
    else this.#stopListening = onAbort(signal, abort);
  }

  resolve(result: Result): void {
    if (this.#end()) this.#settle(result);
  }

  reject(error: unknown): void {
    if (this.#end()) this.#settle(Promise.reject(error));
  }

  #end(): boolean {
    if (this.hasEnded) return false;
    this.hasEnded = true;
    this.#stopListening();
    return true;
  }
}

export class CallQueues<Waiting extends Pick<Call<unknown, never>, 'hasEnded' | 'reject'>> {
  readonly #queues = new Map<string, Waiting[]>();
  readonly #serve: (address: string, queue: readonly Waiting[]) => Promise<void>;

  /**
   * `serve` handles calls at the head of a queue, which may grow meanwhile. If it rejects, the first call
   * fails.
   */
  constructor(serve: (address: string, queue: readonly Waiting[]) => Promise<void>) {
    this.#serve = serve;
  }

  add(address: string, call: Waiting): void {
    const queue = this.#queues.get(address);
    if (queue === undefined) void this.#serveAll(address, [call]);
    else queue.push(call);
  }

  async #serveAll(address: string, queue: Waiting[]): Promise<void> {
    this.#queues.set(address, queue);
    for (let at = 0; at >= 0; at = queue.findIndex(({ hasEnded }) => !hasEnded)) {
      queue.splice(0, at);
      const first = defined(queue[0]);
      if (!first.hasEnded) await this.#serve(address, queue).catch((error) => first.reject(error));
    }
    this.#queues.delete(address);
  }
}
