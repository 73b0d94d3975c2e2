/** Reads a key range of a table in pages. The pages of one shard are read at one revision. */

import { StoreRefusal } from '../shared/shared-store.ts';
import type { KeyValue, RangeAnswer } from '../store/answers.ts';
import { range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import { DEFAULT_PAGE_BYTES } from '../store/page-query.ts';
import type { PartClient } from './part-client.ts';
import { placeOfRow, rowsOf } from './part-state.ts';
import { keyAt, togetherWith } from './places.ts';
import type { Places, TableRecord } from './table-record.ts';

const ROWS_PER_PAGE = 500;

/** The revision at which a shard is read. It is valid only in that shard, and only while it owns the rows. */
interface Pinned {
  readonly part: PartClient;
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

  /** Undefined if the shard does not own `next`. */
  async readPage(part: PartClient): Promise<readonly KeyValue[] | undefined> {
    const start = this.#start as ByteString;
    const request = (owned: Places, epoch: number) => {
      const pinned = this.#pinned;
      const revision = pinned?.part === part && pinned.epoch === epoch ? pinned.revision : 0;
      this.#pinned = { part, epoch, revision };
      const end = this.#end !== null && (owned.end === null || this.#end < owned.end) ? this.#end : owned.end;
      return range(rowsOf({ start, end }), { limit: ROWS_PER_PAGE, revision });
    };
    try {
      const page = await part.read(start, request, Math.min(DEFAULT_PAGE_BYTES, this.#table.partBytes / 4));
      return page && this.#advance(page.answer as RangeAnswer, page.places);
    } catch (cause) {
      if (!(cause instanceof StoreRefusal) || cause.refusal !== 'compacted') throw cause;
      this.#pinned = null;
      return await this.readPage(part);
    }
  }

  #advance({ kvs, more, revision }: RangeAnswer, owned: Places): readonly KeyValue[] {
    const rows = more ? this.#withoutLastPrefix(kvs) : kvs;
    const last = more ? rows.at(-1) : undefined;
    this.#start = last === undefined ? owned.end : (`${placeOfRow(last.key)}\0` as ByteString);
    if (this.#pinned?.revision === 0) this.#pinned = { ...this.#pinned, revision };
    return rows;
  }

  /**
   * Leaves keys that are kept together for the next page, unless they fill this one. So they are read at one
   * revision even if the pinned one is compacted between the pages.
   */
  #withoutLastPrefix(rows: readonly KeyValue[]): readonly KeyValue[] {
    if (this.#table.keepTogether === null) return rows;
    const prefixes = rows.map(({ key }) => togetherWith(this.#table, keyAt(this.#table, placeOfRow(key))));
    const count = prefixes.findLastIndex((prefix) => prefix !== prefixes.at(-1)) + 1;
    return count === 0 ? rows : rows.slice(0, count);
  }
}
