/** Executes lease requests. */

import { defined } from '../base/assert.ts';
import { EMPTY_KEY } from './byte-string.ts';
import type { KeyValueStore } from './key-value-store.ts';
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
  const lease = defined(store.leases.get(request.id));
  for (const key of lease.keys?.slice(EMPTY_KEY, undefined) ?? []) store.deleteKeys([key]);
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
  const lease = defined(store.leases.get(request.id));
  for (;;) {
    const keys = lease.keys?.slice(EMPTY_KEY, undefined, KEYS_AT_A_TIME) ?? [];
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
  const next = keys.length > ITEMS_PER_PAGE ? defined(keys.pop()) : EMPTY_KEY;
  return { kind: 'lease', revision: readView.revision, ttl: lease?.ttl ?? 0, keys, next };
}

function readLeases({ leases, readView }: KeyValueStore, { from }: LeasesRequest): KvResult {
  const names = leases.namesFrom(from, ITEMS_PER_PAGE + 1);
  const next = names.length > ITEMS_PER_PAGE ? defined(names.pop()) : EMPTY_KEY;
  const ids = names.map((name) => defined(leases.named(name)).id);
  return { kind: 'leases', revision: readView.revision, ids, next };
}
