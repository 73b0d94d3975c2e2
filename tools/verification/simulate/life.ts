/** One incarnation of a server, from a start to a crash. After the crash, its effects are ignored. */

import type { Task, TaskOwner } from './simulated-time.ts';

export class Life implements TaskOwner {
  /** Unique per server, so that packets addressed to an earlier incarnation can be recognized. */
  readonly number: number;
  isAlive = true;
  hasFailedSync = false;
  /** The number of effects until the planned crash; infinite without one. */
  effectsLeft = Number.POSITIVE_INFINITY;
  /** The state machine keeps the process busy until this tick. */
  busyUntilTick = 0;
  readonly #server: TaskOwner;
  readonly #die: () => void;

  constructor(number: number, server: TaskOwner, die: () => void) {
    this.number = number;
    this.#server = server;
    this.#die = die;
  }

  mayRun(task: Task): boolean {
    return this.isAlive && this.#server.mayRun(task);
  }

  /**
   * Called before each effect, so that a crash can happen between any two effects. Returns false if the
   * server has crashed. The node's calls still run until they return, but their effects must then be dropped.
   */
  survives(): boolean {
    if (!this.isAlive) return false;
    if (this.effectsLeft > 0) {
      this.effectsLeft -= 1;
      return true;
    }
    this.#die();
    return false;
  }
}
