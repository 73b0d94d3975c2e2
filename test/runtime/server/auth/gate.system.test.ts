/** Every method and HTTP endpoint is checked against the current users, even on a lagging server. */
import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import type { DescMethod, DescService } from '@bufbuild/protobuf';
import { Code, ConnectError, createClient, type Transport } from '@connectrpc/connect';
import { describe, expect, it } from 'vitest';
import type { StreamSink } from '../../../../runtime/node/trace/trace-stream.ts';
import * as election from '../../../../runtime/server/api/protocol/election_pb.ts';
import * as lease from '../../../../runtime/server/api/protocol/lease_pb.ts';
import * as lock from '../../../../runtime/server/api/protocol/lock_pb.ts';
import * as rpc from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { corruptAlarm } from '../../../../runtime/server/backend/corrupt-members.ts';
import { ROOT } from '../../../../runtime/store/auth/auth-state.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { AuthChange } from '../../../../runtime/store/requests.ts';
import { answerTo, grant, key, put, range } from '../../store/kv-driver.ts';
import { n1 } from '../api/fake-node.ts';
import { openWatch } from '../api/watch-client.ts';
import { addUser, ENABLE, LaggingFollower, USERS } from './lagging-server.ts';
import { by, bytes } from './served-users.ts';

const a = { key: bytes('a') };
const name = bytes('a');
const leader = { name, key: bytes('a/1'), rev: 3n };
const peerURLs = ['http://127.0.0.1:1'];

/** `keys`: requires permissions on the keys. `data`: the same, and the response contains keys or values. */
type Need = 'nothing' | 'user' | 'keys' | 'data' | 'root';

/** One call per method. The name of an additional call has a suffix after a comma. */
const CALLS: Readonly<Record<string, readonly [Need, object?]>> = {
  'KV/Range': ['data', a],
  'KV/Range, not on the fast path': ['data', { ...a, limit: 1n }],
  'KV/Range, serializable': ['data', { ...a, serializable: true }],
  'KV/Put': ['keys', { ...a, value: name }],
  'KV/Put, with the previous value': ['data', { ...a, prevKv: true }],
  'KV/DeleteRange': ['keys', a],
  'KV/DeleteRange, with the previous value': ['data', { ...a, prevKv: true }],
  'KV/Txn': ['data', { compare: [a], success: [{ request: { case: 'requestPut', value: a } }] }],
  'KV/Txn, on the fast path': [
    'data',
    {
      compare: [{ ...a, target: 2, targetUnion: { case: 'modRevision', value: 2n } }],
      success: [{ request: { case: 'requestPut', value: { ...a, value: name } } }],
      failure: [{ request: { case: 'requestRange', value: a } }],
    },
  ],
  'KV/Txn, serializable': [
    'data',
    { success: [{ request: { case: 'requestRange', value: { ...a, serializable: true } } }] },
  ],
  'KV/Compact': ['root', { revision: 2n }],
  'Watch/Watch': ['data', { requestUnion: { case: 'createRequest', value: a } }],
  'Lease/LeaseGrant': ['user'],
  'Lease/LeaseRevoke': ['keys', { ID: 1n }],
  'Lease/LeaseKeepAlive': ['keys', { ID: 1n }],
  'Lease/LeaseTimeToLive': ['data', { ID: 1n, keys: true }],
  'Lease/LeaseLeases': ['data'],
  'Lock/Lock': ['data', { name: bytes('aa'), lease: 1n }],
  'Lock/Unlock': ['keys', a],
  'Election/Campaign': ['data', { name: bytes('aa'), lease: 1n }],
  'Election/Proclaim': ['data', { leader }],
  'Election/Leader': ['data', { name }],
  'Election/Observe': ['data', { name }],
  'Election/Resign': ['data', { leader }],
  'Cluster/MemberList': ['user'],
  'Cluster/MemberList, linearizable': ['user', { linearizable: true }],
  'Cluster/MemberAdd': ['root', { peerURLs }],
  'Cluster/MemberRemove': ['root', { ID: 2n }],
  'Cluster/MemberUpdate': ['root', { ID: 2n, peerURLs }],
  'Cluster/MemberPromote': ['root', { ID: 2n }],
  'Maintenance/Status': ['user'],
  'Maintenance/Alarm': ['user'],
  'Maintenance/Alarm, raised': ['root', { action: 1, alarm: rpc.AlarmType.CORRUPT, memberID: 2n }],
  'Maintenance/Defragment': ['root'],
  'Maintenance/Hash': ['root'],
  'Maintenance/HashKV': ['root'],
  'Maintenance/Snapshot': ['root'],
  'Maintenance/MoveLeader': ['root', { targetID: 2n }],
  'Auth/UserAdd': ['root', { name: 'other', options: { noPassword: true } }],
  'Auth/Authenticate': ['nothing'],
  'Auth/AuthStatus': ['nothing'],
  'Auth/UserGet, of the caller': ['user', { name: 'eve' }],
  ...Object.fromEntries(
    [
      'AuthEnable',
      'AuthDisable',
      'RotateSigningKey',
      'UserGet',
      'UserList',
      'UserDelete',
      'UserChangePassword',
      'UserGrantRole',
      'UserRevokeRole',
      'RoleAdd',
      'RoleGet',
      'RoleList',
      'RoleDelete',
      'RoleGrantPermission',
      'RoleRevokePermission',
    ].map((method) => [`Auth/${method}`, ['root']]),
  ),
};

