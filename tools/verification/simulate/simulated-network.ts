/** The network between the servers. It loses, delays, duplicates and reorders packets. */

import { type NodeId, type PeerMessage, travelsExpress } from '../../../generated/vocabulary.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import { EncodedMessages, type MessageInTransit } from './encoded-messages.ts';
import type { Life } from './life.ts';
import { Cuts } from './partition.ts';
import type { TaskOwner } from './simulated-time.ts';
import type { World } from './world.ts';

/** The network's view of a server. */
export interface Port extends TaskOwner {
  readonly number: number;
  readonly id: NodeId;
  /** Null while the server does not listen. */
  readonly listening: Life | null;
  /** Called only while `listening` is not null. */
  deliver(message: PeerMessage): void;
  reach(peer: NodeId, reachable: boolean): void;
  reportGone(peer: NodeId): void;
  /** Called before the first message on a new connection. Returns false if the server may not send. */
  introduceDisk(peer: NodeId): boolean;
}

interface Packet {
  readonly from: Port;
  readonly target: Port;
  /** The id of the receiver when the packet was sent. The machine may have another id by now. */
  readonly to: NodeId;
  /** The packet is dropped if this incarnation has ended; null if it may outlive its sender. */
  readonly sender: Life | null;
  readonly inTransit: MessageInTransit;
}

export class SimulatedNetwork {
  readonly cuts: Cuts;
  /** For each link (from × servers + to): until this tick, packets take ten times as long. */
  readonly cloggedUntilTick: Int32Array;
  readonly hasExpressConnection: boolean;
  readonly #servers: number;
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #encoded: EncodedMessages;
  readonly #ports = new Map<NodeId, Port>();
  readonly #ends: Port[] = [];
  /** For each link, the latest arrival so far. */
  readonly #lastTick: Int32Array;
  readonly #isConnected: Uint8Array;
  #tracedCuts = '';

  constructor(world: World) {
    this.#servers = world.plan.servers + world.plan.spares;
    const servers = this.#servers;
    this.hasExpressConnection = world.plan.transport.isExpress;
    this.#world = world;
    this.#random = world.random.fork('network');
    this.#encoded = new EncodedMessages(world);
    this.cuts = new Cuts(servers);
    this.cloggedUntilTick = new Int32Array(servers * servers);
    this.#lastTick = new Int32Array(servers * servers);
    this.#isConnected = new Uint8Array(servers * servers);
  }

  add(port: Port): void {
    this.#ports.set(port.id, port);
    this.#ends.push(port);
  }

  remove(port: Port): void {
    this.#ports.delete(port.id);
    this.#ends.splice(this.#ends.indexOf(port), 1);
  }

  isReachable(from: Port, to: NodeId): boolean {
    const target = this.#ports.get(to);
    return target !== undefined && this.#isConnected[this.#link(from, target)] === 1;
  }

