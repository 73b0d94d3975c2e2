/** Restores a snapshot of the key-value store from chunks. */
import type { Checksum } from '../../generated/messages/byte-reader.ts';
import { DamagedSnapshotError } from '../raft/errors.ts';
import type { SnapshotSink } from '../raft/state-machine.ts';
import type { ValueFiles } from './disk-values.ts';
import { formatOf, type MachineState } from './machine-state.ts';
import { SectionReader } from './section-reader.ts';
import { SnapshotContent } from './snapshot-content.ts';
import { CONTENT_BYTES, NAME_BYTES } from './snapshot-format.ts';

export class KeyValueRestoration implements SnapshotSink {
  readonly #onRestored: (state: MachineState) => void;
  readonly #sections: SectionReader;
  #content: SnapshotContent | undefined;
  /** The error that all later calls throw. */
  #error: DamagedSnapshotError | undefined;

  /** @param files Where to spill old values. By default they stay in memory. */
  constructor(checksum: Checksum, onRestored: (state: MachineState) => void, files?: ValueFiles) {
    this.#content = new SnapshotContent(files && { files, checksum });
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
