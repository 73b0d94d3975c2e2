/** Client sessions make it safe to retry a command: it is applied exactly once. @thesis §6.3 */

import { assert, defined } from '../../base/assert.ts';
import {
  AnswerTooLargeError,
  FinalTimeoutError,
  InvalidOptionsError,
  QueueFullError,
  RaftError,
  RequestTimeoutError,
  UnusableAnswerError,
} from '../../base/errors.ts';
import { invalidArgument } from '../../base/option-checks.ts';
import { isBytes, kindOf } from '../../base/value-kinds.ts';
import type { PendingWrites } from '../requests/pending-writes.ts';
import { MAX_TIMEOUTS } from '../requests/request-limits.ts';
import {
  decodeNumber,
  decodeSessionResponse,
  encodeCommand,
  isSessionResponse,
  type SessionResponse,
} from './envelope.ts';

/** What a session needs from a node. */
export interface ProposingNode {
  propose(command: Uint8Array): Promise<Uint8Array>;
  /** @internal A call is pending there between its attempts too. */
  readonly writes?: PendingWrites;
}

/** The session was evicted, because there were too many sessions, or too many bytes of cached results. */
export class SessionExpiredError extends RaftError {
  override readonly name = 'SessionExpiredError';
  /** The outcome is 'refused' if no earlier attempt can have taken effect. */
  constructor(outcome: 'refused' | 'unknown') {
    super(
      outcome === 'refused'
        ? 'The command was not applied: the session has expired. Open another one, then try again.'
        : 'The outcome of the command is unknown: it was retried, and the session has expired meanwhile. Check whether it ' +
            'took effect before you try again in another session.',
      { outcome },
    );
  }
}

/** The state machine of the cluster is not a SessionMachine. */
export class NoSessionsError extends RaftError {
  override readonly name = 'NoSessionsError';
  constructor() {
    super(
      'Cannot use a session: the state machine of this cluster has none, and has received the request as an ordinary ' +
        'command. Wrap it in SessionMachine on every server, before the cluster stores data.',
      { outcome: 'refused' },
    );
  }
}

/** How many times a command with an unknown outcome is sent before the caller gets the error. */
const MAX_ATTEMPTS = 100;
/**
 * The per-session limit on cached results. While a call is unfinished, the servers must keep the results of
 * all later calls, because acknowledgements are cumulative.
 */
const MAX_KEPT_BYTES = 64 * 1024 * 1024;
/** The approximate memory overhead of one cached result. */
const RESPONSE_OVERHEAD_BYTES = 256;

/** A command that takes effect at most once, no matter how often it is sent. */
export interface SessionCall {
  /**
   * Settles like the session's `propose`. After a rejection, call it again to retry the same call: it
   * resolves with the result of the command's single execution.
   */
  send(): Promise<Uint8Array>;
  /** Gives up after an unknown outcome, so that the servers can discard the cached results of later calls. */
  abandon(): void;
}

interface Call {
  readonly sequence: number;
  readonly payload: Uint8Array;
  /** Returns the payload for the attempt after this unknown outcome, if that is another one. */
  readonly asRetry: ((unknown: RaftError) => Uint8Array) | undefined;
  /** The error of the latest attempt that may have taken effect, or null if there was none. */
  unknown: RaftError | null;
  /** Set by `end`. From then on, other calls may acknowledge this one. */
  isFinished: boolean;
}

/**
 * Opens a session. Rejects like the node's `propose`. It is safe to retry after an unknown outcome: the
 * unused session eventually expires.
 */
export async function openSession(node: ProposingNode): Promise<ClientSession> {
  let response: Uint8Array;
  try {
    response = await node.propose(encodeCommand({ kind: 'open' }));
  } catch (cause) {
    if (!(cause instanceof RequestTimeoutError && cause.outcome === 'unknown')) throw cause;
    // That error is about a command of the caller, and may forbid a retry.
    throw new RequestTimeoutError(
      'Cannot open a session before the deadline: this server is catching up, or no majority has responded. ' +
        'Try again, which is safe.',
      'unknown',
    );
  }
  const { payload } = readResponse(response);
  if (payload.length !== Float64Array.BYTES_PER_ELEMENT) throw new NoSessionsError();
  return new ClientSession(node, decodeNumber(payload));
}

