/** Gives each group a `Transport`. All groups share the connections between their hosts. */

import {
  isDroppedAtRest,
  type MemberAddress,
  type NodeId,
  type PeerMessage,
} from '../../generated/vocabulary.ts';
import type { Clock, Random } from '../raft/clock/clock.ts';
import type { Transport, TransportEvents } from '../raft/transport/transport.ts';
import type { GroupClock } from './group-clock.ts';
import type { GroupLabel, LabelledCodec } from './group-messages.ts';
import { HostCalls } from './host-calls.ts';
import type { HostClock } from './host-clock.ts';
import { SnapshotThrottle } from './snapshot-throttle.ts';

export interface HostTransportOptions {
  readonly id: NodeId;
  /** The hosts that were configured at startup, including this one. */
  readonly peers: readonly NodeId[];
  /** The transport between the hosts. It must use a codec from `LabelledCodec.wrap`. */
  readonly link: Transport;
  readonly codec: LabelledCodec;
  /** The hosts whose connections `link` refuses. `refuse` adds to it. */
  readonly refusedPeers?: Set<string>;
  readonly labelOf: (name: string, initialVoters: readonly string[]) => GroupLabel;
  readonly clock: HostClock;
  readonly random: Random;
  readonly onReachable: (peer: NodeId, reachable: boolean) => void;
  readonly onProblem: (problem: { kind: 'otherFounders'; peer: NodeId; detail: string }) => void;
}

/** The label that is reserved for calls between hosts. */
const CALLS: GroupLabel = { group: 0, voters: 0 };
const CALL_TIMEOUT_MS = 5000;

export class HostTransport {
  readonly calls: HostCalls;
  readonly #codec: LabelledCodec;
  readonly #link: Transport;
  readonly #options: HostTransportOptions;
  readonly #snapshots: SnapshotThrottle;
  /** Keyed by the hash of the group's name. */
  readonly #groups = new Map<number, GroupTransport>();
  /** The addresses of all members of the groups. */
  #members = new Map<NodeId, string>();
  readonly #refused: Set<string>;
  readonly #reachable = new Set<NodeId>();
  readonly #connectionWatchers: ((peer: NodeId) => void)[] = [];
  #isFlushScheduled = false;

  constructor(options: HostTransportOptions) {
    this.#options = options;
    this.#snapshots = new SnapshotThrottle(options.clock);
    this.#link = options.link;
    this.#refused = options.refusedPeers ?? new Set();
    this.#codec = options.codec;
    const send = (to: NodeId, message: PeerMessage) => {
      this.#send(CALLS, to, message);
      this.#flush();
    };
    const { id, clock, random } = options;
    this.calls = new HostCalls({ id, clock, random, timeoutMs: CALL_TIMEOUT_MS, send });
  }

  /** Calls `onConnection` whenever a connection is established or lost. */
  watchConnections(onConnection: (peer: NodeId) => void): void {
    this.#connectionWatchers.push(onConnection);
  }

