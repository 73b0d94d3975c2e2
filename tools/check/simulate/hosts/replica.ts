/** The replica of one group on one host: its disk, and its server while the group is open there. */

import {
  bootServerState,
  type NodeId,
  type ServerState,
  simpleConfiguration,
} from '../../../../generated/vocabulary.ts';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import type { Storage } from '../../../../runtime/raft/storage/storage.ts';
import type { ClusterTrace } from '../../../../runtime/raft/trace/cluster-trace.ts';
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
}

/** Placeholders: no check reads the limits of a server that is down. */
const noLimits = {
  batchLimits: { maxBatchBytes: 1, maxBatchEntries: 1 },
  flowLimits: { maxInFlightMessages: 1, maxInFlightBytes: 1, maxUncommittedBytes: 1 },
};

export class Replica implements WatchedServer {
  readonly id: NodeId;
  readonly name: string;
  readonly clockFault: ClockFault;
  readonly disk: AcknowledgedDisk;
  /** While the group is not open, the state that it would start with. */
  state: ServerState;
  role = 'unseen';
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

  /** Called when the group is opened. Returns the storage, wrapped with checks. */
  open(storage: Storage, life: Life): Storage {
    if (life.isAlive) {
      this.#incarnation = storage;
      this.role = 'booting';
    }
    return this.disk.watch(storage, life);
  }

  /** The Raft core for the next incarnation. */
  core(): ServerCore {
    const { trace, watch, onStep } = this.#dependencies;
    let incarnation: object | null = null;
    const isAlive = () => {
      incarnation ??= this.#incarnation;
      return incarnation !== null && incarnation === this.#incarnation;
    };
    return observedCore({ watch, server: this, isAlive, onStep }, trace?.coreOf() ?? generatedCore);
  }

  /** Called when the group is closed, or its host has crashed. */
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
