/// <reference lib="esnext.disposable" preserve="true" />
/** The groups of a process. */

import { absentMachine } from '../raft/absent-machine.ts';
import type { Clock, Random } from '../raft/clock/clock.ts';
import { InvalidOptionsError, NodeStoppedError, type RaftError } from '../raft/errors.ts';
import { refuseOptions, type TypesOf } from '../raft/option-checks.ts';
import { numericOptions } from '../raft/option-ranges.ts';
import { commonOptions, definedOptions } from '../raft/passed-options.ts';
import {
  type CloseOptions,
  closeOptions,
  type RaftNodeOptions,
  refuseName,
} from '../raft/raft-node-options.ts';
import type { StateMachine } from '../raft/state-machine.ts';
import { RaftNode } from '../shared/raft-node.ts';
import type { HostClock } from './host-clock.ts';
import type { HostStorage } from './host-storage.ts';
import type { HostTransport } from './host-transport.ts';
import { RestingClock } from './resting-clock.ts';
import { type OpenGroup, RestingGroups } from './resting-groups.ts';

/** The options that `openGroup` passes on to RaftNode. */
const passedOptions = [...commonOptions, 'onLeader'] as const;

/** The beginning of the names of groups that raftchart opens itself. */
export const OWN_GROUPS = 'raftchart/';

export interface OpenGroupOptions extends Pick<RaftNodeOptions, (typeof passedOptions)[number]> {
  /**
   * The hosts that are the members when the group begins. Each host must list the same names. Default: all
   * `peers` of the host. Later the log of the group lists them.
   */
  readonly members?: readonly string[];
  /** True if this host was added to the group later, by `reconfigure`. Only the first start uses it. */
  readonly joinExisting?: boolean;
  /** As in `openNode`. */
  readonly stateMachine?: StateMachine;
}

const openGroupOptions: TypesOf<OpenGroupOptions> = {
  ...numericOptions,
  members: 'list',
  joinExisting: 'flag',
  stateMachine: 'any',
  priorities: 'object',
  onLeader: 'function',
  onFailure: 'function',
  core: 'object',
};

/** What a host needs of its environment. */
export interface HostParts {
  readonly id: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly joinExisting: boolean;
  readonly clock: HostClock;
  /** Has the time of `clock`. Its timers do not keep the process alive. */
  readonly backgroundClock: Clock;
  readonly random: Random;
  readonly storage: HostStorage;
  readonly transport: HostTransport;
  readonly onProblem: NonNullable<RaftNodeOptions['onProblem']>;
}

export class RaftHost {
  readonly #parts: HostParts;
  /** The groups that are open, by name. */
  readonly #groups = new Map<string, OpenGroup>();
  readonly #resting: RestingGroups;
  #isClosed = false;

  /** @internal Use `openHost`. */
  constructor(parts: HostParts) {
    this.#parts = parts;
    this.#resting = new RestingGroups(this.#groups, parts.transport, parts.backgroundClock);
  }

  /** The name of this host. */
  get id(): string {
    return this.#parts.id;
  }

  /** @internal Reports a problem to the program. */
  get onProblem(): HostParts['onProblem'] {
    return this.#parts.onProblem;
  }

  /** @internal The clock that all groups share. */
  get clock(): Clock {
    return this.#parts.clock;
  }

  /** @internal For timers that do not keep the process alive. */
  get backgroundClock(): Clock {
    return this.#parts.backgroundClock;
  }

  /** @internal The connections to the other hosts. */
  get links(): HostTransport {
    return this.#parts.transport;
  }

  /**
   * @internal The hosts that were named when this one was opened, this one included, with their addresses.
   */
  get peers(): Readonly<Record<string, string>> {
    return this.#parts.peers;
  }

  /** @internal True if the cluster ran without this host before. */
  get joinExisting(): boolean {
    return this.#parts.joinExisting;
  }

