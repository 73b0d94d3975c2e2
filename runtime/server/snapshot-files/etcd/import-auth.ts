/** Reads the users and roles in the database of etcd. */

import { AuthState, isValidRange, ROOT, type User } from '../../../store/auth/auth-state.ts';
import { type ByteString, byteString } from '../../../store/byte-string.ts';
import { PERMISSION_TYPES, type Permission } from '../../../store/requests.ts';
import { isBcrypt, isScrypt, LOCKED } from '../../api/etcd/auth/passwords.ts';
import { StoredRoleSchema, StoredUserSchema } from '../../api/protocol/storage_pb.ts';
import { CommandLineError } from '../../command-line/command-errors.ts';
import type { BoltEntry, BoltReader } from '../bolt/bolt-reader.ts';
import { DamagedFileError } from '../file-reader.ts';
import { AUTH_ENABLED, AUTH_REVISION, BUCKET, decodeRecord, quoted } from './etcd-schema.ts';

const EMPTY = new Uint8Array(0);
/** The store's auth revision is 1 until the first user or role is added. */
const FIRST_CHANGE = 2;
/** Leaves room for more changes below 2^53 than any cluster will make. */
const MAX_REVISION = 2 ** 52;

/** Throws DamagedFileError, or CommandLineError if root could not log in afterwards. */
export function readAuth(database: BoltReader): { auth: AuthState; warnings: string[] } {
  const { isEnabled, storedRevision } = readSettings(database);
  const { roles, warnings } = readRoles(database);
  const users = new Map<ByteString, User>();
  for (const entry of database.entries(BUCKET.users)) {
    const stored = decodeRecord(StoredUserSchema, entry);
    const name = nameOf(entry, stored.name);
    // A file that raftchart has exported may have its own hashes.
    const isUsable = isBcrypt(stored.password) || isScrypt(stored.password);
    if (!isUsable && stored.password.length > 0) {
      if (isEnabled && name === ROOT) throw unusableRootPassword();
      warnings.push(
        `The user ${quoted(name)} needs a new password: its hash is not bcrypt with a cost of 4 to 14.`,
      );
    }
    // A role that does not exist grants nothing in etcd either.
    const granted = stored.roles
      .map((role) => byteString(role))
      .filter((role) => role === ROOT || roles.has(role));
    const password = isUsable ? Uint8Array.from(stored.password) : LOCKED;
    users.set(name, {
      password: stored.options?.noPassword === true ? EMPTY : password,
      // Auth tokens identify their user by this number, so it must be unique.
      since: FIRST_CHANGE + users.size,
      roles: new Set(granted),
    });
  }
  if (isEnabled && users.get(ROOT)?.roles.has(ROOT) !== true)
    throw new DamagedFileError('authentication is enabled, but there is no user root with the role root');
  if (users.size + roles.size === 0) return { auth: new AuthState(), warnings };
  const revision = Math.max(storedRevision, 1 + users.size + roles.size);
  return { auth: new AuthState({ isEnabled, revision, secret: EMPTY, users, roles }), warnings };
}

function readSettings(database: BoltReader) {
  const settings = { isEnabled: false, storedRevision: 0 };
  for (const { key, value, position } of database.entries(BUCKET.auth)) {
    const name = key.toString('latin1');
    // Anything else is refused: a damaged switch must not turn authentication off.
    if (name === AUTH_ENABLED && value.length === 1 && value.readUInt8() <= 1)
      settings.isEnabled = value[0] === 1;
    else if (name === AUTH_REVISION && value.length === 8 && value.readBigUInt64BE() <= MAX_REVISION)
      settings.storedRevision = Number(value.readBigUInt64BE());
    else throw new DamagedFileError(`the authentication setting at byte ${position} is invalid`);
  }
  return settings;
}

/**
 * etcd before 3.4.25 and 3.5.8 stores permissions with an empty key or an inverted range. They grant nothing
 * there, and would grant keys here.
 */
function readRoles(database: BoltReader) {
  const warnings: string[] = [];
  const roles = new Map<ByteString, readonly Permission[]>();
  for (const entry of database.entries(BUCKET.roles)) {
    const { name, permissions } = decodeRecord(StoredRoleSchema, entry);
    const converted = permissions.map(({ permType, key, rangeEnd }): Permission => {
      const type = PERMISSION_TYPES[permType];
      if (type !== undefined) return { type, key: byteString(key), rangeEnd: byteString(rangeEnd) };
      throw new DamagedFileError(`the role at byte ${entry.position} has a permission of type ${permType}`);
    });
    roles.set(nameOf(entry, name), converted.filter(isValidRange));
    for (const { type, key, rangeEnd } of converted.filter((each) => !isValidRange(each)))
      warnings.push(
        `The role ${quoted(byteString(name))} loses its ${type} permission from ${quoted(key)} to ` +
          `${quoted(rangeEnd)}, which grants nothing in etcd. Grant it again with a valid range if it is needed.`,
      );
  }
  return { roles, warnings };
}

/** A user or role is stored under its name. */
function nameOf({ key, position }: BoltEntry, name: Uint8Array): ByteString {
  if (name.length > 0 && key.equals(name)) return byteString(name);
  throw new DamagedFileError(`the user or role at byte ${position} is stored under another name`);
}

function unusableRootPassword(): CommandLineError {
  return new CommandLineError(
    'Cannot use this snapshot of etcd: root could not log in, because its password hash is not bcrypt with ' +
      'a cost of 4 to 14. Run etcd with --bcrypt-cost 10, set the password again, and save a new snapshot.',
  );
}
