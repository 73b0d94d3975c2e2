/** Detects one state machine object that two nodes or groups use, at once or one after the other. */

import { invalidArgument } from '../base/option-checks.ts';
import { sessionsOf } from '../raft/sessions/session-machine.ts';
import type { StateMachine } from '../raft/state-machine.ts';

interface Usage {
  /** The claim of the node that has last changed the state. Null while the state is the initial one. */
  holder: MachineClaim | null;
}

const usages = new WeakMap<StateMachine, Usage>();

/** A node's claim to the state of the application's machine. It begins with a command or a restore. */
export class MachineClaim {
  readonly #usage: Usage;
  /** True once the node has stopped. */
  #hasEnded = false;

  constructor(machine: StateMachine) {
    // A new SessionMachine may wrap a used machine.
    const own = sessionsOf(machine)?.machine ?? machine;
    this.#usage = usages.get(own) ?? { holder: null };
    usages.set(own, this.#usage);
  }

  /** Throws InvalidOptionsError if the machine has the state of another node. */
  check(): void {
    const { holder } = this.#usage;
    if (holder === null || holder === this) return;
    throw invalidArgument(
      'Cannot use this stateMachine: another node or group, or an earlier start, has changed its state, so ' +
        'its results would be wrong. Create a new object for each call of openNode or openGroup.',
    );
  }

  /** Like `check`, before a restore. That replaces all of the state, which harms only a running node. */
  checkRestore(): void {
    const { holder } = this.#usage;
    if (holder !== null && !holder.#hasEnded) this.check();
  }

  /** Records that the state is this node's. */
  take(): void {
    this.#usage.holder = this;
  }

  end(): void {
    this.#hasEnded = true;
  }
}
