/** Writes the content of a snapshot and divides it into sections with checksums. */
import type { Checksum } from '../../generated/messages/byte-reader.ts';
import { ByteWriter } from './byte-writer.ts';
import {
  CHECKSUM_BYTES,
  CONTENT_BYTES,
  FIRST_PREVIOUS,
  PREFACE,
  SECTION_HEAD_BYTES,
} from './snapshot-format.ts';

export class SectionWriter extends ByteWriter {
  /** If true, `take` may overwrite the section that it has returned last. */
  isLending = false;
  #chunk = new Uint8Array(0);
  readonly #checksum: Checksum;
  readonly #preface: Uint8Array;
  #previous = FIRST_PREVIOUS;
  #isFirst = true;

  /** @param preface The start of the snapshot, before the first section. */
  constructor(checksum: Checksum, preface = PREFACE) {
    super();
    this.#checksum = checksum;
    this.#preface = preface;
  }

  /** True if there is enough content for a section. */
  get isFull(): boolean {
    return this.length >= CONTENT_BYTES;
  }

  /** Writes as much of `value`, starting at `offset`, as fits in the section. Returns the byte count. */
  writeSlice(value: Uint8Array, offset: number): number {
    const count = Math.min(value.length - offset, CONTENT_BYTES - this.length);
    this.bytes(count === value.length ? value : value.subarray(offset, offset + count));
    return count;
  }

  /**
   * Returns the next section, with the preface before the first one. Only the last section may be shorter.
   */
  take(): Uint8Array {
    const contentBytes = Math.min(this.length, CONTENT_BYTES);
    const start = this.#isFirst ? this.#preface.length : 0;
    const contentStart = start + SECTION_HEAD_BYTES;
    const end = contentStart + contentBytes;
    const length = end + CHECKSUM_BYTES;
    if (!this.isLending || this.#chunk.length !== length) this.#chunk = new Uint8Array(length);
    const chunk = this.#chunk;
    const view = new DataView(chunk.buffer);
    if (this.#isFirst) chunk.set(this.#preface);
    view.setUint32(start, contentBytes, true);
    view.setUint32(start + 4, this.#previous, true);
    this.moveTo(chunk, contentStart, contentBytes);
    this.#previous = this.#checksum(chunk, start, end);
    view.setUint32(end, this.#previous, true);
    this.#isFirst = false;
    return chunk;
  }
}
