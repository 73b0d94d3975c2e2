/// <reference lib="esnext.disposable" preserve="true" />
/** A cluster of nodes that `openNode` assembles, and whose network, disks and clock are in memory. */

import { resolve } from 'node:path';
import { isMajority, membersOf } from '../../../generated/vocabulary.ts';
import { NodeStoppedError, NoLeaderError } from '../../base/errors.ts';
import { formatValue } from '../../base/format-value.ts';
import { invalidArgument, type TypesOf, validateNumber, validateOptions } from '../../base/option-checks.ts';
import { commonOptions, definedOptions } from '../../base/passed-options.ts';
import type { MapStore } from '../../calls/maps/shared-map.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import { filesOf, needsOpenNode } from '../../raft/disk-machine.ts';
import type { NodeProblem } from '../../raft/node-problem.ts';
import { MAX_TIMER_MS, numericOptions } from '../../raft/option-ranges.ts';
import { defaultTimers, type RaftNodeOptions } from '../../raft/raft-node-options.ts';
import type { StateMachine } from '../../raft/state-machine.ts';
import { neverHadPeers, openNodeIn } from '../open/open-node.ts';
import type { Environment } from '../system/environment.ts';
import { systemEnvironment } from '../system/system-environment.ts';
import { warnOfProblem } from '../transport/default-callbacks.ts';
import { LeaderStore } from './leader-store.ts';
import { MemoryFiles } from './memory-files.ts';
import { MemorySockets } from './memory-sockets.ts';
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

/** A connection that is dialled during a partition waits for its end, so `heal` takes effect at once. */
const limits = {
  log: { segmentBytes: 256 * 1024 },
  transport: { minBackoffMs: 1, handshakeMs: MAX_TIMER_MS },
};

const hostOf = (id: string) => `127.0.0.${id.slice(1)}`;

interface Member {
  readonly options: MemberOptions;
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
  readonly #files = new MemoryFiles();
  readonly #sockets = new MemorySockets((from, to) => (_bytes, arrive) => {
    const held = this.#cuts.get(`${from} ${to}`);
    if (held === undefined) this.#clock.defer(arrive);
    else held.push(arrive);
  });
  /** The last restart of each member that is in progress. Two at once would compete for its port. */
  readonly #starts = new Map<string, Promise<RaftNode>>();
  /** The packets that wait at each link that is cut. */
  readonly #cuts = new Map<string, (() => void)[]>();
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
    const start = () => this.#start(id, options);
    const starting = this.#starts.get(id)?.then(start, start) ?? start();
    this.#starts.set(id, starting);
    void Promise.allSettled([starting]).then(
      () => this.#starts.get(id) === starting && this.#starts.delete(id),
    );
    return await starting;
  }

  async #start(id: string, options: MemberOptions): Promise<RaftNode> {
    const before = this.#members.get(id);
    await before?.node.stop();
    this.#throwIfClosed();
    const merged = { ...(before?.options ?? this.#options), ...options };
    const node = await openNodeIn(this.#environmentOf(id), {
      ...definedOptions(merged, passedOptions),
      id,
      dataDir: resolve('/', id),
      clusterToken: 'test',
      ...{ [neverHadPeers]: true },
      peers: Object.fromEntries(this.ids.map((each) => [each, `${hostOf(each)}:2380`])),
      ...(merged.stateMachine && { stateMachine: inMemory(merged.stateMachine(id)) }),
      onLeader: (leaderId) => leaderId === id && this.#store.moveWatches(),
      // The test itself causes the problems with peers.
      onProblem: (problem) => problem.peer ?? (merged.onProblem ?? warnOfProblem)(problem as NodeProblem),
    });
    this.#members.set(id, { options: merged, node });
    if (this.#isClosed) await node.stop();
    this.#throwIfClosed();
    return node;
  }

  /** Cuts these members off from all others, in both directions, until `heal`. */
  partition(...members: readonly (string | RaftNode | readonly (string | RaftNode)[])[]): void {
    const inside = members.flat().map((member) => hostOf(this.#idOf(member)));
    const isCut = (from: string, to: string) => inside.includes(from) !== inside.includes(to);
    for (const from of this.ids.map(hostOf))
      for (const to of this.ids.map(hostOf))
        if (isCut(from, to)) this.#cuts.set(`${from} ${to}`, this.#cuts.get(`${from} ${to}`) ?? []);
    this.#sockets.reset(isCut);
  }

  /** Ends all partitions. */
  heal(): void {
    for (const arrive of [...this.#cuts.values()].flat()) this.#clock.defer(arrive);
    this.#cuts.clear();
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

  /** Backups still go to the real disk. */
  #environmentOf(id: string): Environment {
    const clock = this.#clock;
    const owner = { host: hostOf(id), defer: (task: () => void) => clock.defer(task), survives: () => true };
    return {
      ...systemEnvironment,
      clock,
      backgroundClock: clock,
      files: this.#files,
      lockDirectory: () => ({ release: () => undefined }),
      network: this.#sockets.networkOf(owner),
      limits,
    };
  }

  #leadsMajority(node: RaftNode): boolean {
    const { leaderId, configuration } = node.status();
    if (leaderId !== node.id) return false;
    const follows = (other: RaftNode) =>
      other === node || (other.status().leaderId === node.id && node.isReachable(other.id));
    return isMajority(configuration, new Set(this.nodes.filter(follows).map(({ id }) => id)));
  }

  /** Does at once what `openNode` does within a second. If it fails, the next call of `leader` tries again. */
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

/** The data directories are in memory, so a machine on disk would write to a path that is not its own. */
function inMemory(machine: StateMachine): StateMachine {
  if (filesOf(machine) !== undefined) throw needsOpenNode('in a test cluster');
  return machine;
}
