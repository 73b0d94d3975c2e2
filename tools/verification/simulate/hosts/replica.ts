/** The replica of one group on one host: its disk, and its server while the group is open there. */

import {
  bootServerState,
  type LogEntry,
  type NodeId,
  type PeerMessage,
  type ServerState,
  simpleConfiguration,
} from '../../../../generated/vocabulary.ts';
import type { RaftNodeOptions } from '../../../../runtime/raft/raft-node-options.ts';
import { generatedCore } from '../../../../runtime/raft/server-core.ts';
import type { ClusterTrace } from '../../../../runtime/raft/trace/cluster-trace.ts';
import type { Transport } from '../../../../runtime/raft/transport/transport.ts';
import type { ClusterWatch, WatchedServer } from '../cluster-watch.ts';
import type { Life } from '../life.ts';
import { observedCore } from '../observed-core.ts';
import type { ClockFault } from '../simulated-clock.ts';
import type { World } from '../world.ts';
import { AcknowledgedDisk } from './acknowledged-disk.ts';
import type { HostsPlan } from './hosts-plan.ts';

export interface ReplicaHost {
  readonly id: NodeId;
  readonly clockFault: ClockFault;
}

interface ReplicaDependencies {
  readonly world: World<HostsPlan>;
  readonly name: string;
  readonly watch: ClusterWatch;
  /** Null if this group is not traced. */
  readonly trace: ClusterTrace | null;
  readonly onStep: () => void;
  /** Returns the object that stands for this entry in all replicas. */
  readonly original: (entry: LogEntry) => LogEntry;
}

/** Placeholders: no check reads the limits of a server that is down. */
const noLimits = {
  batchLimits: { maxBatchBytes: 1, maxBatchEntries: 1 },
  flowLimits: { maxInFlightMessages: 1, maxInFlightBytes: 1, maxUncommittedBytes: 1 },
};

function commandBytesIn(message: PeerMessage): number {
  if (message.type === 'ForwardRequest') return message.payload.length;
  return 'entries' in message ? message.entries.reduce((sum, { command }) => sum + command.length, 0) : 0;
}

export class Replica implements WatchedServer {
  readonly id: NodeId;
  readonly name: string;
  readonly clockFault: ClockFault;
  readonly disk: AcknowledgedDisk;
  /** While the group is not open, the state that it would start with. */
  state: ServerState;
  role = 'unseen';
  /** The bytes of the commands that it has replicated or forwarded, by receiver. */
  readonly sentBytes = new Map<NodeId, number>();
  readonly #voters: readonly NodeId[];
  readonly #dependencies: ReplicaDependencies;
  /** Identifies the current incarnation of the replica. Null while the group is closed. */
  #incarnation: object | null = null;

  constructor(host: ReplicaHost, voters: readonly string[], dependencies: ReplicaDependencies) {
    this.id = host.id;
    this.name = dependencies.name;
    this.clockFault = host.clockFault;
    this.#voters = voters.toSorted() as NodeId[];
    this.#dependencies = dependencies;
    this.disk = new AcknowledgedDisk((seen) =>
      dependencies.world.fail('storage', host.id, `${this.name}: ${seen}`),
    );
    this.state = this.#stateOnDisk();
  }

  get running(): boolean {
    return this.#incarnation !== null && this.role !== 'booting';
  }

  /** Called when the group is opened. Returns the options, with checks around the core and what it uses. */
  watch(options: RaftNodeOptions, life: Life): RaftNodeOptions {
    const { trace, watch, onStep } = this.#dependencies;
    if (life.isAlive) {
      this.#incarnation = options;
      this.role = 'booting';
    }
    const isAlive = () => this.#incarnation === options;
    const end = () => isAlive() && this.end();
    return {
      ...options,
      storage: this.disk.watch(options.storage, life, end),
      transport: this.#watched(options.transport, isAlive),
      core: observedCore({ watch, server: this, isAlive, onStep }, trace?.coreOf() ?? generatedCore),
    };
  }

  #watched(transport: Transport, isAlive: () => boolean): Transport {
    const { watch, original } = this.#dependencies;
    return {
      hasExpressConnection: transport.hasExpressConnection,
      start: (events) =>
        transport.start({
          ...events,
          onMessage: (message) =>
            events.onMessage(
              'entries' in message ? { ...message, entries: message.entries.map(original) } : message,
            ),
        }),
      send: (to, message) => {
        if ('entries' in message) message.entries.forEach(original);
        this.sentBytes.set(to, (this.sentBytes.get(to) ?? 0) + commandBytesIn(message));
        if (isAlive()) watch.onSend(this, to, message);
        transport.send(to, message);
      },
      setPeers: (peers) => transport.setPeers(peers),
      flush: () => transport.flush(),
      isReachable: (peer) => transport.isReachable(peer),
      stop: () => transport.stop(),
    };
  }

  /** Called when the group has stopped, or its host has crashed. */
  end(): void {
    if (this.#incarnation === null) return;
    const { watch, trace } = this.#dependencies;
    if (this.running) trace?.add({ kind: 'crash', server: this.id, text: 'stops' });
    this.#incarnation = null;
    this.role = 'down';
    this.state = this.#stateOnDisk();
    watch.onStep(this, null);
  }

  #stateOnDisk(): ServerState {
    const { currentTerm, votedFor, snapshot, log } = this.disk;
    const { compactionLimits } = this.#dependencies.world.plan.groupLimits;
    const configuration = simpleConfiguration(this.#voters);
    const image = { currentTerm, votedFor, snapshot, log };
    return bootServerState({ id: this.id, configuration, compactionLimits, ...noLimits, ...image });
  }
}
