/**
 * The connections of one process of a host, modelled on `TcpTransport`: each host dials every other one and
 * sends on that connection, in order. It detects a partition or a paused peer only by a timeout.
 */

import { ByteWriter } from '../../../../generated/messages/byte-writer.ts';
import { isMessageRefusal } from '../../../../generated/messages/message-refusal.ts';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import type { LogEntry, NodeId, PeerMessage } from '../../../../generated/vocabulary.ts';
import { LabelledCodec } from '../../../../runtime/groups/group-messages.ts';
import { DEFAULT_LIMITS } from '../../../../runtime/node/transport/tcp-transport-options.ts';
import { zlibChecksum } from '../../../../runtime/node/transport/zlib-checksum.ts';
import type { Transport, TransportEvents } from '../../../../runtime/raft/transport/transport.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { Life } from '../life.ts';
import type { Cuts } from '../partition.ts';
import type { World } from '../world.ts';
import type { HostsPlan } from './hosts-plan.ts';

const { probeMs, silenceMs, minBackoffMs, maxBackoffMs } = DEFAULT_LIMITS;
/** TCP's retransmission timeout. */
const RESEND_TICKS = 200;

/** A machine as the network sees it. */
export interface LinkEnd {
  readonly number: number;
  readonly id: NodeId;
  readonly isPaused: boolean;
  /** A machine without power does not reset old connections. */
  readonly hasPower: boolean;
  /** Null while its process is down. */
  readonly link: SimulatedLink | null;
}

export interface LinkDependencies {
  readonly world: World<HostsPlan>;
  readonly cuts: Cuts;
  readonly ends: readonly LinkEnd[];
  /** Called when a group sends a message, even if it is lost. `group` is the number in its label. */
  readonly onSend: (group: number, to: NodeId, message: PeerMessage) => void;
}

interface Sent {
  readonly bytes: Uint8Array;
  /**
   * The sender's entry objects, which the receiver gets instead of decoded copies. With copies, the
   * invariants would have to compare entries byte by byte at every step.
   */
  readonly entries: readonly LogEntry[];
}

interface Connection {
  readonly end: LinkEnd;
  /** The link of the peer's process that accepted the connection. */
  readonly receiver: SimulatedLink;
  heardTick: number;
  /** The messages since the last flush. */
  unsent: Sent[];
  /** Oldest first. */
  inFlight: { readonly atTick: number; readonly messages: readonly Sent[] }[];
}

export class SimulatedLink implements Transport {
  readonly labels = new LabelledCodec();
  readonly #codec = this.labels.wrap(createPeerCodec(zlibChecksum));
  readonly #writer = new ByteWriter();
  readonly #dependencies: LinkDependencies;
  readonly #own: LinkEnd;
  readonly #life: Life;
  readonly #random: SeededRandom;
  readonly #open = new Map<NodeId, Connection>();
  /** The latest connection to each host, even if it is closed: its packets may still arrive. */
  readonly #latest = new Map<NodeId, Connection>();
  #events: TransportEvents | null = null;

  constructor(dependencies: LinkDependencies, own: LinkEnd, life: Life) {
    this.#dependencies = dependencies;
    this.#own = own;
    this.#life = life;
    this.#random = dependencies.world.random.fork(`link/${own.id}/${life.number}`);
  }

