/** Batches requests into events for the core, and routes the core's responses back to them. */

import type {
  Answer,
  ClientProposal,
  ClientRead,
  LogIndex,
  NodeId,
  ServerState,
} from '../../../generated/vocabulary.ts';
import type { MachineScheduler } from '../effects/machine-scheduler.ts';
import { NoRoomError, NotLeaderError, OutcomeUnknownError, QueueFullError } from '../errors.ts';
import type { ClientRequest } from './client-request.ts';
import { type LeaseSettings, leaseClockOf } from './lease-reads.ts';
import type { RequestForwarder } from './request-forwarder.ts';
import { type CallEvaluator, type EvaluatedCall, type Evaluation, WaitingCalls } from './waiting-calls.ts';

const none: readonly never[] = [];
const noResult = new Uint8Array(0);

type MachineResults = Pick<MachineScheduler, 'resultAt' | 'runQuery'>;

/**
 * The requests of one event. The core identifies each request by a number, its token. It may respond to the
 * batch in several parts, each for a range of consecutive tokens.
 */
interface Batch {
  /** The token of the first request. The others have consecutive tokens. */
  readonly token: number;
  /** Null for a command whose result no client awaits. */
  readonly requests: readonly (ClientRequest | null)[];
  /** By position, if the commands are the effects of calls. */
  readonly evaluations: readonly Evaluation[];
  openCount: number;
}

interface BatcherSettings extends LeaseSettings {
  readonly stateMachine: { readonly evaluator?: CallEvaluator | undefined };
}

export class RequestBatcher {
  readonly #calls: WaitingCalls;
  readonly #forwarder: RequestForwarder;
  readonly #machine: MachineResults;
  /** Null if lease reads are off. */
  readonly #leaseClock: (() => number) | null;
  /** The batches that the core holds, keyed by their first token. */
  readonly #proposed = new Map<number, Batch>();
  #nextToken = 1;

  constructor(settings: BatcherSettings, forwarder: RequestForwarder, machine: MachineResults) {
    this.#calls = new WaitingCalls(settings.stateMachine.evaluator, settings.clock);
    this.#forwarder = forwarder;
    this.#machine = machine;
    this.#leaseClock = leaseClockOf(settings);
  }

  /** Whether any request is waiting for the core. */
  get isAwaited(): boolean {
    return this.#proposed.size > 0;
  }

