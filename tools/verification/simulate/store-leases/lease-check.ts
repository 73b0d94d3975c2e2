/** Checks that no store lease expires early, and that it does expire once its client stops renewing it. */

import type { KvRequest } from '../../../../runtime/store/requests.ts';
import type { KvResult } from '../../../../runtime/store/results.ts';
import type { World } from '../world.ts';

interface KnownLease {
  readonly ttlTicks: number;
  /** When the client sent the grant request, or the last renewal that was acknowledged. */
  askedTick: number;
  isGranted: boolean;
  /** When the first server applied the revocation; null before that. */
  endedTick: number | null;
  /** True if the client itself has asked for the revocation. */
  isGivenUp: boolean;
}

export class StoreLeaseCheck {
  readonly #world: World;
  readonly #leases = new Map<bigint, KnownLease>();

  constructor(world: World) {
    this.#world = world;
  }

  /** The number of granted leases that have neither expired nor been revoked. */
  get openCount(): number {
    let count = 0;
    for (const { isGranted, endedTick } of this.#leases.values())
      if (isGranted && endedTick === null) count += 1;
    return count;
  }

  /** Called when a client asks for a new lease. */
  expect(id: bigint, ttlTicks: number): void {
    const { tick: askedTick } = this.#world.timeline;
    this.#leases.set(id, { ttlTicks, askedTick, isGranted: false, endedTick: null, isGivenUp: false });
  }

  /** Called when a client revokes its lease. */
  giveUp(id: bigint): void {
    this.#known(id).isGivenUp = true;
  }

  /** Called when the renewal sent at `askedTick` is acknowledged. */
  confirm(id: bigint, askedTick: number): void {
    const lease = this.#known(id);
    lease.askedTick = Math.max(lease.askedTick, askedTick);
    this.#checkExpiry(id, lease);
  }

  /** Called when a renewal fails because the lease was not found. */
  miss(id: bigint): void {
    const { isGranted, endedTick } = this.#known(id);
    if (isGranted && endedTick === null)
      this.#world.fail('lease lost', null, `Lease ${id} was not renewed, although it has not ended.`);
  }

  /**
   * Called when a command is applied for the first time. Returns true if the command concerns leases, even if
   * the store rejected it.
   */
  take(request: KvRequest, answer: KvResult): boolean {
    if (request.kind === 'put') return request.lease !== 0n;
    if (request.kind === 'takeExpiryToken' || request.kind === 'leaseTimes') return true;
    if (request.kind !== 'grantLease' && request.kind !== 'revokeLease') return false;
    if (answer.kind === 'refused') return true;
    const lease = this.#known(request.id);
    if (request.kind === 'grantLease') lease.isGranted = true;
    else {
      lease.endedTick = this.#world.timeline.tick;
      this.#checkExpiry(request.id, lease);
    }
    return true;
  }

  #checkExpiry(id: bigint, { askedTick, endedTick, ttlTicks, isGivenUp }: KnownLease): void {
    if (endedTick === null || isGivenUp || endedTick >= askedTick + ttlTicks) return;
    const text = `Lease ${id} ended at tick ${endedTick}, although its client had renewed it`;
    this.#world.fail(
      'lease too short',
      null,
      `${text} at tick ${askedTick} for ${Math.ceil(ttlTicks)} ticks.`,
    );
  }

  #known(id: bigint): KnownLease {
    return this.#leases.get(id) as KnownLease;
  }
}
