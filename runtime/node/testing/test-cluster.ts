/// <reference lib="esnext.disposable" preserve="true" />
/** A cluster of real nodes whose network, disks and clock are in memory. */

import { isMajority, membersOf } from '../../../generated/vocabulary.ts';
import { absentMachine } from '../../raft/absent-machine.ts';
import { NodeStoppedError, NoLeaderError } from '../../raft/errors.ts';
import { formatValue } from '../../raft/format-value.ts';
import { invalidArgument, type TypesOf, validateNumber, validateOptions } from '../../raft/option-checks.ts';
import { numericOptions } from '../../raft/option-ranges.ts';
import { commonOptions, definedOptions } from '../../raft/passed-options.ts';
import { defaultTimers, type RaftNodeOptions } from '../../raft/raft-node-options.ts';
import type { StateMachine } from '../../raft/state-machine.ts';
import { MemoryStorage } from '../../raft/storage/memory-storage.ts';
import { MemoryNetwork } from '../../raft/transport/memory-transport.ts';
import type { VersionNegotiation } from '../../shared/machines/machine-support.ts';
import type { MapStore } from '../../shared/maps/shared-map.ts';
import { RaftNode } from '../../shared/raft-node.ts';
import { warnOfFailure, warnOfProblem } from '../default-callbacks.ts';
import { LeaderStore } from './leader-store.ts';
import { RunningClock } from './running-clock.ts';

const passedOptions = [...commonOptions, 'machineVersion', 'onProblem'] as const;

/** The options of `openNode` that apply in memory. */
export interface MemberOptions extends Pick<RaftNodeOptions, (typeof passedOptions)[number]> {
  /** Creates a state machine with the byte interface. Called at each start of a member. */
  readonly stateMachine?: (id: string) => StateMachine;
}

export interface TestClusterOptions extends MemberOptions {
  /** The number of members, which are named n1, n2 and so on. Default: 3. */
  readonly size?: number;
}

/** RaftNode checks the options of type `any`. */
const memberOptions: TypesOf<MemberOptions> = {
  ...numericOptions,
  stateMachine: 'function',
  machines: 'any',
  machineVersion: 'any',
  quotaBytes: 'any',
  priorities: 'any',
  onFailure: 'any',
  onProblem: 'any',
  core: 'any',
};
const clusterOptions: TypesOf<TestClusterOptions> = {
  ...memberOptions,
  size: { least: 1, most: 15, whole: true },
};

/** `leader()` gives up after this many election timeouts. */
const MAX_ELECTIONS = 25;

const sameBuild: VersionNegotiation = { allowsChanges: () => true, requireTypedMachines: async () => {} };

interface Member {
  readonly options: MemberOptions;
  readonly storage: MemoryStorage;
  readonly node: RaftNode;
}

/** Starts a cluster, and resolves once it has a leader. Rejects with InvalidOptionsError. */
export async function testCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  validateOptions('testCluster', options, clusterOptions);
  const { size = 3, ...common } = options;
  const cluster = new TestCluster(size, common);
  try {
    for (const id of cluster.ids) await cluster.restart(id);
    await cluster.leader();
    return cluster;
  } catch (cause) {
    await cluster.close();
    throw cause;
  }
}

/** Each method that takes a member accepts its id or its node, and throws InvalidOptionsError for others. */
export class TestCluster {
  readonly ids: readonly string[];
  /** Lets `openMachine` and `openMap` use the cluster as a client does, through whichever member leads. */
  readonly sharedStore: MapStore;
  readonly #options: MemberOptions;
  readonly #clock = new RunningClock();
  readonly #network = new MemoryNetwork({ defer: (task) => this.#clock.defer(task) });
  readonly #store = new LeaderStore(this.#clock, () => this.leader());
  readonly #members = new Map<string, Member>();
  #isClosed = false;

  /** @internal Use `testCluster`. */
  constructor(size: number, options: MemberOptions) {
    this.ids = Array.from({ length: size }, (_, index) => `n${index + 1}`);
    this.sharedStore = this.#store;
    this.#options = options;
  }

