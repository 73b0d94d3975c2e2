/** Writes fast-path KV responses, including the gRPC message prefix. */

import type { KeyValue } from '../../../../store/results.ts';
import type { ShortMessage } from '../../../http2/response-sender.ts';
import {
  type HeaderWriter,
  integerTag,
  lengthTag,
  MAX_HEADER_BYTES,
  MAX_PAIR_OVERHEAD_BYTES,
  PREFIX_BYTES,
  writeInteger,
  writePair,
  writePrefix,
} from '../kv-responses/protobuf-fields.ts';

const RangeTag = { pairs: lengthTag(2), count: integerTag(4) } as const;

/** The response to a put or to a range of one key. Without a pair, both consist of the header. */
export class SingleKeyMessage implements ShortMessage {
  readonly mostBytes: number;
  readonly #header: HeaderWriter;
  readonly #revision: number;
  readonly #pair: KeyValue | undefined;

  /** `pair` is the key that a range has found. */
  constructor(header: HeaderWriter, revision: number, pair?: KeyValue) {
    this.#header = header;
    this.#revision = revision;
    this.#pair = pair;
    const pairBytes = pair === undefined ? 0 : pair.key.length + pair.value.length + MAX_PAIR_OVERHEAD_BYTES;
    this.mostBytes = PREFIX_BYTES + MAX_HEADER_BYTES + pairBytes;
  }

  write(target: Buffer, start: number): number {
    let at = this.#header.write(target, start + PREFIX_BYTES, this.#revision);
    if (this.#pair !== undefined)
      at = writeInteger(target, writePair(target, at, RangeTag.pairs, this.#pair), RangeTag.count, 1);
    writePrefix(target, start, at - start - PREFIX_BYTES);
    return at;
  }
}
