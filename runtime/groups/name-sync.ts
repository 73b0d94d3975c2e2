/** Keeps a host's records and the directory's keys in step. Every write is a compare-and-set. */

import { coalesced } from '../base/coalesced.ts';
import type { Clock } from '../raft/clock/clock.ts';
import { type GroupRecords, type ReplicaRecord, withRecord } from './group-records.ts';
import {
  type NameCall,
  type NameEntry,
  type NameResult,
  type NameStore,
  ROLL,
  type Roll,
} from './name-store.ts';

/** A decision about a name, which holds only if the records on which it rests are current. */
export interface Proposal {
  /** It is written even if the key has it already, so that a late write of an earlier attempt fails. */
  readonly record?: ReplicaRecord;
  /** Called once the directory has confirmed the decision. */
  onAgreed(): void;
}

export interface NameSyncDependencies {
  readonly id: string;
  readonly clock: Clock;
  readonly records: GroupRecords;
  readonly store: NameStore;
  /** Why this host may neither found the directory nor store names yet; null if it may. */
  readonly awaitedUpgrade: () => string | null;
  /** Whether this host has a reason to found the directory. */
  readonly needsDirectory: () => boolean;
  readonly knownHosts: () => readonly string[];
  /** The `peers` of a host that has no records to store, so that nobody need wait for it. */
  readonly peersOfNewHost: (host: string) => readonly string[] | undefined;
  readonly proposalFor: (name: string) => Proposal | null;
  /** Called for keys that others have written. */
  readonly onNews: (names: readonly string[]) => void;
  /** Called once the directory has the records of all hosts. */
  readonly onComplete: () => void;
}

/** A transaction has at most 128 operations. */
const NAMES_PER_SWAP = 100;
/** A record has up to 9 kB, with 64 hosts, and a request at most 4 MiB. */
const RECORDS_PER_SWAP = 300;

