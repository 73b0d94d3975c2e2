/** Detects when the state machine of a server has recovered from a restart. */

import type { Timeout } from '../../../generated/server/role.ts';
import {
  goalAfterRequest,
  hasRecovered,
  type RecoveryGoal,
  recoveryGoal,
  type ServerEvent,
  type ServerState,
} from '../../../generated/vocabulary.ts';

export class Recovery {
  /** What the server must have applied to count as recovered. Requests of a leader may change it. */
  #goal: RecoveryGoal;
  /** Never becomes false again. */
  #isDone: boolean;

  /** Call this right after the server has started. */
  constructor(state: ServerState) {
    this.#goal = recoveryGoal(state);
    this.#isDone = hasRecovered(state, this.#goal);
  }

  /** False while the state machine could return older data than it did before the restart. */
  get isDone(): boolean {
    return this.#isDone;
  }

  /** Call this after each step, with the event of that step. */
  observe(state: ServerState, event: ServerEvent | Timeout): void {
    if (this.#isDone) return;
    if ('leaderCommit' in event) this.#goal = goalAfterRequest(this.#goal, event);
    this.#isDone = hasRecovered(state, this.#goal);
  }
}