  /** @internal The nodes of the open groups, by name. */
  get openNodes(): ReadonlyMap<string, RaftNode> {
    return new Map([...this.#groups].map(([name, { node }]) => [name, node]));
  }

  /** The names of all groups that have data on this host, in order. */
  get groupNames(): readonly string[] {
    return this.#parts.storage.groupNames().toSorted();
  }

  /** Whether the group is open here, and was not used for a while. It then costs nothing. */
  isResting(name: string): boolean {
    return this.#groups.get(name)?.clock.isResting === true;
  }

  /**
   * Takes part in a group. Resolves with its node, which is used as one from `openNode`. Rejects with
   * InvalidOptionsError, also if the group is open already or was removed, and with DamagedStorageError if
   * the data of this group is damaged; other groups can still be opened.
   */
  async openGroup(name: string, options: OpenGroupOptions = {}): Promise<RaftNode> {
    refuseOptions('openGroup', options, openGroupOptions);
    refuseName(name, 'group');
    if (name.startsWith(OWN_GROUPS))
      throw new InvalidOptionsError(
        `Cannot open the group "${name}": names that begin with "${OWN_GROUPS}" belong to tables. Choose another one.`,
      );
    return await this.openOwnGroup(name, options);
  }

  /** @internal As `openGroup`, for the groups of tables. */
  async openOwnGroup(name: string, options: OpenGroupOptions = {}): Promise<RaftNode> {
    this.#refuseClosed();
    if (this.#groups.has(name))
      throw new InvalidOptionsError(
        `Cannot open the group "${name}" twice. Use the node from the first call.`,
      );
    options.core?.setGroup?.(name);
    const clock = new RestingClock(this.#parts.clock);
    const node = this.#createNode(name, options, clock);
    this.#groups.set(name, { node, clock });
    try {
      await node.start();
      return node;
    } catch (cause) {
      await node.stop();
      throw cause;
    }
  }

  /**
   * Stops the group on this host and deletes its data here. Remove this host from the members first. The name
   * cannot be used again, because a host that does not run now may still have the old log.
   */
  async removeGroup(name: string): Promise<void> {
    this.#refuseClosed();
    const { storage } = this.#parts;
    await this.#groups.get(name)?.node.stop();
    if (storage.initialVotersOf(name) === undefined)
      throw new InvalidOptionsError(`Cannot remove the group "${name}": this host has no data of it.`);
    await storage.remove(name);
  }

  /** Closes all groups as RaftNode.close does, and then the host. */
  async close(options: CloseOptions = {}): Promise<void> {
    refuseOptions('close', options, closeOptions);
    this.#isClosed = true;
    this.#resting.stop();
    const { storage, transport } = this.#parts;
    try {
      await Promise.all([...this.#groups.values()].map(({ node }) => node.close(options)));
    } finally {
      await transport.stop();
      await storage.close();
    }
  }

  /** The same as close(), for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** @internal Stops all groups as after a failure. */
  stopWith(cause: RaftError): void {
    for (const { node } of this.#groups.values()) node.stopWith(cause);
  }

  /** @internal Connects to the other hosts. Rejects with TransportFailedError if it cannot listen. */
  connect(): Promise<void> {
    return this.#parts.transport.start(() => this.#resting.wakeAll());
  }

  #createNode(name: string, options: OpenGroupOptions, clock: RestingClock): RaftNode {
    const { id, peers, storage, transport, random, onProblem } = this.#parts;
    const { members = Object.keys(peers), joinExisting = false, stateMachine = absentMachine } = options;
    const initialVoters = storage.initialVotersOf(name) ?? (joinExisting ? [] : [...members].sort());
    return new RaftNode({
      ...definedOptions(options, passedOptions),
      ...{ id, stateMachine, clock, random, onProblem },
      storage: storage.storageOf(name, initialVoters, () => this.#groups.delete(name)),
      voters: initialVoters,
      addresses: peers,
      transport: transport.transportOf(name, initialVoters, clock),
    });
  }

  #refuseClosed(): void {
    if (this.#isClosed) throw new NodeStoppedError(`Host ${this.id} was closed. Open it again.`);
  }
}
