/** Restores a snapshot of the key-value store from chunks. */

import type { Checksum } from '../../generated/messages/byte-reader.ts';
import { DamagedSnapshotError } from '../base/errors.ts';
import type { SnapshotSink } from '../raft/state-machine.ts';
import { formatOf, type MachineState } from './machine-state.ts';
import { SnapshotContent } from './snapshot-content.ts';
import {
  CHECKSUM_BYTES,
  CONTENT_BYTES,
  FIRST_PREVIOUS,
  NAME_BYTES,
  PREFACE,
  PREFACES,
  SECTION_HEAD_BYTES,
} from './snapshot-format.ts';
import { type Builder, StoreBuilder } from './store-builder.ts';
import type { Bounds } from './version-rules.ts';

export class KeyValueRestoration implements SnapshotSink {
  readonly #onRestored: (state: MachineState) => void;
  readonly #sections: SectionReader;
  #content: SnapshotContent | undefined;
  /** The error that all later calls throw. */
  #error: DamagedSnapshotError | undefined;

  /** @param builderFor The default builds a store with all values in memory. */
  constructor(
    checksum: Checksum,
    onRestored: (state: MachineState) => void,
    builderFor = (bounds: Bounds): Builder => new StoreBuilder(bounds),
  ) {
    this.#content = new SnapshotContent(builderFor);
    this.#onRestored = onRestored;
    this.#sections = new SectionReader(checksum, (content) => this.#add(content));
  }

  write(chunk: Uint8Array): void {
    if (this.#error !== undefined) throw this.#error;
    try {
      this.#sections.write(chunk);
    } catch (thrown) {
      if (thrown instanceof DamagedSnapshotError) this.#end(thrown);
      throw thrown;
    }
  }

  finish(): void {
    if (this.#error !== undefined) throw this.#error;
    const state = this.#content?.state;
    if (state === undefined) {
      const missing = this.#damage(this.#sections.expected, 'nothing more');
      this.#end(missing);
      throw missing;
    }
    this.#end(this.#damage(this.#sections.expected, 'a call after the restore had finished'));
    this.#onRestored(state);
  }

  abandon(): void {
    if (this.#error !== undefined) return;
    this.#end(this.#damage(this.#sections.expected, 'an abandoned restore'));
  }

  /** Returns true after the last section. Every other section must be full. */
  #add(content: Uint8Array): boolean {
    this.#content?.add(content);
    const state = this.#content?.state;
    if (state !== undefined) {
      this.#checkFormat(formatOf(state));
      return true;
    }
    if (content.length === CONTENT_BYTES) return false;
    const expected = `a section of ${CONTENT_BYTES} bytes, because it is not the last`;
    throw this.#damage(expected, `one of ${content.length}`);
  }

  /**
   * Rejects a snapshot whose format is not the one that its content needs. Equal states must have identical
   * snapshots, so each state has exactly one valid format.
   */
  #checkFormat(format: number): void {
    const actual = this.#sections.format;
    if (actual === format) return;
    throw new DamagedSnapshotError({
      offset: NAME_BYTES,
      expected: `format ${format}`,
      actual: `format ${actual}`,
    });
  }

  #end(error: DamagedSnapshotError): void {
    this.#error = error;
    this.#content = undefined;
  }

  #damage(expected: string, actual: string): DamagedSnapshotError {
    return new DamagedSnapshotError({ offset: this.#sections.offset, expected, actual });
  }
}

/** Large enough for the preface, a section header, and the single section of a small snapshot. */
const FIRST_BYTES = 1024;
const MAX_BYTES = SECTION_HEAD_BYTES + CONTENT_BYTES + CHECKSUM_BYTES;

/** Reassembles the sections of a snapshot from chunks of any size, and verifies their checksums. */
class SectionReader {
  readonly #checksum: Checksum;
  readonly #onContent: (content: Uint8Array) => boolean;
  /** The bytes received so far of the current section or preface. */
  #bytes = new Uint8Array(FIRST_BYTES);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;
  /** The offset of `#bytes` in the snapshot. */
  #start = 0;
  #previous = FIRST_PREVIOUS;
  #format = 1;
  #field: 'preface' | 'head' | 'section' | 'end' = 'preface';
  /** The total length of the field that is being read, including what is already in `#bytes`. */
  #fieldLength = PREFACE.length;

