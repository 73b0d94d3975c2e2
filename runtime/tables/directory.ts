/** The directory's records of all tables and hosts. Every host follows them. */

import { membersOf } from '../../generated/vocabulary.ts';
import { defined } from '../base/assert.ts';
import { openMap } from '../calls/maps/shared-map.ts';
import { throwIfRejected } from '../calls/shared-store.ts';
import { keyOfText, keysWith, prefixOf, textOfKey } from '../calls/store-keys.ts';
import { decode, encode } from '../calls/stored-values.ts';
import type { RaftNode } from '../member/raft-node.ts';
import { put, range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { Comparison, KeyRange, PutRequest } from '../store/requests.ts';
import type { RangeResult, TxnResult } from '../store/results.ts';
import { type HostRecord, HostRemovedError, type HostsRecord, type SharedChange } from './host-record.ts';
import type { Desired, DirectoryMember } from './planner/cluster-view.ts';
import { changeIf, singleKeyRange } from './shard-state.ts';
import { activeShards, type TableRecord } from './table-record.ts';

/** The prefix of the map that has a record for each table. */
const TABLES = prefixOf('map', 'tables');
/** The only key of the map 'hosts'. */
export const HOSTS = `${prefixOf('map', 'hosts')}all` as ByteString;

export interface DirectoryListener {
  onTable(name: string, record: TableRecord): void;
  onHosts(): void;
}

/** Has the latest records that this host has seen. They may be stale, except inside a change. */
export class Directory implements Desired {
  readonly node: RaftNode;
  readonly tables = new Map<string, TableRecord>();
  #hosts: HostsRecord = { version: 0, hosts: [] };
  readonly #listener: DirectoryListener;

  constructor(node: RaftNode, listener: DirectoryListener) {
    this.node = node;
    this.#listener = listener;
    void this.#watch<TableRecord>('tables', (name, record) => this.#applyTable(name, record));
    void this.#watch<HostsRecord>('hosts', (_, record) => this.#applyHosts(record));
  }

  get hosts(): readonly HostRecord[] {
    return this.#hosts.hosts;
  }

  get sharedVoters(): HostsRecord['sharedVoters'] {
    return this.#hosts.sharedVoters;
  }

  get sharedChange(): HostsRecord['sharedChange'] {
    return this.#hosts.sharedChange;
  }

  /** The members of the directory's group. Throws NodeStoppedError once it has stopped. */
  get members(): readonly DirectoryMember[] {
    const { configuration, committedConfiguration } = this.node.status();
    const lists = [configuration, committedConfiguration].flatMap(({ voters, oldVoters }) =>
      oldVoters.length === 0 ? [voters] : [voters, oldVoters],
    );
    return membersOf(configuration).map((name) => ({
      name,
      address: configuration.addresses.find(({ id }) => id === name)?.address ?? '',
      isVoter: lists.some((voters) => voters.includes(name)),
      isVoteChanging: new Set(lists.map((voters) => voters.includes(name))).size > 1,
    }));
  }

  /** A linearizable read of all records, or of those of one table and the hosts. */
  async refresh(table?: string): Promise<void> {
    await this.#read(table === undefined ? keysWith(TABLES) : singleKeyRange(keyOfTable(table)));
  }

  /**
   * Updates a table's record atomically; `next` may be called more than once. Resolves with the new record.
   * Rejects with HostRemovedError if it has a new shard on a removed host.
   */
  async change(
    name: string,
    next: (record: TableRecord | undefined) => TableRecord | undefined,
  ): Promise<TableRecord | undefined> {
    const key = keyOfTable(name);
    for (;;) {
      const revision = await this.#read(singleKeyRange(key));
      const before = this.tables.get(name);
      const record = next(before);
      if (record === undefined || record === before) return before;
      this.#checkNewShards(before, record);
      if (!(await this.#write(singleKeyRange(key), revision, put(key, encode(record))))) continue;
      this.#applyTable(name, record);
      return record;
    }
  }

  /** Updates the hosts atomically. `next` may be called more than once, and may rely on `tables`. */
  changeHosts(next: (hosts: readonly HostRecord[]) => readonly HostRecord[]): Promise<void> {
    return this.#changeHostsField('hosts', next);
  }

  /** Makes all hosts open the shared group. The first list is final. */
  proposeSharedVoters(voters: readonly string[]): Promise<void> {
    return this.#changeHostsField('sharedVoters', (known) => known ?? voters);
  }

  /** Updates the announcement to the shared group atomically, as `changeHosts` does. */
  changeShared(next: (known: SharedChange | undefined) => SharedChange | undefined): Promise<void> {
    return this.#changeHostsField('sharedChange', next);
  }

  /** Makes the shard ids of a new directory start after `last`. */
  async skipShardIds(last: number): Promise<void> {
    await openMap<number>(this.node, 'last ids').compareAndSet('part', undefined, last);
  }

  /** Allocates ids that no shard has had. */
  async newShardIds(count: number): Promise<number[]> {
    if (count === 0) return [];
    const lastIds = openMap<number>(this.node, 'last ids');
    const last = defined(await lastIds.update('part', (before = 0) => before + count));
    return Array.from({ length: count }, (_, at) => last - count + 1 + at);
  }

  async #changeHostsField<Field extends keyof HostsRecord>(
    field: Field,
    next: (value: HostsRecord[Field]) => HostsRecord[Field],
  ): Promise<void> {
    for (;;) {
      const revision = await this.#read(keysWith(TABLES));
      const before = this.#hosts;
      const record: HostsRecord = { ...before, version: before.version + 1, [field]: next(before[field]) };
      if (record[field] === before[field]) return;
      if (await this.#write(keysWith(TABLES), revision, put(HOSTS, encode(record))))
        return this.#applyHosts(record);
    }
  }

  /** Reads these tables and the hosts. Resolves with the revision of the read. */
  async #read(tables: KeyRange): Promise<number> {
    const success = [range(singleKeyRange(HOSTS)), range(tables)];
    const response = await this.node.sharedStore.read({ kind: 'txn', comparisons: [], success, failure: [] });
    throwIfRejected(response);
    const [hosts, records] = (response as TxnResult).answers as [RangeResult, RangeResult];
    for (const { value } of hosts.kvs) this.#applyHosts(decode(value));
    for (const { key, value } of records.kvs)
      this.#applyTable(textOfKey(key.slice(TABLES.length) as ByteString), decode(value));
    return response.revision;
  }

  /**
   * Writes unless these tables or the hosts have changed since `revision`. Both are compared, or a drained
   * host could be removed while a delayed `move` gives it the only replica of a shard.
   */
  async #write(tables: KeyRange, revision: number, record: PutRequest): Promise<boolean> {
    const comparisons = [tables, singleKeyRange(HOSTS)].map(
      (keys): Comparison => ({ ...keys, target: 'mod', result: 'less', value: revision + 1 }),
    );
    return (await changeIf(this.node.sharedStore, comparisons, [record])).succeeded;
  }

  #checkNewShards(before: TableRecord | undefined, record: TableRecord): void {
    const known = new Set(before && activeShards(before).map(({ id }) => id));
    const members = activeShards(record).flatMap(({ id, members }) => (known.has(id) ? [] : members));
    const removed = this.hosts.find(({ name, state }) => state === 'removed' && members.includes(name));
    if (removed !== undefined) throw new HostRemovedError(removed.name);
  }

  /** Runs until the node is stopped. */
  async #watch<Value>(map: string, apply: (key: string, value: Value) => void): Promise<void> {
    for await (const { key, value } of openMap<Value>(this.node, map).watch())
      if (value !== undefined) apply(key, value);
  }

  #applyTable(name: string, record: TableRecord): void {
    // Records arrive from the watch, from reads and from updates, so an older one may follow a newer one.
    if ((this.tables.get(name)?.version ?? 0) >= record.version) return;
    this.tables.set(name, record);
    this.#listener.onTable(name, record);
  }

  #applyHosts(record: HostsRecord): void {
    if (this.#hosts.version >= record.version) return;
    this.#hosts = record;
    this.#listener.onHosts();
  }
}

function keyOfTable(name: string): ByteString {
  return (TABLES + keyOfText(name)) as ByteString;
}
