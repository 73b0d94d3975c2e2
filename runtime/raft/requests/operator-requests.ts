/**
 * Operator requests: membership changes and leadership transfers. Each settles exactly once, by its deadline
 * at the latest.
 */

import type { Answer, NodeId, ServerEvent } from '../../../generated/vocabulary.ts';
import {
  NotLeaderError,
  OutcomeUnknownError,
  type RaftError,
  ReconfigurationRefusedError,
  RequestTimeoutError,
  TransferRefusedError,
} from '../../base/errors.ts';
import type { Clock, RunningTimer } from '../clock/clock.ts';
import { checkedChanges, type RequestedChange } from './requested-changes.ts';

type Kind = 'reconfiguration' | 'transfer';

interface OpenRequest {
  readonly kind: Kind;
  readonly deadline: RunningTimer;
  readonly resolve: () => void;
  readonly reject: (error: RaftError) => void;
}

export interface OperatorRequestsDependencies {
  readonly clock: Clock;
  readonly requestTimeoutMs: number;
  /** Returns a unique request token. */
  readonly nextToken: () => number;
  readonly handle: (event: ServerEvent) => void;
}

export class OperatorRequests {
  readonly #dependencies: OperatorRequestsDependencies;
  readonly #open = new Map<number, OpenRequest>();

  constructor(dependencies: OperatorRequestsDependencies) {
    this.#dependencies = dependencies;
  }

  get count(): number {
    return this.#open.size;
  }

  /** Rejects with InvalidOptionsError if the changes are not well-formed. */
  async reconfigure(requested: readonly RequestedChange[]): Promise<void> {
    const changes = checkedChanges(requested);
    return this.#submit('reconfiguration', (token) => ({ type: 'ReconfigurationRequested', token, changes }));
  }

  /** Raises the machine version. */
  raiseVersion(version: Uint8Array, supporters: readonly NodeId[]): Promise<void> {
    return this.#submit('reconfiguration', (token) => {
      return { type: 'ReconfigurationRequested', token, changes: [], version, supporters };
    });
  }

  transfer(target: NodeId | null): Promise<void> {
    return this.#submit('transfer', (token) => ({ type: 'TransferRequested', token, target }));
  }

  /** Handles a response from the core. Returns false if it is not for an operator request. */
  answer(answer: Answer): boolean {
    const request = this.#take(answer.token);
    if (answer.outcome === 'done') request?.resolve();
    else request?.reject(errorOf(request.kind, answer));
    return request !== undefined;
  }

  failAll(errorFor: () => RaftError): void {
    for (const token of [...this.#open.keys()]) this.#take(token)?.reject(errorFor());
  }

  #submit(kind: Kind, eventFor: (token: number) => ServerEvent): Promise<void> {
    const token = this.#dependencies.nextToken();
    return new Promise((resolve, reject) => {
      const deadline = this.#dependencies.clock.startTimer(this.#dependencies.requestTimeoutMs, () => {
        this.#take(token)?.reject(timeoutError(kind));
      });
      this.#open.set(token, { kind, deadline, resolve, reject });
      this.#dependencies.handle(eventFor(token));
    });
  }

  #take(token: number): OpenRequest | undefined {
    const request = this.#open.get(token);
    this.#open.delete(token);
    request?.deadline.cancel();
    return request;
  }
}

function errorOf(kind: Kind, answer: Answer): RaftError {
  if (answer.outcome !== 'refused') {
    return new OutcomeUnknownError(
      'Leadership was lost before the change was committed. The next leader may finish it: check the members.',
    );
  }
  if (answer.reason === 'notLeader') {
    const next =
      answer.leaderId === null ? 'Try again when there is a leader.' : `Ask ${answer.leaderId}, the leader.`;
    return new NotLeaderError(`This server does not lead. ${next}`);
  }
  return kind === 'transfer'
    ? new TransferRefusedError(answer.reason)
    : new ReconfigurationRefusedError(answer.reason);
}

function timeoutError(kind: Kind): RaftError {
  const what =
    kind === 'transfer' ? 'The other server did not become the leader' : 'No majority confirmed the change';
  return new RequestTimeoutError(
    `${what} before the deadline. It may still happen: check the status before you try again.`,
    'unknown',
  );
}
