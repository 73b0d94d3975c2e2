/**
 * Aborts infinite loops in edited sources. The limit counts iterations rather than seconds, so that the
 * verdict is the same on every machine.
 */

export class LoopLimitExceeded extends Error {
  override readonly name = 'LoopLimitExceeded';
}

/** The loops of the unchanged specification take far fewer than a thousand iterations per step. */
const MAX_ROUNDS_PER_STEP = 100_000;

let rounds = 0;

/** Called at the start of each step. */
export function resetRounds(): void {
  rounds = 0;
}

/** Called in every iteration of every loop of the rules and of the generated code. */
export function countRound(): void {
  rounds += 1;
  if (rounds > MAX_ROUNDS_PER_STEP)
    throw new LoopLimitExceeded(`The loops of one step took more than ${MAX_ROUNDS_PER_STEP} rounds.`);
}
