/** Executes lease requests. */

import type { ByteString } from './byte-string.ts';
import type { KeyValueStore } from './key-value-store.ts';
import type { Lease } from './lease-table.ts';
import type {
  LeaseCommand,
  LeaseQuery,
  LeaseRequest,
  LeasesRequest,
  RevokeLeaseRequest,
} from './requests.ts';
import { writeResult } from './result-encoding.ts';
import type { KvResult, Rejection } from './results.ts';
import type { SlicedExecution } from './sliced-range.ts';
import type { Steps } from './work-meter.ts';

/** The page size for listing a lease's keys or all lease ids. A page takes about a millisecond. */
export const ITEMS_PER_PAGE = 5000;
const KEYS_AT_A_TIME = 128;
/** The cost, in WorkMeter units, of finding a key, detaching it from its lease and deleting it. */
const UNITS_PER_KEY = 4;

const nothing = '' as ByteString;

export function executeLeaseRequest(store: KeyValueStore, request: LeaseCommand | LeaseQuery): KvResult {
  const { leases, revision } = store;
  switch (request.kind) {
    case 'grantLease':
      if (leases.get(request.id) !== undefined) return { kind: 'refused', refusal: 'leaseExists' };
      leases.grant(request.id, request.ttl);
      return { kind: 'done', revision };
    case 'revokeLease':
      return revoke(store, request);
    case 'takeExpiryToken':
      return { kind: 'expiryToken', revision, token: leases.takeExpiryToken() };
    case 'leaseTimes':
      if (request.expiryToken !== leases.expiryToken) return { kind: 'refused', refusal: 'outdatedToken' };
      for (const { id, remainingMs } of request.leases)
        if (leases.get(id) !== undefined) leases.observer?.onTime?.(id, remainingMs);
      return { kind: 'done', revision };
    case 'lease':
      return readLease(store, request);
    case 'leases':
      return readLeases(store, request);
  }
}

function checkRevocation(
  { leases }: KeyValueStore,
  { id, expiryToken }: RevokeLeaseRequest,
): Rejection | undefined {
  // A deposed leader's revocation of an expired lease can reach the log after the new leader has renewed the
  // lease. Without this fencing check, it would delete the keys of a client that was just told its lease is
  // alive.
  if (expiryToken !== 0 && expiryToken !== leases.expiryToken) return 'outdatedToken';
  return leases.get(id) === undefined ? 'leaseNotFound' : undefined;
}

function revoke(store: KeyValueStore, request: RevokeLeaseRequest): KvResult {
  const refusal = checkRevocation(store, request);
  if (refusal !== undefined) return { kind: 'refused', refusal };
  store.begin();
  const lease = store.leases.get(request.id) as Lease;
  for (const key of lease.keys?.slice(nothing, undefined) ?? []) store.deleteKeys([key]);
  store.leases.remove(lease);
  return { kind: 'done', revision: store.revision };
}

/** Revokes a lease in slices and writes the result. If it returns a rejection, nothing has changed. */
export function* writeRevocation(
  { store, meter, output }: SlicedExecution,
  request: RevokeLeaseRequest,
): Steps<Rejection | undefined> {
  const rejection = checkRevocation(store, request);
  if (rejection !== undefined) return rejection;
  const lease = store.leases.get(request.id) as Lease;
  for (;;) {
    const keys = lease.keys?.slice(nothing, undefined, KEYS_AT_A_TIME) ?? [];
    if (keys.length === 0) break;
    if (meter.isSpent) yield;
    meter.countItems(keys.length * UNITS_PER_KEY);
    for (const key of keys) store.deleteKeys([key]);
  }
  store.leases.remove(lease);
  writeResult(output.writer, { kind: 'done', revision: store.revision });
  return undefined;
}

function readLease({ leases, readView }: KeyValueStore, { id, withKeys, from }: LeaseRequest): KvResult {
  const lease = leases.get(id);
  const keys = withKeys ? (lease?.keys?.slice(from, undefined, ITEMS_PER_PAGE + 1) ?? []) : [];
  const next = keys.length > ITEMS_PER_PAGE ? (keys.pop() as ByteString) : nothing;
  return { kind: 'lease', revision: readView.revision, ttl: lease?.ttl ?? 0, keys, next };
}

function readLeases({ leases, readView }: KeyValueStore, { from }: LeasesRequest): KvResult {
  const names = leases.namesFrom(from, ITEMS_PER_PAGE + 1);
  const next = names.length > ITEMS_PER_PAGE ? (names.pop() as ByteString) : nothing;
  const ids = names.map((name) => (leases.named(name) as Lease).id);
  return { kind: 'leases', revision: readView.revision, ids, next };
}
