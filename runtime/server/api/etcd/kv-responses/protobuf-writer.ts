/** Writes KV responses as protobuf, directly from the store's encoding. */

import type { ChunkBuffer } from './chunk-buffer.ts';
import {
  fieldBytes,
  type HeaderWriter,
  integerBytes,
  integerTag,
  lengthTag,
  MAX_HEADER_BYTES,
  MAX_PAIR_OVERHEAD_BYTES,
  PairTag,
  pairBytes,
  REVISION_TAG,
  writeInt64,
  writeInteger,
  writeLength,
  writeRevisions,
} from './protobuf-fields.ts';
import { innerRevision, type ProtobufSizes } from './protobuf-sizes.ts';
import type { PairView, ResultHead, ResultSink } from './walk-result.ts';

/** The field numbers in each message. */
const FIELDS = {
  range: { flag: 3, count: 4, elements: 2, inTxn: 1 },
  put: { flag: 0, count: 0, elements: 2, inTxn: 2 },
  deleteRange: { flag: 0, count: 2, elements: 3, inTxn: 3 },
  txn: { flag: 2, count: 0, elements: 3, inTxn: 4 },
} as const;

/** An upper bound for the `flag` and `count` fields. */
const MAX_COUNT_BYTES = 12;
/** The writer reserves at most this many bytes more than it writes. */
export const MAX_SPARE_BYTES = MAX_PAIR_OVERHEAD_BYTES;

export class ProtobufWriter implements ResultSink {
  readonly #header: HeaderWriter;
  readonly #output: ChunkBuffer;
  readonly #sizes: readonly number[];
  #next = 0;
  /** The tag of the pairs in the innermost open response. Transactions have no pairs of their own. */
  #pairTag = 0;

  /** `sizes` must already have walked the response. */
  constructor(header: HeaderWriter, { sizes }: ProtobufSizes, output: ChunkBuffer) {
    this.#header = header;
    this.#sizes = sizes;
    this.#output = output;
  }

  get isFull(): boolean {
    return this.#output.isFull;
  }

  begin(head: ResultHead): void {
    const output = this.#output;
    const target = output.reserve(MAX_HEADER_BYTES);
    const size = this.#sizes[this.#next++] as number;
    if (head.depth === 0) {
      output.position = this.#header.write(target, output.position, head.revision);
    } else {
      let at = writeLength(target, output.position, lengthTag(FIELDS.txn.elements), fieldBytes(size));
      at = writeLength(target, at, lengthTag(FIELDS[head.kind].inTxn), size);
      at = writeLength(target, at, lengthTag(1), integerBytes(innerRevision(head)));
      output.position = writeInteger(target, at, REVISION_TAG, innerRevision(head));
    }
    this.#pairTag = lengthTag(FIELDS[head.kind].elements);
    if (head.kind !== 'range') this.#writeFlagAndCount(head);
  }

  pair(pair: PairView): void {
    const output = this.#output;
    const { source, keyStart, keyEnd, valueStart, valueEnd } = pair;
    const keyBytes = keyEnd - keyStart;
    const valueBytes = valueEnd - valueStart;
    const target = output.reserve(MAX_PAIR_OVERHEAD_BYTES + keyBytes + valueBytes);
    let at = writeLength(target, output.position, this.#pairTag, pairBytes(pair, keyBytes, valueBytes));
    at = writeInteger(target, at, PairTag.key, keyBytes);
    // For keys of the usual length, a loop is faster than creating a view.
    for (let from = keyStart; from < keyEnd; from += 1) target[at++] = source[from] as number;
    at = writeInteger(target, writeRevisions(target, at, pair), PairTag.value, valueBytes);
    target.set(source.subarray(valueStart, valueEnd), at);
    output.position = writeInt64(target, at + valueBytes, PairTag.lease, pair.lease);
  }

  end(head: ResultHead): void {
    if (head.kind === 'range') this.#writeFlagAndCount(head);
  }

  /**
   * Writes the `flag` and `count` fields. Fields are written in field number order, so in a range response
   * these two come after the key-value pairs.
   */
  #writeFlagAndCount({ kind, flag, count }: ResultHead): void {
    const output = this.#output;
    const target = output.reserve(MAX_COUNT_BYTES);
    const at = writeInteger(target, output.position, integerTag(FIELDS[kind].flag), Number(flag));
    output.position = writeInteger(target, at, integerTag(FIELDS[kind].count), count);
  }
}
