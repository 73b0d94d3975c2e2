/** Validates the values that a state machine returns, which may be of any type. */

import type { UnusableAnswerError } from '../../base/errors.ts';
import { isBytes } from '../../base/value-kinds.ts';
import type { StateMachine } from '../state-machine.ts';

/** The result of a command, or an error if the state machine did not return bytes. */
export type MachineResult = Uint8Array | UnusableAnswerError;

const nothing = new Uint8Array(0);

type Buffers = Pick<StateMachine, 'sharesBuffers'>;

/** Skips the copy of a result for which no client is waiting. */
export const unawaited: Buffers = { sharesBuffers: true };

/**
 * Larger results are not copied. Copying guards against a reused result buffer, and such buffers are assumed
 * to be small.
 */
const MAX_COPIED_BYTES = 1024 * 1024;

/**
 * Converts a return value to a result, or to null if it is invalid. `undefined` and `null` are empty results.
 * Unless the state machine sets `sharesBuffers`, the bytes are copied, because it may reuse its buffer before
 * the client reads them.
 */
export function toResult(returned: unknown, { sharesBuffers }: Buffers): Uint8Array | null {
  if (isBytes(returned))
    return sharesBuffers === true || returned.length > MAX_COPIED_BYTES ? returned : new Uint8Array(returned);
  if (returned === undefined || returned === null) return nothing;
  ignoreRejection(returned);
  return null;
}

/**
 * Handles the rejection if `returned` is a promise, because an unhandled rejection would crash the process.
 */
export function ignoreRejection(returned: unknown, onRejected: (cause: unknown) => void = () => {}): void {
  if (typeof returned === 'object' && returned !== null) Promise.resolve(returned).catch(onRejected);
}
