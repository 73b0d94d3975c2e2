/** Reads a key range of a table in pages. The pages of one shard are read at one revision. */

import { StoreRefusal } from '../shared/shared-store.ts';
import type { KeyValue, RangeAnswer } from '../store/answers.ts';
import { range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { PartClient } from './part-client.ts';
import { placeOfRow, rowsOf } from './part-state.ts';
import type { Places } from './table-record.ts';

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
  readonly #pageBytes: number;
  #pinned: Pinned | null = null;

  constructor(start: ByteString, end: ByteString | null, pageBytes: number) {
    this.#start = start;
    this.#end = end;
    this.#pageBytes = pageBytes;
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
      const page = await part.read(start, request, this.#pageBytes);
      return page && this.#advance(page.answer as RangeAnswer, page.places);
    } catch (cause) {
      if (!(cause instanceof StoreRefusal) || cause.refusal !== 'compacted') throw cause;
      this.#pinned = null;
      return await this.readPage(part);
    }
  }

  #advance({ kvs, more, revision }: RangeAnswer, owned: Places): readonly KeyValue[] {
    const last = more ? kvs.at(-1) : undefined;
    this.#start = last === undefined ? owned.end : (`${placeOfRow(last.key)}\0` as ByteString);
    if (this.#pinned?.revision === 0) this.#pinned = { ...this.#pinned, revision };
    return kvs;
  }
}
