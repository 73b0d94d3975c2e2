/** The leases of a store, and the keys that are attached to them. */
import type { ByteString } from './byte-string.ts';
import { HeldLeases } from './held-leases.ts';
import { KeyTable } from './key-table.ts';
import { leaseName } from './lease-name.ts';
import { OrderedKeys } from './ordered-keys.ts';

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
    this.#names.remove(name, `${name}\0` as ByteString);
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
    return this.get(id)?.keys?.count('' as ByteString, undefined) ?? 0;
  }

  /** Attaches a key, which has no lease, to a lease that exists. */
  attach(key: ByteString, id: bigint): void {
    const lease = this.get(id) as Lease;
    lease.keys ??= new OrderedKeys();
    lease.keys.insert(key);
  }

  /** Detaches a key from its lease. */
  detach(key: ByteString, id: bigint): void {
    this.get(id)?.keys?.remove(key, `${key}\0` as ByteString);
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
