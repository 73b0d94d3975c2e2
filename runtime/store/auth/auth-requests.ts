/** The encoding of the command that changes users and roles. */

import type { ByteReader } from '../byte-reader.ts';
import type { ByteWriter } from '../byte-writer.ts';
import { type AuthChange, type AuthRequest, type KeyRange, PERMISSION_TYPES } from '../requests.ts';

export const AUTH = 18;

/** The indexes are stored in the log and in snapshots, so only append to this list. */
const ACTIONS = [
  'enable',
  'disable',
  'addUser',
  'changePassword',
  'deleteUser',
  'grantRole',
  'revokeRole',
  'addRole',
  'deleteRole',
  'grantPermission',
  'revokePermission',
  'replaceSecret',
] as const satisfies readonly AuthChange['action'][];

export function writeAuthRequest(writer: ByteWriter, { change }: AuthRequest): void {
  writer.byte(AUTH);
  writer.byte(ACTIONS.indexOf(change.action));
  switch (change.action) {
    case 'enable':
      return writer.value(change.secret);
    case 'replaceSecret':
      writer.value(change.previous);
      return writer.value(change.secret);
    case 'disable':
      return;
    case 'addUser':
    case 'changePassword':
      writer.key(change.user);
      return writer.value(change.password);
    case 'deleteUser':
      return writer.key(change.user);
    case 'grantRole':
    case 'revokeRole':
      writer.key(change.user);
      return writer.key(change.role);
    case 'addRole':
    case 'deleteRole':
      return writer.key(change.role);
    case 'grantPermission':
      writer.key(change.role);
      writer.byte(PERMISSION_TYPES.indexOf(change.permission.type));
      return writeRange(writer, change.permission);
    case 'revokePermission':
      writer.key(change.role);
      return writeRange(writer, change.range);
  }
}

/** Undefined if the bytes are not valid. */
export function readAuthRequest(reader: ByteReader): AuthRequest | undefined {
  const action = ACTIONS[reader.byte()];
  const change = action === undefined ? undefined : readChange(reader, action);
  return change === undefined ? undefined : { kind: 'auth', change };
}

function readChange(reader: ByteReader, action: AuthChange['action']): AuthChange | undefined {
  switch (action) {
    case 'enable':
      return { action, secret: reader.value().slice() };
    case 'replaceSecret':
      return { action, previous: reader.value().slice(), secret: reader.value().slice() };
    case 'disable':
      return { action };
    case 'addUser':
    case 'changePassword':
      return { action, user: reader.key(), password: reader.value().slice() };
    case 'deleteUser':
      return { action, user: reader.key() };
    case 'grantRole':
    case 'revokeRole':
      return { action, user: reader.key(), role: reader.key() };
    case 'addRole':
    case 'deleteRole':
      return { action, role: reader.key() };
    case 'grantPermission':
      return readGrant(reader);
    case 'revokePermission':
      return { action, role: reader.key(), range: readRange(reader) };
  }
}

function readGrant(reader: ByteReader): AuthChange | undefined {
  const role = reader.key();
  const type = PERMISSION_TYPES[reader.byte()];
  if (type === undefined) return undefined;
  return { action: 'grantPermission', role, permission: { type, ...readRange(reader) } };
}

function writeRange(writer: ByteWriter, { key, rangeEnd }: KeyRange): void {
  writer.key(key);
  writer.key(rangeEnd);
}

const readRange = (reader: ByteReader): KeyRange => ({ key: reader.key(), rangeEnd: reader.key() });
