/**
 * Authorizes a put directly from its bytes, because decoding the command would take longer than the put
 * itself.
 */
import { type ByteString, byteString } from '../byte-string.ts';
import { lengthAt } from '../plain-put.ts';
import type { AuthState } from './auth-state.ts';
import { NAME_START, SINCE_BYTES, WITH_CALLER } from './caller.ts';

/** The offset of the request after the caller prefix, or 0 if there is no prefix. */
export function callerEnd(command: Uint8Array): number {
  if (command[0] !== WITH_CALLER || command.length < NAME_START + SINCE_BYTES) return 0;
  return NAME_START + lengthAt(command, 1) + SINCE_BYTES;
}

/** Whether the command names a caller who may write the key. */
export function mayWrite(auth: AuthState, command: Uint8Array, key: ByteString): boolean {
  const end = callerEnd(command);
  if (end === 0) return false;
  const since = numberAt(command, end - SINCE_BYTES);
  const writer = since > 0 ? auth.writerSince(since) : undefined;
  if (writer !== undefined && isNamed(command, end, writer.name))
    return writer.keys === undefined || writer.keys.has(key);
  const caller = { name: byteString(command, NAME_START, end - SINCE_BYTES), since };
  return auth.checkAccess(caller, 'write', { key, rangeEnd: '' as ByteString }) === undefined;
}

function isNamed(command: Uint8Array, end: number, name: ByteString): boolean {
  if (name.length !== end - NAME_START - SINCE_BYTES) return false;
  for (let at = 0; at < name.length; at += 1)
    if (name.charCodeAt(at) !== command[NAME_START + at]) return false;
  return true;
}

const numberBytes = new Uint8Array(8);
const numberView = new DataView(numberBytes.buffer);

/** Copies into a scratch buffer, because creating a DataView per command would dominate the cost. */
function numberAt(bytes: Uint8Array, start: number): number {
  for (let at = 0; at < 8; at += 1) numberBytes[at] = bytes[start + at] as number;
  return numberView.getFloat64(0, true);
}
