/** One connection for each pair of hosts, which all of their groups share. */

import {
  isDroppedAtRest,
  type MemberAddress,
  type NodeId,
  type PeerMessage,
} from '../../generated/vocabulary.ts';
import type { Clock, Random } from '../raft/clock/clock.ts';
import type { Transport, TransportEvents } from '../raft/transport/transport.ts';
import type { GroupLabel, LabelledCodec } from './group-messages.ts';
import { HostCalls } from './host-calls.ts';
import type { HostClock } from './host-clock.ts';
import type { RestingClock } from './resting-clock.ts';
import { SnapshotTurns } from './snapshot-turns.ts';

export interface HostTransportOptions {
  readonly id: NodeId;
  /** The hosts that were named at the start, this one included. */
  readonly peers: readonly NodeId[];
  /** Connects the hosts. It encodes and decodes each message with a codec that `codec` has wrapped. */
  readonly link: Transport;
  readonly codec: LabelledCodec;
  readonly labelOf: (name: string, initialVoters: readonly string[]) => GroupLabel;
  readonly clock: HostClock;
  readonly random: Random;
  readonly onReachable: (peer: NodeId, reachable: boolean) => void;
  readonly onProblem: (problem: { kind: 'otherFounders'; peer: NodeId; detail: string }) => void;
}

/** The label of calls between hosts. No name has this number. */
const CALLS: GroupLabel = { group: 0, voters: 0 };
const CALL_MS = 5000;

export class HostTransport {
  readonly calls: HostCalls;
  readonly #codec: LabelledCodec;
  readonly #link: Transport;
  readonly #options: HostTransportOptions;
  readonly #snapshots: SnapshotTurns;
  /** By the number of the group. */
  readonly #groups = new Map<number, GroupTransport>();
  /** The addresses of all members of the groups. */
  #members = new Map<NodeId, string>();
  #isFlushing = false;

  constructor(options: HostTransportOptions) {
    this.#options = options;
    this.#snapshots = new SnapshotTurns(options.clock);
    this.#link = options.link;
    this.#codec = options.codec;
    const send = (to: NodeId, message: PeerMessage) => {
      this.#send(CALLS, to, message);
      this.#flush();
    };
    const { id, clock, random } = options;
    this.calls = new HostCalls({ id, clock, random, timeoutMs: CALL_MS, send });
  }

  /** Calls `onConnection` when one was made or lost. Rejects with TransportFailedError if it cannot listen. */
  async start(onConnection: () => void): Promise<void> {
    await this.#link.start({
      onMessage: (message) => this.#receive(message),
      onReachable: (peer, reachable) => {
        onConnection();
        this.#options.onReachable(peer, reachable);
        if (!reachable) this.calls.onLost(peer);
        for (const group of [...this.#groups.values()]) group.events?.onReachable(peer, reachable);
      },
    });
  }

  /** The transport of a group, which may start when the host has started. */
  transportOf(name: string, initialVoters: readonly string[], rest: Rest): Transport {
    return new GroupTransport({
      rest,
      link: this.#link,
      clock: this.#options.clock,
      peers: this.#options.peers,
      begin: (transport) => {
        const label = this.#options.labelOf(name, initialVoters);
        this.#groups.set(label.group, transport);
        this.#followMembers();
        return label;
      },
      end: ({ group }) => {
        this.#groups.delete(group);
        this.#followMembers();
      },
      onPeers: (members) => {
        if (members.some(({ id, address }) => this.#members.get(id) !== address)) this.#followMembers();
      },
      send: (label, to, message) => this.#send(label, to, message),
      flush: () => this.#flush(),
    });
  }

  isReachable(host: NodeId): boolean {
    return this.#link.isReachable(host);
  }

  async stop(): Promise<void> {
    this.calls.stop();
    await this.#link.stop();
  }

  #send(label: GroupLabel, to: NodeId, message: PeerMessage): void {
    if (message.type === 'InstallSnapshotRequest' && !this.#snapshots.take(label.group, message)) return;
    this.#codec.label = label;
    this.#link.send(to, message);
  }

  /** Messages of groups that this host has not opened are lost, as those to a server that does not run. */
  #receive(message: PeerMessage): void {
    const { group, voters } = this.#codec.label;
    if (group === CALLS.group) return this.calls.receive(message);
    const transport = this.#groups.get(group);
    const own = transport?.label?.voters ?? 0;
    if (own !== 0 && voters !== 0 && own !== voters) return this.#reportOtherVoters(message.from);
    transport?.receive(message);
  }

  #reportOtherVoters(peer: NodeId): void {
    const detail =
      `${peer} has opened a group of the same name with other members, and is ignored there. Open each group with the ` +
      'same members on all hosts.';
    this.#options.onProblem({ kind: 'otherFounders', peer, detail });
  }

  /** All groups that send in one turn of the event loop share one write for each host. */
  #flush(): void {
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    this.#options.clock.turnEnd.defer(() => {
      this.#isFlushing = false;
      this.#link.flush();
    });
  }

  /** Keeps a connection to each member of a group, and to the hosts that were named at the start. */
  #followMembers(): void {
    this.#members = new Map(this.#options.peers.map((id) => [id, '']));
    for (const group of this.#groups.values())
      for (const { id, address } of group.members)
        if (address !== '' || !this.#members.has(id)) this.#members.set(id, address);
    this.#link.setPeers([...this.#members].map(([id, address]) => ({ id, address })));
  }
}

type Rest = Pick<RestingClock, 'isResting'>;

interface GroupTransportOptions {
  readonly rest: Rest;
  readonly link: Transport;
  readonly clock: Pick<Clock, 'defer'>;
  readonly peers: readonly NodeId[];
  readonly begin: (transport: GroupTransport) => GroupLabel;
  readonly end: (label: GroupLabel) => void;
  readonly onPeers: (members: readonly MemberAddress[]) => void;
  readonly send: (label: GroupLabel, to: NodeId, message: PeerMessage) => void;
  readonly flush: () => void;
}

class GroupTransport implements Transport {
  readonly #options: GroupTransportOptions;
  label: GroupLabel | null = null;
  /** Null while the group is not open. */
  events: TransportEvents | null = null;
  members: readonly MemberAddress[] = [];

  constructor(options: GroupTransportOptions) {
    this.#options = options;
  }

  async start(events: TransportEvents): Promise<void> {
    const { link, clock, peers, begin } = this.#options;
    this.label = begin(this);
    this.events = events;
    const reachable = new Set(
      [...peers, ...this.members.map(({ id }) => id)].filter((id) => link.isReachable(id)),
    );
    clock.defer(() => {
      for (const peer of reachable) if (link.isReachable(peer)) this.events?.onReachable(peer, true);
    });
  }

  receive(message: PeerMessage): void {
    if (!(this.#options.rest.isResting && isDroppedAtRest(message))) this.events?.onMessage(message);
  }

  setPeers(members: readonly MemberAddress[]): void {
    this.members = members;
    if (this.label !== null) this.#options.onPeers(members);
  }

  send(to: NodeId, message: PeerMessage): void {
    if (this.label !== null) this.#options.send(this.label, to, message);
  }

  flush(): void {
    this.#options.flush();
  }

  isReachable(peer: NodeId): boolean {
    return this.#options.link.isReachable(peer);
  }

  async stop(): Promise<void> {
    if (this.label !== null) this.#options.end(this.label);
    this.label = null;
    this.events = null;
  }
}
