/** Writes KV responses as protobuf, directly from the store's encoding. */

import type { ChunkBuffer } from './chunk-buffer.ts';
import { innerRevision, integerBytes, type ProtobufSizes, pairBytes, varintBytes } from './protobuf-sizes.ts';
import type { PairView, ResultHead, ResultSink } from './walk-result.ts';

/** The tags of a length-delimited field and of an integer field. */
const long = (field: number) => (field << 3) | 2;
const number = (field: number) => field << 3;

/** The field number of `revision` in ResponseHeader. */
const REVISION = 3;
/** The field numbers in each message. */
const FIELDS = {
  range: { flag: 3, count: 4, elements: 2, inTxn: 1 },
  put: { flag: 0, count: 0, elements: 2, inTxn: 2 },
  deleteRange: { flag: 0, count: 2, elements: 3, inTxn: 3 },
  txn: { flag: 2, count: 0, elements: 3, inTxn: 4 },
} as const;

export class ProtobufWriter implements ResultSink {
  readonly #result: Uint8Array;
  readonly #header: Uint8Array;
  readonly #output: ChunkBuffer;
  readonly #sizes: readonly number[];
  #next = 0;
  readonly #kinds: ResultHead['kind'][] = [];

  /** `header` is the encoded top-level header. `sizes` must already have walked the response. */
  constructor(result: Uint8Array, header: Uint8Array, { sizes }: ProtobufSizes, output: ChunkBuffer) {
    this.#result = result;
    this.#header = header;
    this.#sizes = sizes;
    this.#output = output;
  }

  get isFull(): boolean {
    return this.#output.isFull;
  }

  begin(head: ResultHead): void {
    const output = this.#output;
    const size = this.#sizes[this.#next++] as number;
    if (head.depth > 0) {
      output.byte(long(FIELDS.txn.elements));
      output.varint(1 + varintBytes(size) + size);
      output.byte(long(FIELDS[head.kind].inTxn));
      output.varint(size);
    }
    output.byte(long(1));
    if (head.depth === 0) {
      output.varint(this.#header.length);
      output.bytes(this.#header);
    } else {
      output.varint(integerBytes(innerRevision(head)));
      this.#integer(REVISION, innerRevision(head));
    }
    this.#kinds.push(head.kind);
    if (head.kind !== 'range') this.#writeFlagAndCount(head);
  }

  pair(pair: PairView): void {
    const output = this.#output;
    const kind = this.#kinds.at(-1) as ResultHead['kind'];
    output.byte(long(FIELDS[kind].elements));
    output.varint(pairBytes(pair));
    this.#bytes(1, pair.keyStart, pair.keyEnd);
    this.#integer(2, pair.createRevision);
    this.#integer(3, pair.modRevision);
    this.#integer(4, pair.version);
    this.#bytes(5, pair.valueStart, pair.valueEnd);
    if (pair.lease !== 0n) this.#lease(pair.lease);
  }

  end(head: ResultHead): void {
    this.#kinds.pop();
    if (head.kind === 'range') this.#writeFlagAndCount(head);
  }

  /**
   * Writes the `flag` and `count` fields. Fields are written in field number order, so in a range response
   * these two come after the key-value pairs.
   */
  #writeFlagAndCount({ kind, flag, count }: ResultHead): void {
    if (flag) this.#integer(FIELDS[kind].flag, 1);
    this.#integer(FIELDS[kind].count, count);
  }

  #bytes(field: number, start: number, end: number): void {
    if (start === end) return;
    this.#output.byte(long(field));
    this.#output.varint(end - start);
    this.#output.bytes(this.#result, start, end);
  }

  #integer(field: number, value: number): void {
    if (value === 0) return;
    this.#output.byte(number(field));
    this.#output.varint(value);
  }

  #lease(lease: bigint): void {
    this.#output.byte(number(6));
    let rest = BigInt.asUintN(64, lease);
    for (; rest >= 128n; rest >>= 7n) this.#output.byte(Number(rest & 127n) | 128);
    this.#output.byte(Number(rest));
  }
}
