/**
 * Keeps a command out of the log until every member has its code, because a member without it would have to
 * stop. Each member announces its commands with a plain put, which members of any release can apply.
 */

import { type Configuration, isMajority, membersOf, type NodeId } from '../../../generated/vocabulary.ts';
import type { Clock, RunningTimer } from '../../raft/clock/clock.ts';
import { RaftError, RequestTimeoutError, UnsupportedVersionError } from '../../raft/errors.ts';
import { put } from '../../store/build-requests.ts';
import type { SharedStore } from '../shared-store.ts';
import { keyOfText } from '../store-keys.ts';
import type { Handler } from './machine-handler.ts';
import { type MachineStore, valueIn } from './machine-store.ts';
import { decodePlain, encodePlain } from './plain-json.ts';

/** How long the first command waits for members that are starting. */
const WAIT_MS = 4000;
const RETRY_MS = 50;

/** Raises the versions that typed machines need. Both reject with UnsupportedVersionError. */
export interface VersionNegotiation {
  /** Locks out builds without typed machines. A peer that `hasAnnounced` them need not be reachable. */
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
  /** Undefined if all members are known to run the same build, as in memory. */
  readonly versions: VersionNegotiation | undefined;
  /** Throws NodeStoppedError after the node has stopped. */
  readonly configuration: () => Configuration;
  readonly isReachable: (id: NodeId) => boolean;
}

export class MachineSupport {
  readonly #dependencies: MachineSupportDependencies;
  /** The decoded announcement of each member, with the revision at which it was written. */
  readonly #announced = new Map<NodeId, { readonly revision: number; readonly names: readonly string[] }>();
  /** Shared by all calls, so that they continue in the order in which they were made. */
  #enabling: Promise<void> | null = null;
  #retry: RunningTimer | null = null;
  #hasStopped = false;

  constructor(dependencies: MachineSupportDependencies) {
    this.#dependencies = dependencies;
  }

  /** Call once the node has started. Retries until the announcement is committed. */
  announce(): void {
    const { id, clock, handlers, store } = this.#dependencies;
    if (handlers.size === 0) return;
    const names = [...handlers.values()]
      .filter(({ kind }) => kind === 'command')
      .map(({ fullName }) => fullName);
    store.attempt(put(announcementKey(id), encodePlain(names, 'commands'))).catch(() => {
      if (!this.#hasStopped) this.#retry = clock.startTimer(RETRY_MS, () => this.announce());
    });
  }

  stop(): void {
    this.#hasStopped = true;
    this.#retry?.cancel();
  }

  /**
   * Resolves if the command may enter the log, or if no member is known to have it. Rejects with a RaftError
   * whose outcome is 'refused'.
   */
  async require(fullName: string): Promise<void> {
    if (!this.#dependencies.handlers.has(fullName)) return this.#throwIfOthersHave(fullName);
    this.#enabling ??= this.#enable().catch((cause) => {
      this.#enabling = null;
      // The command has not been sent, whatever has become of the read.
      const isUnknown = cause instanceof RaftError && cause.outcome === 'unknown';
      throw isUnknown ? new RequestTimeoutError(cause.message, 'refused') : cause;
    });
    await this.#enabling;
    const lacking = () =>
      membersOf(this.#dependencies.configuration()).filter(
        (id) => this.#commandsOf(id)?.includes(fullName) === false,
      );
    if (lacking().length === 0) return;
    // A member that has just restarted with the command may not have announced it yet.
    if (!(await this.#waitUntil(() => lacking().length === 0))) throw missingCommand(fullName, lacking());
  }

  /** Tells an upgrade that has not reached this member from a misspelled name. */
  #throwIfOthersHave(fullName: string): void {
    const { id: ownId, configuration } = this.#dependencies;
    const members = membersOf(configuration());
    const lacking = members.filter((id) => id === ownId || !this.#commandsOf(id)?.includes(fullName));
    if (lacking.length < members.length) throw missingCommand(fullName, lacking);
  }

  async #enable(): Promise<void> {
    const { id: ownId, configuration, isReachable, versions } = this.#dependencies;
    const hasAnnounced = (id: NodeId) => this.#commandsOf(id) !== undefined;
    // A member that is down and has never announced anything is not waited for, or a new cluster would need
    // all its members for its first command. If it returns without the machine, only a minority stops.
    const awaited = () => {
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
    await versions?.requireTypedMachines(peers, hasAnnounced);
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
        names: decodePlain(valueIn(store, key) as Uint8Array) as string[],
      });
    return this.#announced.get(id)?.names;
  }
}

const missingCommand = (fullName: string, lacking: readonly NodeId[]) =>
  new UnsupportedVersionError(
    `the command ${fullName}`,
    lacking.map((id) => ({ id, supported: 1 })),
    (ids) => `restart the member ${ids} with that command in the option machines`,
  );

const announcementKey = (id: NodeId) => keyOfText(`machines/members/${id}`);
