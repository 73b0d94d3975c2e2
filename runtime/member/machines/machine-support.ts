/**
 * Decides whether the log holds changes or calls. A call is kept out of the log until every member has its
 * code. Each member announces its commands with a transaction, which members of any release can apply.
 */

import { type Configuration, isMajority, membersOf, type NodeId } from '../../../generated/vocabulary.ts';
import { defined } from '../../base/assert.ts';
import {
  RaftError,
  ReplayDivergedError,
  RequestTimeoutError,
  UnsupportedVersionError,
} from '../../base/errors.ts';
import type { Clock, RunningTimer } from '../../raft/clock/clock.ts';
import { onlyKey, put, range } from '../../store/build-requests.ts';
import type { SharedStore } from '../shared-store.ts';
import { keyOfText } from '../store-keys.ts';
import type { Handler } from './machine-handler.ts';
import { decodeProgress, type MachineStore, PROGRESS, valueIn } from './machine-store.ts';
import { decodePlain, encodePlain } from './plain-json.ts';

/** How long the first command waits for members that are starting. */
const WAIT_MS = 4000;
const RETRY_MS = 50;
/** Announced with the commands by every build that can apply changes. */
const CHANGES = 'raftchart/5';

/**
 * Raises the versions that typed machines need. The `require` methods reject with UnsupportedVersionError.
 */
export interface VersionNegotiation {
  /** True once the cluster version has locked out the builds without changes and salted sessions. */
  allowsChanges(): boolean;
  /** True once it has locked out the builds that would skip a token floor, and diverge. Default: false. */
  allowsTokenFloor?(): boolean;
  /** True once it has locked out the builds that cannot run a batch of commands. Default: false. */
  allowsBatches?(): boolean;
  /**
   * Call it before the first typed command. Locks out builds without typed machines, and if possible those
   * without changes. A peer that `hasAnnounced` typed machines need not be reachable.
   */
  requireTypedMachines(peers: readonly NodeId[], hasAnnounced: (id: NodeId) => boolean): Promise<void>;
  /** Raises the machine version. The groups of a host have none. */
  require?(version: number): Promise<void>;
}

export interface MachineSupportDependencies {
  readonly id: NodeId;
  readonly clock: Clock;
  readonly handlers: ReadonlyMap<string, Handler>;
  readonly store: SharedStore;
  readonly localStore: MachineStore;
  /** Undefined if the application has assembled the node, so that no cluster version is negotiated. */
  readonly versions: VersionNegotiation | undefined;
  /** Throws NodeStoppedError after the node has stopped. */
  readonly configuration: () => Configuration;
  readonly isReachable: (id: NodeId) => boolean;
  readonly stopWith: (cause: RaftError) => void;
}

export class MachineSupport {
  readonly #dependencies: MachineSupportDependencies;
  /** The decoded announcement of each member, with the revision at which it was written. */
  readonly #announced = new Map<NodeId, { readonly revision: number; readonly names: readonly string[] }>();
  /** Shared by all calls, so that they continue in the order in which they were made. */
  #enabling: Promise<void> | null = null;
  #retry: RunningTimer | null = null;
  #waitingCount = 0;
  #hasStopped = false;
  #hasCompared = false;

  constructor(dependencies: MachineSupportDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Whether a leader logs what commands did, instead of their calls. A node that the application has
   * assembled has no cluster version, and goes by the members' announcements. Nothing then locks out a member
   * that is later rolled back to a build without changes, but it stops at the first one, and so cannot
   * diverge.
   */
  get logsChanges(): boolean {
    const { versions, localStore, configuration } = this.#dependencies;
    if (versions !== undefined) return versions.allowsChanges();
    if (localStore.progress.term > 0) return true;
    return membersOf(configuration()).every((id) => this.#commandsOf(id)?.includes(CHANGES) !== false);
  }

  /** True if `require` would resolve at once, and no earlier call is still waiting in it. */
  get isSettled(): boolean {
    const { versions, localStore } = this.#dependencies;
    return this.#waitingCount === 0 && (versions?.allowsChanges() ?? localStore.progress.term > 0);
  }

  /**
   * False while this replica's state comes from logged calls, and its digest has not yet been compared with
   * the leader's.
   */
  get isReplayChecked(): boolean {
    const { count, term } = this.#dependencies.localStore.progress;
    return this.#hasCompared || count === 0 || term > 0;
  }

  /** Call once the node has started. Retries until the announcement is committed. */
  announce(): void {
    const { clock, stopWith } = this.#dependencies;
    this.#announceOnce().catch((cause) => {
      if (cause instanceof ReplayDivergedError) stopWith(cause);
      else if (!this.#hasStopped) this.#retry = clock.startTimer(RETRY_MS, () => this.announce());
    });
  }

  /**
   * Announces this member's commands, and checks its replay. A logged call carries only the digest of calls
   * before it, so no entry would reveal that the last call had another effect here. The transaction therefore
   * also reads the leader's digest.
   */
  async #announceOnce(): Promise<void> {
    const { id, handlers, store, localStore } = this.#dependencies;
    if (handlers.size === 0) return;
    const names = [...handlers.values()]
      .filter(({ kind }) => kind === 'command')
      .map(({ fullName }) => fullName);
    const announcement = put(announcementKey(id), encodePlain([...names, CHANGES], 'commands'));
    const success = [range(onlyKey(PROGRESS)), announcement];
    const result = await store.attempt({ kind: 'txn', comparisons: [], success, failure: [] });
    const [found] = result.kind === 'txn' ? result.answers : [];
    const { count, digest, term } = decodeProgress(found?.kind === 'range' ? found.kvs[0]?.value : undefined);
    if (count > 0 && term === 0) {
      // The result may arrive before this replica has applied the entries before it.
      await store.read({ kind: 'size' });
      localStore.checkDigest(count, digest);
    }
    this.#hasCompared = true;
  }

