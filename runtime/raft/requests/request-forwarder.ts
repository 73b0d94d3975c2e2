/** Forwards client requests to the leader, and holds them while there is none. */

import type { ForwardRequest, ForwardResponse, LogIndex, NodeId } from '../../../generated/vocabulary.ts';
import type { Clock, Random, RunningTimer } from '../clock/clock.ts';
import {
  AnswerTooLargeError,
  OutcomeUnknownError,
  QueueFullError,
  RequestTooLargeError,
  UnusableAnswerError,
} from '../errors.ts';
import type { Transport } from '../transport/transport.ts';
import type { ClientRequest } from './client-requests.ts';

export interface RequestForwarderDependencies {
  readonly id: NodeId;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  /** How often requests that wait for a leader are retried, even if the leader has not changed. */
  readonly retryMs: number;
  /** Schedules the end of the turn, which flushes the transport. Called after a send outside of a step. */
  readonly scheduleTurn: () => void;
  /** Requeues requests for the core. */
  readonly enqueue: (requests: readonly ClientRequest[]) => void;
  /** Runs the query on the local state machine, which has applied the log up to `index`. */
  readonly runQuery: (query: ClientRequest, index: LogIndex) => void;
}

/**
 * Commands are forwarded only after the leader has responded to a ping. The connections of a process that was
 * just killed stay open for a moment. A command sent then would have an unknown outcome, whereas one that
 * waits for the ping can safely go to the next leader.
 */
interface Ping {
  readonly leaderId: NodeId;
  readonly requestId: number;
  readonly sentMs: number;
  /** The commands that wait for the response. */
  readonly commands: ClientRequest[];
}

const noPayload = new Uint8Array(0);

/** A ping counts as lost after this many retry intervals (`retryMs`). */
const PING_RETRIES = 20;

interface Forwarded {
  readonly request: ClientRequest;
  readonly leaderId: NodeId;
}

export class RequestForwarder {
  readonly #dependencies: RequestForwarderDependencies;
  /**
   * A random number that identifies this run of the server. Request ids restart at 1, so a late response from
   * before a restart could otherwise complete an unrelated request.
   */
  readonly #incarnation: number;
  /** Keyed by `requestId`. */
  readonly #forwarded = new Map<number, Forwarded>();
  readonly #applyWaiters = new ApplyWaiters();
  #ping: Ping | null = null;
  /** Requests that wait for a reachable leader. */
  #waiting: ClientRequest[] = [];
  #nextRequestId = 1;
  #retryTimer: RunningTimer | null = null;

  constructor(dependencies: RequestForwarderDependencies) {
    this.#dependencies = dependencies;
    this.#incarnation = Math.floor(dependencies.random() * 2 ** 48);
  }

  /** Forwards the request, or holds it until there is a leader. The caller flushes the transport. */
  take(request: ClientRequest, leaderId: NodeId | null): void {
    if (leaderId === null || !this.#dependencies.transport.isReachable(leaderId)) return this.#wait(request);
    if (request.kind === 'query') return this.#forward(request, leaderId);
    const ping = this.#ping;
    const { clock, retryMs } = this.#dependencies;
    const isFresh = ping !== null && clock.nowMs() - ping.sentMs < PING_RETRIES * retryMs;
    if (isFresh && ping.leaderId === leaderId) ping.commands.push(request);
    else this.#sendPing(leaderId, [...(ping?.commands ?? []), request]);
  }

  #sendPing(leaderId: NodeId, commands: ClientRequest[]): void {
    const requestId = this.#send(leaderId, 'ping', noPayload);
    this.#ping = { leaderId, requestId, sentMs: this.#dependencies.clock.nowMs(), commands };
  }

  #forward(request: ClientRequest, leaderId: NodeId): void {
    const requestId =
      request.kind === 'command'
        ? this.#send(leaderId, 'command', request.payload)
        : this.#send(leaderId, 'readIndex', noPayload);
    request.forward(() => this.#forwarded.delete(requestId));
    this.#forwarded.set(requestId, { request, leaderId });
  }

