/** Forwards all effects, and records them in order. */

import type { StepEffects } from '../../../generated/server/role.ts';
import type { TracedEffect } from './traced-values.ts';

/** Every effect of the core. A missing one is a compile error. */
const effectNames: Readonly<Record<keyof StepEffects, true>> = {
  saveTermAndVote: true,
  saveEntries: true,
  saveLogStart: true,
  takeSnapshot: true,
  savePiece: true,
  saveSnapshot: true,
  restore: true,
  sendPiece: true,
  useConfiguration: true,
  send: true,
  sendAhead: true,
  apply: true,
  answer: true,
  halt: true,
  startTimer: true,
  cancelTimer: true,
  took: true,
};

export class EffectRecorder {
  /** The effects of the current step. */
  orders: TracedEffect[] = [];
  /** Receives the effects. */
  target: StepEffects;
  /** The recording wrapper, to be passed to the core. */
  readonly effects: StepEffects;

  constructor(target: StepEffects) {
    this.target = target;
    const recorded = Object.keys(effectNames).map((type) => {
      const name = type as keyof StepEffects;
      const record = (...given: never[]) => {
        this.orders.push({ type, given });
        (this.target[name] as (...given: never[]) => void)(...given);
      };
      return [name, record] as const;
    });
    this.effects = Object.fromEntries(recorded) as unknown as StepEffects;
  }
}
