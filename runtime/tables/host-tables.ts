/**
 * The tables of a host. A group of its own, the directory, has a record of each table. Each host follows the
 * records, and runs the groups of all parts that it has a copy of.
 */

import { membersOf, type NodeId } from '../../generated/vocabulary.ts';
import { OWN_GROUPS, type RaftHost } from '../groups/raft-host.ts';
import { InvalidOptionsError, type NodeStoppedError, NotLeaderError } from '../raft/errors.ts';
import { formatValue } from '../raft/format-value.ts';
import { invalidArgument } from '../raft/option-checks.ts';
import { DamagedStorageError } from '../raft/storage/storage-errors.ts';
import { openMap, type SharedMap } from '../shared/maps/shared-map.ts';
import type { RaftNode } from '../shared/raft-node.ts';
import { DamagedParts, problemOf } from './damaged-parts.ts';
import type { Directory, OpenPart } from './directory.ts';
import type { NewPart } from './handover-orders.ts';
import { HostLoad } from './host-load.ts';
import { answerJoins, openDirectory } from './join.ts';
import { PartClient } from './part-client.ts';
import { servePart } from './part-job.ts';
import { followState } from './part-state.ts';
import { answerCalls, remoteStore } from './remote-part.ts';
import { runningParts, type TableRecord } from './table-record.ts';

/** The group of a part has this name, followed by the number of the part. */
export const PART = `${OWN_GROUPS}part/`;
/** A part that has handed over everything stays for this time, for hosts that do not know it yet. */
const RETIRED_MS = 60_000;
/** How often `allAnswer` looks. */
const LOOK_EVERY_MS = 10;

const noCopy = () => null;

const tablesOfHosts = new WeakMap<RaftHost, Promise<HostTables>>();
/** The records that each host knows, by the name of the table. A host without tables has none. */
export const recordsOfHosts = new WeakMap<RaftHost, ReadonlyMap<string, TableRecord>>();

export class HostTables implements Directory {
  readonly #host: RaftHost;
  readonly #directory: RaftNode;
  readonly #map: SharedMap<TableRecord>;
  readonly #lastIds: SharedMap<number>;
  readonly #records = new Map<string, TableRecord>();
  /** The parts that this host has a copy of. Null: the copy is damaged, or was removed. */
  readonly #local = new Map<number, Promise<OpenPart | null>>();
  readonly #remote = new Map<number, OpenPart>();
  readonly #waiting = new Set<() => void>();
  readonly #damaged = new DamagedParts(this);
  readonly writes = new Map<number, number>();