  #send(leaderId: NodeId, kind: ForwardRequest['kind'], payload: Uint8Array): number {
    const incarnation = this.#incarnation;
    const requestId = this.#nextRequestId;
    const { id: from, transport } = this.#dependencies;
    this.#nextRequestId += 1;
    transport.send(leaderId, { type: 'ForwardRequest', from, incarnation, requestId, kind, payload });
    return requestId;
  }

  /** Handles the response to a forwarded request. The responding server may no longer be the leader. */
  receive(response: ForwardResponse): void {
    const { from, incarnation, requestId, outcome, index } = response;
    if (requestId === this.#ping?.requestId) return this.#forwardCommands(from, incarnation);
    const forwarded = this.#forwarded.get(requestId);
    if (incarnation !== this.#incarnation || forwarded?.leaderId !== from) return;
    this.#forwarded.delete(requestId);
    const { request } = forwarded;
    if (outcome === 'done' || outcome === 'answerTooLarge') this.#respondWhenApplied(request, response);
    else if (outcome === 'unknown' && index > 0) this.#respondWhenApplied(request, response);
    else if (outcome === 'notLeader') this.#waitAgain(request);
    else if (outcome === 'unknown') this.#handleLostResponse(forwarded);
    else if (outcome === 'queueFull') request.fail(new QueueFullError(queueFull(from)));
    else request.fail(new RequestTooLargeError(tooLarge(from)));
  }

  #respondWhenApplied(request: ClientRequest, { from, outcome, index, payload }: ForwardResponse): void {
    this.#applyWaiters.add(request, index, () => {
      if (request.kind === 'query') this.#dependencies.runQuery(request, index);
      else if (outcome === 'done') request.succeed(payload, index);
      else if (outcome === 'unknown') request.fail(new UnusableAnswerError());
      else request.fail(new AnswerTooLargeError(responseTooLarge(from)));
    });
  }

  /** Call this when this server has applied its log up to `index`. */
  onApplied(lastApplied: LogIndex): void {
    this.#applyWaiters.advance(lastApplied);
  }

  /** Forwards the waiting commands, now that the leader has responded to the ping. */
  #forwardCommands(from: NodeId, incarnation: number): void {
    const ping = this.#ping;
    if (ping?.leaderId !== from || incarnation !== this.#incarnation) return;
    this.#ping = null;
    for (const command of ping.commands) if (!command.isSettled) this.#forward(command, from);
    this.#dependencies.scheduleTurn();
  }

  /** Requests that were sent over a lost connection will never get a response. */
  onReachable(peer: NodeId, reachable: boolean): void {
    if (reachable) return this.retry();
    if (this.#ping?.leaderId === peer) this.#abandonPing();
    for (const [requestId, forwarded] of this.#forwarded) {
      if (forwarded.leaderId !== peer) continue;
      this.#forwarded.delete(requestId);
      this.#handleLostResponse(forwarded);
    }
  }

  /**
   * Redirects unsent commands and pending queries to a new leader. Commands that were already forwarded are
   * not resent, because the old leader may have replicated them.
   */
  onLeader(): void {
    this.#abandonPing();
    for (const [requestId, { request }] of this.#forwarded) {
      if (request.kind !== 'query') continue;
      this.#forwarded.delete(requestId);
      this.#waitAgain(request);
    }
    this.retry();
  }

  /** Requeues all requests that wait for a leader. */
  retry(): void {
    this.#retryTimer?.cancel();
    this.#retryTimer = null;
    const requests = this.#waiting.filter((request) => !request.isSettled);
    this.#waiting = [];
    if (requests.length === 0) return;
    for (const request of requests) request.queue();
    this.#dependencies.enqueue(requests);
  }

  stop(): void {
    this.#retryTimer?.cancel();
    this.#retryTimer = null;
    this.#waiting = [];
    this.#ping = null;
    this.#forwarded.clear();
    this.#applyWaiters.clear();
  }

  /** A query is safe to retry. A command may have taken effect, so its outcome is unknown. */
  #handleLostResponse({ request, leaderId }: Forwarded): void {
    if (request.kind === 'query') return this.#waitAgain(request);
    request.fail(
      new OutcomeUnknownError(
        `The command was forwarded to ${leaderId}, which lost leadership or the connection before it responded. It ` +
          'may still take effect: read before you retry it.',
      ),
    );
  }

  #abandonPing(): void {
    for (const command of this.#ping?.commands ?? []) this.#wait(command);
    this.#ping = null;
  }

  #waitAgain(request: ClientRequest): void {
    request.waitForLeader();
    this.#wait(request);
  }

  #wait(request: ClientRequest): void {
    this.#waiting.push(request);
    this.#retryTimer ??= this.#dependencies.clock.startTimer(this.#dependencies.retryMs, () => {
      this.#retryTimer = null;
      this.retry();
    });
  }
}

function queueFull(leaderId: NodeId): string {
  return `The leader ${leaderId} has too many pending requests. Wait for pending requests, then try again.`;
}

function tooLarge(leaderId: NodeId): string {
  return `The command is larger than ${leaderId}, the leader, accepts. Split it, or raise the limit there.`;
}

function responseTooLarge(leaderId: NodeId): string {
  return (
    `The command took effect, but its result is larger than ${leaderId}, the leader, sends to another server. ` +
    'Do not retry it: read the state instead, or send such commands to the leader.'
  );
}

interface Waiter {
  readonly index: LogIndex;
  readonly answer: () => void;
}

/**
 * Requests to which the leader has responded. Each completes once this server has applied the response's
 * index, so that a subsequent local read sees its effect.
 */
class ApplyWaiters {
  readonly #waiting = new Map<ClientRequest, Waiter>();
  #lastApplied = 0;
  /** The lowest index for which a request waits. */
  #nextIndex = Number.POSITIVE_INFINITY;

  /** Calls `answer` once the log is applied up to `index`, possibly immediately. @thesis §6.4 */
  add(request: ClientRequest, index: LogIndex, answer: () => void): void {
    request.waitToApply(() => this.#waiting.delete(request));
    if (index <= this.#lastApplied) return answer();
    this.#waiting.set(request, { index, answer });
    this.#nextIndex = Math.min(this.#nextIndex, index);
  }

  /** Call this whenever entries or a snapshot may have been applied. */
  advance(lastApplied: LogIndex): void {
    this.#lastApplied = lastApplied;
    if (lastApplied < this.#nextIndex) return;
    this.#nextIndex = Number.POSITIVE_INFINITY;
    for (const [request, { index, answer }] of this.#waiting) {
      if (index <= lastApplied) {
        this.#waiting.delete(request);
        answer();
      } else this.#nextIndex = Math.min(this.#nextIndex, index);
    }
  }

  clear(): void {
    this.#waiting.clear();
  }
}
