/**
 * Caches the decoded form of the last header block. Peers repeat their headers, and decoding and validating
 * them would cost more than the rest of the frame.
 */
import type { HeaderDecoder } from './header-decoder.ts';

/** Longer blocks are not cached, because comparing them would take too long. */
const MAX_BYTES = 128;

export class RepeatedBlock<Value> {
  readonly #decoder: HeaderDecoder;
  #block: Buffer | undefined;
  #value: Value | undefined;
  /** The cached value is valid only while the dynamic table is unchanged. */
  #tableChanges = 0;

  constructor(decoder: HeaderDecoder) {
    this.#decoder = decoder;
  }

  /** Returns undefined if the block must be decoded. */
  find(block: Buffer): Value | undefined {
    const known = this.#block;
    if (known?.length !== block.length || this.#tableChanges !== this.#decoder.tableChanges) return undefined;
    for (let at = 0; at < block.length; at += 1) if (block[at] !== known[at]) return undefined;
    return this.#value;
  }

  /** @param tableChanges The decoder's `tableChanges` before it decoded the block. */
  remember(block: Buffer, tableChanges: number, value: Value): void {
    const isRepeatable = block.length <= MAX_BYTES && tableChanges === this.#decoder.tableChanges;
    this.#block = isRepeatable ? Buffer.from(block) : undefined;
    this.#value = value;
    this.#tableChanges = tableChanges;
  }
}
