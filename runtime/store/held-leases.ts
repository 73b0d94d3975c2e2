/** The leases as of the start of a snapshot, unaffected by later grants and revocations. */
import type { ByteString } from './byte-string.ts';
import type { Lease, LeaseTable } from './lease-table.ts';
import { mergeKeys, OrderedKeys } from './ordered-keys.ts';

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
  #next = '' as ByteString;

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
    this.#next = `${last}\0` as ByteString;
    // A lease that was revoked and granted again appears twice in `names`.
    return [...new Set(names)].map((name) => this.#leaseOf(name)).filter((lease) => lease !== undefined);
  }

  #leaseOf(name: ByteString): Lease | undefined {
    const lease = this.#revoked.get(name) ?? this.#table.named(name);
    return lease !== undefined && lease.grantedAt <= this.#lastGrant ? lease : undefined;
  }
}
