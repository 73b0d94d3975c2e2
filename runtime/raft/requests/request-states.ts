/** The states of a client's request, and the error that a timeout or a stop gives it in each. */

import { holdsCommands, type LogIndex, type ServerState } from '../../../generated/vocabulary.ts';
import { assert } from '../../base/assert.ts';
import {
  NodeStoppedError,
  NoLeaderError,
  OutcomeUnknownError,
  type RaftError,
  RequestTimeoutError,
  UnusableAnswerError,
} from '../../base/errors.ts';
import type { MachineResult } from '../effects/machine-result.ts';
import type { RequestKind } from './request-limits.ts';

/** An AbortSignal, or a cheaper stand-in. It is polled. */
export interface Cancellation {
  readonly aborted: boolean;
}

/** One error for all cancelled requests: their callers are gone, and capturing a stack trace is expensive. */
const cancelled = new RequestTimeoutError('The request was dropped: its caller cancelled it.', 'refused');

/** Exactly one of these is called, once. The caller is local, or is the server that forwarded the request. */
export interface ResponseCallbacks {
  /** `index` is the command's log index, or the query's read index. */
  done(result: Uint8Array, index: LogIndex): void;
  /** `index` is the command's log index, if the command took effect despite the error. */
  failed(error: RaftError, index?: LogIndex): void;
  readonly signal?: Cancellation | undefined;
}

/**
 * - `queued`: this server will propose the command, or start the read, at the end of the turn.
 * - `waitingToRun`: this server leads, and will evaluate the command before it proposes the effect.
 * - `proposed`: the request was passed to this server's core.
 * - `waitingForLeader`: this server is not the leader, and has not forwarded the request.
 * - `forwarded`: the request was sent to the leader.
 * - `waitingToApply`: the leader has responded, but this server has not yet applied that index.
 * - `querying`: the query is queued for, or running in, the local state machine.
 * - `timedOut`: the client got an error, but the core still holds the request, so it counts against the
 *   limits.
 * - `answered`: the final state.
 */
type RequestState =
  | 'queued'
  | 'waitingToRun'
  | 'proposed'
  | 'waitingForLeader'
  | 'forwarded'
  | 'waitingToApply'
  | 'querying'
  | 'timedOut'
  | 'answered';

/** The allowed predecessors of each state. `answered` can follow any state. */
const previousStates = {
  queued: ['waitingForLeader'],
  // From `proposed`: the entry was a no-op.
  waitingToRun: ['queued', 'proposed'],
  proposed: ['queued', 'waitingToRun'],
  waitingForLeader: ['proposed', 'forwarded'],
  forwarded: ['waitingForLeader'],
  waitingToApply: ['forwarded'],
  // From `queued`: a local read.
  querying: ['queued', 'proposed', 'waitingToApply'],
} as const satisfies Partial<Record<RequestState, readonly RequestState[]>>;

interface ClientRequestOptions {
  readonly kind: RequestKind;
  readonly payload: Uint8Array;
  readonly deadlineMs: number;
  /**
   * False for a request that another server forwarded here. Otherwise two servers could bounce it back and
   * forth forever.
   */
  readonly mayForward: boolean;
  readonly callbacks: ResponseCallbacks;
}

/** A client request: a command for the log, or a query. Only this class changes its state. */
export class ClientRequest {
  readonly kind: RequestKind;
  readonly payload: Uint8Array;
  /** The size at admission. The payload is the caller's, and is empty once its buffer is transferred. */
  readonly byteCount: number;
  readonly deadlineMs: number;
  readonly mayForward: boolean;
  /** The neighbours in the list of open requests. Only RequestList uses them. */
  previous: ClientRequest | null = null;
  next: ClientRequest | null = null;
  /** Set on the leader, while the core has this call of a session. Only RequestBatcher uses it. */
  callId: string | undefined;
  readonly #callbacks: ResponseCallbacks;
  readonly #onClosed: (request: ClientRequest) => void;
  /** Follows `previousStates`. Once it is `timedOut` or `answered`, the client is never called again. */
  #state: RequestState = 'queued';
  /** The client was told that the command will never take effect. Only an assertion uses it. */
  #isRefusedCommand = false;
  /** Removes the request from whichever collection is waiting for its response. */
  #forget: (() => void) | null = null;

  /** `onClosed` is called once, when the request stops counting against the limits. */
  constructor(options: ClientRequestOptions, onClosed: (request: ClientRequest) => void) {
    this.kind = options.kind;
    this.payload = options.payload;
    this.byteCount = options.payload.byteLength;
    this.deadlineMs = options.deadlineMs;
    this.mayForward = options.mayForward;
    this.#callbacks = options.callbacks;
    this.#onClosed = onClosed;
  }