  async start(events: TransportEvents): Promise<void> {
    this.#events = events;
    for (const end of this.#dependencies.ends) if (end !== this.#own) this.#dial(end, 0);
  }

  /** Ignores the peers, so all hosts can reach each other. */
  setPeers(): void {}

  send(to: NodeId, message: PeerMessage): void {
    const { world, onSend } = this.#dependencies;
    if (!this.#life.isAlive) return;
    onSend(this.labels.label.group, to, message);
    const connection = this.#open.get(to);
    if (connection === undefined) return;
    // The Transport contract allows lost messages, and a full send queue does lose them.
    if (!world.healed && this.#random.chance(world.plan.faultRates.drop)) return;
    this.#writer.reset();
    this.#codec.encodePeerMessage(message, this.#writer);
    const entries = 'entries' in message ? [...message.entries] : [];
    connection.unsent.push({ bytes: this.#writer.bytes().slice(), entries });
  }

  /** Sends one packet per connection. The host may crash between any two packets. */
  flush(): void {
    const { timeline } = this.#dependencies.world;
    for (const connection of this.#open.values()) {
      if (connection.unsent.length === 0) continue;
      if (!this.#life.survives()) return;
      const atTick = timeline.tick + this.#delay();
      connection.inFlight.push({ atTick, messages: connection.unsent });
      connection.unsent = [];
      timeline.at(atTick, connection.receiver.#life, () => this.#deliver(connection));
    }
  }

  isReachable(peer: NodeId): boolean {
    return this.#open.has(peer);
  }

  async stop(): Promise<void> {
    this.#events = null;
  }

  /** Resets the connection and drops its packets. This host notices after one network delay. */
  lose(peer: NodeId): void {
    const connection = this.#open.get(peer);
    if (connection === undefined) return;
    connection.inFlight = [];
    this.#after(this.#delay(), () => this.#close(connection));
  }

  #deliver(connection: Connection): void {
    const { world, cuts } = this.#dependencies;
    const { timeline, plan } = world;
    const { end, receiver, inFlight } = connection;
    while ((inFlight[0]?.atTick ?? Number.POSITIVE_INFINITY) <= timeline.tick) {
      const isCut = !cuts.isOpen(this.#own.number, end.number);
      if (isCut && !plan.cutsLosePackets && this.#life.isAlive && this.#open.get(end.id) === connection)
        return timeline.after(RESEND_TICKS, receiver.#life, () => this.#deliver(connection));
      const messages = inFlight.shift()?.messages ?? [];
      if (!isCut) for (const sent of messages) receiver.#receive(sent);
    }
  }

  #receive({ bytes, entries }: Sent): void {
    if (!this.#life.isAlive) return;
    const message = this.#codec.decodePeerMessage(bytes, 0, bytes.length);
    if (!isMessageRefusal(message))
      this.#events?.onMessage('entries' in message ? { ...message, entries } : message);
    else this.#dependencies.world.fail('codec', this.#own.id, `${message.reason} at ${message.field}.`);
  }

  #dial(end: LinkEnd, failures: number): void {
    const backoffMs = Math.min(maxBackoffMs, minBackoffMs * 2 ** Math.min(failures - 1, 20));
    const waitTicks = failures === 0 ? 0 : Math.ceil(backoffMs * (0.5 + this.#random.fraction()));
    this.#after(waitTicks + 2 * this.#delay(), () => {
      if (!this.#connect(end)) this.#dial(end, failures + 1);
    });
  }

  /** Returns true if the connection is established. A host that accepts one dials back at once. */
  #connect(end: LinkEnd): boolean {
    const { link: receiver } = end;
    if (this.#open.has(end.id)) return true;
    if (receiver === null || end.isPaused || !this.#hasPath(end)) return false;
    const heardTick = this.#dependencies.world.timeline.tick;
    const connection: Connection = { end, receiver, heardTick, unsent: [], inFlight: [] };
    this.#latest.get(end.id)?.inFlight.splice(0);
    this.#latest.set(end.id, connection);
    this.#open.set(end.id, connection);
    this.#probe(connection);
    receiver.#after(2 * this.#delay(), () => void receiver.#connect(this.#own));
    this.#events?.onReachable(end.id, true);
    return true;
  }

  #probe(connection: Connection): void {
    const { timeline } = this.#dependencies.world;
    const dueTick = timeline.tick + probeMs;
    this.#after(probeMs, () => {
      const { end, receiver } = connection;
      if (this.#open.get(end.id) !== connection) return;
      const isReachable = this.#hasPath(end) && end.hasPower;
      if (isReachable && end.link !== receiver) return this.#close(connection);
      const wasPaused = timeline.tick - dueTick > probeMs;
      if (wasPaused || (isReachable && !end.isPaused)) connection.heardTick = timeline.tick;
      if (timeline.tick - connection.heardTick > silenceMs) this.#close(connection);
      else this.#probe(connection);
    });
  }

  #close(connection: Connection): void {
    const { end } = connection;
    if (this.#open.get(end.id) !== connection) return;
    this.#open.delete(end.id);
    this.#dial(end, 1);
    this.#events?.onReachable(end.id, false);
  }

  #hasPath({ number }: LinkEnd): boolean {
    const { cuts } = this.#dependencies;
    return cuts.isOpen(this.#own.number, number) && cuts.isOpen(number, this.#own.number);
  }

  #delay(): number {
    const { healed, plan } = this.#dependencies.world;
    return healed ? plan.usualDelayTicks : this.#random.between(1, plan.faultRates.mostDelayTicks);
  }

  #after(ticks: number, run: () => void): void {
    this.#dependencies.world.timeline.after(ticks, this.#life, run);
  }
}