const isService = (value: unknown): value is DescService => (value as DescService).kind === 'service';
const methods = new Map<string, DescMethod>(
  [election, lease, lock, rpc]
    .flatMap((file): unknown[] => Object.values(file))
    .filter(isService)
    .flatMap((service) =>
      service.methods.map((method) => [`${service.name}/${method.name}`, method] as const),
    ),
);

const REFUSALS = /user name is empty|permission denied|invalid auth token|alarm CORRUPT|no leader/;

/** Returns the rejection message, or 'admitted', even if the method itself then fails. */
async function outcomeOf(transport: Transport, title: string, token?: string): Promise<string> {
  const { parent, localName, methodKind } = methods.get(title.split(',')[0] as string) as DescMethod;
  const message = CALLS[title]?.[1] ?? {};
  const cancel = new AbortController();
  const requests = async function* () {
    yield message;
  };
  const client = createClient(parent, transport) as Record<string, (...call: unknown[]) => unknown>;
  const options = { ...(token === undefined ? {} : by(token)), signal: cancel.signal };
  try {
    const answer = await client[localName]?.(methodKind === 'bidi_streaming' ? requests() : message, options);
    if (methodKind === 'unary') return 'admitted';
    const first = await (answer as AsyncIterable<rpc.WatchResponse>)[Symbol.asyncIterator]().next();
    return REFUSALS.exec(first.value?.cancelReason ?? '')?.[0] ?? 'admitted';
  } catch (thrown) {
    return REFUSALS.exec(ConnectError.from(thrown).rawMessage)?.[0] ?? 'admitted';
  } finally {
    cancel.abort();
  }
}

/** The follower has applied the data and the changes. */
function clusterWith(...changes: readonly AuthChange[]): LaggingFollower {
  const cluster = new LaggingFollower();
  cluster.commit(grant(1n), put('a', 'old'), put('a/1', 'old', { lease: 1n }), ...changes);
  cluster.catchUp();
  return cluster;
}

const user = key('admin');
const newPassword = (who: string): AuthChange => ({
  action: 'changePassword',
  user: key(who),
  password: name,
});
const REVOCATION: AuthChange = { action: 'revokeRole', user: key('ann'), role: key('app') };

it('the table covers every method of every service', () => {
  const protocols = readdirSync('runtime/server/api/protocol').filter((file) => file.endsWith('.proto'));

  expect(protocols).toEqual(
    ['election', 'health', 'kv', 'lease', 'lock', 'rpc', 'storage'].map((each) => `${each}.proto`),
  );
  expect(new Set(Object.keys(CALLS).map((title) => title.split(',')[0]))).toEqual(new Set(methods.keys()));
});

