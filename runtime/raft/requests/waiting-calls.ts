/**
 * Holds the commands that the leader runs before it proposes them. Their entries carry the effects, so no
 * replica runs them again.
 */

import {
  ledTerm,
  mayEvaluateCommands,
  type ServerState,
  type Term,
  tookOverFromLastLeader,
} from '../../../generated/vocabulary.ts';
import { defined } from '../../base/assert.ts';
import type { Clock } from '../clock/clock.ts';
import type { MachineResult } from '../effects/machine-result.ts';
import { TurnBudget } from '../effects/turn-budget.ts';

export interface CallEvaluator {
  /** Identifies the caller of a command that the leader must evaluate. Undefined for any other command. */
  callerOf(command: Uint8Array): number | undefined;
  /** False while the call must wait for earlier evaluations to end. */
  isReadyFor(call: Uint8Array): boolean;
  /** True if calls may wait for this command. It passes a full queue, which they may have filled. */
  isAwaited(command: Uint8Array): boolean;
  /** Runs the call on the applied state and the effects of the evaluations that have not ended. */
  evaluate(call: Uint8Array, term: Term, followsTransfer: boolean): Evaluation;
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

/** What this file needs of a ClientRequest. */
interface Call {
  readonly payload: Uint8Array;
  readonly isSettled: boolean;
  waitToRun(forget: () => void): void;
  dropIfCancelled(): void;
}

export interface EvaluatedCall<Request> {
  readonly request: Request;
  readonly evaluation: Evaluation;
}

const none: readonly never[] = [];

export class WaitingCalls<Request extends Call> {
  readonly #evaluator: CallEvaluator | undefined;
  readonly #budget: TurnBudget;
  /** A FIFO queue. Calls that must be evaluated again go first, because they were made earlier. */
  readonly #repeated = new Set<Request>();
  /** A FIFO queue for each caller. Callers take turns in this order, so an import does not hold up others. */
  readonly #new = new Map<number, Set<Request>>();

  constructor(evaluator: CallEvaluator | undefined, clock: Clock) {
    this.#evaluator = evaluator;
    this.#budget = new TurnBudget(clock);
  }

  get isEmpty(): boolean {
    return this.#new.size === 0 && this.#repeated.size === 0;
  }

  /** Returns false if the command is not one that this server must evaluate. */
  hold(request: Request, server: ServerState): boolean {
    const caller = ledTerm(server) === null ? undefined : this.#evaluator?.callerOf(request.payload);
    if (caller === undefined) return false;
    const queue = this.#new.get(caller) ?? new Set();
    request.waitToRun(() => queue.delete(request) && queue.size === 0 && this.#new.delete(caller));
    this.#new.set(caller, queue.add(request));
    return true;
  }

  repeat(request: Request): void {
    request.waitToRun(() => this.#repeated.delete(request));
    this.#repeated.add(request);
  }

  /** Removes and returns all calls if this server no longer leads. The core then names the leader. */
  release(server: ServerState): Request[] {
    if (this.isEmpty || ledTerm(server) !== null) return [];
    const all = [this.#repeated, ...this.#new.values()].flatMap((queue) => [...queue]);
    this.#repeated.clear();
    this.#new.clear();
    return all;
  }

  /**
   * Evaluates calls for one time slice, so that heartbeats are sent in between. It leaves half of the limit
   * on uncommitted bytes free, because a small call can have large effects, which the core would refuse.
   */
  evaluate(server: ServerState): readonly EvaluatedCall<Request>[] {
    const evaluator = this.#evaluator;
    if (this.isEmpty || evaluator === undefined || !mayEvaluateCommands(server)) return none;
    const evaluated: EvaluatedCall<Request>[] = [];
    let freeBytes = server.flowLimits.maxUncommittedBytes / 2 - server.uncommittedBytes;
    this.#budget.begin();
    for (const request of this.#inTurn()) {
      if (freeBytes <= 0 || !evaluator.isReadyFor(request.payload) || this.#budget.isSpent()) break;
      const evaluation = evaluator.evaluate(
        request.payload,
        server.currentTerm,
        tookOverFromLastLeader(server),
      );
      for (const { length } of evaluation.commands) freeBytes -= length;
      evaluated.push({ request, evaluation });
    }
    return evaluated;
  }

  /** A call is removed when the next one is asked for. */
  *#inTurn(): Generator<Request> {
    for (const request of this.#repeated) {
      yield request;
      this.#repeated.delete(request);
    }
    for (const [caller, queue] of this.#new) {
      const request = defined(queue.values().next().value);
      request.dropIfCancelled();
      if (!request.isSettled) yield request;
      queue.delete(request);
      // The loop visits the caller again, after the others.
      this.#new.delete(caller);
      if (queue.size > 0) this.#new.set(caller, queue);
    }
  }
}
