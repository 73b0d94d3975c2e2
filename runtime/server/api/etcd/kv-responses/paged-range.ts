/** The response to a range that is too large to be held in memory. */

import { type ByteString, byteString } from '../../../../store/byte-string.ts';
import { DEFAULT_PAGE_BYTES, encodePage } from '../../../../store/page-query.ts';
import type { RangeRequest } from '../../../../store/requests.ts';
import type { RangeResult } from '../../../../store/results.ts';
import { etcdError } from '../etcd-errors.ts';
import { KvResponse } from './kv-response.ts';
import type { HeaderWriter } from './protobuf-fields.ts';
import { type ResultHead, type ResultSink, walkResult } from './walk-result.ts';

const PAGE_KEYS = 500;

export interface PagedRangeOptions {
  readonly request: RangeRequest;
  /** The result of the same request with `countOnly`. It fixes the revision of all pages. */
  readonly counted: RangeResult;
  readonly header: HeaderWriter;
  /** Runs a query on this server. Rejects with a ConnectError. */
  readonly read: (query: Uint8Array) => Promise<Uint8Array>;
}

/** Pages are in key order, and their total must be known in advance, which rules out sorting and filters. */
export function canBePaged(request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  const isFiltered = [minModRevision, maxModRevision, minCreateRevision, maxCreateRevision].some(Boolean);
  return (
    request.sortTarget === 'key' && request.sortOrder !== 'descend' && !isFiltered && request.rangeEnd !== ''
  );
}

/**
 * Reads one page at a time, as the client consumes the response. It pins no revision, so a slow client cannot
 * hold back a compaction; the walk then rejects.
 */
export class PagedRange extends KvResponse {
  readonly #options: PagedRangeOptions;

  constructor(options: PagedRangeOptions) {
    super(new Uint8Array(0), options.header);
    this.#options = options;
  }

  override get isLarge(): boolean {
    return true;
  }

  override get bytes(): number {
    return DEFAULT_PAGE_BYTES;
  }

  protected override async *walk(sink: ResultSink): AsyncGenerator<void, void> {
    const { request, counted, read } = this.#options;
    const { revision, count } = counted;
    const elementCount = request.limit > 0 ? Math.min(request.limit, count) : count;
    const head: ResultHead = {
      kind: 'range',
      revision,
      count,
      flag: elementCount < count,
      elementCount,
      depth: 0,
    };
    const pinned = { ...request, revision: request.revision > 0 ? request.revision : revision };
    let [key, left] = [request.key, elementCount];
    const pairsOnly: ResultSink = {
      begin: ({ elementCount: pairs }) => {
        // The count promised more keys. Without this check, the loop below would never end.
        if (pairs === 0) throw etcdError('malformed');
        left -= pairs;
      },
      pair: (pair) => {
        sink.pair(pair);
        key = `${byteString(pair.source, pair.keyStart, pair.keyEnd)}\0` as ByteString;
      },
      end: () => undefined,
      get isFull() {
        return sink.isFull;
      },
    };
    sink.begin(head);
    while (left > 0) {
      const query = encodePage({ ...pinned, key, limit: Math.min(left, PAGE_KEYS) }, DEFAULT_PAGE_BYTES);
      yield* walkResult(await read(query), pairsOnly);
      yield;
    }
    sink.end(head);
  }
}
