/**
 * A command of the shared store gets two headers on its way to the log. Free bytes before a large one save a
 * copy for each. Each of those bytes is given out once, so no array changes after it was filled.
 */

/** The envelope of a session's call, and the mark of the store. */
const HEADROOM_BYTES = 25 + 17;

/** The arrays before which their buffer is still unused. */
const unclaimed = new WeakSet<Uint8Array>();

/** Copies the bytes into a new buffer, behind its headroom. */
export function withHeadroom(bytes: Uint8Array): Uint8Array {
  const copy = new Uint8Array(HEADROOM_BYTES + bytes.length).subarray(HEADROOM_BYTES);
  copy.set(bytes);
  unclaimed.add(copy);
  return copy;
}

/**
 * Returns a view of `headerBytes` zeros and the payload. Returns undefined if the payload has no headroom, or
 * if an earlier call has taken it: that header may be in the log by now, so a retry needs a copy.
 */
export function claimHeadroom(headerBytes: number, payload: Uint8Array): Uint8Array | undefined {
  if (!unclaimed.delete(payload) || payload.byteOffset < headerBytes) return undefined;
  const whole = new Uint8Array(payload.buffer, payload.byteOffset - headerBytes);
  if (whole.byteOffset > 0) unclaimed.add(whole);
  return whole;
}
