/** Checks the values that state machines return, which may be of any type. */

import type { UnusableAnswerError } from '../errors.ts';
import type { StateMachine } from '../state-machine.ts';
import { isBytes } from '../value-kinds.ts';

/** The answer to a command, or the error if the machine did not return bytes. */
export type MachineAnswer = Uint8Array | UnusableAnswerError;

const nothing = new Uint8Array(0);

type Buffers = Pick<StateMachine, 'sharesBuffers'>;

/** For answers that no client waits for: they need not be copied. */
export const unawaited: Buffers = { sharesBuffers: true };

/** Larger answers are not copied: a machine that reuses one buffer for all answers has a small one. */
const MAX_COPIED_BYTES = 1024 * 1024;

/**
 * Null if the value is not an answer. `undefined` and `null` are answers without bytes. The answer is copied
 * unless the machine has `sharesBuffers`: the machine may reuse its buffer before the client reads the
 * answer.
 */
export function answerOf(returned: unknown, { sharesBuffers }: Buffers): Uint8Array | null {
  if (isBytes(returned))
    return sharesBuffers === true || returned.length > MAX_COPIED_BYTES ? returned : new Uint8Array(returned);
  if (returned === undefined || returned === null) return nothing;
  ignoreRejection(returned);
  return null;
}

/** An async function returns a promise. Without a handler, its rejection would end the process. */
export function ignoreRejection(returned: unknown, onRejected: (cause: unknown) => void = () => {}): void {
  if (typeof returned === 'object' && returned !== null) Promise.resolve(returned).catch(onRejected);
}