describe.each(Object.entries(CALLS).filter(([, [need]]) => need !== 'nothing'))('%s', (title, [need]) => {
  it('enforces changes that this server has not applied yet', async () => {
    const cluster = clusterWith(...USERS);
    const { transport } = await cluster.serve();
    const outcomeAfter = (change: AuthChange, token?: string) => {
      cluster.commit(change);
      return outcomeOf(transport, title, token);
    };

    expect(await outcomeAfter(ENABLE)).toBe('user name is empty');
    expect(await outcomeAfter(newPassword('root'), cluster.tokenOf('root'))).toBe('invalid auth token');
    if (need !== 'user') {
      const revocation = { action: 'revokeRole', user, role: ROOT } as const;
      expect(await outcomeAfter(revocation, cluster.tokenOf('admin'))).toBe('permission denied');
    }
    expect(await outcomeAfter({ action: 'deleteUser', user }, cluster.tokenOf('admin'))).toBe(
      'invalid auth token',
    );
    const withoutRights = await outcomeOf(transport, title, cluster.tokenOf('eve'));
    expect(withoutRights).toBe(need === 'user' ? 'admitted' : 'permission denied');
  });

  it('admits a user, a grant and a signing key that this server has not applied', async () => {
    const cluster = clusterWith(...USERS, ENABLE);
    const { transport } = await cluster.serve();
    const rotation = { previous: cluster.leader.auth.secret, secret: randomBytes(32) };

    cluster.commit(addUser('new'), { action: 'grantRole', user: key('new'), role: ROOT });
    cluster.commit({ action: 'replaceSecret', ...rotation });

    expect(await outcomeOf(transport, title, cluster.tokenOf('new'))).toBe('admitted');
  });

  it('rejects calls on a server with an empty disk, which knows no users yet', async () => {
    const cluster = clusterWith();
    cluster.commit(...USERS, ENABLE);
    cluster.hasCaughtUp = false;

    expect(await outcomeOf((await cluster.serve()).transport, title)).toBe('user name is empty');
  });

  it('returns no data while the CORRUPT alarm names this server, and works otherwise', async () => {
    const cluster = clusterWith();
    cluster.commit(corruptAlarm(n1, true));
    cluster.hasCaughtUp = false;

    const outcome = await outcomeOf((await cluster.serve()).transport, title);

    const isRefused = need === 'data' || title === 'Maintenance/Snapshot';
    expect(outcome).toBe(isRefused ? 'alarm CORRUPT' : 'admitted');
  });
});

describe('without a quorum', () => {
  const local = [
    'KV/Range, serializable',
    'KV/Txn, serializable',
    'Maintenance/HashKV',
    'Maintenance/Snapshot',
  ];
  const diagnostic = ['Maintenance/Status', 'Cluster/MemberList'];

  it.each([...local, ...diagnostic])('%s works while authentication is disabled', async (title) => {
    const cluster = clusterWith(...USERS);
    cluster.loseQuorum();

    expect(await outcomeOf((await cluster.serve()).transport, title)).toBe('admitted');
  });

  it.each([...local, ...diagnostic])(
    '%s works with authentication only if it returns no data',
    async (title) => {
      const cluster = clusterWith(...USERS, ENABLE);
      const { transport } = await cluster.serve();
      cluster.loseQuorum();

      const outcomes = [
        await outcomeOf(transport, title, cluster.tokenOf('root')),
        await outcomeOf(transport, title),
      ];

      expect(outcomes).toEqual(
        local.includes(title) ? ['no leader', 'no leader'] : ['admitted', 'user name is empty'],
      );
    },
  );
});

describe('a server that knows no leader', () => {
  it.each([
    ['does not call a new token invalid', 'Cluster/MemberList', 'no leader'],
    [
      'checks an old token again after a linearizable read',
      'Cluster/MemberList, linearizable',
      'invalid auth token',
    ],
  ])('%s', async (_, title, outcome) => {
    const cluster = clusterWith(...USERS, ENABLE);
    const old = cluster.tokenOf('ann');
    cluster.commit(newPassword('ann'));
    cluster.fake.leaderId = null;

    const token = outcome === 'no leader' ? cluster.tokenOf('ann') : old;

    expect(await outcomeOf((await cluster.serve()).transport, title, token)).toBe(outcome);
  });
});

