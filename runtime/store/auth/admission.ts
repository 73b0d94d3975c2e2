/** Decodes commands and queries, and refuses those that their caller may not send. */
import type { Refusal } from '../answers.ts';
import { WITH_KEY_ROTATION, WITH_USERS } from '../command-version.ts';
import { decodeCommand, decodeQuery } from '../request-encoding.ts';
import type { KvCommand, KvQuery, KvRequest } from '../requests.ts';
import { AUTH } from './auth-requests.ts';
import { splitCaller, WITH_CALLER } from './caller.ts';
import { type Guarded, refusalForCaller, refusalWithoutCaller } from './request-rights.ts';

/** The request without its caller, as a view. */
export function withoutCaller(bytes: Uint8Array): Uint8Array {
  return splitCaller(bytes)?.request ?? bytes;
}

/** True for a command that changes users and roles, or that was sent while authentication was enabled. */
export function concernsUsers(command: Uint8Array): boolean {
  return command[0] === AUTH || command[0] === WITH_CALLER;
}

/** The command, or the reason for refusing it. Commands of a later `version` of the machine are malformed. */
export function admittedCommand(guarded: Guarded, bytes: Uint8Array, version: number): KvCommand | Refusal {
  if (version < WITH_USERS && !guarded.auth.isUsed && concernsUsers(bytes)) return 'malformed';
  return admitted(guarded, bytes, version < WITH_KEY_ROTATION ? decodeWithoutRotation : decodeCommand);
}

function decodeWithoutRotation(bytes: Uint8Array): KvCommand | undefined {
  const command = decodeCommand(bytes);
  return command?.kind === 'auth' && command.change.action === 'replaceSecret' ? undefined : command;
}

/** The query, or the reason for refusing it. */
export function admittedQuery(guarded: Guarded, bytes: Uint8Array): KvQuery | Refusal {
  return admitted(guarded, bytes, decodeQuery);
}

function admitted<Request extends KvRequest>(
  guarded: Guarded,
  bytes: Uint8Array,
  decode: (bytes: Uint8Array) => Request | undefined,
): Request | Refusal {
  const called = splitCaller(bytes);
  const request = decode(called?.request ?? bytes);
  if (request === undefined) return 'malformed';
  const refusal =
    called === undefined
      ? refusalWithoutCaller(guarded.auth, request)
      : refusalForCaller(guarded, called.caller, request);
  return refusal ?? request;
}
