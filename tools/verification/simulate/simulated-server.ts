/** One machine: a disk, a clock, and a new RaftNode after each crash. */

import type { DiskDescription, DiskLoss } from '../../../generated/disk-vocabulary.ts';
import {
  bootServerState,
  type LeaseLimits,
  type NodeId,
  type PeerMessage,
  type ServerState,
  startDelayMs,
} from '../../../generated/vocabulary.ts';
import { RaftNode } from '../../../runtime/member/raft-node.ts';
import type { NodeStatus } from '../../../runtime/raft/node-status.ts';
import type { RaftNodeOptions } from '../../../runtime/raft/raft-node-options.ts';
import type { DiskImage } from '../../../runtime/raft/storage/storage.ts';
import {
  DamagedStorageError,
  LostDataError,
  StorageFailedError,
} from '../../../runtime/raft/storage/storage-errors.ts';
import type { LeaseExpiry } from '../../../runtime/server/backend/lease-expiry.ts';
import { isJoint, simpleConfiguration } from '../../../spec/rules/membership.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import type { AppliedCommands } from './applied-commands.ts';
import type { ClusterWatch } from './cluster-watch.ts';
import { Life } from './life.ts';
import { type CoreObserver, observedCore } from './observed-core.ts';
import { PausableProcess } from './pausable-process.ts';
import type { Plan } from './plan.ts';
import { ClockFault, SimulatedClock } from './simulated-clock.ts';
import { type DiskCopy, SimulatedDisk } from './simulated-disk.ts';
import type { Port, SimulatedNetwork } from './simulated-network.ts';
import { SimulatedStorage } from './simulated-storage.ts';
import { SimulatedTransport } from './simulated-transport.ts';
import { simulatedExpiry } from './store-leases/simulated-expiry.ts';
import { WatchedMachine } from './watched-machine.ts';
import type { World } from './world.ts';

/**
 * The events that a fault can wait for: a server wins an election, begins to write a snapshot, or as leader
 * begins a change of voters.
 */
export type Occasion = 'winner' | 'saver' | 'changer';

/** The collaborators that all servers of a cluster share. */
export interface ServerDependencies {
  readonly world: World;
  readonly network: SimulatedNetwork;
  readonly watch: ClusterWatch;
  readonly applied: AppliedCommands;
  /** The ids of all servers, members or not. */
  readonly names: readonly NodeId[];
  /** The members of the first configuration. */
  readonly voters: readonly NodeId[];
  /** Called after the step in which the occasion arises. */
  readonly onOccasion: (occasion: Occasion, server: SimulatedServer) => void;
  /** Returns the server with this id. */
  readonly serverOf: (id: NodeId) => SimulatedServer | undefined;
  /** Called when the process of a server has ended, by a crash or by itself. */
  readonly onDeath: (server: SimulatedServer) => void;
}

/** The name of the directory in errors. */
const DATA_DIR = 'the simulated disk';

export class SimulatedServer extends PausableProcess implements Port {
  readonly number: number;
  /** Changes only when another machine replaces this one. */
  id: NodeId;
  readonly disk: SimulatedDisk;
  readonly clockFault: ClockFault;
  /** Null while the server is down. */
  node: RaftNode | null = null;
  life: Life | null = null;
  /** While the server is down, the state that it would start with. */
  state: ServerState;
  role = 'unseen';
  /** Null while the server is down. */
  machine: WatchedMachine | null = null;
  /** Expires store leases. Null while the server is down, and in runs without such leases. */
  expiry: LeaseExpiry | null = null;
  #replacedDisks = 0;
  /** The members that the server was configured with; empty if it joins later. */
  #voters: readonly NodeId[];
  readonly #dependencies: ServerDependencies;
  readonly #random: SeededRandom;
  #transport: SimulatedTransport | null = null;
  #occasions = { isSaving: false, isChanging: false };
  #lives = 0;
  /** The settings with which the server has last run. They survive a crash. */
  #promised: LeaseLimits | null = null;

