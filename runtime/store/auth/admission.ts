/** Decodes commands and queries, and rejects those that the caller is not authorized to send. */

import { WITH_KEY_ROTATION, WITH_USERS } from '../command-version.ts';
import { decodeCommand, decodeQuery } from '../request-encoding.ts';
import type { KvCommand, KvQuery, KvRequest } from '../requests.ts';
import type { Rejection } from '../results.ts';
import { AUTH } from './auth-requests.ts';
import { splitCaller, WITH_CALLER } from './caller.ts';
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