  /** The nodes of the members that are running. */
  get nodes(): readonly RaftNode[] {
    return [...this.#members.values()].map(({ node }) => node).filter(({ isRunning }) => isRunning);
  }

  /** The member's node. A restart replaces it. */
  node(id: string): RaftNode {
    return (this.#members.get(this.#idOf(id)) as Member).node;
  }

  /** Waits for a leader that a majority follows and can reach. Rejects with NoLeaderError. */
  async leader(): Promise<RaftNode> {
    const timeoutMs = this.#options.timers?.electionTimeoutMs ?? defaultTimers.electionTimeoutMs;
    for (const endMs = this.#clock.nowMs() + MAX_ELECTIONS * timeoutMs; this.#clock.nowMs() < endMs; ) {
      this.#throwIfClosed();
      const leader = this.nodes.find((node) => this.#leadsMajority(node));
      if (leader !== undefined) {
        await this.#raiseVersion(leader);
        return leader;
      }
      await this.#clock.step();
    }
    throw new NoLeaderError(
      'The test cluster has no leader: no majority is connected. Call restart() or heal().',
    );
  }

  /** Stops the member without warning. It keeps its disk, and its locks stay until they expire. */
  kill(member: string | RaftNode): Promise<void> {
    return this.node(this.#idOf(member)).stop();
  }

  /** Starts the member from its disk, after killing it if it runs. It keeps the `options`. */
  async restart(member: string | RaftNode, options: MemberOptions = {}): Promise<RaftNode> {
    validateOptions('restart', options, memberOptions);
    const id = this.#idOf(member);
    const before = this.#members.get(id);
    await before?.node.stop();
    this.#throwIfClosed();
    const merged = { ...(before?.options ?? this.#options), ...options };
    const storage = new MemoryStorage(before === undefined ? {} : { image: before.storage.crash() });
    const node = new RaftNode(
      {
        onFailure: warnOfFailure,
        onProblem: warnOfProblem,
        ...definedOptions(merged, passedOptions),
        id,
        voters: this.ids,
        storage,
        transport: this.#network.join(id),
        clock: this.#clock,
        random: Math.random,
        stateMachine: merged.stateMachine?.(id) ?? absentMachine,
        onLeader: (leaderId) => leaderId === id && this.#store.moveWatches(),
      },
      { versions: sameBuild },
    );
    this.#members.set(id, { options: merged, storage, node });
    await node.start();
    return node;
  }

  /** Cuts these members off from all others, in both directions, until `heal`. */
  partition(...members: readonly (string | RaftNode | readonly (string | RaftNode)[])[]): void {
    const inside = members.flat().map((member) => this.#idOf(member));
    for (const from of this.ids)
      for (const to of this.ids)
        if (inside.includes(from) !== inside.includes(to)) this.#network.cut(from, to);
  }

  /** Ends all partitions. */
  heal(): void {
    for (const from of this.ids) for (const to of this.ids) this.#network.heal(from, to);
  }

  /** Moves the `nowMs` of commands forward by `ms`, and runs the members' timers for up to a minute of it. */
  async advance(ms: number): Promise<void> {
    validateNumber('the time of advance', ms, { least: 0, most: 2 ** 48, whole: false });
    await this.#clock.skip(ms);
  }

  /** Stops all members and the clock, which otherwise keeps the process alive. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#store.stop();
    await Promise.all([...this.#members.values()].map(({ node }) => node.stop()));
    this.#clock.stop();
  }

  /** The same as close(), for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #leadsMajority(node: RaftNode): boolean {
    const { leaderId, configuration } = node.status();
    if (leaderId !== node.id) return false;
    const follows = (other: RaftNode) =>
      other === node || (other.status().leaderId === node.id && node.isReachable(other.id));
    return isMajority(configuration, new Set(this.nodes.filter(follows).map(({ id }) => id)));
  }

  /** Does what `openNode` does in the background. If it fails, the next call of `leader` tries again. */
  async #raiseVersion(leader: RaftNode): Promise<void> {
    const { machineVersion, configuration } = leader.status();
    const members = membersOf(configuration);
    const version = Math.min(...members.map((id) => this.#members.get(id)?.options.machineVersion ?? 1));
    if (version > machineVersion) await leader.raiseMachineVersion(version, members).catch(() => undefined);
  }

  #idOf(member: string | RaftNode): string {
    const id = typeof member === 'string' ? member : member?.id;
    if (this.ids.includes(id)) return id;
    throw invalidArgument(
      `Cannot find the member ${formatValue(id ?? member)}. Pass one of ${this.ids.join(', ')}, or the result of await cluster.leader().`,
    );
  }

  #throwIfClosed(): void {
    if (this.#isClosed) throw new NodeStoppedError('The test cluster was closed.', { outcome: 'refused' });
  }
}