  private constructor(host: RaftHost, directory: RaftNode) {
    recordsOfHosts.set(host, this.#records);
    this.#host = host;
    this.#directory = directory;
    this.#map = openMap(directory, 'tables');
    this.#lastIds = openMap(directory, 'last ids');
    answerCalls(host.links, async (id) => {
      const part = (await this.#local.get(id)?.catch(() => null)) ?? null;
      if (part === null) throw new NotLeaderError(`${host.id} has no usable copy of part ${id}.`);
      return part.store;
    });
    answerJoins(host, directory);
    // Parts that were given up while this host did not run.
    for (const name of host.groupNames)
      if (name.startsWith(PART)) this.#retire(Number(name.slice(PART.length)));
  }

  /** Opens the directory of the host, or returns the one that is open. */
  static of(host: RaftHost): Promise<HostTables> {
    const known = tablesOfHosts.get(host);
    if (known !== undefined) return known;
    const opening = openDirectory(host).then((directory) => {
      const tables = new HostTables(host, directory);
      void tables.#follow();
      return tables;
    });
    tablesOfHosts.set(host, opening);
    opening.catch(() => tablesOfHosts.delete(host));
    return opening;
  }

  get isClosed(): boolean {
    return this.#directory.isStopped;
  }

  nowMs(): number {
    return this.#host.clock.nowMs();
  }

  get hosts(): readonly string[] {
    return membersOf(this.#directory.status().configuration).toSorted();
  }

  record(name: string): TableRecord | undefined {
    return this.#records.get(name);
  }

  async change(
    name: string,
    next: (record: TableRecord | undefined) => TableRecord | undefined,
  ): Promise<TableRecord | undefined> {
    const record = await this.#map.update(name, next);
    if (record !== undefined) this.#learn(name, record);
    return record;
  }

  get load(): HostLoad {
    return new HostLoad(this.hosts, this.#allParts(), (host) => this.#isReachable(host));
  }

  #isReachable(host: string): boolean {
    return host === this.#host.id || this.#host.links.isReachable(host as NodeId);
  }

  /** Resolves when all hosts answer, or after this time. */
  async allAnswer(ms: number): Promise<void> {
    const endMs = this.nowMs() + ms;
    while (this.nowMs() < endMs && !this.hosts.every((host) => this.#isReachable(host)))
      await this.changed(LOOK_EVERY_MS);
  }

  async newParts(count: number, copies: number): Promise<readonly NewPart[]> {
    const last = (await this.#lastIds.update('part', (before = 0) => before + count)) as number;
    const { load } = this;
    return Array.from({ length: count }, (_, at) => ({
      id: last - count + 1 + at,
      members: load.place(copies),
    }));
  }

  /** Throws InvalidOptionsError if a part cannot have copies on these hosts. */
  refuseUnknown(hosts: readonly string[]): void {
    const isGood = Array.isArray(hosts) && hosts.length > 0 && new Set(hosts).size === hosts.length;
    if (isGood && hosts.every((host) => this.hosts.includes(host))) return;
    throw invalidArgument(
      `Cannot move the part to ${formatValue(hosts)}: the hosts are ${this.hosts.join(', ')}. Name some of them, each once.`,
    );
  }

  /** Without a good copy on this host, the other hosts answer. */
  async part(id: number): Promise<OpenPart> {
    return (await this.#local.get(id)) ?? this.#remotePart(id);
  }

  #remotePart(id: number): OpenPart {
    const open = this.#remote.get(id);
    if (open !== undefined) return open;
    const { members = [] } = this.#allParts().find((part) => part.id === id) ?? {};
    const store = remoteStore(id, members, this.#host);
    const part = { store, client: new PartClient(store) };
    this.#remote.set(id, part);
    return part;
  }

  changed(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        timer.cancel();
        this.#waiting.delete(end);
        signal?.removeEventListener('abort', end);
        resolve();
      };
      const timer = this.#host.backgroundClock.startTimer(ms, end);
      this.#waiting.add(end);
      signal?.addEventListener('abort', end);
      if (signal?.aborted === true) end();
    });
  }

  /** Ends when the directory is closed. */
  async #follow(): Promise<void> {
    for await (const { key, value } of this.#map.watch()) if (value !== undefined) this.#learn(key, value);
  }

  #learn(name: string, record: TableRecord): void {
    if ((this.#records.get(name)?.version ?? 0) >= record.version) return;
    this.#records.set(name, record);
    for (const part of runningParts(record))
      if (part.members.includes(this.#host.id) && !this.#local.has(part.id)) this.#open(name, part, record);
    for (const id of this.#local.keys()) if (!this.#isUsed(id)) this.#retire(id);
    for (const id of this.#remote.keys()) if (!this.#isUsed(id)) this.#remote.delete(id);
    this.#wake();
  }

  #wake(): void {
    for (const wake of [...this.#waiting]) wake();
  }

  #allParts(): readonly NewPart[] {
    return [...this.#records.values()].flatMap(runningParts);
  }

  #isUsed(id: number): boolean {
    return this.#allParts().some((part) => part.id === id);
  }

  #open(name: string, { id, members }: NewPart, { partBytes }: TableRecord): void {
    const priorities = { [members[0] as string]: 1 };
    const onDamage = (cause: DamagedStorageError): null => {
      this.#host.onProblem(problemOf({ name, members, host: this.#host.id }, cause));
      void this.#damaged.replace(name, id).then(() => this.#remove(id).catch(() => undefined));
      return null;
    };
    const onFailure = ({ cause, message }: NodeStoppedError) => {
      this.#local.set(id, Promise.resolve(cause instanceof DamagedStorageError ? onDamage(cause) : null));
      if (cause instanceof DamagedStorageError) return;
      const detail = `A replica of the table "${name}" has stopped, until the host is opened again. ${message}`;
      this.#host.onProblem({ kind: 'damagedPart', peer: null, detail });
    };
    const opening = this.#host.openOwnGroup(`${PART}${id}`, { members, priorities, onFailure }).then(
      (node) => {
        if (members[0] === this.#host.id && node.status().currentTerm === 0)
          node.trigger({ type: 'ElectionRequested' });
        void servePart({ name, id, node, tables: this });
        const store = node.sharedStore;
        store.limitHistory(partBytes);
        const client = new PartClient(store);
        followState(store, (state) => {
          client.learn(state);
          this.#wake();
        });
        return { store, client };
      },
      (cause: unknown) => {
        if (cause instanceof DamagedStorageError) return onDamage(cause);
        // This host has removed the part. After a start, it learns the older records first.
        if (cause instanceof InvalidOptionsError) return this.#readRecords().then(noCopy, noCopy);
        throw cause;
      },
    );
    this.#local.set(id, opening);
    // `part` handles the error.
    opening.catch(() => undefined);
  }

  /** Tries again later if the directory does not answer. */
  #retire(id: number): void {
    const retry = () => this.isClosed || this.#retire(id);
    this.#host.backgroundClock.startTimer(RETIRED_MS, () => void this.#remove(id).catch(retry));
  }

  /** Reads the records first: after a start, this host may not have learned them yet. */
  async #remove(id: number): Promise<void> {
    const name = `${PART}${id}`;
    if (!this.#host.groupNames.includes(name)) return;
    await this.#readRecords();
    if (this.#isUsed(id)) return;
    this.#local.delete(id);
    await this.#host.removeGroup(name);
  }

  async #readRecords(): Promise<void> {
    for (const [table, record] of await this.#map.entries()) this.#learn(table, record);
  }
}
