/**
 * Counts the fields of a protobuf message before it is parsed, because parsing takes nearly a microsecond per
 * field and blocks the event loop.
 */
import type { DescMessage } from '@bufbuild/protobuf';

/** No valid request has more fields or nested messages than this. */
const MAX_FIELDS = 65_536;
const MAX_MESSAGES = 16_384;
/** The highest `--max-txn-ops` whose transactions stay within these limits, and those of the JSON parser. */
const OPERATIONS_PER_SCALE = 2048;
/**
 * The recursion limit of the protobuf parser. Transactions may be nested 128 deep, and each level takes two
 * messages. The limit is well above that, so that the store, not the parser, rejects a transaction that is
 * slightly too deep, with etcd's error.
 */
export const DEEPEST_MESSAGE = 600;

const VARINT = 0;
const FIXED64 = 1;
const LENGTH = 2;
const FIXED32 = 5;

/** The factor by which the parsers' limits grow with `--max-txn-ops`. */
export const parserScaleFor = (maxTxnOps = 0) => Math.max(1, Math.ceil(maxTxnOps / OPERATIONS_PER_SCALE));

/** True if a message has more fields than any valid request. Malformed messages are left to the parser. */
export function hasTooManyFields(schema: DescMessage, bytes: Uint8Array, scale = 1): boolean {
  if (bytes.length <= MAX_MESSAGES) return false;
  return !new ElementCounter(bytes, scale).count(schema, bytes.length, 0);
}

class ElementCounter {
  readonly #bytes: Uint8Array;
  readonly #scale: number;
  #at = 0;
  #fields = 0;
  #messages = 0;

  constructor(bytes: Uint8Array, scale: number) {
    this.#scale = scale;
    this.#bytes = bytes;
  }

  /** Returns false as soon as there are too many. */
  count(schema: DescMessage, end: number, depth: number): boolean {
    this.#messages += 1;
    while (this.#at < end) {
      this.#fields += 1;
      if (this.#fields > MAX_FIELDS * this.#scale || this.#messages > MAX_MESSAGES * this.#scale)
        return false;
      const tag = this.#varint();
      const inner =
        (tag & 7) === LENGTH && depth < DEEPEST_MESSAGE ? messageIn(schema, tag >>> 3) : undefined;
      if (inner === undefined) {
        const start = this.#at;
        this.#skip(tag & 7);
        // Each byte of a packed list, such as the filters of a watch, may be an element.
        if (schema.fields.some((each) => each.number === tag >>> 3 && 'packed' in each && each.packed))
          this.#fields += this.#at - start;
      } else {
        const length = this.#varint();
        if (!this.count(inner, Math.min(end, this.#at + length), depth + 1)) return false;
      }
    }
    return this.#fields <= MAX_FIELDS * this.#scale;
  }

  #skip(wireType: number): void {
    if (wireType === VARINT) this.#varint();
    else if (wireType === FIXED64) this.#at += 8;
    else if (wireType === FIXED32) this.#at += 4;
    else if (wireType === LENGTH) {
      const length = this.#varint();
      this.#at += length;
    }
  }

  /** Reads a varint. The result is exact up to 2^53, which is more than any valid length. */
  #varint(): number {
    let value = 0;
    for (let factor = 1; this.#at < this.#bytes.length; factor *= 128) {
      const byte = this.#bytes[this.#at++] as number;
      value += (byte & 127) * factor;
      if (byte < 128) break;
    }
    return value;
  }
}

const messagesIn = new WeakMap<DescMessage, ReadonlyMap<number, DescMessage>>();

function messageIn(schema: DescMessage, field: number): DescMessage | undefined {
  let known = messagesIn.get(schema);
  if (known === undefined) {
    known = new Map(schema.fields.flatMap(({ number, message }) => (message ? [[number, message]] : [])));
    messagesIn.set(schema, known);
  }
  return known.get(field);
}
