/** The users and roles of a cluster. Changes follow etcd's rules. */

import { defined } from '../../base/assert.ts';
import { type ByteString, byteString } from '../byte-string.ts';
import type { AuthChange, KeyRange, Permission } from '../requests.ts';
import type { Rejection } from '../results.ts';
import type { Caller } from './caller.ts';
import { KeyIntervals } from './key-intervals.ts';

export interface User {
  /** The password hash. Empty if the user has no password. */
  readonly password: Uint8Array;
  /**
   * The auth revision at which the password was set or the secret was last replaced. Earlier auth tokens are
   * invalid.
   */
  readonly since: number;
  readonly roles: ReadonlySet<ByteString>;
}

export type Access = 'read' | 'write';

/** The auth state that a snapshot contains. */
export interface AuthContents {
  readonly isEnabled: boolean;
  /** Starts at 1, and increases with each change to users and roles. */
  readonly revision: number;
  /**
   * Signs auth tokens. Empty until authentication is first enabled, and between restoring a backup and the
   * first authentication.
   */
  readonly secret: Uint8Array;
  readonly users: ReadonlyMap<ByteString, User>;
  readonly roles: ReadonlyMap<ByteString, readonly Permission[]>;
}

/**
 * The users and roles that this server has applied. The checks return undefined if the caller is authorized.
 */
export interface ReadableAuth extends AuthContents {
  /** Requires any authenticated user. */
  checkUser(caller: Caller): Rejection | undefined;
  /** Requires the `root` role. */
  checkRoot(caller: Caller): Rejection | undefined;
  checkAccess(caller: Caller, access: Access, range: KeyRange): Rejection | undefined;
}

interface Writer {
  readonly name: ByteString;
  /** Undefined means all keys. */
  readonly keys: KeyIntervals | undefined;
}

/** The role that has all permissions. Enabling authentication requires a user of the same name. */
export const ROOT = 'root' as ByteString;

const INITIAL_CONTENTS: AuthContents = {
  isEnabled: false,
  revision: 1,
  secret: new Uint8Array(0),
  users: new Map(),
  roles: new Map(),
};

