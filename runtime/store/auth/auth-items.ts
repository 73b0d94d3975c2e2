/** The snapshot items for users and roles. The format is in `../README.md`. */
import { defined } from '../../base/assert.ts';
import { type ByteString, EMPTY_KEY } from '../byte-string.ts';
import type { ContentReader, Waiting } from '../content-reader.ts';
import { PERMISSION_TYPES, type Permission } from '../requests.ts';
import type { SectionWriter } from '../section-writer.ts';
import { ITEM } from '../snapshot-format.ts';
import { type AuthContents, AuthState, ROOT, type User } from './auth-state.ts';

/** Yields whenever a section is full. */
export function* writeAuth(sections: SectionWriter, contents: AuthContents): Generator<void, void> {
  sections.byte(ITEM.auth);
  sections.integer(contents.revision);
  sections.byte(contents.isEnabled ? 1 : 0);
  sections.value(contents.secret);
  for (const name of [...contents.roles.keys()].sort()) {
    const permissions = defined(contents.roles.get(name));
    sections.byte(ITEM.role);
    sections.key(name);
    sections.count(permissions.length);
    for (const { type, key, rangeEnd } of permissions) {
      sections.byte(PERMISSION_TYPES.indexOf(type));
      sections.key(key);
      sections.key(rangeEnd);
    }
    while (sections.isFull) yield;
  }
  for (const name of [...contents.users.keys()].sort()) {
    const { password, since, roles } = defined(contents.users.get(name));
    sections.byte(ITEM.user);
    sections.key(name);
    sections.value(password);
    sections.integer(since);
    sections.count(roles.size);
    for (const role of [...roles].sort()) sections.key(role);
    while (sections.isFull) yield;
  }
}

/** What the item parsers need from the snapshot reader. */
export interface ItemReader {
  readonly input: ContentReader;
  /** Waits for the next item, and returns its kind. */
  readonly next: () => Waiting<number>;
  /** Throws DamagedSnapshotError if the condition does not hold. */
  readonly must: (holds: boolean, expected: string, actual: string | number) => void;
}

/**
 * Reads the auth items, if any. `firstItem` is the kind byte that was just read. Also returns the kind of the
 * next item.
 */
export function* readAuth(reader: ItemReader, firstItem: number): Waiting<[AuthState, number]> {
  if (firstItem !== ITEM.auth) return [new AuthState(), firstItem];
  const { input, must } = reader;
  yield* input.wait(9);
  const revision = input.double();
  must(Number.isSafeInteger(revision) && revision > 1, 'an auth revision of at least 2', revision);
  const enabled = input.byte();
  must(enabled <= 1, '0 or 1 for authentication', enabled);
  const secret = yield* readValue(input);
  const [roles, afterRoles] = yield* readRoles(reader);
  const [users, next] = yield* readUsers(reader, afterRoles, { revision, roles });
  const contents = { isEnabled: enabled === 1, revision, secret, roles, users };
  return [new AuthState(contents), next];
}

type Roles = AuthContents['roles'];

function* readRoles({ input, next, must }: ItemReader): Waiting<[Roles, number]> {
  const roles = new Map<ByteString, Permission[]>();
  let item = yield* next();
  for (let last = EMPTY_KEY; item === ITEM.role; item = yield* next()) {
    const name = yield* input.key();
    must(name > last, 'a role that sorts after the previous one', 'another');
    last = name;
    const permissions: Permission[] = [];
    yield* input.wait(4);
    for (let left = input.count(); left > 0; left--) {
      yield* input.wait(1);
      const kind = input.byte();
      const type = PERMISSION_TYPES[kind];
      must(type !== undefined, 'a permission to read or write', `one of kind ${kind}`);
      const [key, rangeEnd] = [yield* input.key(), yield* input.key()];
      permissions.push({ type: type ?? 'read', key, rangeEnd });
    }
    roles.set(name, permissions);
  }
  return [roles, item];
}

function* readUsers(
  { input, next, must }: ItemReader,
  firstItem: number,
  { revision, roles }: Pick<AuthContents, 'revision' | 'roles'>,
): Waiting<[Map<ByteString, User>, number]> {
  const users = new Map<ByteString, User>();
  let item = firstItem;
  for (let last = EMPTY_KEY; item === ITEM.user; item = yield* next()) {
    const name = yield* input.key();
    must(name > last, 'a user that sorts after the previous one', 'another');
    last = name;
    const password = yield* readValue(input);
    yield* input.wait(12);
    const since = input.double();
    const isKnown = Number.isSafeInteger(since) && since > 1 && since <= revision;
    must(isKnown, `an auth revision from 2 to ${revision}`, since);
    const granted = new Set<ByteString>();
    for (let left = input.count(); left > 0; left--) {
      const role = yield* input.key();
      must(role === ROOT || roles.has(role), 'a role that exists', 'another');
      granted.add(role);
    }
    users.set(name, { password, since, roles: granted });
  }
  return [users, item];
}

function* readValue(input: ContentReader): Waiting<Uint8Array> {
  yield* input.wait(4);
  return (yield* input.gather(input.count())).slice();
}
