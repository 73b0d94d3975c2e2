/**
 * One request of a client: a command for the log, or a query. Only this class changes the request's state.
 */

import type { LogIndex } from '../../../generated/vocabulary.ts';
import type { MachineAnswer } from '../effects/machine-answer.ts';
import { type RaftError, RequestTimeoutError, UnusableAnswerError } from '../errors.ts';

/** `readIndex`: another server has a query, and asks up to which index it must have applied its log. */
export type RequestKind = 'command' | 'query' | 'readIndex';

/** An AbortSignal, or something cheaper. It is polled. */
export interface Cancellation {
  readonly aborted: boolean;
}

/** One error for all requests, because their callers have left and its stack trace is expensive. */
const cancelled = new RequestTimeoutError('The request was dropped: its caller has cancelled it.', 'refused');

/**
 * Called once, with the answer: for a caller in this process, or for the server that forwarded the request.
 */
export interface AnswerCallbacks {
  /** `index`: of the command's entry, or of the last entry that the query had to see. */
  done(result: Uint8Array, index: LogIndex): void;
  /** `index`: of the command's entry, if the command took effect nevertheless. */
  failed(error: RaftError, index?: LogIndex): void;
  readonly signal?: Cancellation | undefined;
}

/**
 * - `queued`: this server proposes the command, or starts the read, at the end of the turn.
 * - `proposed`: the core of this server has the request.
 * - `waitingForLeader`: this server does not lead, and no other server has the request.
 * - `forwarded`: the request was sent to the leader.
 * - `waitingToApply`: the leader has answered; this server has not applied its log up to the answer's index.
 * - `querying`: the state machine of this server has the query.
 * - `timedOut`: the client has an error; the core still has the request, which counts against the limits.
 * - `answered`: the end.
 */
export type RequestState =
  | 'queued'
  | 'proposed'
  | 'waitingForLeader'
  | 'forwarded'
  | 'waitingToApply'
  | 'querying'
  | 'timedOut'
  | 'answered';

/** The states from which a request can enter a state. It can be answered in every state. */
const previousStates = {
  queued: ['waitingForLeader'],
  proposed: ['queued'],
  waitingForLeader: ['proposed', 'forwarded'],
  forwarded: ['waitingForLeader'],
  waitingToApply: ['forwarded'],
  // From `queued`: a read of the local state, which asks no other server.
  querying: ['queued', 'proposed', 'waitingToApply'],
} as const satisfies Partial<Record<RequestState, readonly RequestState[]>>;

export interface ClientRequestOptions {
  readonly kind: RequestKind;
  readonly payload: Uint8Array;
  readonly deadlineMs: number;
  /** False for a request that another server has forwarded: two servers could send it to and fro forever. */
  readonly mayForward: boolean;
  readonly callbacks: AnswerCallbacks;
}

export class ClientRequest {
  readonly kind: RequestKind;
  readonly payload: Uint8Array;
  readonly deadlineMs: number;
  readonly mayForward: boolean;
  /** The neighbours in the list of open requests. Only RequestList uses them. */
  previous: ClientRequest | null = null;
  next: ClientRequest | null = null;
  readonly #callbacks: AnswerCallbacks;
  readonly #onClosed: (request: ClientRequest) => void;
  #state: RequestState = 'queued';
  /** Removes the request from the collection of the class that waits for its answer. */
  #forget: (() => void) | null = null;

  /** `onClosed` is called once: the request counts against the limits no longer. */
  constructor(options: ClientRequestOptions, onClosed: (request: ClientRequest) => void) {
    this.kind = options.kind;
    this.payload = options.payload;
    this.deadlineMs = options.deadlineMs;
    this.mayForward = options.mayForward;
    this.#callbacks = options.callbacks;
    this.#onClosed = onClosed;
  }

  get state(): RequestState {
    return this.#state;
  }

  /** The client has its answer, or an error. */
  get isAnswered(): boolean {
    return this.#state === 'answered' || this.#state === 'timedOut';
  }

  /** Again: a leader may be known now. */
  queue(): void {
    this.#enter('queued');
  }

  propose(): void {
    this.#enter('proposed');
  }

  waitForLeader(): void {
    this.#enter('waitingForLeader');
  }

  /** `forget` is called if the request is answered in this state. */
  forward(forget: () => void): void {
    this.#enter('forwarded', forget);
  }

  /** `forget` is called if the request is answered in this state. */
  waitToApply(forget: () => void): void {
    this.#enter('waitingToApply', forget);
  }

  startQuery(): void {
    this.#enter('querying');
  }

  /** The command took effect, or the query was answered. Without effect if the client has an answer. */
  succeed(result: MachineAnswer, index: LogIndex): void {
    const isAnswered = this.isAnswered;
    this.close();
    if (isAnswered) return;
    if (result instanceof UnusableAnswerError) this.#callbacks.failed(result, index);
    else this.#callbacks.done(result, index);
  }

  /** Without effect if the client has an answer. */
  fail(error: RaftError): void {
    const isAnswered = this.isAnswered;
    this.close();
    if (!isAnswered) this.#callbacks.failed(error);
  }

  /** Fails the request if its caller has given up. Call it only while the request cannot take effect. */
  dropIfCancelled(): void {
    if (this.#callbacks.signal?.aborted === true) this.fail(cancelled);
  }

  /** The deadline has passed. A request that the core has stays open until the core answers it. */
  timeOut(error: RaftError): void {
    if (this.#state !== 'proposed') return this.fail(error);
    this.#state = 'timedOut';
    this.#callbacks.failed(error);
  }

  /** The core is done with a request that has timed out. */
  close(): void {
    if (this.#state === 'answered') return;
    this.#state = 'answered';
    this.#forget?.();
    this.#forget = null;
    this.#onClosed(this);
  }

  #enter(next: keyof typeof previousStates, forget: (() => void) | null = null): void {
    const previous: readonly RequestState[] = previousStates[next];
    if (!previous.includes(this.#state)) {
      throw new Error(
        `A request that is ${this.#state} cannot become ${next}. Report this bug of raftchart.`,
      );
    }
    this.#state = next;
    this.#forget = forget;
  }
}
