/** Random requests with few keys, so that they affect each other. */
import { call } from '../../../../runtime/store/build-requests.ts';
import { MAX_OPERATIONS } from '../../../../runtime/store/request-checks.ts';
import {
  type AuthChange,
  type Comparison,
  type KvCommand,
  type KvQuery,
  type KvRequest,
  type Operation,
  PERMISSION_TYPES,
} from '../../../../runtime/store/requests.ts';
import type { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { compact, del, grant, key, leaseOf, put, range, revoke, txn } from '../kv-driver.ts';
import type { Reference } from './reference.ts';

/** A new kind of request, or a new auth action, does not compile until its table has a generator for it. */
type Generators<Request extends KvRequest> = { [Kind in Request['kind']]: () => Request & { kind: Kind } };
type AuthGenerators = {
  [Action in AuthChange['action']]: () => Omit<AuthChange & { action: Action }, 'action'>;
};

export const LEASE_IDS = [1n, 2n, -1n];

/**
 * Returns a function that draws a name from the table. Each run has its own weights, and leaves out a
 * quarter of the names, so that it reaches states that those would undo. Names in `essential` always stay.
 */
export function swarmOf<Name extends string>(
  random: SeededRandom,
  table: Record<Name, unknown>,
  essential: Partial<Record<NoInfer<Name>, number>>,
): () => Name {
  const lots = (Object.keys(table) as Name[]).flatMap((name) => {
    const factor = random.pick([name in essential ? 1 : 0, 1, 2, 6]);
    return new Array<Name>(factor * (essential[name] ?? 1)).fill(name);
  });
  return () => random.pick(lots);
}

/** The generators of one run. They look at the reference only to aim at revisions and tokens that exist. */
export function randomRequests(random: SeededRandom, reference: () => Reference) {
  const keysPerPrefix = random.pick([1, 3, 13]);
  const maxValueBytes = random.pick([3, 30, 300]);
  const maxOperations = random.pick([2, 4, 12]);
  const optionShare = random.pick([0, 0.1, 0.4]);

  const option = () => random.chance(optionShare);
  const upTo = <Item>(count: number, make: () => Item) =>
    Array.from({ length: random.between(0, count) }, make);
  const name = () => key(`${random.pick(['\0', 'a', '\xff'])}${random.below(keysPerPrefix) || ''}`);
  const nameOrEmpty = () => (random.chance(0.01) ? key('') : name());
  const keys = () => ({ key: name(), rangeEnd: random.pick([key(''), key(''), key('\0'), name(), name()]) });
  const value = () => new Uint8Array(random.below(maxValueBytes)).map(() => random.below(3));
  const leaseId = () => random.pick(LEASE_IDS);
  const user = () => key(random.pick(['root', 'user']));
  const role = () => key(random.pick(['root', 'role']));
  const secret = () => Uint8Array.of(random.below(9));
  const expiryToken = () => Math.max(1, reference().twin.leases.expiryToken - random.pick([0, 0, 0, 1]));
  const revisionBound = () => (option() ? revision() : 0);

  /** Most are readable, and many are at either end of the history. */
  function revision(): number {
    const { revision: last, compactRevision } = reference().model;
    const first = Math.max(1, compactRevision);
    return random.pick([
      first + random.between(-2, 1),
      last + random.between(-2, 1),
      random.between(first, last),
    ]);
  }

  /** Mostly root, so that enabling authentication does not end all changes. */
  function caller() {
    const name = option() ? user() : key('root');
    const since = reference().twin.auth.users.get(name)?.since ?? 0;
    return { name, since: option() ? random.between(-1, since) : since };
  }

  function anyPut() {
    const request = put(nameOrEmpty(), '', { prevKv: option() });
    if (option() && option()) return { ...request, ignoreValue: true, ignoreLease: option() };
    if (option() && option()) return { ...request, value: value(), ignoreLease: true };
    return { ...request, value: value(), lease: option() ? leaseId() : 0n };
  }

  const anyDeletion = () => del('', { ...keys(), key: nameOrEmpty(), prevKv: option() });

  const anyRange = () =>
    range('', {
      ...keys(),
      revision: random.pick([0, revision()]),
      limit: random.pick([0, random.between(-1, 5)]),
      countOnly: option(),
      keysOnly: option(),
      minModRevision: revisionBound(),
      maxModRevision: revisionBound(),
      minCreateRevision: revisionBound(),
      maxCreateRevision: revisionBound(),
      sortOrder: option() ? random.pick(['ascend', 'descend']) : 'none',
      sortTarget: option() ? random.pick(['version', 'create', 'mod', 'value']) : 'key',
    });

  const comparison = (): Comparison => ({
    ...keys(),
    result: random.pick(['equal', 'greater', 'less', 'notEqual']),
    ...random.pick([
      { target: random.pick(['version', 'create', 'mod']), value: random.pick([0, 1, revision()]) },
      { target: 'lease', value: leaseId() },
      { target: 'value', value: value() },
    ] as const),
  });

  const txnOf = (count: number, operation: () => Operation) =>
    txn(upTo(option() ? 2 : 0, comparison), upTo(count, operation), upTo(2, operation));

  const operations = { put: anyPut, deleteRange: anyDeletion, range: anyRange };
  const operationKind = swarmOf(random, operations, { put: 3 });
  const operation = (): Operation =>
    random.chance(0.1) ? txnOf(2, operation) : operations[operationKind()]();

  function anyTxn() {
    // Only later store versions accept so many operations.
    if (random.chance(0.002)) return txn([], [anyPut(), ...Array(MAX_OPERATIONS).fill(range(name()))]);
    if (!option()) return txnOf(maxOperations, operation);
    // The compare-and-swap of Kubernetes has a fast path.
    const swapped = name();
    const value = reference().model.pairAt(swapped)?.modRevision ?? 0;
    const isUnchanged = { key: swapped, rangeEnd: key(''), result: 'equal', target: 'mod', value } as const;
    return txn([isUnchanged], [put(swapped, 'swapped')], [range(swapped)]);
  }

  const authChanges: AuthGenerators = {
    enable: () => ({ secret: secret() }),
    disable: () => ({}),
    replaceSecret: () => ({ previous: reference().twin.auth.secret, secret: secret() }),
    addUser: () => ({ user: user(), password: value() }),
    changePassword: () => ({ user: user(), password: value() }),
    deleteUser: () => ({ user: user() }),
    grantRole: () => ({ user: user(), role: role() }),
    revokeRole: () => ({ user: user(), role: role() }),
    addRole: () => ({ role: role() }),
    deleteRole: () => ({ role: role() }),
    grantPermission: () => ({ role: role(), permission: { ...keys(), type: random.pick(PERMISSION_TYPES) } }),
    revokePermission: () => ({ role: role(), range: keys() }),
  };
  const authAction = swarmOf(random, authChanges, { enable: 2, addUser: 2, grantRole: 3 });
  const authChange = (action = authAction()) => ({ action, ...authChanges[action]() }) as AuthChange;

  const commands: Generators<KvCommand> = {
    put: anyPut,
    deleteRange: anyDeletion,
    txn: anyTxn,
    compact: () => compact(revision()),
    announce: () => ({ kind: 'announce', member: user(), name: name(), clientUrls: upTo(2, name) }),
    // An alarm stops all puts, so it must not be active for long.
    alarm: () => ({
      kind: 'alarm',
      action: random.chance(0.15) ? 'activate' : 'deactivate',
      member: random.pick([0n, 1n]),
    }),
    grantLease: () => grant(leaseId(), random.between(1, 9)),
    revokeLease: () => revoke(leaseId(), random.pick([0, expiryToken()])),
    takeExpiryToken: () => ({ kind: 'takeExpiryToken' }),
    leaseTimes: () => ({
      kind: 'leaseTimes',
      expiryToken: expiryToken(),
      leases: [{ id: leaseId(), remainingMs: 5 }],
    }),
    auth: () => ({ kind: 'auth', change: authChange() }),
    call: () => call(name(), value()),
  };
  const queries: Generators<KvQuery> = {
    range: anyRange,
    txn: () => txnOf(maxOperations, anyRange),
    hash: () => ({ kind: 'hash', revision: random.pick([0, revision()]), from: key(''), seed: 0 }),
    size: () => ({ kind: 'size' }),
    members: () => ({ kind: 'members' }),
    alarms: () => ({ kind: 'alarms' }),
    defragment: () => ({ kind: 'defragment' }),
    lease: () => ({ ...leaseOf(leaseId()), from: option() ? name() : key('') }),
    leases: () => ({ kind: 'leases', from: key('') }),
    call: commands.call,
  };
  const commandKind = swarmOf(random, commands, { put: 6, txn: 4, deleteRange: 3, compact: 3 });
  const queryKind = swarmOf(random, queries, { range: 2 });
  const command = (): KvCommand => commands[commandKind()]();
  const query = (): KvQuery => queries[queryKind()]();
  return { command, query, name, keys, leaseId, revision, caller };
}
