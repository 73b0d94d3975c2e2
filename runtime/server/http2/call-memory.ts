/** Charges the memory of a call to its connection and to the process, with HTTP/2 or HTTP/1.1. */

import { ByteBudget } from './byte-budget.ts';
import type { ConnectionLimits, ReachedLimit } from './connection-limits.ts';
import type { MemoryBudget } from './memory-budget.ts';

/** Every call is charged this much, and its handler adds what it needs. */
export const CALL_BYTES = 2 * 1024;
/** A smaller result never waits. The limit on requests in progress bounds their sum. */
const SMALL_RESULT_BYTES = 8 * 1024;

export class ConnectionMemory {
  readonly requests: ByteBudget;
  readonly results: ByteBudget;
  readonly events: ByteBudget;
  readonly budget: MemoryBudget;
  readonly onLimit: (limit: ReachedLimit) => void;
  #callBytes = 0;
  #streamBytes = 0;

  constructor(limits: ConnectionLimits, onLimit: (limit: ReachedLimit) => void) {
    this.budget = limits.budget;
    this.requests = new ByteBudget(limits.requestBytes);
    this.results = new ByteBudget(limits.resultBytes);
    this.events = new ByteBudget(limits.eventBytes, limits.budget.events);
    this.onLimit = onLimit;
  }

  /** Reports the limit if calls of this kind may take no more memory. */
  admits(isStream: boolean): boolean {
    const isAdmitted = this.budget.admits(isStream ? this.#streamBytes : this.#callBytes, isStream);
    if (!isAdmitted) this.onLimit('budget');
    return isAdmitted;
  }

  add(bytes: number, isStream: boolean): void {
    if (isStream) this.#streamBytes += bytes;
    else this.#callBytes += bytes;
    this.budget.freeBytes -= bytes;
  }
}

export abstract class CallMemory {
  readonly #connection: ConnectionMemory;
  /** True if the call may stay open indefinitely, like a watch. */
  readonly #isStream: boolean;
  #heldBytes = 0;
  /** What the call has taken of its connection's `results`, and of the budget. */
  #resultBytes = 0;
  #sharedBytes = 0;
  #eventBytes = 0;
  #awaited: ByteBudget | undefined;
  #isClosed = false;

  constructor(connection: ConnectionMemory, isStream: boolean) {
    this.#connection = connection;
    this.#isStream = isStream;
  }

  /** Ends the call, because there is no memory for it. Unless it `hasRun`, it is safe to retry. */
  protected abstract cancel(hasRun: boolean): void;

  get closed(): boolean {
    return this.#isClosed;
  }

  /** Whether the call may take more memory. */
  get hasRoom(): boolean {
    return !this.#isClosed && this.#connection.admits(this.#isStream);
  }

  /** Charges memory to the call until it ends, or negative `bytes` free it. */
  charge(bytes: number): void {
    if (this.#isClosed) return;
    this.#heldBytes += bytes;
    this.#connection.add(bytes, this.#isStream);
  }

  /** Like `charge`, but returns false and cancels the call if there is no room. */
  hold(bytes: number, hasRun = false): boolean {
    const { hasRoom } = this;
    if (hasRoom) this.charge(bytes);
    else this.cancel(hasRun);
    return hasRoom;
  }

  /** Charges a result to the call until it ends. Returns false if there is no room for it now. */
  holdResult(bytes: number): boolean {
    if ((bytes <= SMALL_RESULT_BYTES && this.#resultBytes === 0) || this.#isClosed) return true;
    const { results, budget } = this.#connection;
    // A result may have grown while its call waited. Under steady writes it would otherwise never be sent.
    if (!(results.admits(bytes) && budget.resultsOf(bytes).admits(bytes)) && bytes > 2 * this.#resultBytes)
      return false;
    this.#reserve(bytes, bytes);
    return true;
  }

  /**
   * Resolves when `bytes` are reserved for a result, or the call has ended. It waits for its connection
   * first, so that one client cannot fill the queue that all share.
   */
  untilRoom(bytes: number): Promise<void> {
    const { results, budget } = this.#connection;
    const shared = budget.resultsOf(bytes);
    return new Promise((resolve) => {
      const takeShared = () => resolve(this.#reserve(bytes, bytes));
      const takeOwn = () => {
        this.#reserve(bytes, 0);
        if (this.#isClosed || shared.admits(bytes)) takeShared();
        else this.wait(shared, 'responses', takeShared);
      };
      this.#reserve(0, 0);
      if (this.holdResult(bytes)) resolve();
      else if (results.admits(bytes)) takeOwn();
      else this.wait(results, 'resultBytes', takeOwn);
    });
  }

  /** Charges the watch events that are being sent, in place of the previous ones. */
  holdEvents(bytes: number): void {
    const moreBytes = (this.#isClosed ? 0 : bytes) - this.#eventBytes;
    this.#eventBytes += moreBytes;
    if (moreBytes !== 0) this.#connection.events.add(moreBytes);
  }

  /** Returns true if the connection has too many unread events. It then calls `resume` when there is room. */
  defersEvents(resume: () => void): boolean {
    if (!this.#connection.events.isSpent || this.#isClosed) return false;
    this.wait(this.#connection.events, 'eventBytes', resume);
    return true;
  }

  protected wait(budget: ByteBudget, limit: ReachedLimit, onWoken: () => void): void {
    this.#connection.onLimit(limit);
    this.#awaited = budget;
    budget.wait(this, onWoken);
  }

  /** Call it once, when the call has ended. */
  protected free(): void {
    this.charge(-this.#heldBytes);
    this.#isClosed = true;
    this.#awaited?.wake(this);
    if (this.#resultBytes > 0) this.#reserve(0, 0);
    this.holdEvents(0);
  }

  #reserve(resultBytes: number, sharedBytes: number): void {
    const { results, budget } = this.#connection;
    const [earlierResultBytes, earlierSharedBytes] = [this.#resultBytes, this.#sharedBytes];
    this.#resultBytes = resultBytes;
    this.#sharedBytes = sharedBytes;
    // Adding nothing would wake the next waiting call, before this one has had its turn.
    if (sharedBytes > 0) budget.resultsOf(sharedBytes).add(budget.countedBytes(sharedBytes));
    if (earlierSharedBytes > 0)
      budget.resultsOf(earlierSharedBytes).add(-budget.countedBytes(earlierSharedBytes));
    if (resultBytes !== earlierResultBytes) results.add(resultBytes - earlierResultBytes);
  }
}
