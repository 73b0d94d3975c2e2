/** Decodes commands and queries, and rejects those that the caller is not authorized to send. */

import { type ByteString, byteString, EMPTY_KEY, isByteString } from '../byte-string.ts';
import { WITH_KEY_ROTATION, WITH_USERS } from '../command-version.ts';
import { lengthAt } from '../plain-put.ts';
import { decodeCommand, decodeQuery } from '../request-encoding.ts';
import type { KvCommand, KvQuery, KvRequest } from '../requests.ts';
import type { Rejection } from '../results.ts';
import { AUTH } from './auth-requests.ts';
import type { AuthState } from './auth-state.ts';
import { NAME_START, SINCE_BYTES, splitCaller, WITH_CALLER } from './caller.ts';
import { type AuthContext, authorize, authorizeAnonymous } from './request-permissions.ts';

/** Strips the caller prefix from a request. Returns a view. */
export function withoutCaller(bytes: Uint8Array): Uint8Array {
  return splitCaller(bytes)?.request ?? bytes;
}

/** True for a command that changes users or roles, or that was sent while authentication was enabled. */
export function involvesAuth(command: Uint8Array): boolean {
  return command[0] === AUTH || command[0] === WITH_CALLER;
}

/**
 * Returns the command, or the reason to reject it. A command that needs a later machine version than
 * `version` is rejected as malformed, just as an older binary rejects it. Otherwise the replicas would
 * diverge during a rolling upgrade.
 */
export function admittedCommand(
  context: AuthContext,
  bytes: Uint8Array,
  version: number,
): KvCommand | Rejection {
  if (version < WITH_USERS && !context.auth.isUsed && involvesAuth(bytes)) return 'malformed';
  return admitted(context, bytes, version < WITH_KEY_ROTATION ? decodeWithoutRotation : decodeCommand);
}

function decodeWithoutRotation(bytes: Uint8Array): KvCommand | undefined {
  const command = decodeCommand(bytes);
  return command?.kind === 'auth' && command.change.action === 'replaceSecret' ? undefined : command;
}

/** Returns the query, or the reason to reject it. */
export function admittedQuery(context: AuthContext, bytes: Uint8Array): KvQuery | Rejection {
  return admitted(context, bytes, decodeQuery);
}

function admitted<Request extends KvRequest>(
  context: AuthContext,
  bytes: Uint8Array,
  decode: (bytes: Uint8Array) => Request | undefined,
): Request | Rejection {
  const called = splitCaller(bytes);
  const request = decode(called?.request ?? bytes);
  if (request === undefined || request.kind === 'call') return 'malformed';
  const rejection =
    called === undefined
      ? authorizeAnonymous(context.auth, request)
      : authorize(context, called.caller, request);
  return rejection ?? request;
}

// Authorizes a put directly from its bytes, because decoding the command would take longer than the put
// itself.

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
  if (writer !== undefined && isByteString(command, NAME_START, end - SINCE_BYTES, writer.name))
    return writer.keys === undefined || writer.keys.has(key);
  const caller = { name: byteString(command, NAME_START, end - SINCE_BYTES), since };
  return auth.checkAccess(caller, 'write', { key, rangeEnd: EMPTY_KEY }) === undefined;
}

const numberBytes = new Uint8Array(8);
const numberView = new DataView(numberBytes.buffer);

/** Copies into a scratch buffer, because creating a DataView per command would dominate the cost. */
function numberAt(bytes: Uint8Array, start: number): number {
  for (let at = 0; at < 8; at += 1) numberBytes[at] = bytes[start + at] as number;
  return numberView.getFloat64(0, true);
}
