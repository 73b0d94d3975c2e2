/** The leases of a store, and the keys that are attached to them. */

import { defined } from '../base/assert.ts';
import { type ByteString, byteString, EMPTY_KEY, keyAfter } from './byte-string.ts';
import { KeyTable } from './key-table.ts';
import { mergeKeys, OrderedKeys } from './ordered-keys.ts';

/** The approximate memory of a lease: the object, its index and table entries, and one attached key. */
const LEASE_BYTES = 400;

/**
 * A lease has no deadline here: replicas have different clocks, and would expire it at different points in
 * the log. The leader tracks expiry and revokes the lease through the log.
 */
export interface Lease {
  /** 64 bits, signed; never 0. */
  readonly id: bigint;
  /** Seconds from the grant or the last renewal until expiry. */
  readonly ttl: number;
  /** The sequence number of the grant, not a time. An open snapshot uses it to skip leases granted later. */
  readonly grantedAt: number;
  /** The attached keys; undefined before the first one. */
  keys: OrderedKeys | undefined;
}

/** Notified of the commands about leases. A restore replaces the leases without a grant or revocation. */
export interface LeaseObserver {
  onGranted(lease: Lease): void;
  onRevoked(lease: Lease): void;
  /** See `LeaseTimesRequest`. */
  onTime?(id: bigint, remainingMs: number): void;
  onRestored?(): void;
}

export class LeaseTable {
  /** Set through `KeyValueMachine.observeLeases`. It is local to this server, not replicated. */
  observer: LeaseObserver | undefined;
  #expiryToken = 0;
  #isUsed = false;
  #grantCount = 0;
  #leaseCount = 0;
  readonly #leases = new KeyTable<Lease>();
  readonly #names = new OrderedKeys();
  readonly #held = new Set<HeldLeases>();

  /**
   * The fencing token of the leader that tracks expiry, or 0 if none ever did. The revocation of an expired
   * lease is accepted only with this token.
   */
  get expiryToken(): number {
    return this.#expiryToken;
  }

  /** False if no lease was ever granted and no expiry token taken. Snapshots then omit the lease items. */
  get isUsed(): boolean {
    return this.#isUsed;
  }

  /** The number of leases. */
  get count(): number {
    return this.#leaseCount;
  }

  /** Approximate memory of all leases. */
  get bytes(): number {
    return this.#leaseCount * LEASE_BYTES;
  }

  get(id: bigint): Lease | undefined {
    return this.#leases.get(leaseName(id));
  }

  /** Like {@link get}, but takes the id as encoded by `leaseName`. */
  named(name: ByteString): Lease | undefined {
    return this.#leases.get(name);
  }

  /** The first `limit` names at or after `start`, in order. */
  namesFrom(start: ByteString, limit: number): ByteString[] {
    return this.#names.slice(start, undefined, limit);
  }

  /** The lease must not exist. */
  grant(id: bigint, ttl: number): void {
    this.#isUsed = true;
    this.#grantCount += 1;
    this.#leaseCount += 1;
    const lease: Lease = { id, ttl, grantedAt: this.#grantCount, keys: undefined };
    const name = leaseName(id);
    this.#leases.set(name, lease);
    this.#names.insert(name);
    this.observer?.onGranted(lease);
  }

  /** The lease must exist and have no keys. */
  remove(lease: Lease): void {
    const name = leaseName(lease.id);
    for (const held of this.#held) held.keep(name, lease);
    this.#leaseCount -= 1;
    this.#leases.delete(name);
    this.#names.remove(name, keyAfter(name));
    this.observer?.onRevoked(lease);
  }

  /** Returns a new token, which replaces the previous one. */
  takeExpiryToken(): number {
    this.#isUsed = true;
    this.#expiryToken += 1;
    return this.#expiryToken;
  }

  /** The number of keys that are attached to a lease. */
  keyCount(id: bigint): number {
    return this.get(id)?.keys?.count(EMPTY_KEY, undefined) ?? 0;
  }

  /** Attaches a key, which has no lease, to a lease that exists. */
  attach(key: ByteString, id: bigint): void {
    const lease = defined(this.get(id));
    lease.keys ??= new OrderedKeys();
    lease.keys.insert(key);
  }

  /** Detaches a key from its lease. */
  detach(key: ByteString, id: bigint): void {
    this.get(id)?.keys?.remove(key, keyAfter(key));
  }

  /** Pins the current leases for a snapshot, until {@link release}. */
  hold(): HeldLeases {
    const held = new HeldLeases(this, this.#grantCount);
    this.#held.add(held);
    return held;
  }

  release(held: HeldLeases): void {
    this.#held.delete(held);
  }

  /** Initializes the table from a snapshot that has lease items. */
  restore(expiryToken: number): void {
    this.#isUsed = true;
    this.#expiryToken = expiryToken;
  }
}

/** The leases as of the start of a snapshot, unaffected by later grants and revocations. */
export class HeldLeases {
  /** As in LeaseTable. */
  readonly expiryToken: number;
  readonly #table: LeaseTable;
  /** The `grantedAt` of the last lease that was granted before the snapshot began. */
  readonly #lastGrant: number;
  /** Leases that were revoked before the snapshot got to them. */
  readonly #revoked = new Map<ByteString, Lease>();
  readonly #revokedNames = new OrderedKeys();
  /** The first lease name (see `leaseName`) that the snapshot has not read yet. */
  #next = EMPTY_KEY;

  constructor(table: LeaseTable, lastGrant: number) {
    this.expiryToken = table.expiryToken;
    this.#table = table;
    this.#lastGrant = lastGrant;
  }

  /** Retains a lease that is being revoked, if the snapshot has yet to read it. */
  keep(name: ByteString, lease: Lease): void {
    if (name < this.#next || lease.grantedAt > this.#lastGrant) return;
    this.#revoked.set(name, lease);
    this.#revokedNames.insert(name);
  }

  /**
   * Scans the next `limit` leases in id order, and returns those that belong to the snapshot. Returns
   * undefined after the last one.
   */
  read(limit: number): Lease[] | undefined {
    const present = this.#table.namesFrom(this.#next, limit);
    const names = mergeKeys(present, this.#revokedNames.slice(this.#next, undefined, limit), limit);
    const last = names.at(-1);
    if (last === undefined) return undefined;
    this.#next = keyAfter(last);
    // A lease that was revoked and granted again appears twice in `names`.
    return [...new Set(names)].map((name) => this.#leaseOf(name)).filter((lease) => lease !== undefined);
  }

  #leaseOf(name: ByteString): Lease | undefined {
    const lease = this.#revoked.get(name) ?? this.#table.named(name);
    return lease !== undefined && lease.grantedAt <= this.#lastGrant ? lease : undefined;
  }
}

const bytes = new Uint8Array(8);
const view = new DataView(bytes.buffer);

/** The index key of a lease: its id as 8 big-endian bytes, so that names sort like unsigned ids. */
export function leaseName(id: bigint): ByteString {
  view.setBigInt64(0, id);
  return byteString(bytes);
}