  /** Rejects with TransportFailedError if the host cannot listen. */
  async start(): Promise<void> {
    await this.#link.start({
      onMessage: (message) => this.#receive(message),
      onReachable: (peer, reachable) => {
        if (reachable) this.#reachable.add(peer);
        else this.#reachable.delete(peer);
        for (const onConnection of this.#connectionWatchers) onConnection(peer);
        this.#options.onReachable(peer, reachable);
        if (!reachable) this.calls.onLost(peer);
        for (const group of [...this.#groups.values()]) group.events?.onReachable(peer, reachable);
      },
      onGone: (peer) => {
        for (const group of [...this.#groups.values()]) group.events?.onGone?.(peer);
      },
    });
  }

  /** Creates the transport of a group. Start it only after the host's transport. */
  transportOf(name: string, initialVoters: readonly string[], quiescence: Quiescence): Transport {
    return new GroupTransport({
      quiescence,
      link: this.#link,
      clock: this.#options.clock,
      peers: this.#options.peers,
      register: (transport) => {
        const label = this.#options.labelOf(name, initialVoters);
        this.#groups.set(label.group, transport);
        this.#updatePeers();
        return label;
      },
      unregister: ({ group }) => {
        this.#groups.delete(group);
        this.#updatePeers();
      },
      onPeers: (members) => {
        if (members.some(({ id, address }) => this.#members.get(id) !== address)) this.#updatePeers();
      },
      send: (label, to, message) => this.#send(label, to, message),
      flush: () => this.#flush(),
    });
  }

  isReachable(host: NodeId): boolean {
    return this.#link.isReachable(host);
  }

  get connected(): readonly NodeId[] {
    return [...this.#reachable];
  }

  /** Sends what is waiting for the end of this turn. */
  flushNow(): void {
    this.#link.flush();
  }

  /** The hosts that are connected to this one, or share an open group with it. */
  get neighbours(): readonly NodeId[] {
    const members = [...this.#groups.values()].flatMap(({ members }) => members.map(({ id }) => id));
    return [...new Set([...this.#reachable, ...members])];
  }

  /** The hosts that `refuse` was called with. */
  get refused(): readonly string[] {
    return [...this.#refused];
  }

  /** Stops dialling these hosts, and refuses new connections from them. */
  refuse(hosts: readonly string[]): void {
    const { size } = this.#refused;
    for (const host of hosts) this.#refused.add(host);
    if (this.#refused.size > size) this.#updatePeers();
  }

  async stop(): Promise<void> {
    this.calls.stop();
    await this.#link.stop();
  }

  #send(label: GroupLabel, to: NodeId, message: PeerMessage): void {
    if (message.type === 'InstallSnapshotRequest' && !this.#snapshots.tryAcquire(label.group, message))
      return;
    this.#codec.label = label;
    this.#link.send(to, message);
  }

  /** Drops messages for groups that are not open on this host, as if their server were down. */
  #receive(message: PeerMessage): void {
    const { group, voters } = this.#codec.label;
    if (group === CALLS.group) return this.calls.receive(message);
    const transport = this.#groups.get(group);
    const own = transport?.label?.voters ?? 0;
    // Hosts that bootstrapped a group with different voters could each form a majority, with conflicting
    // logs.
    if (own !== 0 && voters !== 0 && own !== voters) return this.#reportOtherVoters(message.from);
    transport?.receive(message);
  }

  #reportOtherVoters(peer: NodeId): void {
    const detail =
      `${peer} has opened a group of the same name with other members, so its messages for that group are ` +
      'ignored. Open each group with the same members on all hosts. To add a host to a running cluster, ' +
      'open it with joinExisting: true, a new id and an empty dataDir.';
    this.#options.onProblem({ kind: 'otherFounders', peer, detail });
  }

  /** Batches the messages of all groups in one turn of the event loop into one write per host. */
  #flush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#options.clock.turnEnd.defer(() => {
      this.#isFlushScheduled = false;
      this.#link.flush();
    });
  }

  /** Keeps a connection to every member of a group, and to the hosts that were configured at startup. */
  #updatePeers(): void {
    this.#members = new Map(this.#options.peers.map((id) => [id, '']));
    for (const group of this.#groups.values())
      for (const { id, address } of group.members)
        if (address !== '' || !this.#members.has(id)) this.#members.set(id, address);
    const members = [...this.#members].map(([id, address]) => ({ id, address }));
    this.#link.setPeers(members.filter(({ id }) => !this.#refused.has(id)));
  }
}

type Quiescence = Pick<GroupClock, 'isQuiesced'>;

interface GroupTransportOptions {
  readonly quiescence: Quiescence;
  readonly link: Transport;
  readonly clock: Pick<Clock, 'defer'>;
  readonly peers: readonly NodeId[];
  readonly register: (transport: GroupTransport) => GroupLabel;
  readonly unregister: (label: GroupLabel) => void;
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

  get hasExpressConnection(): boolean | undefined {
    return this.#options.link.hasExpressConnection;
  }

  async start(events: TransportEvents): Promise<void> {
    const { link, clock, peers, register } = this.#options;
    this.label = register(this);
    this.events = events;
    // The connections may be older than the group, which has then missed their `onReachable` events.
    const reachable = new Set(
      [...peers, ...this.members.map(({ id }) => id)].filter((id) => link.isReachable(id)),
    );
    clock.defer(() => {
      for (const peer of reachable) if (link.isReachable(peer)) this.events?.onReachable(peer, true);
    });
  }

  receive(message: PeerMessage): void {
    if (!(this.#options.quiescence.isQuiesced && isDroppedAtRest(message))) this.events?.onMessage(message);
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
    if (this.label !== null) this.#options.unregister(this.label);
    this.label = null;
    this.events = null;
  }
}
