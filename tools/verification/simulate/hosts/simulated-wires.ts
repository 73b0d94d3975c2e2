/** The network under the sockets. TCP hides loss and reordering, so packets are only ever late. */

import { MemorySockets, type Pipe } from '../../../../runtime/node/testing/memory-sockets.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { Life } from '../life.ts';
import { Cuts } from '../partition.ts';
import { SharedLink } from '../slow/shared-link.ts';
import { linkOf } from '../slow/slow-plan.ts';
import type { World } from '../world.ts';
import type { HostsPlan } from './hosts-plan.ts';

/** TCP's retransmission timeout doubles up to its limit, and after a while the sender gives up. */
const RESEND_TICKS = 200;
const MAX_RESEND_TICKS = 1600;
const MAX_RESENDS = 20;

/** A machine as the network sees it. */
export interface WireEnd {
  /** Its index in `cuts`. The machine of the clients has none, and is never cut off. */
  readonly number: number;
  readonly hasPower: boolean;
  readonly life: Life | null;
}

export class SimulatedWires {
  readonly cuts: Cuts;
  /** By IP address. */
  readonly ends = new Map<string, WireEnd>();
  readonly sockets = new MemorySockets((from, to) =>
    this.#pipe(this.ends.get(from) as WireEnd, this.ends.get(to) as WireEnd),
  );
  readonly #world: World<HostsPlan>;
  readonly #random: SeededRandom;
  /** Only with `--slow`. Otherwise each connection has the whole rate. */
  readonly #links = new Map<string, SharedLink>();

  constructor(world: World<HostsPlan>) {
    this.#world = world;
    this.#random = world.random.fork('wires');
    this.cuts = new Cuts(world.plan.hosts.length);
  }

  /** False if packets vanish, and the sender hears nothing. */
  isOpen(from: WireEnd, to: WireEnd): boolean {
    const isClient = Math.max(from.number, to.number) >= this.#world.plan.hosts.length;
    return to.hasPower && (isClient || this.cuts.isOpen(from.number, to.number));
  }

  #pipe(from: WireEnd, to: WireEnd): Pipe {
    const { timeline, plan } = this.#world;
    const packets: { readonly atTick: number; readonly arrive: () => void }[] = [];
    /** When the last byte so far has left. */
    let leftTick = 0;
    const deliver = (resends: number) => {
      if (!this.isOpen(from, to)) {
        const ticks = Math.min(MAX_RESEND_TICKS, RESEND_TICKS * 2 ** resends);
        if (from.hasPower && resends < MAX_RESENDS) timeline.after(ticks, null, () => deliver(resends + 1));
        return;
      }
      for (let next = packets[0]; next !== undefined; next = packets[0]) {
        if (next.atTick > timeline.tick) return timeline.at(next.atTick, null, () => deliver(0));
        next.arrive();
        packets.shift();
      }
    };
    const travel = (sentTick: number, arrive: () => void) => {
      const atTick = sentTick + this.#delay(from, to);
      if (packets.push({ atTick, arrive }) === 1) timeline.at(atTick, null, () => deliver(0));
    };
    const link = plan.slow && this.#linkOf(from, to);
    return (byteCount, arrive) => {
      // A process that blocks runs to the end of its task in this tick, but its packets leave afterwards.
      const readyTick = Math.max(timeline.tick, from.life?.busyUntilTick ?? 0);
      if (link !== undefined)
        return link.send(packets, { byteCount, readyTick, onLeft: () => travel(timeline.tick, arrive) });
      leftTick = Math.max(leftTick, readyTick) + (this.#world.healed ? 0 : byteCount / plan.bytesPerTick);
      travel(Math.floor(leftTick), arrive);
    };
  }

  #linkOf(from: WireEnd, to: WireEnd): SharedLink {
    const world = this.#world;
    const name = `${from.number} ${to.number}`;
    const { bytesPerTick } = linkOf(world.plan, [from.number, to.number]);
    const rate = () => (world.healed ? Number.MAX_SAFE_INTEGER : bytesPerTick);
    const link = this.#links.get(name) ?? new SharedLink(world.timeline, rate);
    this.#links.set(name, link);
    return link;
  }

  #delay(from: WireEnd, to: WireEnd): number {
    const { healed, plan } = this.#world;
    if (healed) return plan.usualDelayTicks;
    if (plan.slow) return linkOf(plan, [from.number, to.number]).roundTripTicks / 2;
    const { drop, mostDelayTicks } = plan.faultRates;
    return this.#random.between(1, mostDelayTicks) + (this.#random.chance(drop) ? RESEND_TICKS : 0);
  }
}