  /** Called when a connection may have begun or ended. Both servers notice it some ticks later. */
  refresh(): void {
    this.traceCuts();
    for (const from of this.#ends) {
      for (const to of this.#ends) if (from !== to) this.#refreshLink(from, to);
    }
  }

  /** Sends a packet, unless it is lost. */
  carry(from: Port, to: NodeId, message: PeerMessage): void {
    const target = this.#ports.get(to);
    const life = from.listening;
    if (target === undefined || life === null || !this.cuts.isOpen(from.number, target.number))
      return this.#lose(from.id, to, message);
    const { faultRates } = this.#world.plan;
    // A restart loses the deduplication state of forwarded requests, so a late duplicate would be applied
    // twice. These messages are therefore dropped once their sender has crashed.
    const isForwarded = message.type === 'ForwardRequest' || message.type === 'ForwardResponse';
    const isFaultFree = this.#world.healed;
    if (!isFaultFree && this.#random.chance(faultRates.drop)) return this.#lose(from.id, to, message);
    const copies = !isFaultFree && this.#random.chance(faultRates.duplicate) ? 2 : 1;
    for (let copy = 0; copy < copies; copy += 1) {
      const isStale = !isFaultFree && !isForwarded && this.#random.chance(faultRates.stale);
      const echoTicks = copy === 0 ? 0 : this.#random.between(0, faultRates.mostEchoTicks);
      const atTick = this.#arrivalTick(from, target, message) + echoTicks;
      const inTransit = this.#encoded.encode(message);
      const owner = isStale ? target : (target.listening ?? target);
      const sender = isForwarded ? life : null;
      this.#world.timeline.at(atTick, owner, () => this.#arrive({ from, target, to, sender, inTransit }));
    }
  }

  #arrive({ from, target, to, sender, inTransit }: Packet): void {
    // The machine may have been replaced under a new id while the packet was in flight.
    const isCurrent = target.id === to && (sender === null || from.listening === sender);
    const isOpen = target.listening !== null && isCurrent && this.cuts.isOpen(from.number, target.number);
    const message = isOpen ? this.#encoded.decode(inTransit, to) : null;
    if (message !== null) target.deliver(message);
    else this.#lose(inTransit.message.from, to, inTransit.message);
  }

  /** Writes the links that are cut to the trace, if they have changed. */
  traceCuts(): void {
    const { trace } = this.#world;
    if (trace === null) return;
    const links = this.#ends.flatMap((from) => this.#ends.map((to) => [from, to] as const));
    const cut = links
      .filter(([from, to]) => from !== to && !this.cuts.isOpen(from.number, to.number))
      .map(([from, to]) => `${from.id}->${to.id}`);
    if (cut.join() === this.#tracedCuts) return;
    this.#tracedCuts = cut.join();
    trace.add({ kind: 'links', cut });
  }

  #lose(from: NodeId, to: NodeId, message: PeerMessage): void {
    if (message.type === 'ForwardRequest' || message.type === 'ForwardResponse') return;
    this.#world.trace?.add({ kind: 'lost', from, to, message });
  }

  #arrivalTick(from: Port, to: Port, message: PeerMessage): number {
    const { timeline, plan, healed } = this.#world;
    const link = this.#link(from, to);
    let ticks = healed ? 1 : this.#random.between(1, plan.faultRates.mostDelayTicks);
    if ((this.cloggedUntilTick[link] as number) > timeline.tick) ticks *= 10;
    const overtakes = !healed && this.#random.chance(plan.faultRates.reorder);
    if (overtakes) return timeline.tick + this.#random.between(1, 4 * ticks);
    if (this.hasExpressConnection && travelsExpress(message)) return timeline.tick + ticks;
    const atTick = Math.max(timeline.tick + ticks, this.#lastTick[link] as number);
    this.#lastTick[link] = atTick;
    return atTick;
  }

  #link(from: Port, to: Port): number {
    return from.number * this.#servers + to.number;
  }

  #isOpen(from: Port, to: Port): boolean {
    return from.listening !== null && to.listening !== null && this.cuts.isOpen(from.number, to.number);
  }

  #refreshLink(from: Port, to: Port): void {
    const link = this.#link(from, to);
    if (from.listening === null) this.#isConnected[link] = 0;
    if (this.#isOpen(from, to) === (this.#isConnected[link] === 1)) return;
    const ticks = this.#random.between(1, this.#world.plan.heartbeatIntervalMs * 3);
    const { id } = to;
    this.#world.timeline.after(ticks, from, () => {
      const reachable = this.#isOpen(from, to);
      if (from.listening === null || reachable === (this.#isConnected[link] === 1)) return;
      if (reachable && !from.introduceDisk(id)) return;
      this.#isConnected[link] = reachable ? 1 : 0;
      from.reach(id, reachable);
      if (this.#world.plan.transport.hints && to.listening === null) from.reportGone(id);
    });
  }
}
