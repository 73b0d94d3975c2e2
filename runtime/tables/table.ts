/** A table whose parts are on different leaders. Keys are texts, and values are what JSON can express. */

import type { RaftHost } from '../groups/raft-host.ts';
import { RaftError, RequestTimeoutError, RequestTooLargeError } from '../raft/errors.ts';
import { formatValue } from '../raft/format-value.ts';
import { invalidArgument, refuseOptions, type TypesOf } from '../raft/option-checks.ts';
import { defaultRequestLimits } from '../raft/raft-node-options.ts';
import { decode, encode } from '../shared/maps/map-values.ts';
import { isName, keyOfText, MAX_NAME_BYTES } from '../shared/store-keys.ts';
import type { TxnAnswer } from '../store/answers.ts';
import { deletion, onlyKey, put, range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import { MAX_OPERATIONS } from '../store/request-checks.ts';
import type { Comparison, Operation } from '../store/requests.ts';
import { mergeOrder, moveOrder, type NewPart, splitOrder } from './handover-orders.ts';
import { HostTables } from './host-tables.ts';
import { type PartAnswer, type PartClient, SeparatedKeys } from './part-client.ts';
import { placeOfRow, readState, rowKey } from './part-state.ts';
import { equalParts, keyAt, leastParts, placeOf, splitPlace, togetherWith } from './places.ts';
import {
  type HandoverOrder,
  includes,
  isBusy,
  partAt,
  type TableRecord,
  withHandover,
} from './table-record.ts';
import { TableScan } from './table-scan.ts';

export interface TableOptions {
  /**
   * `range`: keys that are neighbours are in one part, so they can be read in order. `hash`: keys are spread
   * evenly, also if new ones have similar beginnings.
   */
  readonly splitBy: 'range' | 'hash';
  /**
   * A delimiter, such as '/'. Keys with the same prefix before the first delimiter stay in one shard, so
   * `changeAll` can change them together. In a table by range, this holds only for keys that contain the
   * delimiter: use 'ann/' instead of 'ann'. Default: each key stands alone.
   */
  readonly keepTogether?: string;
  /** The number of hosts with a copy of each part. Default: 3, or all hosts if there are fewer. */
  readonly copies?: number;
  /** A larger part is split. Default: 64 MiB. */
  readonly partBytes?: number;
}

const tableOptions: TypesOf<TableOptions> = {
  splitBy: 'any',
  keepTogether: 'text',
  copies: { least: 1, most: 7, whole: true },
  partBytes: { least: 4096, most: 2 ** 40, whole: true },
};

export interface EntriesOptions {
  /** The first key. Default: the first one of the table. */
  readonly from?: string;
  /** The key after the last one. Default: all later keys. */
  readonly to?: string;
}

const entriesOptions: TypesOf<EntriesOptions> = { from: 'text', to: 'text' };

export interface TableChange<Value> {
  readonly key: string;
  /** The new value; undefined deletes the key. */
  readonly value: Value | undefined;
  /**
   * If it is there: the changes take effect only if the key has this value. Undefined: if there is no such
   * key.
   */
  readonly expected?: Value | undefined;
}

const changeOptions: TypesOf<TableChange<unknown>> = { key: 'any', value: 'any', expected: 'any' };

/** The keys are not always in one part, so they cannot be changed together. */
export class DifferentPartsError extends RaftError {
  override readonly name = 'DifferentPartsError';
  override readonly outcome = 'refused';
}

const DEFAULT_COPIES = 3;
const DEFAULT_PART_BYTES = 64 * 1024 * 1024;
/** The changes are nested in a transaction with one operation, which checks the key range of the shard. */
const MAX_CHANGES = MAX_OPERATIONS - 1;
/**
 * A new table waits so long for hosts that do not answer, because those of a new cluster start at about the
 * same time.
 */
const START_MS = 1000;
/** The pause before a request is repeated, if its place is being handed over. */
const RETRY_MS = 5;

/**
 * Opens the table with this name, and makes it if there is none. Every host of the cluster must do so,
 * because each has copies of some parts. Rejects with InvalidOptionsError, also if the table has another
 * `splitBy` or `keepTogether`. `copies` and `partBytes` count only when the table is created.
 */
export async function openTable<Value>(
  host: RaftHost,
  name: string,
  options: TableOptions,
): Promise<Table<Value>> {
  refuseOptions('openTable', options, tableOptions);
  const { splitBy, keepTogether = null } = options;
  if (!isName(name)) throw invalidArgument(`Cannot use ${formatValue(name)} as the name of a table.`);
  if (splitBy !== 'range' && splitBy !== 'hash')
    throw invalidArgument(`Cannot split a table by ${formatValue(splitBy)}. Choose 'range' or 'hash'.`);
  if (keepTogether === '') throw invalidArgument('Cannot keep keys together by an empty text. Leave it out.');
  const tables = await HostTables.of(host);
  const record = tables.record(name) ?? (await begin(tables, tables.hosts.length, name, options));
  if (record.splitBy !== splitBy || record.keepTogether !== keepTogether) {
    const found = `splitBy '${record.splitBy}' and keepTogether ${formatValue(record.keepTogether)}`;
    throw invalidArgument(
      `Cannot open the table "${name}" with these options: it has ${found}. Use the same on every host.`,
    );
  }
  return new Table(tables, name);
}

async function begin(
  tables: HostTables,
  hosts: number,
  name: string,
  options: TableOptions,
): Promise<TableRecord> {
  const { splitBy, keepTogether = null, copies = DEFAULT_COPIES, partBytes = DEFAULT_PART_BYTES } = options;
  await tables.allAnswer(START_MS);
  const parts = equalParts(await tables.newParts(leastParts(options, hosts), copies));
  const first = { version: 1, splitBy, keepTogether, partBytes, parts, handovers: 0, underWay: [] };
  const record = (await tables.change(name, (known) => known ?? first)) as TableRecord;
  // The groups of new parts elect their leaders first. A part whose hosts do not run yet is left out.
  await Promise.allSettled(record.parts.map(async ({ id }) => (await tables.part(id)).store.read(readState)));
  return record;
}

/** All methods reject as `propose` and `read` of a node do, and with InvalidOptionsError. */
export class Table<Value> {
  readonly name: string;
  readonly #tables: HostTables;

  /** @internal Use `openTable`. */
  constructor(tables: HostTables, name: string) {
    this.#tables = tables;
    this.name = name;
  }

  /** Undefined if there is no such key. Reflects every change that was answered before this call. */
  async get(key: string): Promise<Value | undefined> {
    const place = this.#placeOf(key);
    const { answer } = await this.#ask(place, (part) =>
      part.read(place, () => range(onlyKey(rowKey(place)))),
    );
    const [pair] = answer.kind === 'range' ? answer.kvs : [];
    return pair && decode<Value>(pair.value);
  }

  async set(key: string, value: Value): Promise<void> {
    const place = this.#placeOf(key);
    await this.#change(place, put(rowKey(place), encode(value)));
  }

  /** Resolves with true if the key existed. */
  async delete(key: string): Promise<boolean> {
    const place = this.#placeOf(key);
    const { answer } = await this.#change(place, deletion(rowKey(place)));
    return answer.kind === 'deleteRange' && answer.deleted > 0;
  }

  /** As in maps. */
  compareAndSet(key: string, expected: Value | undefined, next: Value | undefined): Promise<boolean> {
    return this.changeAll([{ key, expected, value: next }]);
  }

  /**
   * Makes all changes together, or none. Resolves with true if all expected values were right. Rejects with
   * DifferentPartsError if the keys are not kept together, also while they share a part: a later split would
   * separate them. In a table by range, it also does so if a split has separated a key without the delimiter
   * from those with it. Rejects with RequestTooLargeError above 127 changes or 4 MiB.
   */
  async changeAll(changes: readonly TableChange<Value>[]): Promise<boolean> {
    if (!Array.isArray(changes))
      throw invalidArgument(`Cannot make the changes ${formatValue(changes)}: they are not an array.`);
    for (const change of changes) refuseOptions('changeAll', change, changeOptions);
    const [first] = changes;
    if (first === undefined) return true;
    if (changes.length > MAX_CHANGES) throw tooManyChanges(changes.length);
    const place = this.#placeOf(first.key);
    const success = changes.map(({ key, value }) => operationOn(rowKey(this.#placeOf(key)), value));
    this.#refuseSameKeys(changes);
    this.#refuseDifferentParts(changes);
    const comparisons = changes.flatMap((change) =>
      'expected' in change ? [hasExpected(rowKey(this.#placeOf(change.key)), change.expected)] : [],
    );
    try {
      const { answer } = await this.#change(place, { kind: 'txn', comparisons, success, failure: [] });
      return (answer as TxnAnswer).succeeded;
    } catch (cause) {
      throw cause instanceof SeparatedKeys ? this.#separated(place, cause.place) : cause;
    }
  }

  /**
   * The entries in the order of their keys, in a table by range. Each shard is read as it is when the loop
   * arrives there, so changes during the loop may be missing. If the shard is split or its history is
   * compacted meanwhile, the rest of it is read as it is then.
   */
  async *entries(
    options: EntriesOptions = {},
  ): AsyncGenerator<{ key: string; value: Value }, void, undefined> {
    refuseOptions('entries', options, entriesOptions);
    const { from, to } = options;
    const { splitBy } = this.#record;
    if (splitBy === 'hash' && (from !== undefined || to !== undefined))
      throw invalidArgument(
        `Cannot read a range of the table "${this.name}": it is split by hash, so its keys have no order. Leave out from and to.`,
      );
    const end = to === undefined ? null : keyOfText(to);
    const scan = new TableScan(this.#record, keyOfText(from ?? ''), end);
    for (let next = scan.next; next !== null; next = scan.next) {
      for (const { key, value } of await this.#ask(next, (part) => scan.readPage(part)))
        yield { key: keyAt(this.#record, placeOfRow(key)), value: decode(value) };
    }
  }

  /**
   * The first key of each part, in order. In a table by hash, the keys have no order, and the texts no
   * meaning.
   */
  get parts(): readonly string[] {
    return this.#record.parts.map(({ start }) => keyAt(this.#record, start));
  }

  /**
   * Splits the part that has the key: the key, and those after it, get a part of their own. Resolves when
   * that is done, and with false if the part begins there already. Clients can read and write meanwhile.
   */
  async split(key: string): Promise<boolean> {
    const place = splitPlace(this.#record, this.#placeOf(key));
    const added = await this.#newPart();
    return await this.#hand((record) => splitOrder(record, place, added));
  }

  /** Unites the part that has the key with the one before it. Resolves as `split` does. */
  async merge(key: string): Promise<boolean> {
    const place = this.#placeOf(key);
    return await this.#hand((record) => mergeOrder(record, place));
  }

  /**
   * Moves the part that has the key to other hosts. Resolves as `split` does. Rejects with
   * InvalidOptionsError if one of them is not a host of the cluster.
   */
  async move(key: string, hosts: readonly string[]): Promise<boolean> {
    const place = this.#placeOf(key);
    const { id } = await this.#newPart();
    this.#tables.refuseUnknown(hosts);
    const added = { id, members: this.#tables.load.withLeader(hosts) };
    return await this.#hand((record) => {
      const { members } = partAt(record, place);
      const isThere = members.length === hosts.length && members.every((host) => hosts.includes(host));
      return isThere ? null : moveOrder(record, place, added);
    });
  }

  async #newPart(): Promise<NewPart> {
    const copies = this.#record.parts[0]?.members.length ?? 1;
    return (await this.#tables.newParts(1, copies))[0] as NewPart;
  }

  get #record(): TableRecord {
    return this.#tables.record(this.name) as TableRecord;
  }

  /** Begins the handover when its parts are in no other one, and waits for its end. */
  async #hand(orderFor: (record: TableRecord) => HandoverOrder | null): Promise<boolean> {
    for (;;) {
      let order = null as HandoverOrder | null;
      let begun = 0;
      await this.#tables.change(this.name, (known) => {
        const record = known as TableRecord;
        order = orderFor(record);
        const isFree = order !== null && !isBusy(record, order.from, order.to);
        begun = isFree ? record.handovers + 1 : 0;
        return order !== null && isFree ? withHandover(record, order) : record;
      });
      if (order === null) return false;
      const { from, to } = order;
      const isUnderWay = () =>
        begun === 0
          ? isBusy(this.#record, from, to)
          : this.#record.underWay.some(({ number }) => number === begun);
      while (isUnderWay()) await this.#tables.changed(RETRY_MS);
      if (begun !== 0) return true;
    }
  }

  #change(place: ByteString, operation: Operation): Promise<PartAnswer> {
    return this.#ask(place, (part) => part.change(place, operation));
  }

  /** Asks the part that has the place, and waits while the place is being handed over. */
  async #ask<Answer>(
    place: ByteString,
    ask: (part: PartClient) => Promise<Answer | undefined>,
  ): Promise<Answer> {
    const { requestTimeoutMs } = defaultRequestLimits;
    let deadlineMs: number | undefined;
    for (;;) {
      for (const part of await this.#partsWith(place)) {
        const answer = await ask(part);
        if (answer !== undefined) return answer;
      }
      // Not from the call on: a change may have waited behind others.
      deadlineMs ??= this.#tables.nowMs() + requestTimeoutMs;
      if (this.#tables.nowMs() > deadlineMs) throw noPart(this.name, requestTimeoutMs);
      await this.#tables.changed(RETRY_MS);
    }
  }

  /** The parts that may have the place now. */
  async #partsWith(place: ByteString): Promise<readonly PartClient[]> {
    const record = this.#record;
    const handover = record.underWay.find(({ places }) => includes(places, place));
    const { client: from } = await this.#tables.part(partAt(record, place).id);
    const to = handover && (await this.#tables.part(handover.to)).client;
    if (this.#record !== record) return await this.#partsWith(place);
    if (handover === undefined || to === undefined) return [from];
    return from.isAfter(handover.number) || to.has(place) ? [to] : [from, to];
  }

  #placeOf(key: string): ByteString {
    if (isName(key)) return placeOf(this.#record, key);
    throw invalidArgument(
      `Cannot use ${formatValue(key)} as a key of the table "${this.name}": it is a text of 1 to ${MAX_NAME_BYTES} bytes. Correct it.`,
    );
  }

  #refuseSameKeys(changes: readonly TableChange<Value>[]): void {
    const same = changes.find(({ key }, at) => changes.findIndex((change) => change.key === key) !== at);
    if (same === undefined) return;
    throw invalidArgument(
      `Cannot change the key ${formatValue(same.key)} twice at the same time. Leave one change out.`,
    );
  }

  /** Other keys, such as 'user10', sort between 'user1' and 'user1:cart', and a split may fall among them. */
  #separated(...places: readonly ByteString[]): DifferentPartsError {
    const record = this.#record;
    const [bare = '', other] = places.toSorted().map((place) => keyAt(record, place));
    return new DifferentPartsError(
      `Cannot change ${formatValue(bare)} and ${formatValue(other)} of "${this.name}" together: other keys sort between ` +
        `them, and the table was split there. Rename the first to ${formatValue(bare + record.keepTogether)}: keys that ` +
        'contain the delimiter are never separated.',
    );
  }

  #refuseDifferentParts(changes: readonly TableChange<Value>[]): void {
    const groups = new Set(changes.map(({ key }) => togetherWith(this.#record, key)));
    if (groups.size <= 1) return;
    const { keepTogether } = this.#record;
    const reason =
      keepTogether === null
        ? 'the table keeps no keys together'
        : `they differ before the first "${keepTogether}"`;
    throw new DifferentPartsError(
      `Cannot change these keys of "${this.name}" together: ${reason}, so they may be in different parts. Give them a ` +
        'common beginning, or take a lock and change one after the other.',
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

function noPart(name: string, timeoutMs: number): RequestTimeoutError {
  return new RequestTimeoutError(
    `Cannot use the table "${name}": no part has answered for the key within ${timeoutMs} ms. Check that a majority of ` +
      'the hosts runs and has opened the table, then try again.',
    'refused',
  );
}