  /**
   * One proposal for the commands, one for the effects of calls, and one read for all queries. Deliver them
   * before any other event: a server that had become the leader meanwhile would append calls as they are.
   */
  eventsFor(
    requests: readonly ClientRequest[],
    server: ServerState,
  ): readonly (ClientProposal | ClientRead)[] {
    if (requests.length === 0 && this.#calls.isEmpty) return none;
    const commands = this.#calls.release(server);
    const queries: ClientRequest[] = [];
    for (const request of requests) {
      request.dropIfCancelled();
      if (request.isSettled) continue;
      if (request.kind !== 'command') queries.push(request);
      else if (!this.#calls.hold(request, server)) commands.push(request);
    }
    const events: (ClientProposal | ClientRead)[] = [];
    if (commands.length > 0) {
      const payloads = commands.map(({ payload }) => payload);
      events.push({ type: 'ClientProposal', token: this.#propose(commands), commands: payloads });
    }
    const evaluated = this.#calls.evaluate(server);
    if (evaluated.length > 0) events.push(this.#proposalFor(evaluated));
    if (queries.length > 0) events.push(this.#readFor(queries));
    return events;
  }

  #proposalFor(calls: readonly EvaluatedCall[]): ClientProposal {
    const commands: Uint8Array[] = [];
    const requests: (ClientRequest | null)[] = [];
    const evaluations: Evaluation[] = [];
    for (const { request, evaluation } of calls)
      for (const command of evaluation.commands) {
        commands.push(command);
        requests.push(command === evaluation.commands.at(-1) ? request : null);
        evaluations.push(evaluation);
      }
    return { type: 'ClientProposal', token: this.#propose(requests, evaluations), commands };
  }

  /**
   * Reads the clock now, after the last query has arrived. With an earlier timestamp, an expired lease could
   * pass the check, and the read would miss a write that a new leader has already acknowledged.
   */
  #readFor(queries: readonly ClientRequest[]): ClientRead {
    const token = this.#propose(queries);
    const count = queries.length;
    if (this.#leaseClock === null) return { type: 'ClientRead', token, count };
    return { type: 'ClientRead', token, count, atMs: this.#leaseClock() };
  }

  /** Handles the core's response to `answer.count` requests with consecutive tokens. */
  answer(answer: Answer): void {
    const batch = this.#batchWith(answer.token);
    if (batch === undefined) return;
    batch.openCount -= answer.count;
    if (batch.openCount === 0) this.#proposed.delete(batch.token);
    const start = answer.token - batch.token;
    for (let offset = 0; offset < answer.count; offset += 1) {
      const request = batch.requests[start + offset] ?? null;
      const evaluation = batch.evaluations[start + offset];
      if (request === null) continue;
      if (evaluation !== undefined) this.#completeCall({ request, evaluation }, answer, offset);
      else if (request.kind === 'command') this.#completeCommand(request, answer, offset);
      else this.#completeQuery(request, answer);
    }
  }

  #batchWith(token: number): Batch | undefined {
    const exact = this.#proposed.get(token);
    if (exact !== undefined) return exact;
    for (const batch of this.#proposed.values())
      if (batch.token < token && token < batch.token + batch.requests.length) return batch;
    return undefined;
  }

  /** Returns a unique request token. */
  takeToken(): number {
    this.#nextToken += 1;
    return this.#nextToken - 1;
  }

  /** Assigns consecutive tokens and returns the first. */
  #propose(requests: Batch['requests'], evaluations: Batch['evaluations'] = none): number {
    const token = this.#nextToken;
    this.#nextToken += requests.length;
    for (const request of requests) request?.propose();
    this.#proposed.set(token, { token, requests, evaluations, openCount: requests.length });
    return token;
  }

  #completeCall({ request, evaluation }: EvaluatedCall, answer: Answer, offset: number): void {
    const result = answer.outcome === 'done' ? this.#machine.resultAt(answer.index + offset) : null;
    const next = evaluation.end(result);
    if (next === 'respond') this.#completeCommand(request, answer, offset);
    else if (next === 'lost') request.fail(new OutcomeUnknownError('The result of a slow command was lost.'));
    else if (request.isSettled) request.close();
    else this.#calls.repeat(request);
  }

  #completeCommand(request: ClientRequest, answer: Answer, offset: number): void {
    if (answer.outcome === 'done') {
      const index = (answer.index + offset) as LogIndex;
      request.succeed(this.#machine.resultAt(index), index);
    } else if (answer.outcome === 'refused') {
      if (answer.reason === 'diskFull') request.fail(new NoRoomError());
      else if (answer.reason === 'backlogFull') request.fail(tooMuchUncommitted());
      else this.#forwardToLeader(request, answer.leaderId);
    } else {
      request.fail(
        new OutcomeUnknownError(
          'Leadership was lost before a majority had the command. It may still take effect: read before you retry it.',
        ),
      );
    }
  }

  #completeQuery(query: ClientRequest, answer: Answer): void {
    if (answer.outcome !== 'readable')
      this.#forwardToLeader(query, answer.outcome === 'refused' ? answer.leaderId : null);
    else if (query.isSettled) query.close();
    else if (query.kind === 'query') this.#machine.runQuery(query, answer.index);
    else query.succeed(noResult, answer.index);
  }

  /**
   * Forwards a request to the leader. A request that another server has forwarded here is rejected instead,
   * and that server retries it.
   */
  #forwardToLeader(request: ClientRequest, leaderId: NodeId | null): void {
    if (request.isSettled) request.close();
    else if (!request.mayForward) request.fail(notLeading);
    else {
      request.waitForLeader();
      this.#forwarder.take(request, leaderId);
    }
  }
}

/**
 * One error for all requests: capturing a stack trace is expensive, and the peer sees only the error kind.
 */
const notLeading = new NotLeaderError(
  'This server is not the leader. Send the request to the leader, or to a server that knows it.',
);

function tooMuchUncommitted(): QueueFullError {
  return new QueueFullError(
    'Cannot accept another command: the leader has too many uncommitted bytes. Wait for pending requests, then try again.',
  );
}
