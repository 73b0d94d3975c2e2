/** The access rule for each RPC method and each store request. */
import type { DescService } from '@bufbuild/protobuf';
import { byteString } from '../../../../store/byte-string.ts';
import type { KeyRange, KvRequest } from '../../../../store/requests.ts';
import { AlarmRequest_AlarmAction as Action, type AlarmRequest } from '../../protocol/rpc_pb.ts';
import { anyUser, type Rule, root } from './gate.ts';

/**
 * `eachRequest`: the method checks each of its requests itself, either with {@link ruleOfRequest} or, for a
 * watch, with {@link READ_LOCALLY}. `anyone`: no authentication is required.
 */
export type MethodRule = Rule<never> | 'eachRequest' | 'anyone';

export const USER: Rule = { needs: anyUser, freshness: 'ordered' };
const USER_WITH_DATA: Rule = { ...USER, data: 'shared' };
const SERIALIZABLE_READ: Rule = { ...USER_WITH_DATA, freshness: 'local' };
const DIAGNOSIS: Rule = { needs: anyUser, freshness: 'diagnostic' };
/**
 * The state machine does not check membership changes or leader transfers, so these need ReadIndex: a lagging
 * server would accept a revoked role.
 */
export const ADMINISTRATION: Rule = { needs: root, freshness: 'confirmed' };
/** These methods are allowed under a CORRUPT alarm, so that operators can compare hashes. */
const LOCAL_MAINTENANCE: Rule = { needs: root, freshness: 'patient' };

export const READ_LOCALLY: Rule<KeyRange> = {
  needs: (auth, caller, range) => auth.checkAccess(caller, 'read', range),
  freshness: 'local',
  data: 'shared',
};

const nameOf = (text: string) => byteString(Buffer.from(text));

const userGet: Rule<{ readonly name: string }> = {
  needs: (auth, caller, { name }) => (caller.name === nameOf(name) ? anyUser : root)(auth, caller, name),
  freshness: 'confirmed',
};

const roleGet: Rule<{ readonly role: string }> = {
  needs: (auth, caller, { role }) =>
    (auth.users.get(caller.name)?.roles.has(nameOf(role)) ? anyUser : root)(auth, caller, role),
  freshness: 'confirmed',
};

const alarm: Rule<AlarmRequest> = {
  needs: (auth, caller, { action }) => (action === Action.GET ? anyUser : root)(auth, caller, action),
  freshness: 'confirmed',
};

const RULES: Readonly<Record<string, Readonly<Record<string, MethodRule>>>> = {
  KV: {
    range: 'eachRequest',
    put: 'eachRequest',
    deleteRange: 'eachRequest',
    txn: 'eachRequest',
    compact: ADMINISTRATION,
  },
  Watch: { watch: 'eachRequest' },
  Lease: {
    leaseGrant: USER,
    leaseRevoke: USER,
    leaseKeepAlive: USER,
    leaseTimeToLive: USER,
    leaseLeases: USER,
  },
  Lock: { lock: 'eachRequest', unlock: 'eachRequest' },
  Election: {
    campaign: 'eachRequest',
    proclaim: 'eachRequest',
    leader: 'eachRequest',
    observe: 'eachRequest',
    resign: 'eachRequest',
  },
  Cluster: {
    memberList: DIAGNOSIS,
    memberAdd: ADMINISTRATION,
    memberRemove: ADMINISTRATION,
    memberUpdate: ADMINISTRATION,
    memberPromote: ADMINISTRATION,
  },
  Maintenance: {
    status: DIAGNOSIS,
    alarm,
    defragment: LOCAL_MAINTENANCE,
    hash: LOCAL_MAINTENANCE,
    hashKV: LOCAL_MAINTENANCE,
    snapshot: { ...LOCAL_MAINTENANCE, data: 'own' },
    moveLeader: ADMINISTRATION,
  },
  Auth: {
    authenticate: 'anyone',
    authEnable: ADMINISTRATION,
    authDisable: ADMINISTRATION,
    authStatus: 'anyone',
    rotateSigningKey: ADMINISTRATION,
    userAdd: ADMINISTRATION,
    userGet,
    userList: ADMINISTRATION,
    userDelete: ADMINISTRATION,
    userChangePassword: ADMINISTRATION,
    userGrantRole: ADMINISTRATION,
    userRevokeRole: ADMINISTRATION,
    roleAdd: ADMINISTRATION,
    roleGet,
    roleList: ADMINISTRATION,
    roleDelete: ADMINISTRATION,
    roleGrantPermission: ADMINISTRATION,
    roleRevokePermission: ADMINISTRATION,
  },
};

/** Throws if a method has no rule, so that the omission fails at startup. */
export function ruleOfMethod({ name }: DescService, method: string): MethodRule {
  const rule = RULES[name]?.[method];
  if (rule === undefined)
    throw new Error(`Cannot serve ${name}.${method}: it has no access rule. Add one to method-rules.ts.`);
  return rule;
}

/**
 * The gate admits any authenticated user, because the state machine checks the permissions on keys and
 * leases.
 */
export function ruleOfRequest(request: KvRequest, isLocal: boolean): Rule {
  switch (request.kind) {
    case 'range':
    case 'txn':
      return isLocal ? SERIALIZABLE_READ : USER_WITH_DATA;
    case 'put':
    case 'deleteRange':
      return request.prevKv ? USER_WITH_DATA : USER;
    case 'lease':
    case 'leases':
      return USER_WITH_DATA;
    default:
      return USER;
  }
}
