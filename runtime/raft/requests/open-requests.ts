/** The pending requests of a server, with their limits and deadlines. */

import type { Clock, RunningTimer } from '../clock/clock.ts';
import {
  NodeStoppedError,
  NoLeaderError,
  OutcomeUnknownError,
  type RaftError,
  RequestTimeoutError,
} from '../errors.ts';
import {
  ClientRequest,
  type RequestKind,
  type RequestState,
  type ResponseCallbacks,
} from './client-request.ts';
import { checkLimits, type RequestLimits } from './request-limits.ts';

export class OpenRequests {
  readonly #clock: Clock;
  readonly #limits: RequestLimits;
  /** Ordered by deadline, because all requests have the same timeout. */
  readonly #open = new RequestList();
  #openBytes = 0;
  #sweep: RunningTimer | null = null;
  /** The total time for which the event loop was blocked while requests were pending. */
  #blockedMs = 0;
  readonly #onClosed = (request: ClientRequest) => {
    this.#open.remove(request);
    this.#openBytes -= request.payload.byteLength;
  };

  constructor(clock: Clock, limits: RequestLimits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  get count(): number {
    return this.#open.count;
  }

  /**
   * Admits a request, or returns the reason for rejecting it without calling a callback. A query is copied,
   * because the caller may reuse its buffer and the state machine may write to it.
   */
  admit(
    kind: RequestKind,
    payload: Uint8Array,
    mayForward: boolean,
    callbacks: ResponseCallbacks,
  ): ClientRequest | RaftError {
    const open = { requestCount: this.#open.count, byteCount: this.#openBytes };
    const rejection = checkLimits({ kind, payload }, this.#limits, open);
    if (rejection !== null) return rejection;
    const deadlineMs = this.#runningMs() + this.#limits.requestTimeoutMs;
    const ownPayload = kind === 'query' ? new Uint8Array(payload) : payload;
    const request = new ClientRequest(
      { kind, payload: ownPayload, deadlineMs, mayForward, callbacks },
      this.#onClosed,
    );
    this.#open.add(request);
    this.#openBytes += payload.byteLength;
    this.#sweep ??= this.#startSweep();
    return request;
  }

  /** Fails all pending requests, each with an error that depends on its state. */
  failAll(errorFor: (request: ClientRequest) => RaftError): void {
    this.#sweep?.cancel();
    this.#sweep = null;
    for (const request of [...this.#open]) request.fail(errorFor(request));
  }

  /**
   * Schedules the next check for overdue requests. If the timer fires late, the event loop was blocked. That
   * time does not count towards deadlines, because the responses may already be waiting in a socket buffer.
   */
  #startSweep(): RunningTimer {
    const intervalMs = this.#limits.requestTimeoutMs / 10;
    const dueMs = this.#clock.nowMs() + intervalMs;
    return this.#clock.startTimer(intervalMs, () => {
      this.#sweep = null;
      this.#blockedMs += Math.max(0, this.#clock.nowMs() - dueMs);
      this.#failOverdue();
      if (this.#open.count > 0) this.#sweep = this.#startSweep();
    });
  }

  /** The clock time, minus the time for which the event loop was blocked. */
  #runningMs(): number {
    return this.#clock.nowMs() - this.#blockedMs;
  }

  #failOverdue(): void {
    const nowMs = this.#runningMs();
    for (const request of this.#open) {
      if (request.deadlineMs > nowMs) return;
      if (!request.isSettled) request.timeOut(timeoutOf(request));
    }
  }
}

/** The request has reached neither the local core nor the leader, so its outcome is 'refused'. */
const isUnsent = (state: RequestState): boolean => state === 'queued' || state === 'waitingForLeader';

/** The error for a request that is still pending when its server stops. */
export function errorOnStop({ state, kind }: ClientRequest, reason: NodeStoppedError): RaftError {
  if (isUnsent(state) || state === 'waitingToRun' || kind !== 'command') {
    return new NodeStoppedError(reason.message, { cause: reason, outcome: 'refused' });
  }
  if (state === 'waitingToApply') {
    return new OutcomeUnknownError(
      `${reason.message} The command took effect, but its result is lost. Do not retry it: read the state instead.`,
    );
  }
  return new OutcomeUnknownError(`${reason.message} The command was in progress and may still take effect.`);
}

const delays: Readonly<Partial<Record<RequestState, string>>> = {
  // The outcome is not called 'refused', so that the session of the call goes on waiting for its turn.
  waitingToRun: 'The leader did not finish the earlier commands',
  proposed: 'No majority confirmed it',
  forwarded: 'The leader did not respond',
  waitingToApply: 'This server did not catch up with the leader',
  querying: 'The state machine did not finish it',
};

function timeoutOf({ state, kind }: ClientRequest): RaftError {
  if (isUnsent(state)) {
    return new NoLeaderError(
      `Nothing was ${kind === 'command' ? 'proposed' : 'read'}: no leader could be reached before the deadline. ` +
        'Check that a majority of the servers is running and connected, then try again.',
    );
  }
  const delay = delays[state];
  if (kind !== 'command') {
    return new RequestTimeoutError(`The query failed: ${delay} before the deadline. Try again.`, 'refused');
  }
  if (state === 'waitingToApply') {
    return new RequestTimeoutError(
      `The command took effect, but its result is lost: ${delay} before the deadline. Do not retry it: read the state instead.`,
      'unknown',
    );
  }
  return new RequestTimeoutError(
    `The outcome of the command is unknown: ${delay} before the deadline. It may still take effect: read before ` +
      'you retry it.',
    'unknown',
  );
}

/** Requests in admission order. A linked list is cheaper per request than a Set. */
class RequestList {
  #first: ClientRequest | null = null;
  #last: ClientRequest | null = null;
  #count = 0;

  get count(): number {
    return this.#count;
  }

  add(request: ClientRequest): void {
    if (this.#last === null) this.#first = request;
    else this.#last.next = request;
    request.previous = this.#last;
    this.#last = request;
    this.#count += 1;
  }

  /** The request must be in the list. */
  remove(request: ClientRequest): void {
    const { previous, next } = request;
    if (previous === null) this.#first = next;
    else previous.next = next;
    if (next === null) this.#last = previous;
    else next.previous = previous;
    // A leftover link would keep both requests alive until the next major garbage collection.
    request.previous = null;
    request.next = null;
    this.#count -= 1;
  }

  /** The current request may be removed during iteration. */
  *[Symbol.iterator](): Iterator<ClientRequest> {
    for (let request = this.#first; request !== null; ) {
      const { next } = request;
      yield request;
      request = next;
    }
  }
}
