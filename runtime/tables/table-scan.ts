/** Reads a key range of a table in pages. The pages of one shard are read at one revision. */

import { StoreRefusal } from '../shared/shared-store.ts';
import type { KeyValue, RangeAnswer } from '../store/answers.ts';
import { range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import { DEFAULT_PAGE_BYTES } from '../store/page-query.ts';
import type { ShardClient } from './shard-client.ts';
import { keyAt, keyPrefix } from './shard-keys.ts';
import { rowsOf, shardKeyOfRow } from './shard-state.ts';
import type { ShardRange, TableRecord } from './table-record.ts';

const ROWS_PER_PAGE = 500;

/** The revision at which a shard is being read. It is valid only for that shard, and only in that epoch. */
interface Pinned {
  readonly shard: ShardClient;
  readonly epoch: number;
  readonly revision: number;
}

export class TableScan {
  #start: ByteString | null;
  readonly #end: ByteString | null;
  readonly #table: TableRecord;
  #pinned: Pinned | null = null;

  constructor(table: TableRecord, start: ByteString, end: ByteString | null) {
    this.#start = start;
    this.#end = end;
    this.#table = table;
  }

  /** The shard key at which the next page begins; null after the last page. */
  get next(): ByteString | null {
    const start = this.#start;
    return start !== null && (this.#end === null || start < this.#end) ? start : null;
  }

  /** Reads the next page. Resolves with undefined if the shard does not own `next`. */
  async readPage(shard: ShardClient): Promise<readonly KeyValue[] | undefined> {
    const start = this.#start as ByteString;
    const request = (owned: ShardRange, epoch: number) => {
      const pinned = this.#pinned;
      const revision = pinned?.shard === shard && pinned.epoch === epoch ? pinned.revision : 0;
      this.#pinned = { shard, epoch, revision };
      const end = this.#end !== null && (owned.end === null || this.#end < owned.end) ? this.#end : owned.end;
      return range(rowsOf({ start, end }), { limit: ROWS_PER_PAGE, revision });
    };
    try {
      const page = await shard.read(start, request, Math.min(DEFAULT_PAGE_BYTES, this.#table.partBytes / 4));
      return page && this.#advance(page.response as RangeAnswer, page.owned);
    } catch (cause) {
      if (!(cause instanceof StoreRefusal) || cause.refusal !== 'compacted') throw cause;
      // The pinned revision was compacted. Continue at the current one.
      this.#pinned = null;
      return await this.readPage(shard);
    }
  }

  #advance({ kvs, more, revision }: RangeAnswer, owned: ShardRange): readonly KeyValue[] {
    const rows = more ? this.#withoutLastPrefix(kvs) : kvs;
    const last = more ? rows.at(-1) : undefined;
    this.#start = last === undefined ? owned.end : (`${shardKeyOfRow(last.key)}\0` as ByteString);
    if (this.#pinned?.revision === 0) this.#pinned = { ...this.#pinned, revision };
    return rows;
  }

  /**
   * Defers the rows that share the last row's key prefix to the next page, unless they fill this whole page.
   * Keys that must stay together are then read at one revision, even if the pinned revision is compacted
   * between two pages.
   */
  #withoutLastPrefix(rows: readonly KeyValue[]): readonly KeyValue[] {
    if (this.#table.keepTogether === null) return rows;
    const prefixes = rows.map(({ key }) => keyPrefix(this.#table, keyAt(this.#table, shardKeyOfRow(key))));
    const count = prefixes.findLastIndex((prefix) => prefix !== prefixes.at(-1)) + 1;
    return count === 0 ? rows : rows.slice(0, count);
  }
}