export class ClientSession {
  readonly session: number;
  private readonly node: ProposingNode;
  /** Only grows. A call with a reused number would be taken for a retry, and not be applied. */
  private nextSequence = 1;
  /**
   * The unacknowledged calls, by ascending sequence number. The value is the size of the result that the
   * servers cache for the call, or null while the call is unfinished. The oldest entry is always unfinished.
   */
  private readonly unacknowledged = new Map<number, number | null>();
  /** The sum of the sizes in `unacknowledged`. */
  private keptBytes = 0;
  /** How many calls have succeeded. A call that is being retried sees from it that the cluster works. */
  private responseCount = 0;

  constructor(node: ProposingNode, session: number) {
    this.node = node;
    this.session = session;
  }

  /**
   * Proposes a command, and retries while its outcome is unknown and a leader is reachable. Resolves with the
   * state machine's result; the command was then applied exactly once. Calls may overlap. Rejects with
   * SessionExpiredError or the errors of the node's `propose`; 'refused' means that the command will never
   * take effect. After 'unknown', calling `propose` again submits a new command: use {@link prepare} to retry
   * the same one.
   */
  propose(payload: Uint8Array): Promise<Uint8Array> {
    return this.tracked(this.proposeMarkingRetries(payload));
  }

  /**
   * @internal Like `propose`, for a command that tells the leader whether it is a retry. `node` sends the
   * attempts of this call.
   */
  async proposeMarkingRetries(
    payload: Uint8Array,
    asRetry?: Call['asRetry'],
    node = this.node,
  ): Promise<Uint8Array> {
    const call = this.begin(payload, asRetry);
    try {
      return await this.sendWithRetries(call, node);
    } finally {
      this.end(call, 0);
    }
  }

  /**
   * Returns a call that can be retried after an outage of any length, as long as the session has not expired.
   * Nothing is sent yet. Do not modify the bytes afterwards.
   */
  prepare(payload: Uint8Array): SessionCall {
    // Null until the first `send`, so that a call that is never sent holds up no acknowledgement.
    let call: Call | null = null;
    // Shared by overlapping calls of `send`. It is kept after a result or a final error, to repeat that.
    let sending: Promise<Uint8Array> | null = null;
    let isAbandoned = false;
    const attempt = async () => {
      call ??= this.begin(payload);
      return await this.tracked(this.sendWithRetries(call));
    };
    const pause = (cause: unknown): never => {
      sending = null;
      // If no attempt had an unknown outcome, the call had no effect. End it here, because its caller has no
      // reason to call `abandon`.
      if (call !== null && (call.unknown === null || isAbandoned)) {
        this.end(call, 0);
        call = null;
      }
      throw cause;
    };
    return {
      send() {
        if (isAbandoned && sending === null) return Promise.reject(abandonedError());
        sending ??= attempt().catch((cause) => (isRetryable(cause) ? pause(cause) : Promise.reject(cause)));
        return sending;
      },
      abandon: () => {
        isAbandoned = true;
        if (call !== null && sending === null) this.end(call, 0);
      },
    };
  }

  /** Closes the session. Unfinished calls fail with SessionExpiredError. */
  async close(): Promise<void> {
    await this.node.propose(encodeCommand({ kind: 'close', session: this.session }));
  }

  private tracked(write: Promise<Uint8Array>): Promise<Uint8Array> {
    return this.node.writes?.track(write) ?? write;
  }

  private begin(payload: Uint8Array, asRetry?: Call['asRetry']): Call {
    if (!isBytes(payload))
      throw invalidArgument(
        `Cannot propose ${kindOf(payload)} in a session: it is not a Uint8Array. Encode it first.`,
      );
    if (this.keptBytes > MAX_KEPT_BYTES)
      throw new QueueFullError(
        `Cannot begin another call: the servers keep ${this.keptBytes} bytes of results because an earlier call of this ` +
          `session is still open, and the limit is ${MAX_KEPT_BYTES}. Continue that call with send(), or abandon() it.`,
      );
    const sequence = this.nextSequence;
    this.nextSequence += 1;
    this.unacknowledged.set(sequence, null);
    return { sequence, payload, asRetry, unknown: null, isFinished: false };
  }