  stop(): void {
    this.#hasStopped = true;
    this.#retry?.cancel();
  }

  /** Resolves if the command may be proposed. Rejects with a RaftError whose outcome is 'refused'. */
  async require(fullName: string): Promise<void> {
    this.#enabling ??= this.#enable().catch((cause) => {
      this.#enabling = null;
      // The unknown outcome is that of a read in `#enable`. The command was not sent, so a retry is safe.
      const isUnknown = cause instanceof RaftError && cause.outcome === 'unknown';
      throw isUnknown ? new RequestTimeoutError(cause.message, 'refused') : cause;
    });
    this.#waitingCount += 1;
    try {
      await this.#enabling;
    } finally {
      this.#waitingCount -= 1;
    }
    const lacking = () =>
      membersOf(this.#dependencies.configuration()).filter(
        (id) => this.#commandsOf(id)?.includes(fullName) === false && !this.logsChanges,
      );
    if (lacking().length === 0) return;
    // A member that has just restarted with the command may not have announced it yet.
    if (!(await this.#waitUntil(() => lacking().length === 0))) throw missingCommand(fullName, lacking());
  }

  /**
   * For a command that this member lacks. If another member has announced it, a deploy is under way, and this
   * throws UnsupportedVersionError. Otherwise it returns, and the name is reported as unknown.
   */
  throwIfOthersHave(fullName: string): void {
    const { id: ownId, configuration } = this.#dependencies;
    const members = membersOf(configuration());
    const lacking = members.filter((id) => id === ownId || !this.#commandsOf(id)?.includes(fullName));
    if (lacking.length < members.length) throw missingCommand(fullName, lacking);
  }

  async #enable(): Promise<void> {
    const { id: ownId, configuration, isReachable, localStore, versions } = this.#dependencies;
    const hasAnnounced = (id: NodeId) => this.#commandsOf(id) !== undefined;
    // Once a majority has announced its commands, this does not wait for members that are down. Otherwise a
    // new cluster would need all its members for its first command. If such a member returns without the
    // machine, it stops at the first call, but the majority carries on.
    const awaited = () => {
      if (versions?.allowsChanges() === true) return [];
      const members = membersOf(configuration());
      const silent = members.filter((id) => !hasAnnounced(id));
      const hasMajority = isMajority(configuration(), new Set(members.filter(hasAnnounced)));
      return hasMajority ? silent.filter((id) => id === ownId || isReachable(id)) : silent;
    };
    if (!(await this.#waitUntil(() => awaited().length === 0)))
      throw new UnsupportedVersionError(
        'typed machines (the option machines)',
        awaited().map((id) => ({ id, supported: Number(isReachable(id)) })),
        (ids) => `restart the member ${ids} with that option`,
      );
    const peers = membersOf(configuration()).filter((id) => id !== ownId);
    if (localStore.progress.count === 0) await versions?.requireTypedMachines(peers, hasAnnounced);
  }

  /** Tests the condition on an up-to-date replica, until it holds or WAIT_MS have passed. */
  async #waitUntil(holds: () => boolean): Promise<boolean> {
    const { clock, store } = this.#dependencies;
    for (let deadlineMs: number | undefined; ; ) {
      await store.read({ kind: 'size' });
      deadlineMs ??= clock.nowMs() + WAIT_MS;
      if (holds()) return true;
      if (clock.nowMs() >= deadlineMs) return false;
      await new Promise<void>((resolve) => clock.startTimer(RETRY_MS, resolve));
    }
  }

  /** Undefined if the member has never announced its commands. */
  #commandsOf(id: NodeId): readonly string[] | undefined {
    const store = this.#dependencies.localStore.readable;
    const key = announcementKey(id);
    const revision = store?.latest(key)?.modRevision;
    if (revision !== undefined && revision !== this.#announced.get(id)?.revision)
      this.#announced.set(id, {
        revision,
        names: decodePlain(defined(valueIn(store, key))) as string[],
      });
    return this.#announced.get(id)?.names;
  }
}

export const missingCommand = (fullName: string, lacking: readonly string[]) =>
  new UnsupportedVersionError(
    `the command ${fullName}`,
    lacking.map((id) => ({ id, supported: 1 })),
    (ids) => `restart the member ${ids} with that command in the option machines, or else stop calling it`,
  );

const announcementKey = (id: NodeId) => keyOfText(`machines/members/${id}`);