  /**
   * @param onContent Called with the content of each complete section, as a view that is valid during the
   *   call. Returns true after the last section.
   */
  constructor(checksum: Checksum, onContent: (content: Uint8Array) => boolean) {
    this.#checksum = checksum;
    this.#onContent = onContent;
  }

  /** The format number, once the preface has been read. */
  get format(): number {
    return this.#format;
  }

  /** The number of bytes so far. */
  get offset(): number {
    return this.#start + this.#length;
  }

  /** Describes the expected next bytes. */
  get expected(): string {
    if (this.#field === 'end') return 'nothing after its end';
    return `${this.#fieldLength - this.#length} bytes more of a ${this.#field}`;
  }

  write(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length; ) {
      if (this.#field === 'end') throw this.#damage(0, this.expected, `${chunk.length - at} bytes more`);
      const count = Math.min(chunk.length - at, this.#fieldLength - this.#length);
      this.#bytes.set(chunk.subarray(at, at + count), this.#length);
      this.#length += count;
      at += count;
      if (this.#length === this.#fieldLength) this.#complete();
    }
  }

  #complete(): void {
    if (this.#field === 'preface') this.#readPreface();
    else if (this.#field === 'head') this.#readHead();
    else this.#readSection();
  }

  #readPreface(): void {
    const mismatchAt = firstMismatch(PREFACE, this.#bytes);
    if (mismatchAt >= 0 && mismatchAt < NAME_BYTES)
      throw this.#damage(0, 'the name RAFTKV', `the bytes ${hex(this.#bytes, NAME_BYTES)}`);
    this.#format = this.#view.getUint16(NAME_BYTES, true);
    if (PREFACES[this.#format - 1] === undefined) {
      const actual = `format ${this.#format}, which this version does not know`;
      throw this.#damage(NAME_BYTES, `format 1 to ${PREFACES.length}`, actual);
    }
    this.#next();
  }

  #readHead(): void {
    const contentBytes = this.#view.getUint32(0, true);
    if (contentBytes === 0 || contentBytes > CONTENT_BYTES) {
      throw this.#damage(0, `a length from 1 to ${CONTENT_BYTES}`, `${contentBytes}`);
    }
    const previous = this.#view.getUint32(4, true);
    if (previous !== this.#previous) {
      throw this.#damage(
        4,
        `the section after that with checksum ${this.#previous}`,
        `one after ${previous}`,
      );
    }
    this.#field = 'section';
    this.#fieldLength = SECTION_HEAD_BYTES + contentBytes + CHECKSUM_BYTES;
    if (this.#fieldLength > this.#bytes.length) this.#grow();
  }

  /** Grows the buffer to its final size, for this and all later sections. */
  #grow(): void {
    const old = this.#bytes;
    this.#bytes = new Uint8Array(MAX_BYTES);
    this.#bytes.set(old);
    this.#view = new DataView(this.#bytes.buffer);
  }

  #readSection(): void {
    const end = this.#length - CHECKSUM_BYTES;
    const checksum = this.#checksum(this.#bytes, 0, end);
    const stored = this.#view.getUint32(end, true);
    if (stored !== checksum) {
      throw this.#damage(0, `a section with checksum ${stored}`, `one with checksum ${checksum}`);
    }
    this.#previous = checksum;
    const isLast = this.#onContent(this.#bytes.subarray(SECTION_HEAD_BYTES, end));
    this.#next();
    if (isLast) this.#field = 'end';
  }

  #next(): void {
    this.#start += this.#length;
    this.#length = 0;
    this.#field = 'head';
    this.#fieldLength = SECTION_HEAD_BYTES;
  }

  #damage(at: number, expected: string, actual: string): DamagedSnapshotError {
    return new DamagedSnapshotError({ offset: this.#start + at, expected, actual });
  }
}

/** The index of the first byte that differs from `expected`, or -1. */
function firstMismatch(expected: Uint8Array, bytes: Uint8Array): number {
  return expected.findIndex((byte, at) => byte !== bytes[at]);
}

function hex(bytes: Uint8Array, count: number): string {
  return Array.from(bytes.subarray(0, count), (byte) => byte.toString(16).padStart(2, '0')).join(' ');
}