  /** Marks the call as finished, so that it is never sent again. Idempotent. */
  private end(call: Call, keptBytes: number): void {
    if (call.isFinished) return;
    call.isFinished = true;
    this.unacknowledged.set(call.sequence, keptBytes);
    this.keptBytes += keptBytes;
    // Drop the finished calls up to the oldest unfinished one. The next envelope acknowledges them.
    for (const [oldest, bytes] of this.unacknowledged) {
      if (bytes === null) return;
      this.unacknowledged.delete(oldest);
      this.keptBytes -= bytes;
    }
  }

  /** Rejects with the last unknown outcome if the attempts or the timeouts are used up. */
  private async sendWithRetries(call: Call, node = this.node): Promise<Uint8Array> {
    let timeouts = 0;
    let { responseCount } = this;
    for (let attempt = 1; attempt <= MAX_ATTEMPTS && timeouts < MAX_TIMEOUTS; attempt += 1) {
      const acknowledged = this.acknowledgedBy(call);
      try {
        const { status, payload } = readResponse(await node.propose(this.envelope(call, acknowledged)));
        if (status !== 'done') throw new SessionExpiredError(call.unknown === null ? 'refused' : 'unknown');
        this.end(call, RESPONSE_OVERHEAD_BYTES + payload.length);
        this.responseCount += 1;
        return payload;
      } catch (cause) {
        this.throwUnlessUnknown(call, cause);
      }
      // The member has already waited for as long as all attempts would.
      if (call.unknown instanceof FinalTimeoutError) break;
      // Timeouts do not count while other calls get responses: the cluster is merely busy.
      if (responseCount < this.responseCount) timeouts = 0;
      responseCount = this.responseCount;
      if (call.unknown instanceof RequestTimeoutError) timeouts += 1;
    }
    throw defined(call.unknown);
  }

  /** Records the error of an attempt. Marks the call as finished if a retry would fail in the same way. */
  private throwUnlessUnknown(call: Call, cause: unknown): void {
    if (!isRetryable(cause)) {
      this.end(call, 0);
      throw cause;
    }
    // An earlier attempt may still take effect, so the outcome stays unknown even if this one was rejected.
    if (cause.outcome !== 'unknown') throw call.unknown ?? cause;
    call.unknown = cause;
  }

  /**
   * Acknowledges only up to the oldest unfinished call. The servers discard acknowledged results, and a retry
   * of that call still needs its cached result.
   */
  private acknowledgedBy({ sequence, isFinished }: Call): number {
    const [oldest = sequence] = this.unacknowledged.keys();
    assert(isFinished || oldest <= sequence, 'a session never acknowledges an unfinished call');
    return oldest - 1;
  }

  private envelope({ sequence, payload, asRetry, unknown }: Call, acknowledged: number): Uint8Array {
    return encodeCommand({
      kind: 'call',
      session: this.session,
      sequence,
      acknowledged,
      payload: unknown === null || asRetry === undefined ? payload : asRetry(unknown),
    });
  }
}

/** False if a retry would fail in the same way. */
function isRetryable(cause: unknown): cause is RaftError {
  const finalErrors = [SessionExpiredError, AnswerTooLargeError, UnusableAnswerError];
  return cause instanceof RaftError && !finalErrors.some((final) => cause instanceof final);
}

/** This error's outcome is not 'refused', because an earlier attempt may have taken effect. */
const abandonedError = () =>
  new InvalidOptionsError(
    'Cannot send a call that was abandoned. Check whether it took effect, then prepare another one.',
  );

function readResponse(bytes: Uint8Array): SessionResponse {
  const response = isSessionResponse(bytes) ? decodeSessionResponse(bytes) : null;
  if (response === null || response.status === 'malformed') throw new NoSessionsError();
  return response;
}