describe('an open stream', () => {
  it('loses the watches whose permission is revoked before any later event, and no others', async () => {
    const permission = { type: 'read', key: key('x'), rangeEnd: key('') } as const;
    const cluster = clusterWith(
      ...USERS,
      { action: 'grantPermission', role: key('app'), permission },
      ENABLE,
    );
    const { url } = await cluster.serve();
    const stream = openWatch(url, [{ key: 'x' }, { key: 'a' }], { token: cluster.tokenOf('ann') });
    await stream.next();
    await stream.next();

    cluster.commit(
      { action: 'revokePermission', role: key('app'), range: permission },
      put('x', '1'),
      put('a', '2'),
    );
    cluster.catchUp();

    const cancelReason = 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
    expect(await stream.next()).toMatchObject({ watchId: 0n, canceled: true, cancelReason, events: [] });
    expect(await stream.events(1)).toEqual(['put a=2 @5']);
  });

  const streamsOf = (transport: Transport, token: string) => {
    const requests = async function* <Request>(request: Request) {
      yield request;
      await new Promise(() => {});
    };
    const create = { requestUnion: { case: 'createRequest', value: a } } as const;
    return {
      watch: () => createClient(rpc.Watch, transport).watch(requests(create), by(token)),
      observe: () => createClient(election.Election, transport).observe({ name }, by(token)),
      snapshot: () => createClient(rpc.Maintenance, transport).snapshot({}, by(token)),
      keepalive: () => createClient(lease.Lease, transport).leaseKeepAlive(requests({ ID: 1n }), by(token)),
    };
  };
  const kinds = ['watch', 'observe', 'snapshot', 'keepalive'] as const;
  const rotation = { action: 'replaceSecret', previous: ENABLE.secret, secret: randomBytes(32) } as const;

  it.each([
    ...kinds.map((kind) => [kind, 'a new password', newPassword('admin'), 'invalid auth token'] as const),
    ...kinds.map((kind) => [kind, 'a new signing key', rotation, 'invalid auth token'] as const),
    ...kinds.slice(0, 3).map((kind) => [kind, 'an alarm', corruptAlarm(n1, true), 'alarm CORRUPT'] as const),
  ])('ends even while it is idle: %s, after %s', async (kind, _, change, text) => {
    const cluster = clusterWith(...USERS, ENABLE);
    const { transport } = await cluster.serve({ electionTimeoutMs: 10 });
    const answers = streamsOf(transport, cluster.tokenOf('admin'))[kind]()[Symbol.asyncIterator]();
    await answers.next();

    cluster.commit(change);
    cluster.catchUp();

    const readAll = async () => {
      while ((await answers.next()).done !== true);
    };
    await expect(readAll()).rejects.toThrow(text);
    expect(cluster.openSnapshots).toBe(0);
  });

  it.each([
    ['a new signing key', rotation, Code.Unavailable],
    ['a new password', newPassword('ann'), Code.Unavailable],
    ['the deletion of its user', { action: 'deleteUser', user: key('ann') } as const, Code.Unauthenticated],
  ])('tells a watcher whether to resume after %s, and sends no event', async (_, change, code) => {
    const cluster = clusterWith(...USERS, ENABLE);
    const stream = openWatch((await cluster.serve()).url, [{ key: 'a' }], { token: cluster.tokenOf('ann') });
    await stream.next();

    cluster.commit(change, put('a', '2'));
    cluster.catchUp();

    await expect(stream.next()).rejects.toMatchObject({ code });
  });

  it('lets a watcher retry if it resumes with a token signed by the previous key', async () => {
    const cluster = clusterWith(...USERS, ENABLE);
    const { url } = await cluster.serve();
    const token = cluster.tokenOf('ann');
    const resume = (token: string) => openWatch(url, [{ key: 'a', startRevision: 1n }], { token }).next();
    expect(await resume(token)).toMatchObject({ canceled: false });
    expect(await resume('rubbish')).toMatchObject({ canceled: true });

    cluster.commit(rotation);
    cluster.catchUp();

    await expect(resume(token)).rejects.toMatchObject({ code: Code.Unavailable });
  });
});

