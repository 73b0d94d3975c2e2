/**
 * Type checks that work across realms. Jest runs code in a node:vm context, where errors and buffers from
 * Node's own modules are not instances of the global `Error` and `Uint8Array`.
 */

export { isBytes } from '../../generated/messages/is-bytes.ts';

/** The type of a value in one word: 'String', 'Null', 'Uint16Array'. */
export function kindOf(value: unknown): string {
  try {
    return Object.prototype.toString.call(value).slice('[object '.length, -1);
  } catch {
    // A revoked proxy, or a getter of Symbol.toStringTag that throws.
    return 'Object';
  }
}

export function isError(value: unknown): value is Error {
  // Only instanceof finds errors that have their own Symbol.toStringTag, or were made with Object.create.
  return value instanceof Error || ['Error', 'DOMException'].includes(kindOf(value));
}

export const isMap = (value: unknown): value is Map<unknown, unknown> => kindOf(value) === 'Map';

export const isSet = (value: unknown): value is Set<unknown> => kindOf(value) === 'Set';

/**
 * libuv has no name for EDQUOT, so Node calls it 'UNKNOWN' or 'Unknown system error -122', depending on the
 * function. Its number is 122 on Linux, and 69 on macOS and the BSDs.
 */
const isOverQuota = (error: Error) => 'errno' in error && (error.errno === -122 || error.errno === -69);

export function messageOf(thrown: unknown): string {
  if (!isError(thrown)) return String(thrown);
  const { message } = thrown;
  return isOverQuota(thrown) ? message.replace(/^unknown[^,]*/i, 'EDQUOT: disk quota exceeded') : message;
}

/** The code of a system error, such as 'ENOENT'. Empty if there is none. */
export function codeOf(thrown: unknown): string {
  if (!isError(thrown) || !('code' in thrown)) return '';
  return isOverQuota(thrown) ? 'EDQUOT' : String(thrown.code);
}
