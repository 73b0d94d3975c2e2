/** Authorizes requests, requiring the same permissions as etcd. */

import { EMPTY_KEY } from '../byte-string.ts';
import type { KeyValueStore } from '../key-value-store.ts';
import { ITEMS_PER_PAGE } from '../lease-execution.ts';
import type { KvRequest, LeasesRequest, Operation, TxnRequest } from '../requests.ts';
import type { Rejection } from '../results.ts';
import type { Access, AuthState } from './auth-state.ts';
import type { Caller } from './caller.ts';

export interface AuthContext {
  readonly auth: AuthState;
  readonly store: KeyValueStore;
}

/** Returns the reason to reject the request, or undefined if the caller is authorized. */
export function authorize(context: AuthContext, caller: Caller, request: KvRequest): Rejection | undefined {
  const { auth } = context;
  const rejection = auth.checkUser(caller);
  if (rejection !== undefined || !auth.isEnabled) return rejection;
  switch (request.kind) {
    case 'range':
    case 'put':
    case 'deleteRange':
    case 'txn':
      return authorizeOperation(context, caller, request);
    case 'revokeLease':
      return authorizeLease(context, caller, 'write', request.id);
    case 'lease':
      return request.withKeys ? authorizeLease(context, caller, 'read', request.id) : undefined;
    case 'leases':
      return authorizeLeaseList(context, caller, request);
    case 'grantLease':
    case 'size':
    case 'members':
    case 'alarms':
      return undefined;
    default:
      return auth.checkRoot(caller);
  }
}

/**
 * Rejects a client command without a caller while authentication is enabled. Such a command was accepted by a
 * server that had not yet applied the command that enabled authentication. The other kinds of request are
 * internal to the servers.
 */
export function authorizeAnonymous(auth: AuthState, request: KvRequest): Rejection | undefined {
  const isFromClient =
    request.kind === 'put' ||
    request.kind === 'deleteRange' ||
    request.kind === 'txn' ||
    request.kind === 'grantLease' ||
    (request.kind === 'auth' && request.change.action !== 'replaceSecret') ||
    (request.kind === 'revokeLease' && request.expiryToken === 0);
  return auth.isEnabled && isFromClient ? 'userEmpty' : undefined;
}

/** Requires read or write permission for all keys attached to a lease. */
export function authorizeLease(
  { auth, store }: AuthContext,
  caller: Caller,
  access: Access,
  lease: bigint,
): Rejection | undefined {
  const rejection = auth.checkUser(caller);
  if (rejection !== undefined) return rejection;
  const keys = store.leases.get(lease)?.keys;
  const gaps = keys === undefined ? [] : (auth.keysFor(caller, access)?.gaps() ?? []);
  const isOutside = gaps.some(({ start, end }) => (keys?.slice(start, end, 1).length ?? 0) > 0);
  return isOutside ? 'permissionDenied' : undefined;
}

function authorizeLeaseList(
  context: AuthContext,
  caller: Caller,
  { from }: LeasesRequest,
): Rejection | undefined {
  const { leases } = context.store;
  for (const name of leases.namesFrom(from, ITEMS_PER_PAGE)) {
    const rejection = authorizeLease(context, caller, 'read', leases.named(name)?.id ?? 0n);
    if (rejection !== undefined) return rejection;
  }
  return undefined;
}

function authorizeOperation(
  context: AuthContext,
  caller: Caller,
  operation: Operation,
): Rejection | undefined {
  const { auth } = context;
  if (operation.kind === 'txn') return authorizeTxn(context, caller, operation);
  if (operation.kind === 'range') return auth.checkAccess(caller, 'read', operation);
  const range = { key: operation.key, rangeEnd: operation.kind === 'put' ? EMPTY_KEY : operation.rangeEnd };
  const rejection =
    auth.checkAccess(caller, 'write', range) ??
    (operation.prevKv ? auth.checkAccess(caller, 'read', range) : undefined);
  if (rejection !== undefined || operation.kind !== 'put' || operation.lease === 0n) return rejection;
  return authorizeLease(context, caller, 'write', operation.lease);
}

/** Checks both branches, including the one that will not run. */
function authorizeTxn(context: AuthContext, caller: Caller, request: TxnRequest): Rejection | undefined {
  for (const comparison of request.comparisons) {
    const rejection = context.auth.checkAccess(caller, 'read', comparison);
    if (rejection !== undefined) return rejection;
  }
  for (const operation of [...request.success, ...request.failure]) {
    const rejection = authorizeOperation(context, caller, operation);
    if (rejection !== undefined) return rejection;
  }
  return undefined;
}
