/** Checks whether a user may send a request: the rights that etcd asks for. */
import type { Refusal } from '../answers.ts';
import type { ByteString } from '../byte-string.ts';
import type { KeyValueStore } from '../key-value-store.ts';
import { ITEMS_PER_PART } from '../lease-execution.ts';
import type { KvRequest, LeasesRequest, Operation, TxnRequest } from '../requests.ts';
import type { Access, AuthState } from './auth-state.ts';
import type { Caller } from './caller.ts';

export interface Guarded {
  readonly auth: AuthState;
  readonly store: KeyValueStore;
}

/** The reason for refusing the request; undefined if the caller may send it. */
export function refusalForCaller(guarded: Guarded, caller: Caller, request: KvRequest): Refusal | undefined {
  const { auth } = guarded;
  const refusal = auth.refusalOfUser(caller);
  if (refusal !== undefined || !auth.isEnabled) return refusal;
  switch (request.kind) {
    case 'range':
    case 'put':
    case 'deleteRange':
    case 'txn':
      return refusalOfOperation(guarded, caller, request);
    case 'revokeLease':
      return refusalOfLease(guarded, caller, 'write', request.id);
    case 'lease':
      return request.withKeys ? refusalOfLease(guarded, caller, 'read', request.id) : undefined;
    case 'leases':
      return refusalOfLeases(guarded, caller, request);
    case 'grantLease':
    case 'size':
    case 'members':
    case 'alarms':
      return undefined;
    default:
      return auth.refusalOfRoot(caller);
  }
}

/**
 * The reason for refusing a command that names no caller, because a client has sent it without a login
 * before its server knew that authentication is enabled. Servers send the other kinds themselves.
 */
export function refusalWithoutCaller(auth: AuthState, request: KvRequest): Refusal | undefined {
  const isOfClient =
    request.kind === 'put' ||
    request.kind === 'deleteRange' ||
    request.kind === 'txn' ||
    request.kind === 'grantLease' ||
    (request.kind === 'auth' && request.change.action !== 'replaceSecret') ||
    (request.kind === 'revokeLease' && request.expiryToken === 0);
  return auth.isEnabled && isOfClient ? 'userEmpty' : undefined;
}

/** Whether the caller may read or write all keys of a lease. */
export function refusalOfLease(
  { auth, store }: Guarded,
  caller: Caller,
  access: Access,
  lease: bigint,
): Refusal | undefined {
  const refusal = auth.refusalOfUser(caller);
  if (refusal !== undefined) return refusal;
  const keys = store.leases.get(lease)?.keys;
  const gaps = keys === undefined ? [] : (auth.keysFor(caller, access)?.gaps() ?? []);
  const isOutside = gaps.some(({ start, end }) => (keys?.slice(start, end, 1).length ?? 0) > 0);
  return isOutside ? 'permissionDenied' : undefined;
}

function refusalOfLeases(guarded: Guarded, caller: Caller, { from }: LeasesRequest): Refusal | undefined {
  const { leases } = guarded.store;
  for (const name of leases.namesFrom(from, ITEMS_PER_PART)) {
    const refusal = refusalOfLease(guarded, caller, 'read', leases.named(name)?.id ?? 0n);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

function refusalOfOperation(guarded: Guarded, caller: Caller, operation: Operation): Refusal | undefined {
  const { auth } = guarded;
  if (operation.kind === 'txn') return refusalOfTxn(guarded, caller, operation);
  if (operation.kind === 'range') return auth.refusalOfAccess(caller, 'read', operation);
  const range = { key: operation.key, rangeEnd: operation.kind === 'put' ? nothing : operation.rangeEnd };
  const refusal =
    auth.refusalOfAccess(caller, 'write', range) ??
    (operation.prevKv ? auth.refusalOfAccess(caller, 'read', range) : undefined);
  if (refusal !== undefined || operation.kind !== 'put' || operation.lease === 0n) return refusal;
  return refusalOfLease(guarded, caller, 'write', operation.lease);
}

/** Both sides count, also the one that is not taken. */
function refusalOfTxn(guarded: Guarded, caller: Caller, request: TxnRequest): Refusal | undefined {
  for (const comparison of request.comparisons) {
    const refusal = guarded.auth.refusalOfAccess(caller, 'read', comparison);
    if (refusal !== undefined) return refusal;
  }
  for (const operation of [...request.success, ...request.failure]) {
    const refusal = refusalOfOperation(guarded, caller, operation);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

const nothing = '' as ByteString;