  constructor(number: number, dependencies: ServerDependencies) {
    const { world, voters } = dependencies;
    super(world.timeline);
    this.number = number;
    this.id = dependencies.names[number] as NodeId;
    this.#voters = voters.includes(this.id) ? voters : [];
    this.#dependencies = dependencies;
    this.#random = world.random.fork(`server/${this.id}`);
    this.disk = new SimulatedDisk(world, this.id);
    this.clockFault = ClockFault.drawn(this.#random.fork('drift'), world.plan);
    this.state = this.#stateOf(this.disk);
  }

  /** True if the process runs and the node has started. */
  get running(): boolean {
    return this.life !== null && this.role !== 'booting';
  }

  get listening(): Life | null {
    return this.#transport?.events === null ? null : this.life;
  }

  start(): void {
    if (this.life !== null) return;
    const { world, network, watch } = this.#dependencies;
    this.#lives += 1;
    const life = new Life(this.#lives, this, () => this.crash());
    this.disk.identity = this.disk.identity.started();
    this.life = life;
    this.role = 'booting';
    this.#transport = new SimulatedTransport(network, this, life, watch.onSend.bind(watch, this));
    this.node = this.#makeNode(life, this.#transport);
    this.expiry = this.#makeExpiry(life, this.node);
    world.timeline.settleLonger();
    this.node.start().catch((cause: unknown) => this.#stopped(life, cause));
  }

  /** Kills the process immediately, even between two effects of one step. */
  crash(): void {
    if (this.life === null) return;
    this.#dependencies.world.trace?.add({ kind: 'crash', server: this.id, text: 'crashes' });
    this.#endLife();
  }

  /** Lets the server crash after this number of effects. */
  crashAfter(effects: number): void {
    if (this.life !== null) this.life.effectsLeft = effects;
  }

  /** Replaces the machine by one with an empty disk, which joins the cluster later. */
  replaceBy(name: NodeId): void {
    const { world, watch, network } = this.#dependencies;
    this.crash();
    world.trace?.add({ kind: 'replaced', server: this.id, by: name });
    watch.remove(this);
    network.remove(this);
    this.id = name;
    this.disk.empty();
    this.#replacedDisks += 1;
    this.#voters = [];
    this.state = this.#stateOf(this.disk);
    watch.add(this);
    network.add(this);
  }

  /** Replaces the disk by an empty one (null) or by an older copy. The machine keeps its id. */
  loseDisk(copy: DiskCopy | null): void {
    const { watch } = this.#dependencies;
    this.crash();
    watch.remove(this);
    if (copy === null) this.disk.empty();
    else this.disk.restore(copy);
    this.disk.isReplaced = true;
    this.state = this.#stateOf(this.disk);
    watch.add(this);
  }

  /** True if this server would reject a peer with this disk. */
  refusesDisk(id: NodeId, { identity, image }: DiskCopy): boolean {
    const disk = identity.started().describe(image, this.#stateOf(image));
    return this.disk.identity.memory.lossOf(id, disk, this.#status) !== null;
  }

  introduceDisk(peer: NodeId): boolean {
    const { serverOf } = this.#dependencies;
    const loss =
      serverOf(peer)?.judgeDisk(this.id, this.disk.identity.describe(this.disk, this.state)) ?? null;
    if (loss === null) return true;
    this.node?.stopWith(new LostDataError({ id: this.id, dataDir: DATA_DIR, peer, loss }));
    return false;
  }

  /**
   * Checks a peer's disk against this server's record of it. A server whose own disk was replaced accepts
   * every peer: its backup may still record the previous disk of a peer that has since rejoined under its old
   * id, and the simulator treats such a peer as new.
   */
  judgeDisk(id: NodeId, disk: DiskDescription): DiskLoss | null {
    if (this.disk.isReplaced) return null;
    return this.disk.identity.memory.checkAndRecord(id, disk, this.#status);
  }

  get #status(): NodeStatus | null {
    return this.running ? (this.node?.status() ?? null) : null;
  }

  /** An id that no server has had. */
  get newName(): NodeId {
    return `n${this.number + 1}-${this.#replacedDisks + 2}` as NodeId;
  }

  deliver(message: PeerMessage): void {
    this.#transport?.events?.onMessage(message);
  }

  reach(peer: NodeId, reachable: boolean): void {
    if (!reachable) this.disk.identity.memory.noticeLost(peer, this.#status);
    this.#transport?.events?.onReachable(peer, reachable);
  }

  reportGone(peer: NodeId): void {
    this.#transport?.events?.onGone?.(peer);
  }

  #stateOf({ currentTerm, votedFor, snapshot, log }: DiskImage): ServerState {
    const { plan } = this.#dependencies.world;
    return bootServerState({
      id: this.id,
      configuration: simpleConfiguration(this.#voters),
      batchLimits: { maxBatchBytes: 1 << 20, maxBatchEntries: plan.maxBatchEntries },
      flowLimits: plan.flowLimits,
      compactionLimits: plan.compactionLimits,
      currentTerm,
      votedFor,
      snapshot,
      log,
    });
  }

  #makeNode(life: Life, transport: SimulatedTransport): RaftNode {
    const { world, applied } = this.#dependencies;
    const { plan } = world;
    const core = world.makeCore();
    const random = this.#random.fork(`life/${life.number}`);
    this.machine = new WatchedMachine({ world, applied, server: this }, life);
    const options: RaftNodeOptions = {
      id: this.id,
      voters: this.#voters,
      storage: new SimulatedStorage(this.disk, life, world),
      transport,
      clock: new SimulatedClock(world, life, this.clockFault, random.fork('timers')),
      random: () => random.fraction(),
      stateMachine: this.machine,
      ...leaseOptionsOf(plan, random.fork('leases')),
      batchLimits: {
        maxBatchEntries: plan.maxBatchEntries,
        ...(plan.sizes && { maxBatchBytes: plan.sizes.maxBatchBytes }),
      },
      flowLimits: plan.flowLimits,
      compactionLimits: plan.compactionLimits,
      priorities: plan.priorities[this.number] ?? {},
      requestLimits: { requestTimeoutMs: plan.requestTimeoutMs, ...plan.sizes?.requestLimits },
      onFailure: (reason) => this.#stopped(life, reason.cause),
      core: observedCore(this.#observer(life), world.trace?.coreOf(core) ?? core),
    };
    const promises = {
      delayMs: (present: LeaseLimits, mayHaveGrantedLease: boolean) =>
        mayHaveGrantedLease ? startDelayMs(this.#promised ?? present, present) : 0,
      write: async (leaseLimits: LeaseLimits) => {
        this.#promised = leaseLimits;
      },
    };
    return new RaftNode(options, plan.variesLeases && { promises });
  }

  #makeExpiry(life: Life, node: RaftNode): LeaseExpiry | null {
    const { world } = this.#dependencies;
    const { storeLeases } = world.plan;
    if (storeLeases === undefined || this.machine === null) return null;
    const timers = this.#random.fork(`life/${life.number}/leases`);
    return simulatedExpiry({
      node,
      machine: this.machine.store,
      clock: new SimulatedClock(world, life, this.clockFault, timers),
      msPerTick: storeLeases.msPerTick,
    });
  }

  #observer(life: Life): CoreObserver {
    return {
      watch: this.#dependencies.watch,
      server: this,
      isAlive: () => life.isAlive,
      onStep: (roleBefore) => this.#announce(roleBefore),
      onSnapshot: () => {
        this.#occasions.isSaving = true;
      },
      onConfiguration: (configuration) => {
        this.#occasions.isChanging = isJoint(configuration);
      },
    };
  }

  /**
   * Called after a step. Injects the faults that were waiting for an election, a snapshot or a membership
   * change.
   */
  #announce(roleBefore: string): void {
    const { isSaving, isChanging } = this.#occasions;
    const { onOccasion } = this.#dependencies;
    const leads = this.role.startsWith('leader');
    this.#occasions = { isSaving: false, isChanging: false };
    if (leads && this.role !== roleBefore) onOccasion('winner', this);
    if (isSaving) onOccasion('saver', this);
    if (isChanging && leads) onOccasion('changer', this);
  }

  /** Called when the node has stopped itself. That fails the run, unless its disk failed or lost data. */
  #stopped(life: Life, cause: unknown): void {
    if (!life.isAlive) return;
    const { world } = this.#dependencies;
    const isInjected =
      (cause instanceof StorageFailedError && life.hasFailedSync) ||
      (cause instanceof DamagedStorageError && this.disk.isDamaged);
    if (cause instanceof LostDataError && this.disk.isReplaced) this.disk.isDamaged = true;
    else if (!isInjected)
      world.fail('stopped', this.id, cause instanceof Error ? cause.message : String(cause));
    world.trace?.add({ kind: 'crash', server: this.id, text: `stops itself: ${String(cause)}` });
    this.#endLife();
  }

  #endLife(): void {
    if (this.life === null) return;
    // Mark the incarnation dead first: its calls are still on the stack, and their effects must be dropped.
    this.life.isAlive = false;
    this.life = null;
    this.node = null;
    this.machine = null;
    this.expiry = null;
    this.#transport = null;
    this.role = 'down';
    this.dropBacklog();
    this.disk.loseUnsynced();
    this.state = this.#stateOf(this.disk);
    const { network, watch, onDeath } = this.#dependencies;
    network.refresh();
    watch.onStep(this, null);
    onDeath(this);
  }
}

function leaseOptionsOf(plan: Plan, random: SeededRandom): Pick<RaftNodeOptions, 'timers' | 'leaseReads'> {
  const { heartbeatIntervalMs, leaseReads, variesLeases = false } = plan;
  const electionTimeoutMs = plan.electionTimeoutMs * (variesLeases ? random.pick([1, 1, 3]) : 1);
  const readsByLease = leaseReads !== null && !(variesLeases && random.chance(0.2));
  return { timers: { electionTimeoutMs, heartbeatIntervalMs }, ...(readsByLease && { leaseReads }) };
}
