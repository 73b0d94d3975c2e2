/**
 * Converts users and roles for etcd. It verifies only bcrypt hashes, and a scrypt hash cannot be converted
 * without the password.
 */
import { readFileSync } from 'node:fs';
import { create, toBinary } from '@bufbuild/protobuf';
import { messageOf } from '../../../base/value-kinds.ts';
import { type AuthContents, ROOT, type User } from '../../../store/auth/auth-state.ts';
import { type ByteString, byteString, bytesOf } from '../../../store/byte-string.ts';
import { PERMISSION_TYPES } from '../../../store/requests.ts';
import { isBcrypt, isScrypt, Passwords } from '../../api/etcd/auth/passwords.ts';
import type { Permission_Type } from '../../api/protocol/rpc_pb.ts';
import { StoredRoleSchema, StoredUserSchema } from '../../api/protocol/storage_pb.ts';
import { CommandLineError } from '../../command-line/command-errors.ts';
import type { Buckets, Entry } from '../bolt/bolt-writer.ts';
import { progressOf } from '../progress.ts';
import { AUTH_ENABLED, AUTH_REVISION, BUCKET, int64Bytes, quoted } from './etcd-schema.ts';

type PasswordsByUser = ReadonlyMap<ByteString, string>;

/** Reads lines of the form `user:password`. Throws CommandLineError, which quotes no password. */
export function readPasswords(path: string): PasswordsByUser {
  const passwords = new Map<ByteString, string>();
  for (const [at, line] of readText(path).split(/\r?\n/).entries()) {
    if (line === '') continue;
    const colon = line.indexOf(':');
    if (colon < 1) throw new CommandLineError(`Cannot use line ${at + 1} of ${path}. Write user:password.`);
    passwords.set(byteString(Buffer.from(line.slice(0, colon))), line.slice(colon + 1));
  }
  return passwords;
}

function readText(path: string): string {
  try {
    return new TextDecoder().decode(readFileSync(path));
  } catch (cause) {
    const text = `Cannot read ${path}: ${messageOf(cause)}. Correct --password-file.`;
    throw new CommandLineError(text, { cause });
  }
}

/** Rejects with CommandLineError if a password is wrong, or if root could not log in to etcd. */
export async function authBuckets(auth: AuthContents, passwords: PasswordsByUser) {
  const users = [...auth.users].sort(([one], [other]) => (one < other ? -1 : 1));
  const lost = users.filter(([name, { password }]) => isScrypt(password) && !passwords.has(name));
  if (auth.isEnabled && lost.some(([name]) => name === ROOT)) throw rootPasswordNeeded();
  const hashes = await rehash(auth, passwords);
  const buckets: Buckets = {
    [BUCKET.auth]: [
      [Buffer.from(AUTH_ENABLED), Uint8Array.of(auth.isEnabled ? 1 : 0)],
      [Buffer.from(AUTH_REVISION), int64Bytes(BigInt(auth.revision))],
    ],
    [BUCKET.users]: users.map(([name, user]) => userEntry(name, user, hashes.get(name) ?? user.password)),
    [BUCKET.roles]: [...auth.roles.keys()].sort().map((name) => roleEntry(name, auth)),
  };
  const warnings = lost.map(
    ([name]) =>
      `The user ${quoted(name)} cannot log in to etcd, which cannot verify its scrypt hash. Add the user to ` +
      '--password-file, or run etcdctl user passwd after the restore.',
  );
  return { buckets, warnings };
}

/** Each password is verified first, so that a typo cannot lock its user out. */
async function rehash({ users }: AuthContents, passwords: PasswordsByUser) {
  const hashes = new Map<ByteString, Uint8Array>();
  const progress = progressOf('Hashing passwords', passwords.size);
  for (const [name, password] of passwords) {
    progress(hashes.size);
    const user = users.get(name);
    if (!(await new Passwords().matches(password, user?.password))) {
      const reason =
        user === undefined ? 'the snapshot has no such user' : 'it is not the one in the snapshot';
      throw new CommandLineError(
        `Cannot use the password of ${quoted(name)}: ${reason}. Correct --password-file.`,
      );
    }
    hashes.set(name, await new Passwords().hash(password, undefined, 'bcrypt'));
  }
  return hashes;
}

function userEntry(name: ByteString, { roles }: User, hash: Uint8Array): Entry {
  const user = create(StoredUserSchema, {
    name: bytesOf(name),
    // In etcd, no password matches a scrypt hash, but a restore into raftchart can use it again.
    password: isBcrypt(hash) || isScrypt(hash) ? hash : new Uint8Array(0),
    roles: [...roles].sort().map(bytesOf),
    options: { noPassword: hash.length === 0 },
  });
  return [user.name, toBinary(StoredUserSchema, user)];
}

function roleEntry(name: ByteString, { roles }: AuthContents): Entry {
  const permissions = (roles.get(name) ?? []).map(({ type, key, rangeEnd }) => ({
    permType: PERMISSION_TYPES.indexOf(type) as Permission_Type,
    key: bytesOf(key),
    rangeEnd: bytesOf(rangeEnd),
  }));
  const role = create(StoredRoleSchema, { name: bytesOf(name), permissions });
  return [role.name, toBinary(StoredRoleSchema, role)];
}

function rootPasswordNeeded(): CommandLineError {
  return new CommandLineError(
    'Cannot export this snapshot: authentication is enabled, and etcd cannot verify the scrypt hash of ' +
      "root's password. Write a line root:PASSWORD into a file, and name it with --password-file.",
  );
}