it.each([
  ['a range that another server can answer', 'range', true, Code.Unavailable],
  ['a range on the only server', 'range', false, Code.DataLoss],
  ['a backup', 'snapshot', true, Code.DataLoss],
])('during a CORRUPT alarm, clients retry only if that can help: %s', async (_, kind, hasOthers, code) => {
  const cluster = clusterWith();
  const { transport } = await cluster.serve();
  if (!hasOthers) cluster.fake.members.length = 1;
  cluster.commit(corruptAlarm(n1, true));

  const call =
    kind === 'range'
      ? createClient(rpc.KV, transport).range(a)
      : createClient(rpc.Maintenance, transport).snapshot({})[Symbol.asyncIterator]().next();

  await expect(call).rejects.toMatchObject({ code });
});

it.each([
  ['its password was changed', newPassword('ann')],
  ['its permission was revoked', REVOCATION],
  ['its user was deleted', { action: 'deleteUser', user: key('ann') } as const],
  ['the alarm CORRUPT was raised', corruptAlarm(n1, true)],
])('a cancelled Lock leaves neither its key nor its own lease after %s', async (_, change) => {
  const cluster = clusterWith(...USERS, ENABLE);
  const { transport } = await cluster.serve();
  const queue = () => answerTo(cluster.leader, range('a/', { rangeEnd: key('a0') }));
  const cancel = new AbortController();
  const options = { ...by(cluster.tokenOf('ann')), signal: cancel.signal };
  cluster.commit(grant(2n));
  for (const id of [0n, 2n])
    createClient(lock.Lock, transport)
      .lock({ name, lease: id }, options)
      .catch(() => {});
  await expect.poll(queue).toMatchObject({ count: 3 });

  cluster.commit(change);
  cluster.catchUp();
  cancel.abort();

  await expect.poll(queue).toMatchObject({ count: 1 });
  await expect.poll(() => cluster.leader.leases.count).toBe(2);
});

describe('HTTP endpoints', () => {
  const faults = { obey: async () => undefined };
  const body = '{"order":"elect"}';

  it.each<readonly [string, string, boolean]>([
    ...['/health', '/livez', '/readyz', '/version', '/metrics'].map((page) => ['GET', page, false] as const),
    ['GET', '/trace', true],
    ['POST', '/faults', true],
    ['POST', '/upgrade', true],
    ['POST', '/v3/maintenance/hash', true],
    ['POST', '/v3/maintenance/snapshot', true],
  ])('%s %s requires that the user currently has the root role: %s', async (method, page, needsRoot) => {
    const cluster = clusterWith(...USERS, ENABLE);
    const { url } = await cluster.serve({ faults, trace: { watch: (sink) => sink.end() } });
    const headers = { authorization: cluster.tokenOf('admin') };
    cluster.commit({ action: 'revokeRole', user, role: ROOT });

    const sent = method === 'GET' ? {} : { body: page === '/faults' ? body : '{}' };
    const { status } = await fetch(`${url}${page}`, { method, headers, ...sent });

    expect(status).toBe(needsRoot ? 403 : 200);
  });

  it('/faults accepts a request from root to restore the links of a server without a quorum', async () => {
    const cluster = clusterWith(...USERS, ENABLE);
    const { url } = await cluster.serve({ faults });
    cluster.loseQuorum();

    const headers = { authorization: cluster.tokenOf('root') };

    expect((await fetch(`${url}/faults`, { method: 'POST', headers, body })).status).toBe(200);
  });

  it('/trace ends before it reveals a command that follows unapplied changes to the users', async () => {
    const cluster = clusterWith();
    let lines: StreamSink = new PassThrough();
    const watch = (sink: StreamSink) => {
      lines = sink;
      sink.write(bytes('first\n'));
    };
    const response = await fetch(`${(await cluster.serve({ trace: { watch } })).url}/trace`);

    cluster.commit(...USERS, ENABLE);
    const command = Buffer.from(encodeRequest(put('a', 'secret'), { name: ROOT, since: 0 }));
    lines.write(bytes(`${JSON.stringify({ command: { base64: command.toString('base64') } })}\n`));

    expect(await response.text()).toBe('first\n');
  });
});
