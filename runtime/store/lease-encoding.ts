/**
 * Encodes lease requests and their results. The kinds of commands are stored in the log, so never change
 * them; only add new ones.
 */

import { type ByteReader, readItems } from './byte-reader.ts';
import type { ByteWriter } from './byte-writer.ts';
import type { LeaseCommand, LeaseQuery } from './requests.ts';
import type { ExpiryTokenResult, LeaseResult, LeasesResult } from './results.ts';

const GRANT_LEASE = 13;
const REVOKE_LEASE = 14;
const TAKE_EXPIRY_TOKEN = 15;
const LEASE = 16;
const LEASES = 17;
const LEASE_TIMES = 21;

export function writeLeaseRequest(writer: ByteWriter, request: LeaseCommand | LeaseQuery): void {
  switch (request.kind) {
    case 'grantLease':
      writer.byte(GRANT_LEASE);
      writer.int64(request.id);
      return writer.integer(request.ttl);
    case 'revokeLease':
      writer.byte(REVOKE_LEASE);
      writer.int64(request.id);
      return writer.integer(request.expiryToken);
    case 'takeExpiryToken':
      return writer.byte(TAKE_EXPIRY_TOKEN);
    case 'leaseTimes':
      writer.byte(LEASE_TIMES);
      writer.integer(request.expiryToken);
      writer.count(request.leases.length);
      for (const { id, remainingMs } of request.leases) {
        writer.int64(id);
        writer.integer(remainingMs);
      }
      return;
    case 'lease':
      writer.byte(LEASE);
      writer.int64(request.id);
      writer.byte(request.withKeys ? 1 : 0);
      return writer.key(request.from);
    case 'leases':
      writer.byte(LEASES);
      return writer.key(request.from);
  }
}

/** Returns undefined if `kind` is not a lease command. */
export function readLeaseCommand(reader: ByteReader, kind: number): LeaseCommand | undefined {
  if (kind === TAKE_EXPIRY_TOKEN) return { kind: 'takeExpiryToken' };
  if (kind === REVOKE_LEASE)
    return { kind: 'revokeLease', id: reader.int64(), expiryToken: reader.integer() };
  if (kind === LEASE_TIMES) {
    const readLease = () => ({ id: reader.int64(), remainingMs: reader.integer() });
    return { kind: 'leaseTimes', expiryToken: reader.integer(), leases: readItems(reader, readLease) };
  }
  if (kind !== GRANT_LEASE) return undefined;
  const request = { kind: 'grantLease', id: reader.int64(), ttl: reader.integer() } as const;
  if (request.id === 0n || request.ttl < 1) reader.reject();
  return request;
}

/** Returns undefined if `kind` is not a lease query. */
export function readLeaseQuery(reader: ByteReader, kind: number): LeaseQuery | undefined {
  if (kind === LEASES) return { kind: 'leases', from: reader.key() };
  if (kind !== LEASE) return undefined;
  return { kind: 'lease', id: reader.int64(), withKeys: reader.boolean(), from: reader.key() };
}

/** The first byte of each lease result. */
export const LEASE_RESULT_TAG = { expiryToken: 10, lease: 11, leases: 12 } as const;

export function writeLeaseResult(
  writer: ByteWriter,
  result: ExpiryTokenResult | LeaseResult | LeasesResult,
): void {
  writer.byte(LEASE_RESULT_TAG[result.kind]);
  writer.integer(result.revision);
  if (result.kind === 'expiryToken') return writer.integer(result.token);
  if (result.kind === 'lease') {
    writer.integer(result.ttl);
    writer.count(result.keys.length);
    for (const key of result.keys) writer.key(key);
  } else {
    writer.count(result.ids.length);
    for (const id of result.ids) writer.int64(id);
  }
  writer.key(result.next);
}

/** Returns undefined if `kind` is not a lease result. */
export function readLeaseResult(
  reader: ByteReader,
  kind: number,
  revision: number,
): ExpiryTokenResult | LeaseResult | LeasesResult | undefined {
  if (kind === LEASE_RESULT_TAG.expiryToken)
    return { kind: 'expiryToken', revision, token: reader.integer() };
  if (kind === LEASE_RESULT_TAG.lease) {
    const [ttl, keys] = [reader.integer(), readItems(reader, () => reader.key())];
    return { kind: 'lease', revision, ttl, keys, next: reader.key() };
  }
  if (kind !== LEASE_RESULT_TAG.leases) return undefined;
  return { kind: 'leases', revision, ids: readItems(reader, () => reader.int64()), next: reader.key() };
}