export class AuthState implements ReadableAuth {
  #isEnabled: boolean;
  #revision: number;
  #secret: Uint8Array;
  readonly #users: Map<ByteString, User>;
  readonly #roles: Map<ByteString, readonly Permission[]>;
  /** A cache of each user's permitted key ranges, cleared on every change. */
  readonly #intervals = {
    read: new Map<ByteString, KeyIntervals>(),
    write: new Map<ByteString, KeyIntervals>(),
  };
  /** A cache of write permissions for the fast path of puts, keyed by the user's `since`. */
  readonly #writers = new Map<number, Writer>();

  constructor(contents = INITIAL_CONTENTS) {
    this.#isEnabled = contents.isEnabled;
    this.#revision = contents.revision;
    this.#secret = contents.secret;
    this.#users = new Map(contents.users);
    this.#roles = new Map(contents.roles);
  }

  get isEnabled(): boolean {
    return this.#isEnabled;
  }

  get revision(): number {
    return this.#revision;
  }

  get secret(): Uint8Array {
    return this.#secret;
  }

  get users(): ReadonlyMap<ByteString, User> {
    return this.#users;
  }

  get roles(): ReadonlyMap<ByteString, readonly Permission[]> {
    return this.#roles;
  }

  /** False if no user or role was ever created. Snapshots then omit the auth items. */
  get isUsed(): boolean {
    return this.#revision > 1;
  }

  /** Returns a copy of the current contents, unaffected by later changes. */
  contents(): AuthContents {
    const { isEnabled, revision, secret } = this;
    return { isEnabled, revision, secret, users: new Map(this.#users), roles: new Map(this.#roles) };
  }

  /** A copy with another secret. */
  withSecret(secret: Uint8Array): AuthState {
    return new AuthState({ ...this.contents(), secret });
  }

  checkUser({ name, since }: Caller): Rejection | undefined {
    if (!this.#isEnabled) return undefined;
    if (since < 0) return 'userEmpty';
    const user = this.#users.get(name);
    if (since === 0) return user === undefined ? 'permissionDenied' : undefined;
    return user?.since === since ? undefined : 'invalidToken';
  }

  checkRoot(caller: Caller): Rejection | undefined {
    const rejection = this.checkUser(caller);
    if (rejection !== undefined || !this.#isEnabled || this.#isRoot(caller)) return rejection;
    return 'permissionDenied';
  }

  checkAccess(caller: Caller, access: Access, range: KeyRange): Rejection | undefined {
    const rejection = this.checkUser(caller);
    if (rejection !== undefined || !this.#isEnabled || this.#isRoot(caller)) return rejection;
    return this.#intervalsOf(caller.name, access).contains(range) ? undefined : 'permissionDenied';
  }

  /** Looks up a user by `since`, which is unique among users. */
  writerSince(since: number): Writer | undefined {
    const known = this.#writers.get(since);
    if (known !== undefined) return known;
    const name = [...this.#users.keys()].find((each) => this.#users.get(each)?.since === since);
    if (name === undefined) return undefined;
    const writer = { name, keys: this.keysFor({ name, since }, 'write') };
    this.#writers.set(since, writer);
    return writer;
  }

  /** The keys that an existing user may read or write. Undefined if the user has access to all keys. */
  keysFor(caller: Caller, access: Access): KeyIntervals | undefined {
    return !this.#isEnabled || this.#isRoot(caller) ? undefined : this.#intervalsOf(caller.name, access);
  }

  /** Applies a change, or returns the reason to reject it. */
  change(change: AuthChange): Rejection | undefined {
    const before = this.#revision;
    const rejection = this.#apply(change);
    if (this.#revision !== before)
      for (const known of [this.#writers, ...Object.values(this.#intervals)]) known.clear();
    return rejection;
  }

  #apply(change: AuthChange): Rejection | undefined {
    switch (change.action) {
      case 'enable':
        return this.#enable(change.secret);
      case 'replaceSecret':
        return this.#replaceSecret(change.previous, change.secret);
      case 'disable':
        if (!this.#isEnabled) return undefined;
        this.#isEnabled = false;
        return this.#bumpRevision();
      case 'addRole':
        if (change.role === '') return 'roleNameEmpty';
        if (this.#roles.has(change.role)) return 'roleExists';
        this.#roles.set(change.role, []);
        return this.#bumpRevision();
      case 'deleteRole':
        return this.#deleteRole(change.role);
      case 'grantPermission':
        return this.#grantPermission(change.role, change.permission);
      case 'revokePermission':
        return this.#revokePermission(change.role, change.range);
      default:
        return this.#changeUser(change);
    }
  }

  #enable(secret: Uint8Array): Rejection | undefined {
    if (this.#isEnabled) return undefined;
    const root = this.#users.get(ROOT);
    if (root === undefined) return 'rootUserMissing';
    if (!root.roles.has(ROOT)) return 'rootRoleMissing';
    this.#isEnabled = true;
    if (this.#secret.length === 0) this.#secret = secret;
    return undefined;
  }

  #replaceSecret(previous: Uint8Array, secret: Uint8Array): undefined {
    // Do nothing if no user or role ever existed: snapshots then omit the secret, so a restored replica would
    // diverge.
    if (!this.isUsed || byteString(previous) !== byteString(this.#secret)) return;
    this.#secret = secret;
    if (previous.length === 0) return;
    // Give every user a new `since`. That also invalidates callers whose tokens were already verified: open
    // streams, and commands in flight from a lagging follower. Visit the users in sorted order, because the
    // order of the map differs after a restore, and the replicas would then assign different values.
    for (const name of [...this.#users.keys()].sort()) {
      this.#bumpRevision();
      this.#users.set(name, { ...defined(this.#users.get(name)), since: this.#revision });
    }
  }

  #changeUser(change: Extract<AuthChange, { readonly user: ByteString }>): Rejection | undefined {
    const name = change.user;
    const user = this.#users.get(name);
    if (change.action === 'addUser') {
      if (name === '') return 'userEmpty';
      if (user !== undefined) return 'userExists';
      this.#users.set(name, { password: change.password, since: this.#revision + 1, roles: new Set() });
      return this.#bumpRevision();
    }
    if (change.action === 'deleteUser' && this.#isEnabled && name === ROOT) return 'invalidAuthManagement';
    if (change.action === 'revokeRole' && this.#isEnabled && name === ROOT && change.role === ROOT)
      return 'invalidAuthManagement';
    if (user === undefined) return 'userMissing';
    switch (change.action) {
      case 'deleteUser':
        this.#users.delete(name);
        return this.#bumpRevision();
      case 'changePassword':
        this.#users.set(name, { ...user, password: change.password, since: this.#revision + 1 });
        return this.#bumpRevision();
      case 'grantRole':
        if (change.role !== ROOT && !this.#roles.has(change.role)) return 'roleMissing';
        if (user.roles.has(change.role)) return undefined;
        this.#users.set(name, { ...user, roles: new Set([...user.roles, change.role]) });
        return this.#bumpRevision();
      case 'revokeRole':
        if (!user.roles.has(change.role)) return 'roleNotGranted';
        this.#users.set(name, withoutRole(user, change.role));
        return this.#bumpRevision();
    }
  }

  #deleteRole(role: ByteString): Rejection | undefined {
    if (this.#isEnabled && role === ROOT) return 'invalidAuthManagement';
    if (!this.#roles.delete(role)) return 'roleMissing';
    for (const [name, user] of this.#users)
      if (user.roles.has(role)) this.#users.set(name, withoutRole(user, role));
    return this.#bumpRevision();
  }

  /** Replaces any existing permission for the same range. */
  #grantPermission(role: ByteString, permission: Permission): Rejection | undefined {
    if (!isValidRange(permission)) return 'invalidAuthManagement';
    const permissions = this.#roles.get(role);
    if (permissions === undefined) return 'roleMissing';
    const others = permissions.filter((each) => !isSameRange(each, permission));
    this.#roles.set(role, [...others, permission].sort(comparePermissions));
    return this.#bumpRevision();
  }

  #revokePermission(role: ByteString, range: KeyRange): Rejection | undefined {
    const permissions = this.#roles.get(role);
    if (permissions === undefined) return 'roleMissing';
    const others = permissions.filter((each) => !isSameRange(each, range));
    if (others.length === permissions.length) return 'permissionNotGranted';
    this.#roles.set(role, others);
    return this.#bumpRevision();
  }

  #bumpRevision(): undefined {
    this.#revision += 1;
  }

  #isRoot({ name }: Caller): boolean {
    return this.#users.get(name)?.roles.has(ROOT) === true;
  }

  #intervalsOf(name: ByteString, access: Access): KeyIntervals {
    const known = this.#intervals[access].get(name);
    if (known !== undefined) return known;
    const roles = [...(this.#users.get(name)?.roles ?? [])];
    const permissions = roles.flatMap((role) => this.#roles.get(role) ?? []);
    const intervals = new KeyIntervals(permissions.filter(({ type }) => type.includes(access)));
    this.#intervals[access].set(name, intervals);
    return intervals;
  }
}

function withoutRole(user: User, role: ByteString): User {
  return { ...user, roles: new Set([...user.roles].filter((each) => each !== role)) };
}

const isSameRange = (one: KeyRange, other: KeyRange) =>
  one.key === other.key && one.rangeEnd === other.rangeEnd;

/** Whether a permission can be granted for this range, which must not be empty or inverted. */
export function isValidRange({ key, rangeEnd }: KeyRange): boolean {
  return key !== '' && (rangeEnd === '' || rangeEnd === '\0' || rangeEnd > key);
}

function comparePermissions(one: Permission, other: Permission): number {
  if (one.key !== other.key) return one.key < other.key ? -1 : 1;
  return one.rangeEnd < other.rangeEnd ? -1 : 1;
}
