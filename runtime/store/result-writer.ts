/** Builds a result of any size in chunks, and concatenates them in time slices. */

import { SharedBuffer } from '../base/shared-buffer.ts';
import type { ByteString } from './byte-string.ts';
import { ByteWriter } from './byte-writer.ts';
import { DiskValues } from './disk-values.ts';
import type { KeyVersion } from './key-record.ts';
import { writePair, writePairHead } from './result-encoding.ts';
import type { Steps, WorkMeter } from './work-meter.ts';

const CHUNK_BYTES = 32 * 1024;
/** Below this size, copying a value twice costs less than two more chunks. */
const MIN_REFERENCED_BYTES = 512;

/** A field that is backpatched, because its value is known only after later fields are written. */
interface Patch {
  readonly offset: number;
  readonly value: number | boolean;
}

/**
 * A result that exceeds the limit is discarded and takes no more memory. The request still runs to
 * completion, because a command must take effect on every server.
 */
export class ResultWriter {
  readonly writer = new ByteWriter();
  readonly #meter: WorkMeter;
  readonly #maxBytes: number;
  readonly #heads = new SharedBuffer();
  #chunks: Uint8Array[] = [];
  #chunkBytes = 0;
  #patches: Patch[] = [];
  #isTooLarge = false;

  constructor(meter: WorkMeter, maxBytes: number) {
    this.#meter = meter;
    this.#maxBytes = maxBytes;
  }

  /** True once the result has exceeded its limit. Later writes are dropped. */
  get isTooLarge(): boolean {
    return this.#isTooLarge;
  }

  /**
   * `value` must be the store's view, which never changes. A long one becomes a chunk itself, so that only
   * {@link join} copies it. A value from disk is copied at once, because its view retains a whole block.
   */
  pair(key: ByteString, version: KeyVersion, value: Uint8Array): void {
    if (this.#isTooLarge) return;
    if (value.length >= MIN_REFERENCED_BYTES && !(version.chunk instanceof DiskValues)) {
      writePairHead(this.writer, key, version, value.length);
      this.#add(this.writer.finishIn(this.#heads));
      this.#add(value);
    } else {
      writePair(this.writer, key, version, value);
      this.#meter.countBytes(value.length);
      this.cut();
    }
  }

  /** Reserves 8 bytes for an integer, which {@link set} writes later. Returns their offset. */
  reserveInteger(): number {
    const offset = this.#chunkBytes + this.writer.length;
    this.writer.integer(0);
    return offset;
  }

  /** Like {@link reserveInteger}, for a one-byte boolean. */
  reserveBoolean(): number {
    const offset = this.#chunkBytes + this.writer.length;
    this.writer.byte(0);
    return offset;
  }

  /** Writes a reserved field. */
  set(offset: number, value: number | boolean): void {
    if (!this.#isTooLarge) this.#patches.push({ offset, value });
  }

  /** Starts a new chunk if the current one is full. Call this after writing to {@link writer} directly. */
  cut(): void {
    if (this.writer.length >= CHUNK_BYTES) this.#add(this.writer.finish());
  }

  #add(chunk: Uint8Array): void {
    if (this.#isTooLarge) return;
    this.#chunks.push(chunk);
    this.#chunkBytes += chunk.length;
    if (this.#chunkBytes <= this.#maxBytes) return;
    this.#isTooLarge = true;
    this.#chunks = [];
    this.#patches = [];
  }

  /** Returns the whole result, or undefined if it is too large. */
  *join(): Steps<Uint8Array | undefined> {
    const last = this.writer.finish();
    if (this.#isTooLarge) return undefined;
    const chunks = [...this.#chunks, last];
    this.#chunks = [];
    const whole = new Uint8Array(this.#chunkBytes + last.length);
    let length = 0;
    for (const [at, chunk] of chunks.entries()) {
      whole.set(chunk, length);
      length += chunk.length;
      chunks[at] = last;
      // Charge the meter twice: the page faults of a newly allocated array take as long as the copy.
      this.#meter.countBytes(2 * chunk.length);
      if (this.#meter.isSpent) yield;
    }
    const view = new DataView(whole.buffer);
    for (const { offset, value } of this.#patches) {
      if (typeof value === 'number') view.setFloat64(offset, value, true);
      else view.setUint8(offset, value ? 1 : 0);
    }
    return whole;
  }
}
