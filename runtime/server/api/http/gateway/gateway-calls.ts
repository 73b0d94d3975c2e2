/** Routes the unary paths of the JSON gateway to methods, as etcd 3.6 does. */

import { type DescMessage, type DescMethodUnary, type MessageShape, toJson } from '@bufbuild/protobuf';
import type { Call } from '../../etcd/backend-client.ts';
import { KvResponse } from '../../etcd/kv-responses/kv-response.ts';
import type { Services } from '../../etcd/services/services.ts';
import type { CallCounters } from '../../pages/metrics/call-counters.ts';
import { Election } from '../../protocol/election_pb.ts';
import { Lease } from '../../protocol/lease_pb.ts';
import { Lock } from '../../protocol/lock_pb.ts';
import { Auth, Cluster, KV, Maintenance } from '../../protocol/rpc_pb.ts';
import { readRequest } from '../json-request.ts';

/** Takes a JSON body, and returns a JSON body in ASCII, or a response that can be large. */
export type JsonCall = (body: string, call: Call) => Promise<string | KvResponse>;

type Calls = readonly (readonly [path: string, call: JsonCall])[];

const AUTH_METHODS = {
  'auth/enable': 'authEnable',
  'auth/disable': 'authDisable',
  'auth/status': 'authStatus',
  'auth/rotate-key': 'rotateSigningKey',
  'auth/authenticate': 'authenticate',
  'auth/user/add': 'userAdd',
  'auth/user/get': 'userGet',
  'auth/user/list': 'userList',
  'auth/user/delete': 'userDelete',
  'auth/user/changepw': 'userChangePassword',
  'auth/user/grant': 'userGrantRole',
  'auth/user/revoke': 'userRevokeRole',
  'auth/role/add': 'roleAdd',
  'auth/role/get': 'roleGet',
  'auth/role/list': 'roleList',
  'auth/role/delete': 'roleDelete',
  'auth/role/grant': 'roleGrantPermission',
  'auth/role/revoke': 'roleRevokePermission',
} as const;

/** Returns the unary calls, keyed by the path after `/v3/`. */
export function gatewayCalls(
  services: Services,
  counters: CallCounters,
  scale = 1,
): ReadonlyMap<string, JsonCall> {
  const callsOf = countedCalls(counters, scale);
  const leaseCalls = callsOf(Lease, services.lease, {
    'lease/grant': 'leaseGrant',
    'lease/revoke': 'leaseRevoke',
    'lease/timetolive': 'leaseTimeToLive',
    'lease/leases': 'leaseLeases',
  });
  return new Map([
    ...callsOf(KV, services.kv, {
      'kv/range': 'range',
      'kv/put': 'put',
      'kv/deleterange': 'deleteRange',
      'kv/txn': 'txn',
      'kv/compaction': 'compact',
    }),
    ...leaseCalls,
    // etcd serves some lease calls under both `lease/` and `kv/lease/`. Here all of them have both paths.
    ...leaseCalls.map(([path, call]) => [`kv/${path}`, call] as const),
    ...callsOf(Lock, services.lock, { 'lock/lock': 'lock', 'lock/unlock': 'unlock' }),
    ...callsOf(Election, services.election, {
      'election/campaign': 'campaign',
      'election/proclaim': 'proclaim',
      'election/leader': 'leader',
      'election/resign': 'resign',
    }),
    ...callsOf(Cluster, services.cluster, {
      'cluster/member/list': 'memberList',
      'cluster/member/add': 'memberAdd',
      'cluster/member/remove': 'memberRemove',
      'cluster/member/update': 'memberUpdate',
      'cluster/member/promote': 'memberPromote',
    }),
    ...callsOf(Auth, services.auth, AUTH_METHODS),
    ...callsOf(Maintenance, services.maintenance, {
      'maintenance/alarm': 'alarm',
      'maintenance/status': 'status',
      'maintenance/defragment': 'defragment',
      'maintenance/hash': 'hash',
      'maintenance/hashkv': 'hashKV',
      'maintenance/transfer-leadership': 'moveLeader',
    }),
  ]);
}

/**
 * Gateway calls are counted in the gRPC metrics, as in etcd, whose gateway is a client of its own gRPC
 * server.
 */
const countedCalls =
  (counters: CallCounters, scale: number) =>
  /** `methods` has the name of the method for each path. */
  <Name extends string>(
    {
      method,
      typeName,
    }: { readonly method: Readonly<Record<Name, DescMethodUnary>>; readonly typeName: string },
    service: Readonly<Record<Name, (message: never, call: Call) => Promise<object>>>,
    methods: Readonly<Record<string, Name>>,
  ): Calls =>
    Object.entries(methods).map(([path, name]) => {
      const { input, output, name: rpcName } = method[name];
      const write = jsonWriter(output);
      const call: JsonCall = async (body, context) => {
        const response = await service[name]((await readRequest(input, body, scale)) as never, context);
        return response instanceof KvResponse ? response : write(response as MessageShape<DescMessage>);
      };
      return [path, (body, context) => counters.count(`/${typeName}/${rpcName}`, () => call(body, context))];
    });

/** Serializes small responses. Characters outside of ASCII are escaped. */
export function jsonWriter<Response extends DescMessage>(
  schema: Response,
): (message: MessageShape<Response>) => string {
  return (message) =>
    JSON.stringify(toJson(schema, message, { useProtoFieldName: true })).replace(
      /[^\0-\x7f]/g,
      (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
    );
}
