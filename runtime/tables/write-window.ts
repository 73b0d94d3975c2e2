/**
 * Limits the changes that a host has in flight to one shard. Without a limit, the tail of a burst would time
 * out in the replicas' queues and be resent, until the shard does nothing but process duplicates.
 */

import { QueueFullError, RaftError, RequestTimeoutError, RequestTooLargeError } from '../raft/errors.ts';
import { defaultRequestLimits } from '../raft/requests/request-limits.ts';
import { NoSpaceError } from './table-errors.ts';

const MAX_IN_FLIGHT = 1024;
/** No further change is sent while this many bytes are in flight. */
const MAX_IN_FLIGHT_BYTES = 2 * 1024 * 1024;

interface WaitingChange {
  readonly bytes: number;
  readonly start: () => void;
  readonly refuse: (error: RaftError) => void;
}

export class WriteWindow {
  #inFlight = 0;
  #inFlightBytes = 0;
  /** A FIFO queue. */
  readonly #waiting = new Set<WaitingChange>();
  #waitingBytes = 0;

  /** Settles as `send` does. Rejects with the outcome 'refused' if the change was never sent. */
  run<Result>(bytes: number, send: () => Promise<Result>): Promise<Result> {
    const { maxOpenRequests, maxOpenBytes, maxRequestBytes } = defaultRequestLimits;
    // An oversized change skips the queue, so that `send` rejects it at once and names the limit.
    if (this.#hasRoom || bytes > maxRequestBytes) return this.#send(bytes, send);
    const count = this.#inFlight + this.#waiting.size;
    if (count >= maxOpenRequests || this.#inFlightBytes + this.#waitingBytes + bytes > maxOpenBytes) {
      const limits = `${maxOpenRequests} changes and ${maxOpenBytes} bytes`;
      const message = `Cannot take another change: the limits for one shard are ${limits}. Wait for responses, then try again.`;
      return Promise.reject(new QueueFullError(message));
    }
    return new Promise((resolve, refuse) => {
      this.#waiting.add({ bytes, start: () => resolve(this.#send(bytes, send)), refuse });
      this.#waitingBytes += bytes;
    });
  }

  get #hasRoom(): boolean {
    return this.#inFlight < MAX_IN_FLIGHT && this.#inFlightBytes < MAX_IN_FLIGHT_BYTES;
  }

  async #send<Result>(bytes: number, send: () => Promise<Result>): Promise<Result> {
    this.#inFlight += 1;
    this.#inFlightBytes += bytes;
    try {
      return await send();
    } catch (cause) {
      // Fail the queued changes as well. Otherwise each window of queued changes would wait for its own
      // timeout. An error that concerns only this change must not fail them: a full host still deletes.
      const isOwnError = cause instanceof RequestTooLargeError || cause instanceof NoSpaceError;
      if (cause instanceof RaftError && !isOwnError) this.#refuseWaiting(cause);
      throw cause;
    } finally {
      this.#inFlight -= 1;
      this.#inFlightBytes -= bytes;
      this.#startWaiting();
    }
  }

  #startWaiting(): void {
    for (const change of this.#waiting) {
      if (!this.#hasRoom) return;
      this.#waiting.delete(change);
      this.#waitingBytes -= change.bytes;
      change.start();
    }
  }

  #refuseWaiting(cause: RaftError): void {
    const message = `Nothing was changed: the change waited for an earlier one, which failed with ${cause.name}. Try again.`;
    const error = cause.outcome === 'refused' ? cause : new RequestTimeoutError(message, 'refused');
    for (const { refuse } of this.#waiting) refuse(error);
    this.#waiting.clear();
    this.#waitingBytes = 0;
  }
}