export class NameSync {
  /** Why the latest call has failed, and what to do. Null if it has succeeded. */
  outage: string | null = null;
  /** Whether some host has responded from a replica of the directory, with or without a leader. */
  hasMetDirectory = false;
  /** What the directory has said last about the hosts. */
  cluster: Pick<NameResult, 'hosts' | 'internalGroups'> = { hosts: [], internalGroups: [] };
  /** Stores what is due. Resolves with false if the directory is unavailable. */
  readonly flush = coalesced(() => this.#storeAll());
  /** A linearizable read of all keys. Resolves with false if the directory is unavailable. */
  readonly read = coalesced(() => this.#list(false, true));
  /** Follows the keys without waking the directory. */
  readonly follow = coalesced(() => this.#list(true, false));
  readonly #dependencies: NameSyncDependencies;
  /** The names whose keys may lack something. */
  readonly #due = new Set<string>();
  readonly #revisions = new Map<string, number>();
  /** This host has every key as of this revision. Null until the first read. */
  #listedRevision: number | null = null;
  #roll: Roll = { isComplete: false, hosts: [] };
  #hasCompleted = false;

  constructor(dependencies: NameSyncDependencies) {
    this.#dependencies = dependencies;
  }

  get isComplete(): boolean {
    return this.#roll.isComplete;
  }

  /** Why a name that the directory lacks may not be free; null if it is. */
  get incompleteness(): string | null {
    if (this.isComplete) return null;
    const awaited = this.#awaitedHosts().join(', ') || 'this host';
    return (
      this.#dependencies.awaitedUpgrade() ??
      `The directory does not know the groups of ${awaited} yet. Start that host. If it is gone for good, take ` +
        "it out of peers and out of your groups' members, and call removeHost."
    );
  }

  markDue(name: string): void {
    this.#due.add(name);
  }

  /** Call this regularly. */
  upkeep(): void {
    void (this.#hasCompleted && this.#due.size === 0 ? this.follow() : this.flush());
  }

  async #storeAll(): Promise<boolean> {
    const { needsDirectory, awaitedUpgrade, onComplete } = this.#dependencies;
    if (!this.isComplete || this.#listedRevision === null)
      if (!(await this.#list(this.#listedRevision !== null, needsDirectory()))) return false;
    const upgrade = this.isComplete ? null : awaitedUpgrade();
    if (upgrade !== null) return false;
    // The roll comes last, because it vouches for the records.
    while (this.#due.size > 0) if (!(await this.#storeBatch())) return false;
    if (!this.isComplete && !(await this.#signRoll())) return false;
    if (!this.isComplete || this.#hasCompleted) return true;
    this.#hasCompleted = true;
    onComplete();
    return await this.#storeAll();
  }

  /** Takes the first names that are due, as far as there is something to write or to confirm. */
  #nextBatch() {
    const { records, proposalFor } = this.#dependencies;
    const batch: { entry: NameEntry; proposal: Proposal | null }[] = [];
    let recordCount = 0;
    for (const name of this.#due) {
      const proposal = proposalFor(name);
      this.#due.delete(name);
      if (proposal === null && records.isStored(name)) continue;
      const known = records.named(name);
      const value = proposal?.record ? withRecord(known, proposal.record) : known;
      const isChanged = value !== known || !records.isStored(name);
      batch.push({ entry: { ...this.#entryOf(name), ...(isChanged && { value }) }, proposal });
      recordCount += value.length;
      if (batch.length >= NAMES_PER_SWAP || recordCount >= RECORDS_PER_SWAP) break;
    }
    return batch;
  }

  async #storeBatch(): Promise<boolean> {
    const batch = this.#nextBatch();
    if (batch.length === 0) return true;
    const { removedByDirectory: removed } = this.#dependencies.records;
    const result = await this.#call({ kind: 'swap', entries: batch.map(({ entry }) => entry) }, false);
    // A refusal may rest on a host that has been removed since.
    const isAgreed = result?.isDone === true && result.removed.length === removed.length;
    if (isAgreed) for (const { proposal } of batch) proposal?.onAgreed();
    else for (const { entry } of batch) this.#due.add(entry.name);
    if (result !== null) this.#announce(this.#take(result));
    return result !== null;
  }

  async #signRoll(): Promise<boolean> {
    const { id, knownHosts } = this.#dependencies;
    const own = [id, knownHosts()] as const;
    const others = this.#roll.hosts.filter(([host]) => host !== id);
    const isComplete = this.#awaitedHosts().length === 0;
    const isSigned = this.#roll.hosts.some((each) => `${each}` === `${own}`);
    if (isSigned && !isComplete) return true;
    const value: Roll = { isComplete, hosts: isComplete ? [] : [...others, own] };
    const result = await this.#call({ kind: 'swap', entries: [{ ...this.#entryOf(ROLL), value }] }, false);
    if (result === null) return false;
    this.#take(result);
    return this.isComplete || result.isDone || (await this.#signRoll());
  }

  /** The hosts that this one knows, or that those know in turn, and that may have records to store. */
  #awaitedHosts(): readonly string[] {
    const { id, records, knownHosts, peersOfNewHost } = this.#dependencies;
    const signed = new Map(this.#roll.hosts);
    const hosts = new Set([...knownHosts(), ...this.cluster.hosts]);
    const awaited: string[] = [];
    for (const host of hosts) {
      if (host === id || records.removedHosts.includes(host)) continue;
      const known = signed.get(host) ?? peersOfNewHost(host);
      if (known === undefined) awaited.push(host);
      for (const other of known ?? []) hosts.add(other);
    }
    return awaited.sort();
  }

  async #list(mayBeStale: boolean, mayFound: boolean): Promise<boolean> {
    const since = this.#listedRevision ?? 0;
    // Later pages may be read at later revisions, or from a replica that lags.
    let revision = Number.POSITIVE_INFINITY;
    for (let after = '', isDone = false; !isDone; ) {
      const page = await this.#call({ kind: 'list', since, after, mayBeStale }, mayFound);
      if (page === null) return false;
      this.#announce(this.#take(page));
      revision = Math.min(revision, page.revision);
      after = page.entries.at(-1)?.name ?? '';
      isDone = page.isDone;
      // A local replica responds at once, so all pages would be handled in one turn.
      if (!isDone) await new Promise<void>((next) => this.#dependencies.clock.defer(next));
    }
    this.#listedRevision = Math.max(revision, this.#listedRevision ?? 0);
    return true;
  }

  async #call(call: NameCall, mayFound: boolean): Promise<NameResult | null> {
    const response = await this.#dependencies.store.call(call, mayFound);
    this.outage = 'problem' in response ? response.problem : null;
    this.hasMetDirectory ||= !('problem' in response) || response.exists === true;
    return 'problem' in response ? null : response;
  }

  /** Returns the names whose keys have changed. Responses may overtake each other. */
  #take({ entries, hosts, removed, internalGroups }: NameResult): readonly string[] {
    const { records } = this.#dependencies;
    if (removed.length > records.removedByDirectory.length) records.removedByDirectory = removed;
    this.cluster = { hosts, internalGroups };
    const later = entries.filter(({ name, revision }) => revision > this.#entryOf(name).revision);
    for (const { name, revision, value } of later) {
      this.#revisions.set(name, revision);
      if (name === ROLL) this.#roll = value as Roll;
      else records.setStored(name, value as readonly ReplicaRecord[]);
    }
    return later.map(({ name }) => name).filter((name) => name !== ROLL);
  }

  #announce(names: readonly string[]): void {
    if (names.length > 0) this.#dependencies.onNews(names);
  }

  #entryOf(name: string): NameEntry {
    return { name, revision: this.#revisions.get(name) ?? 0 };
  }
}
