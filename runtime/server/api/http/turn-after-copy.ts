import { setImmediate as turn } from 'node:timers/promises';

/** Copying more than this can take a millisecond, and the caller is about to copy the bytes again. */
const LARGE_BYTES = 256 * 1024;

/** Yields to the event loop if a copy of `byteLength` bytes was large enough to block it. */
export async function turnAfterCopy(byteLength: number): Promise<void> {
  if (byteLength > LARGE_BYTES) await turn();
}
