/** Redacts signing keys and password hashes in commands, for traces. */
import { isBytes } from '../../base/value-kinds.ts';
import { decodeCommand, encodeRequest } from '../request-encoding.ts';
import type { AuthChange } from '../requests.ts';
import { AUTH } from './auth-requests.ts';
import { splitCaller } from './caller.ts';

/**
 * Zeroes all binary fields of an auth command, and returns any other payload unchanged. The length is
 * preserved, because flow control counts the bytes of commands, and replaying the trace must give the same
 * results.
 */
export function withoutSecrets(bytes: Uint8Array): Uint8Array {
  const { caller, request = bytes } = splitCaller(bytes) ?? {};
  const command = request[0] === AUTH ? decodeCommand(request) : undefined;
  if (command?.kind !== 'auth') return bytes;
  const fields = Object.entries(command.change).map(([name, value]) => [
    name,
    isBytes(value) ? new Uint8Array(value.length) : value,
  ]);
  return encodeRequest({ kind: 'auth', change: Object.fromEntries(fields) as AuthChange }, caller);
}
