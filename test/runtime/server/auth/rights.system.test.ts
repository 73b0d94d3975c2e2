/** The permissions that each method of etcd's API requires. */
import type { DescMethod, DescService, Message } from '@bufbuild/protobuf';
import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { expect, it } from 'vitest';
import { Election } from '../../../../runtime/server/api/protocol/election_pb.ts';
import { Lease } from '../../../../runtime/server/api/protocol/lease_pb.ts';
import { Lock } from '../../../../runtime/server/api/protocol/lock_pb.ts';
import {
  AlarmRequest_AlarmAction,
  AlarmType,
  Auth,
  Cluster,
  KV,
  Maintenance,
  Watch,
} from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { by, bytes, serveUsers } from './served-users.ts';

const [USER, ROOT, OPEN] = ['any user', 'root', 'no user'] as const;
const key = bytes('x');
const election = bytes('y');
const leader = { name: election, key: bytes('y/1'), rev: 1n, lease: 1n };
const peerURLs = ['http://127.0.0.1:1'];

/** Who may call a method with this message. Everyone else gets "permission denied". */
const methods: readonly (readonly [DescService, Readonly<Record<string, readonly [string, object?]>>])[] = [
  [
    Lease,
    {
      leaseGrant: [USER, { TTL: 100n }],
      leaseKeepAlive: [ROOT, { ID: 7n }],
      leaseTimeToLive: [ROOT, { ID: 7n, keys: true }],
      leaseLeases: [ROOT],
      leaseRevoke: [ROOT, { ID: 7n }],
    },
  ],
  [
    KV,
    {
      range: [ROOT, { key }],
      put: [ROOT, { key }],
      deleteRange: [ROOT, { key }],
      txn: [ROOT, { compare: [{ key }] }],
      compact: [ROOT, { revision: 1n }],
    },
  ],
  [Watch, { watch: [ROOT, { requestUnion: { case: 'createRequest', value: { key } } }] }],
  [
    Cluster,
    {
      memberAdd: [ROOT, { peerURLs }],
      memberRemove: [ROOT, { ID: 5n }],
      memberUpdate: [ROOT, { ID: 5n, peerURLs }],
      memberPromote: [ROOT, { ID: 5n }],
      memberList: [USER],
    },
  ],
  [
    Maintenance,
    {
      alarm: [ROOT, { action: AlarmRequest_AlarmAction.DEACTIVATE, alarm: AlarmType.CORRUPT }],
      status: [USER],
      defragment: [ROOT],
      hash: [ROOT],
      hashKV: [ROOT],
      moveLeader: [ROOT, { targetID: 5n }],
      snapshot: [ROOT],
    },
  ],
  [Lock, { lock: [ROOT, { name: key }], unlock: [ROOT, { key }] }],
  [
    Election,
    {
      campaign: [ROOT, { name: election }],
      proclaim: [ROOT, { leader }],
      leader: [ROOT, { name: election }],
      observe: [ROOT, { name: bytes('led') }],
      resign: [ROOT, { leader }],
    },
  ],
  [
    Auth,
    {
      authEnable: [ROOT],
      authStatus: [OPEN],
      authenticate: [OPEN, { name: 'ann', password: 'ann' }],
      userAdd: [ROOT, { name: 'new' }],
      userGet: [ROOT, { name: 'ann' }],
      userList: [ROOT],
      userDelete: [ROOT, { name: 'new' }],
      userChangePassword: [ROOT, { name: 'new' }],
      userGrantRole: [ROOT, { user: 'ann', role: 'letters' }],
      userRevokeRole: [ROOT, { name: 'new', role: 'letters' }],
      roleAdd: [ROOT, { name: 'more' }],
      roleGet: [ROOT, { role: 'letters' }],
      roleList: [ROOT],
      roleDelete: [ROOT, { role: 'more' }],
      roleGrantPermission: [ROOT, { name: 'letters', perm: { key } }],
      roleRevokePermission: [ROOT, { role: 'letters', key }],
      rotateSigningKey: [ROOT],
      authDisable: [ROOT],
    },
  ],
];

const [NO_USER, DENIED] = ['etcdserver: user name is empty', 'etcdserver: permission denied'];

it('the required permission is known for every method', () => {
  for (const [service, rights] of methods)
    expect(Object.keys(service.method).sort()).toEqual(Object.keys(rights).sort());
});

it('each method serves only clients that have the permission', async () => {
  const { url, kv, tokens } = await serveUsers();
  const transport = createGrpcTransport({ baseUrl: url });
  await createClient(Lease, transport).leaseGrant({ ID: 7n, TTL: 100n }, by(tokens.root));
  await kv.put({ key, lease: 7n }, by(tokens.root));
  await kv.put({ key: bytes('led/1') }, by(tokens.root));

  for (const [service, rights] of methods) {
    const client = createClient(service, transport) as unknown as Callable;
    for (const [name, [right, message = {}]] of Object.entries(rights)) {
      const refusalFor = (options?: object) =>
        refusalOf(service.method[name] as DescMethod, client, message, options);
      const expected = [right === OPEN ? '' : NO_USER, right === ROOT ? DENIED : ''];
      expect([name, await refusalFor(), await refusalFor(by(tokens.eve))]).toEqual([name, ...expected]);
      // A rotation would invalidate the tokens that the remaining methods need.
      if (name === 'rotateSigningKey') continue;
      expect([NO_USER, DENIED]).not.toContain(await refusalFor(by(tokens.root)));
    }
  }
});

it('users may get themselves and their roles, and no others', async () => {
  const { auth, tokens } = await serveUsers();

  expect((await auth.userGet({ name: 'ann' }, by(tokens.ann))).roles).toEqual(['letters']);
  expect((await auth.roleGet({ role: 'letters' }, by(tokens.ann))).perm).toHaveLength(1);
  await expect(auth.userGet({ name: 'eve' }, by(tokens.ann))).rejects.toMatchObject({ code: 7 });
  await expect(auth.roleGet({ role: 'letters' }, by(tokens.eve))).rejects.toMatchObject({ code: 7 });
});

type Callable = Readonly<Record<string, (message: unknown, options?: object) => unknown>>;

/** The error message, or the cancel reason of a watch. Empty if the call succeeded. */
async function refusalOf(
  { localName, methodKind }: DescMethod,
  client: Callable,
  message: object,
  options: object = {},
): Promise<string> {
  const isUnary = methodKind === 'unary';
  const sent = methodKind === 'bidi_streaming' ? endless(message) : message;
  const ending = new AbortController();
  try {
    const answer = client[localName]?.(sent, { ...options, signal: ending.signal });
    if (isUnary) await answer;
    else
      for await (const first of answer as AsyncIterable<Message & { readonly cancelReason?: string }>) {
        ending.abort();
        return first.cancelReason?.replace(/^.* desc = /, '') ?? '';
      }
    return '';
  } catch (thrown) {
    const { rawMessage } = thrown as { readonly rawMessage: string };
    return rawMessage;
  }
}

async function* endless(message: object): AsyncGenerator<object> {
  yield message;
  await new Promise(() => {});
}
