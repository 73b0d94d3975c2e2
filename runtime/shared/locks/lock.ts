import type { LockMode } from '../../../generated/lock-vocabulary.ts';

export type { LockMode };

/** A granted lock, as it is passed to the job. */
export interface Lock {
  readonly name: string;
  readonly mode: LockMode;
  /**
   * The fencing token: an integer greater than the token of every earlier holder of this lock, unless both
   * are shared. Pass it to the protected resource, which should reject a token lower than the highest that it
   * has seen from a conflicting holder. That stops a job that keeps running after it has lost the lock.
   */
  readonly token: number;
  /** Aborted when the lock may have been lost, or when the node is closed. The job should then return. */
  readonly signal: AbortSignal;
  /**
   * True while no conflicting request can hold the lock. It reads the clock on each call, so unlike `signal`
   * it is correct even right after the process was paused or its event loop was blocked.
   */
  readonly isHeld: () => boolean;
}
