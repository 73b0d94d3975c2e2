/**
 * Calls from one host to another: to rest or wake a group, to join, and to use a part without a local copy.
 * They use the messages with which servers forward requests, in a group of their own.
 */

import type {
  ForwardRequest,
  ForwardResponse,
  LogIndex,
  NodeId,
  PeerMessage,
} from '../../generated/vocabulary.ts';
import type { Clock, Random, RunningTimer } from '../raft/clock/clock.ts';
import { NotLeaderError, OutcomeUnknownError, QueueFullError, RaftError } from '../raft/errors.ts';
import { defaultRequestLimits } from '../raft/raft-node-options.ts';
import { refusalOf } from '../raft/requests/request-limits.ts';

export interface HostCallsOptions {
  readonly id: NodeId;
  readonly clock: Pick<Clock, 'startTimer'>;
  readonly random: Random;
  readonly timeoutMs: number;
  readonly send: (to: NodeId, message: PeerMessage) => void;
}

/** The positions are in the messages: only append to this list. */
const KINDS = ['rest', 'command', 'query', 'join', 'wake'] as const;
export type CallKind = (typeof KINDS)[number];

type Answer = (payload: Uint8Array) => Promise<Uint8Array>;

interface OpenCall {
  readonly to: NodeId;
  readonly byteLength: number;
  readonly done: (payload: Uint8Array) => void;
  readonly failed: (error: RaftError) => void;
  readonly timer: RunningTimer;
}

/** The limit of ForwardResponse.payload. The caller would close the connection after a larger one. */
const MAX_RESPONSE_BYTES = 64 * 1024 * 1024;

const noPayload = new Uint8Array(0);

export class HostCalls {
  readonly #answers = new Map<CallKind, Answer>();
  readonly #options: HostCallsOptions;
  readonly #incarnation: number;
  readonly #open = new Map<number, OpenCall>();
  #openBytes = 0;
  #lastId = 0;

  constructor(options: HostCallsOptions) {
    this.#options = options;
    this.#incarnation = Math.floor(options.random() * 2 ** 48);
  }

  /** Answers the calls of other hosts of this kind. Others are refused. */
  answer(kind: CallKind, answer: Answer): void {
    this.#answers.set(kind, answer);
  }

  /**
   * Rejects with NotLeaderError if the other host has refused the call, and with OutcomeUnknownError. Calls
   * have the limits of a node's requests, and are refused in the same way.
   */
  call(to: NodeId, kind: CallKind, content: Uint8Array): Promise<Uint8Array> {
    const payload = new Uint8Array(1 + content.length);
    payload[0] = KINDS.indexOf(kind);
    payload.set(content, 1);
    // The receiver would close the connection, which all groups share, after a message that is too large.
    const open = { requestCount: this.#open.size, byteCount: this.#openBytes };
    const refusal = refusalOf({ kind: 'command', payload }, defaultRequestLimits, open);
    if (refusal !== null) return Promise.reject(refusal);
    this.#openBytes += payload.length;
    const { id: from, clock, timeoutMs, send } = this.#options;
    this.#lastId += 1;
    const requestId = this.#lastId;
    return new Promise((done, failed) => {
      const timer = clock.startTimer(timeoutMs, () => this.#lose(requestId));
      this.#open.set(requestId, { to, byteLength: payload.length, done, failed, timer });
      const call = { from, incarnation: this.#incarnation, requestId, kind: 'command', payload } as const;
      send(to, { type: 'ForwardRequest', ...call });
    });
  }

  receive(message: PeerMessage): void {
    if (message.type === 'ForwardRequest') void this.#answer(message);
    else if (message.type === 'ForwardResponse') this.#settle(message);
  }

  /** Calls to this host will get no answer. */
  onLost(host: NodeId): void {
    for (const [requestId, { to }] of this.#open) if (to === host) this.#lose(requestId);
  }

  stop(): void {
    for (const requestId of [...this.#open.keys()]) this.#lose(requestId);
  }

  async #answer({ from: to, incarnation, requestId, payload }: ForwardRequest): Promise<void> {
    const respond = (outcome: ForwardResponse['outcome'], answer: Uint8Array) =>
      this.#options.send(to, {
        ...{ type: 'ForwardResponse', from: this.#options.id, incarnation, requestId },
        ...{ outcome, index: 0 as LogIndex, payload: answer },
      });
    try {
      const answerTo = this.#answers.get(KINDS[payload[0] ?? -1] as CallKind);
      if (answerTo === undefined) return respond('notLeader', noPayload);
      // The answer may be later than the buffer with the call.
      const answer = await answerTo(payload.slice(1));
      if (answer.length <= MAX_RESPONSE_BYTES) respond('done', answer);
      else respond('answerTooLarge', noPayload);
    } catch (cause) {
      const isRefused = cause instanceof RaftError && cause.outcome === 'refused';
      respond(cause instanceof QueueFullError ? 'queueFull' : isRefused ? 'notLeader' : 'unknown', noPayload);
    }
  }

  #settle({ incarnation, requestId, outcome, payload }: ForwardResponse): void {
    const call = this.#open.get(requestId);
    if (call === undefined || incarnation !== this.#incarnation) return;
    this.#end(requestId, call);
    if (outcome === 'done') call.done(payload);
    else if (outcome === 'notLeader')
      call.failed(new NotLeaderError(`${call.to} does not answer for the group.`));
    else if (outcome === 'queueFull')
      call.failed(
        new QueueFullError(`${call.to} has too many open requests. Wait for responses, then try again.`),
      );
    else call.failed(unknownOutcome(call.to));
  }

  #lose(requestId: number): void {
    const call = this.#open.get(requestId);
    if (call === undefined) return;
    this.#end(requestId, call);
    call.failed(unknownOutcome(call.to));
  }

  #end(requestId: number, { timer, byteLength }: OpenCall): void {
    timer.cancel();
    this.#openBytes -= byteLength;
    this.#open.delete(requestId);
  }
}

function unknownOutcome(host: NodeId): OutcomeUnknownError {
  return new OutcomeUnknownError(`${host} has not answered. The call may still take effect there.`);
}
