/** A sharded key-value table. Each shard is a Raft group. Keys are strings, and values are stored as JSON. */

import type { RaftHost } from '../groups/raft-host.ts';
import { NoLeaderError, RaftError, RequestTimeoutError, RequestTooLargeError } from '../raft/errors.ts';
import { formatValue } from '../raft/format-value.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../raft/option-checks.ts';
import { definedOptions } from '../raft/passed-options.ts';
import { defaultRequestLimits } from '../raft/raft-node-options.ts';
import { decode, encode } from '../shared/maps/map-values.ts';
import { isName, keyOfText, MAX_NAME_BYTES } from '../shared/store-keys.ts';
import { deletion, onlyKey, put, range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import { MAX_OPERATIONS } from '../store/request-checks.ts';
import type { Comparison, Operation } from '../store/requests.ts';
import type { TxnResult } from '../store/results.ts';
import { createTable, raiseCopies } from './create-table.ts';
import { checkTableName, TableDroppedError } from './drop-table.ts';
import { CONNECT_WAIT_MS, HostTables } from './host-tables.ts';
import { type AbortOptions, checkDestination, migrateManually, signalOf } from './manual-migration.ts';
import { haveSameHosts, Placement } from './planner/placement.ts';
import { SeparatedKeys, type ShardClient, type ShardResponse } from './shard-client.ts';
import { keyAt, keyPrefix, shardKeyOf, splitKeyFor } from './shard-keys.ts';
import { rowKey, shardKeyOfRow } from './shard-state.ts';
import {
  copiesOf,
  includes,
  type MigrationPlan,
  planMerge,
  planMove,
  planSplit,
  shardAt,
  type TableRecord,
} from './table-record.ts';
import { scanTable, type TableAccess } from './table-scan.ts';

export interface TableOptions {
  /**
   * How keys are assigned to shards. `range`: each shard holds a contiguous key range, so keys can be scanned
   * in order. `hash`: keys are spread evenly, even if they are sequential, but there are no range scans.
   */
  readonly splitBy: 'range' | 'hash';
  /**
   * A non-empty delimiter, such as '/'. Keys with the same prefix before the first delimiter stay in one
   * shard, so `changeAll` can change them atomically. In a range-sharded table this holds only for keys that
   * contain the delimiter: use 'ann/' instead of 'ann'. Default: none, so any two keys may be separated.
   */
  readonly keepTogether?: string;
  /** The number of replicas of each shard, from 1 to 7, as far as there are hosts for them. Default: 3. */
  readonly copies?: number;
  /** The size in bytes above which a shard is split: an integer from 4,096 to 2^40. Default: 64 MiB. */
  readonly partBytes?: number;
}

const tableOptions: TypesOf<TableOptions> = {
  splitBy: 'any',
  keepTogether: 'text',
  copies: { least: 1, most: 7, whole: true },
  partBytes: { least: 4096, most: 2 ** 40, whole: true },
};

export interface EntriesOptions {
  /** The inclusive lower bound. Only for range-sharded tables. Default: the start of the table. */
  readonly from?: string;
  /** The exclusive upper bound. Only for range-sharded tables. Default: the end of the table. */
  readonly to?: string;
}

const entriesOptions: TypesOf<EntriesOptions> = { from: 'text', to: 'text' };

export interface TableChange<Value> {
  /** 1 to 1,024 bytes of UTF-8. */
  readonly key: string;
  /** The new value; undefined deletes the key. */
  readonly value: Value | undefined;
  /**
   * If this property is present, the changes are applied only if the key has this value. An explicit
   * `undefined` requires that the key does not exist.
   */
  readonly expected?: Value | undefined;
}

const changeOptions: TypesOf<TableChange<unknown>> = { key: 'any', value: 'any', expected: 'any' };

/** The keys are not guaranteed to be in one shard, so they cannot be changed atomically. Nothing changed. */
export class DifferentPartsError extends RaftError {
  override readonly name = 'DifferentPartsError';
  override readonly outcome = 'refused';
}

/**
 * The changes are nested in an outer transaction that checks the shard's key range. That transaction uses up
 * one of the allowed operations.
 */
const MAX_CHANGES = MAX_OPERATIONS - 1;
/** The retry interval for a request whose key is being migrated. */
const RETRY_MS = 5;

/**
 * Opens a table, and creates it if it does not exist. Call it on every host of the cluster, because each may
 * hold replicas. `name` has 1 to 1,024 bytes of UTF-8. `partBytes` applies only on creation, and
 * `copies` can only raise the number of replicas of an existing table: see `configure`.
 *
 * Rejects with InvalidOptionsError if an argument is invalid, or if the table exists with a different
 * `splitBy` or `keepTogether`. See docs/library/tables.md.
 */
export async function openTable<Value>(
  host: RaftHost,
  name: string,
  options: TableOptions,
): Promise<Table<Value>> {
  validateOptions('openTable', options, tableOptions);
  const { splitBy, keepTogether = null } = options;
  checkTableName(name);
  if (splitBy !== 'range' && splitBy !== 'hash')
    throw invalidArgument(`Cannot split a table by ${formatValue(splitBy)}. Choose 'range' or 'hash'.`);
  if (keepTogether === '')
    throw invalidArgument(
      'Cannot use an empty string as keepTogether. Pass a delimiter, or omit the option.',
    );
  const tables = await HostTables.of(host);
  // The known record may be that of a dropped table. But shards can serve without the directory.
  await tables.directory.refresh(name).catch((cause: unknown) => {
    if (tables.record(name) === undefined) throw cause;
  });
  const known = tables.record(name);
  const record = known === undefined || known.isDropped ? await createTable(tables, name, options) : known;
  if (record.restoring !== undefined)
    throw invalidArgument(
      `Cannot open the table "${name}": it is being restored, or its restore was interrupted. Wait for ` +
        'restoreTable to resolve, or call it again.',
    );
  if (record.splitBy !== splitBy || record.keepTogether !== keepTogether) {
    const found = `splitBy '${record.splitBy}' and keepTogether ${formatValue(record.keepTogether)}`;
    throw invalidArgument(
      `Cannot open the table "${name}" with these options: it has ${found}. Use the same options on every host.`,
    );
  }
  await raiseCopies(tables, name, options);
  return new Table(tables, name);
}

/**
 * Operations on single keys are linearizable, and each change is applied exactly once. A key has 1 to 1,024
 * bytes of UTF-8, and a call is limited to 4 MiB. The methods reject with InvalidOptionsError for an invalid
 * argument, and with the errors of a node's `propose` and `read`, whose `outcome` says whether a retry is
 * safe. A write rejects with NoSpaceError if a host of its shard has reached its quota.
 */
export class Table<Value> {
  readonly name: string;
  readonly #tables: HostTables;
  readonly #firstVersion: number | undefined;

  /** @internal Use `openTable`. */
  constructor(tables: HostTables, name: string) {
    this.#tables = tables;
    this.name = name;
    this.#firstVersion = tables.record(name)?.firstVersion;
  }

  /** Resolves with the key's value, or undefined. Reflects every change acknowledged before this call. */
  async get(key: string): Promise<Value | undefined> {
    const shardKey = this.#shardKeyOf(key);
    const { response } = await this.#route(shardKey, (shard) =>
      shard.read(shardKey, () => range(onlyKey(rowKey(shardKey)))),
    );
    const [pair] = response.kind === 'range' ? response.kvs : [];
    return pair && decode<Value>(pair.value);
  }

  /** Creates or overwrites the key. Rejects with InvalidOptionsError if JSON cannot represent the value. */
  async set(key: string, value: Value): Promise<void> {
    const shardKey = this.#shardKeyOf(key);
    await this.#change(shardKey, put(rowKey(shardKey), encode(value)));
  }

  /** Resolves with true if the key existed. */
  async delete(key: string): Promise<boolean> {
    const shardKey = this.#shardKeyOf(key);
    const { response } = await this.#change(shardKey, deletion(rowKey(shardKey)));
    return response.kind === 'deleteRange' && response.deleted > 0;
  }

  /**
   * Sets the key to `next` if its value is `expected`, and resolves with whether it did. Values are compared
   * as JSON strings. In both arguments, `undefined` means that the key does not exist.
   */
  compareAndSet(key: string, expected: Value | undefined, next: Value | undefined): Promise<boolean> {
    return this.changeAll([{ key, expected, value: next }]);
  }

  /**
   * Applies all changes atomically if all `expected` values match, and resolves with whether they did.
   *
   * Rejects with DifferentPartsError if key prefixes differ up to the first `keepTogether` delimiter, even if
   * they currently share a shard: a later split could separate them. In a range-sharded table, it also
   * rejects with that error if a split has separated a key without the delimiter from the others. Rejects
   * with RequestTooLargeError above 127 changes or 4 MiB, and with InvalidOptionsError if a key occurs twice.
   */
  async changeAll(changes: readonly TableChange<Value>[]): Promise<boolean> {
    if (!Array.isArray(changes))
      throw invalidArgument(`Cannot make the changes ${formatValue(changes)}: they are not an array.`);
    for (const change of changes) validateOptions('changeAll', change, changeOptions);
    const [first] = changes;
    if (first === undefined) return true;
    if (changes.length > MAX_CHANGES) throw tooManyChanges(changes.length);
    const shardKey = this.#shardKeyOf(first.key);
    const success = changes.map(({ key, value }) => operationOn(rowKey(this.#shardKeyOf(key)), value));
    this.#checkDistinctKeys(changes);
    this.#checkCommonPrefix(changes);
    const comparisons = changes.flatMap((change) =>
      'expected' in change ? [hasExpected(rowKey(this.#shardKeyOf(change.key)), change.expected)] : [],
    );
    try {
      const { response } = await this.#change(shardKey, { kind: 'txn', comparisons, success, failure: [] });
      return (response as TxnResult).succeeded;
    } catch (cause) {
      throw cause instanceof SeparatedKeys ? this.#separated(shardKey, cause.shardKey) : cause;
    }
  }

  /**
   * Iterates over the entries; in a range-sharded table, in the order of their UTF-8 keys. The scan is not a
   * snapshot of the whole table: each shard is read at the revision that is current when the scan reaches it.
   * A shard keeps that revision for a limited time: see docs/library/table-data.md.
   */
  async *entries(
    options: EntriesOptions = {},
  ): AsyncGenerator<{ key: string; value: Value }, void, undefined> {
    validateOptions('entries', options, entriesOptions);
    const { from, to } = options;
    const { splitBy } = this.#record;
    if (splitBy === 'hash' && (from !== undefined || to !== undefined))
      throw invalidArgument(
        `Cannot read a range of the table "${this.name}": it is split by hash, so its keys have no order. Omit from and to.`,
      );
    const end = to === undefined ? null : keyOfText(to);
    for await (const rows of scanTable(this.access, { start: keyOfText(from ?? ''), end }))
      for (const { key, value } of rows)
        yield { key: keyAt(this.#record, shardKeyOfRow(key)), value: decode(value) };
  }

  /** @internal For scans, backups and restores. */
  get access(): TableAccess {
    return {
      record: () => this.#record,
      nowMs: () => this.#tables.nowMs(),
      route: (shardKey, send) => this.#route(shardKey, send),
    };
  }

  /**
   * The first key of each shard, in order, as far as this host knows. In a hash-sharded table, only the
   * length of the list is meaningful.
   */
  get parts(): readonly string[] {
    return this.#record.parts.map(({ start }) => keyAt(this.#record, start));
  }

  /**
   * Changes the options for all hosts, and resolves when they are stored. The planner then adds or removes
   * replicas, and splits shards; `tablesStatus` shows the progress.
   */
  async configure(options: Pick<TableOptions, 'copies' | 'partBytes'>): Promise<void> {
    const { copies, partBytes } = tableOptions;
    validateOptions<typeof options>('configure', options, { copies, partBytes });
    const changes = definedOptions(options, ['copies', 'partBytes']);
    await this.#tables.change(this.name, () => ({
      ...this.#record,
      ...changes,
      version: this.#record.version + 1,
    }));
  }

  /**
   * Splits the shard that contains `key`, so that a new shard starts at the key. With `keepTogether` it
   * starts at the key's prefix instead, and in a hash-sharded table at the key's hash slot. Resolves with
   * true when the split is complete, or with false if a shard already starts there. Clients can read and
   * write meanwhile. Like `merge` and `move`, it rejects with MigrationCancelledError if the shard that is to
   * receive the keys loses its quorum.
   */
  async split(key: string): Promise<boolean> {
    const shardKey = splitKeyFor(this.#record, this.#shardKeyOf(key));
    const id = await this.#newShardId();
    return await this.#migrate((record) => {
      const copies = copiesOf(record, shardAt(record, shardKey));
      return planSplit(record, shardKey, {
        id,
        members: new Placement(this.#tables.view()).allocate(copies),
      });
    });
  }

  /**
   * Merges the shard that contains `key` into the preceding one. Resolves with true when the merge is
   * complete, or with false if there is no preceding shard.
   */
  async merge(key: string): Promise<boolean> {
    const shardKey = this.#shardKeyOf(key);
    return await this.#migrate((record) => planMerge(record, shardKey));
  }

  /**
   * Moves the shard that contains `key` to `hosts`. Resolves with true when the move is complete, or with
   * false if the shard is already there. After a minute, the planner may move it again. An abort cancels the
   * move and rejects with MigrationCancelledError, unless the switchover has begun. Rejects with
   * InvalidOptionsError unless `hosts` lists distinct active hosts, of which a majority is reachable.
   */
  async move(key: string, hosts: readonly string[], options: AbortOptions = {}): Promise<boolean> {
    const signal = signalOf('move', options);
    const shardKey = this.#shardKeyOf(key);
    const id = await this.#newShardId();
    await this.#tables.waitForHosts(
      CONNECT_WAIT_MS,
      (view) => !Array.isArray(hosts) || view.canFormQuorum(hosts),
    );
    return await this.#migrate((record) => {
      const view = this.#tables.view();
      checkDestination(view, hosts);
      const source = shardAt(record, shardKey);
      if (haveSameHosts(source.members, hosts)) return null;
      const plan = planMove(record, shardKey, { id, members: new Placement(view).withLeader(hosts, source) });
      return plan && { ...plan, isPinned: true };
    }, signal);
  }

  async #newShardId(): Promise<number> {
    return (await this.#tables.directory.newShardIds(1))[0] as number;
  }

  /** Throws TableDroppedError, even if there is a new table of the same name. */
  get #record(): TableRecord {
    const record = this.#tables.record(this.name) as TableRecord;
    if (record.isDropped || record.firstVersion !== this.#firstVersion)
      throw new TableDroppedError(this.name);
    return record;
  }

  #migrate(plan: (record: TableRecord) => MigrationPlan | null, signal?: AbortSignal): Promise<boolean> {
    return migrateManually({
      tables: this.#tables,
      name: this.name,
      record: () => this.#record,
      plan,
      signal,
    });
  }

  #change(shardKey: ByteString, operation: Operation): Promise<ShardResponse> {
    return this.#route(shardKey, (shard) => shard.change(shardKey, operation));
  }

  /** Routes a request to the shard that owns the key, and retries while a migration leaves it unowned. */
  async #route<Result>(
    shardKey: ByteString,
    send: (shard: ShardClient) => Promise<Result | undefined>,
  ): Promise<Result> {
    const { requestTimeoutMs } = defaultRequestLimits;
    const startMs = this.#tables.nowMs();
    let deadlineMs: number | undefined;
    for (;;) {
      for (const shard of await this.#candidateShards(shardKey)) {
        const response = await send(shard).catch((cause: unknown) =>
          this.#ignoreIfTransient(shard, cause, startMs),
        );
        if (response !== undefined) return response;
      }
      // The deadline starts at the first miss, so time spent queued by flow control does not count.
      deadlineMs ??= this.#tables.nowMs() + requestTimeoutMs;
      if (this.#tables.nowMs() > deadlineMs) throw noOwner(this.name, requestTimeoutMs);
      await this.#tables.changed(RETRY_MS);
    }
  }

  /**
   * Throws the error, unless the request should be routed again. Connections to a remote shard may just be
   * coming up. And a shard that has given up its keys may be gone, with its host or its table.
   */
  #ignoreIfTransient({ id }: ShardClient, cause: unknown, startMs: number): undefined {
    if (!(cause instanceof RaftError) || cause.outcome !== 'refused') throw cause;
    const mayConnect = cause instanceof NoLeaderError && this.#tables.nowMs() - startMs < CONNECT_WAIT_MS;
    if (mayConnect || this.#tables.activeShard(id) === undefined) return undefined;
    throw cause;
  }

  /** The shards that may own the key now, in the order in which to try them. */
  async #candidateShards(shardKey: ByteString): Promise<readonly ShardClient[]> {
    const record = this.#record;
    const migration = record.underWay.find(({ places: keyRange }) => includes(keyRange, shardKey));
    const { client: from } = await this.#tables.shard(shardAt(record, shardKey).id);
    const to = migration && (await this.#tables.shard(migration.to)).client;
    // The record may have changed during the awaits, and may no longer list these shards.
    if (this.#record !== record) return await this.#candidateShards(shardKey);
    if (migration === undefined || to === undefined) return [from];
    return from.isAfter(migration.number) || to.owns(shardKey) ? [to] : [from, to];
  }

  #shardKeyOf(key: string): ByteString {
    if (isName(key)) return shardKeyOf(this.#record, key);
    throw invalidArgument(
      `Cannot use ${formatValue(key)} as a key of the table "${this.name}": a key must be a well-formed string of 1 to ${MAX_NAME_BYTES} bytes.`,
    );
  }

  #checkDistinctKeys(changes: readonly TableChange<Value>[]): void {
    const duplicate = changes.find(({ key }, at) => changes.findIndex((change) => change.key === key) !== at);
    if (duplicate === undefined) return;
    throw invalidArgument(
      `Cannot change the key ${formatValue(duplicate.key)} twice in one call. Remove one of the changes.`,
    );
  }

  /**
   * The error for keys that share a prefix but are in different shards. This is possible because other keys,
   * such as 'user10', sort between 'user1' and 'user1:cart', and a split may fall among them.
   */
  #separated(...shardKeys: readonly ByteString[]): DifferentPartsError {
    const record = this.#record;
    const [bare = '', other] = shardKeys.toSorted().map((shardKey) => keyAt(record, shardKey));
    return new DifferentPartsError(
      `Cannot change ${formatValue(bare)} and ${formatValue(other)} of "${this.name}" together: other keys sort between ` +
        `them, and the table was split there. Rename the first to ${formatValue(bare + record.keepTogether)}: keys that ` +
        'contain the delimiter are never separated.',
    );
  }

  #checkCommonPrefix(changes: readonly TableChange<Value>[]): void {
    const prefixes = new Set(changes.map(({ key }) => keyPrefix(this.#record, key)));
    if (prefixes.size <= 1) return;
    const { keepTogether } = this.#record;
    const reason =
      keepTogether === null
        ? 'the table has no keepTogether delimiter'
        : `they differ before the first "${keepTogether}"`;
    throw new DifferentPartsError(
      `Cannot change these keys of "${this.name}" together: ${reason}, so they may be in different shards. Give them a ` +
        'common prefix, or take a lock and change them one by one.',
    );
  }
}

function operationOn(key: ByteString, value: unknown): Operation {
  return value === undefined ? deletion(key) : put(key, encode(value));
}

function hasExpected(key: ByteString, expected: unknown): Comparison {
  return expected === undefined
    ? { ...onlyKey(key), target: 'create', result: 'equal', value: 0 }
    : { ...onlyKey(key), target: 'value', result: 'equal', value: encode(expected) };
}

function tooManyChanges(count: number): RequestTooLargeError {
  return new RequestTooLargeError(
    `Cannot make ${count} changes together: the limit is ${MAX_CHANGES}. Make them in several calls, or keep the values under fewer keys.`,
  );
}

function noOwner(name: string, timeoutMs: number): RequestTimeoutError {
  return new RequestTimeoutError(
    `Cannot use the table "${name}": no shard has served the key within ${timeoutMs} ms. Check that a majority of ` +
      'the hosts is running and has opened the table, then try again.',
    'refused',
  );
}
