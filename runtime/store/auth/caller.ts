/** The user on whose behalf a command or query runs. It is encoded as a prefix of the request. */
import { type ByteString, byteString, writeByteString } from '../byte-string.ts';

export interface Caller {
  readonly name: ByteString;
  /**
   * The auth revision in the caller's auth token (see `User.since`), or 0 if a client certificate identifies
   * the user.
   */
  readonly since: number;
}

/** A client that has neither a token nor a certificate. */
export const ANONYMOUS: Caller = { name: '' as ByteString, since: -1 };

/** The first byte of a request with a caller. */
export const WITH_CALLER = 19;
/** The offset of the name, after the first byte and the name's length. */
export const NAME_START = 5;
/** The size of `since`, which follows the name. */
export const SINCE_BYTES = 8;
const FIXED_BYTES = NAME_START + SINCE_BYTES;

const prefixes = new WeakMap<Caller, Uint8Array>();

/** The bytes that precede each request of the caller. */
export function callerPrefix(caller: Caller): Uint8Array {
  const known = prefixes.get(caller);
  if (known !== undefined) return known;
  const prefix = withCaller(new Uint8Array(0), caller);
  prefixes.set(caller, prefix);
  return prefix;
}

/** Prefixes a request with its caller. */
export function withCaller(request: Uint8Array, { name, since }: Caller): Uint8Array {
  const start = FIXED_BYTES + name.length;
  const bytes = new Uint8Array(start + request.length);
  const view = new DataView(bytes.buffer);
  bytes[0] = WITH_CALLER;
  view.setUint32(1, name.length, true);
  writeByteString(name, bytes, NAME_START);
  view.setFloat64(NAME_START + name.length, since, true);
  bytes.set(request, start);
  return bytes;
}

export interface RequestWithCaller {
  readonly caller: Caller;
  /** A view, not a copy. */
  readonly request: Uint8Array;
}

/** Undefined if the bytes have no valid caller. */
export function splitCaller(bytes: Uint8Array): RequestWithCaller | undefined {
  if (bytes.length < FIXED_BYTES || bytes[0] !== WITH_CALLER) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const nameEnd = NAME_START + view.getUint32(1, true);
  if (nameEnd + SINCE_BYTES > bytes.length) return undefined;
  const since = view.getFloat64(nameEnd, true);
  if (!Number.isSafeInteger(since)) return undefined;
  return {
    caller: { name: byteString(bytes, NAME_START, nameEnd), since },
    request: bytes.subarray(nameEnd + SINCE_BYTES),
  };
}
