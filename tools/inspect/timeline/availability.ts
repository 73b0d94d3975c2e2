/** Whether a server was running, paused or down at each moment. */

import type { ClusterNote } from '../protocol/inspection.ts';
import { ValueHistory } from './value-history.ts';

export type AvailabilityState = 'up' | 'down' | 'paused';

/** The maximum clock skew between two processes on one machine. */
const MAX_CLOCK_DIFFERENCE_MS = 1000;

export class Availability {
  readonly #states = new ValueHistory<AvailabilityState>();
  /**
   * When the server was last paused or stopped. Steps that it took before then may still arrive afterwards.
   */
  #changedMs = 0;
  #lastStep = -1;
  /** True while the server's trace does not arrive. Its state is then only the last known one. */
  readonly isDisconnected = new ValueHistory<boolean>();

  at(number: number): AvailabilityState {
    return this.#states.at(number) ?? 'up';
  }

  /** Records a note about the server. */
  note(kind: ClusterNote['note']['kind'], number: number, timeMs: number): void {
    if (kind === 'down' || kind === 'pause') {
      this.#states.add(number, kind === 'down' ? 'down' : 'paused');
      this.#changedMs = timeMs;
    }
    // A paused server is silent too, but takes no steps that could be missing.
    const isLost = kind === 'disconnected' && this.at(number) !== 'paused';
    if (isLost || kind === 'down') this.isDisconnected.add(number, isLost);
    // After a start, the server's next step normally marks it as up. So the note only has an effect if that
    // step arrived before it.
    const hasStarted = kind === 'up' && this.#lastStep > this.#states.lastChangeAt(number);
    if (hasStarted || kind === 'resume') this.#states.add(number, 'up');
  }

  /**
   * Records a step of the server, with the type of its event. If no note reported the crash before a boot,
   * the server counts as down since its previous step.
   */
  step(number: number, timeMs: number, event: string): void {
    const isStart = event === 'Booted';
    const state = this.at(number);
    if (isStart && state !== 'down' && this.#lastStep >= 0 && this.#lastStep + 1 < number)
      this.#states.add(Math.max(this.#lastStep + 1, this.#states.lastChangeAt(number)), 'down');
    this.#lastStep = number;
    // Steps are missing before a gap, even if no note has said so.
    if (event === 'Gap') this.isDisconnected.add(number - 1, true);
    this.isDisconnected.add(number, false);
    const tolerance = state === 'paused' ? MAX_CLOCK_DIFFERENCE_MS : 0;
    const isLate = state !== 'up' && !isStart && timeMs <= this.#changedMs + tolerance;
    if (!isLate) this.#states.add(number, 'up');
  }

  forgetBefore(number: number): void {
    this.#states.forgetBefore(number);
    this.isDisconnected.forgetBefore(number);
  }
}
