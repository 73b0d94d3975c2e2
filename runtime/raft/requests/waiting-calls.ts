/**
 * Holds the commands that the leader runs before it proposes them. Their entries carry the effects, so no
 * replica runs them again.
 */

import { ledTerm, mayEvaluateCommands, type ServerState, type Term } from '../../../generated/vocabulary.ts';
import type { Clock } from '../clock/clock.ts';
import type { MachineResult } from '../effects/machine-result.ts';
import { TurnBudget } from '../effects/turn-budget.ts';
import type { ClientRequest } from './client-request.ts';

export interface CallEvaluator {
  /** Whether the leader must evaluate this command, instead of appending it as it is. */
  isCall(command: Uint8Array): boolean;
  /** False while too many evaluations have not ended. */
  readonly hasRoom: boolean;
  /** Runs the call on the applied state and the effects of the evaluations that have not ended. */
  evaluate(call: Uint8Array, term: Term): Evaluation;
}

export interface Evaluation {
  /** The commands to append, in one proposal. The result of the last one is the caller's. */
  readonly commands: readonly Uint8Array[];
  /**
   * Call this once the core has responded, with the result if the command was applied. Says whether the
   * caller gets that response or an unknown outcome, or the call must be evaluated again.
   */
  end(result: MachineResult | null): 'respond' | 'repeat' | 'lost';
}

export interface EvaluatedCall {
  readonly request: ClientRequest;
  readonly evaluation: Evaluation;
}

const none: readonly never[] = [];

export class WaitingCalls {
  readonly #evaluator: CallEvaluator | undefined;
  readonly #budget: TurnBudget;
  /** Two FIFO queues. Calls that must be evaluated again go first, because they were made earlier. */
  readonly #repeated = new Set<ClientRequest>();
  readonly #new = new Set<ClientRequest>();

  constructor(evaluator: CallEvaluator | undefined, clock: Clock) {
    this.#evaluator = evaluator;
    this.#budget = new TurnBudget(clock);
  }

  get isEmpty(): boolean {
    return this.#new.size === 0 && this.#repeated.size === 0;
  }

  /** Returns false if the command is not one that this server must evaluate. */
  hold(request: ClientRequest, server: ServerState): boolean {
    if (ledTerm(server) === null || this.#evaluator?.isCall(request.payload) !== true) return false;
    request.waitToRun(() => this.#new.delete(request));
    this.#new.add(request);
    return true;
  }

  repeat(request: ClientRequest): void {
    request.waitToRun(() => this.#repeated.delete(request));
    this.#repeated.add(request);
  }

  /** Removes and returns all calls if this server no longer leads. The core then names the leader. */
  release(server: ServerState): ClientRequest[] {
    if (this.isEmpty || ledTerm(server) !== null) return [];
    const all = [...this.#repeated, ...this.#new];
    this.#repeated.clear();
    this.#new.clear();
    return all;
  }

  /**
   * Evaluates calls for one time slice, so that heartbeats are sent in between. It leaves half of the limit
   * on uncommitted bytes free, because a small call can have large effects, which the core would refuse.
   */
  evaluate(server: ServerState): readonly EvaluatedCall[] {
    const evaluator = this.#evaluator;
    if (this.isEmpty || evaluator === undefined || !mayEvaluateCommands(server)) return none;
    const evaluated: EvaluatedCall[] = [];
    let freeBytes = server.flowLimits.maxUncommittedBytes / 2 - server.uncommittedBytes;
    this.#budget.begin();
    for (const queue of [this.#repeated, this.#new])
      for (const request of queue) {
        if (freeBytes <= 0 || !evaluator.hasRoom || this.#budget.isSpent()) return evaluated;
        queue.delete(request);
        const evaluation = evaluator.evaluate(request.payload, server.currentTerm);
        for (const { length } of evaluation.commands) freeBytes -= length;
        evaluated.push({ request, evaluation });
      }
    return evaluated;
  }
}