  get state(): RequestState {
    return this.#state;
  }

  /** Whether the client has received a result or an error. */
  get isSettled(): boolean {
    return this.#state === 'answered' || this.#state === 'timedOut';
  }

  /** Requeues the request, because a leader may be known now. */
  queue(): void {
    this.#enter('queued');
  }

  /** `forget` is called if the request completes in this state. */
  waitToRun(forget: () => void): void {
    this.#enter('waitingToRun', forget);
  }

  propose(): void {
    this.#enter('proposed');
  }

  waitForLeader(): void {
    this.#enter('waitingForLeader');
  }

  /** `forget` is called if the request completes in this state. */
  forward(forget: () => void): void {
    this.#enter('forwarded', forget);
  }

  /** `forget` is called if the request completes in this state. */
  waitToApply(forget: () => void): void {
    this.#enter('waitingToApply', forget);
  }

  startQuery(): void {
    this.#enter('querying');
  }

  /** Completes the request with a result. The client is not called if it already has a response. */
  succeed(result: MachineResult, index: LogIndex): void {
    assert(!this.#isRefusedCommand, 'a command that was refused is never applied');
    const isSettled = this.isSettled;
    this.close();
    if (isSettled) return;
    if (result instanceof UnusableAnswerError) this.#callbacks.failed(result, index);
    else this.#callbacks.done(result, index);
  }

  /** Fails the request. The client is not called if it already has a response. */
  fail(error: RaftError): void {
    const isSettled = this.isSettled;
    this.close();
    if (isSettled) return;
    this.#isRefusedCommand = this.kind === 'command' && error.outcome === 'refused';
    this.#callbacks.failed(error);
  }

  /**
   * Fails the request if its caller has cancelled it. Call this only for a query, or for a command that has
   * not been proposed or forwarded.
   */
  dropIfCancelled(): void {
    if (this.#callbacks.signal?.aborted === true) this.fail(cancelled);
  }

  /** Fails the request at its deadline. If the core holds it, it stays open until the core responds. */
  timeOut(error: RaftError): void {
    if (this.#state !== 'proposed') return this.fail(error);
    this.#state = 'timedOut';
    this.#callbacks.failed(error);
  }

  /** Releases the request without calling the client, as when the core finishes one that has timed out. */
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
        `A request that is ${this.#state} cannot become ${next}. This is a bug in raftchart: please report it.`,
      );
    }
    this.#state = next;
    this.#forget = forget;
  }
}

/** The request has reached neither the local core nor the leader, so its outcome is 'refused'. */
export const isUnsent = (state: RequestState): boolean => state === 'queued' || state === 'waitingForLeader';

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
  // The outcome is not called 'refused': this may be the retry of an attempt that has run.
  waitingToRun: 'The leader did not finish the earlier commands',
  proposed: 'No majority confirmed it',
  forwarded: 'The leader did not respond',
  waitingToApply: 'This server did not catch up with the leader',
  querying: 'The state machine did not finish it',
};

/**
 * Null unless the server takes no request because its cluster or group has not begun, or is being restored.
 */
export function errorBeforeStart(
  server: ServerState | undefined,
  kind: RequestKind,
  awaitedText: () => string,
): NoLeaderError | null {
  if (server === undefined) return null;
  const bar = server.campaignBar;
  if (bar?.reason === 'awaitsFounders') return new NoLeaderError(awaitedFoundersText(bar.peers));
  if (bar?.reason === 'awaitsHosts') return new NoLeaderError(awaitedText());
  if (kind !== 'command' || server.leaderId === null || !holdsCommands(server)) return null;
  return new NoLeaderError(
    'Nothing was proposed: after a restore, writes wait until enough members have the data. Start the other ' +
      'hosts, open the group on them, and wait until this host is ready.',
  );
}

export const errorDuringSave = (): RaftError =>
  new RequestTimeoutError(
    'Nothing was proposed: the leader is saving its state machine, and no other voter can take over. Check ' +
      'its disk and the other members, then try again.',
    'refused',
  );

export const awaitedFoundersText = (founders: readonly string[]) =>
  `This new cluster has no leader yet: it is founded by all its founders, and this server has not met ` +
  `${founders.join(', ')}. Start all of them, and check their addresses. To begin with fewer, give each ` +
  'server a new data directory, and list only those.';

export function timeoutOf({ state, kind }: ClientRequest, Timeout = RequestTimeoutError): RaftError {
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
    return new Timeout(
      `The command took effect, but its result is lost: ${delay} before the deadline. Do not retry it: read the state instead.`,
      'unknown',
    );
  }
  return new Timeout(
    `The outcome of the command is unknown: ${delay} before the deadline. It may still take effect, ` +
      'so retry only if it is idempotent.',
    'unknown',
  );
}
