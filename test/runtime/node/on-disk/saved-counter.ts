/** A counter for `onDisk`. Its file is an object that outlives the machine. */

import type { DiskMachine } from '../../../../runtime/raft/disk-machine.ts';

export interface CounterFile {
  id: number;
  count: number;
}

export const ADD = Buffer.from('add');
export const countIn = (result: Uint8Array) => Number(Buffer.from(result).toString());

/** Its saved state is the count, padded with spaces to `bytes`. */
export class SavedCounter implements DiskMachine {
  count = 0;
  applied = 0;
  restores = 0;
  abandons = 0;
  readBytes = 0;
  receivedBytes = 0;
  /** The most commands that one save has covered. */
  largestSave = 0;
  verify: () => void | Promise<void> = () => undefined;
  readonly file: CounterFile;
  readonly #bytes: number;

  constructor(file: CounterFile = { id: 0, count: 0 }, bytes = 100) {
    this.file = file;
    this.#bytes = bytes;
  }

  apply() {
    this.applied += 1;
    this.count += 1;
    return this.query();
  }

  query() {
    return Buffer.from(String(this.count));
  }

  open() {
    this.count = this.file.count;
    return this.file.id;
  }

  save(id: number): void | Promise<void> {
    this.largestSave = Math.max(this.largestSave, this.count - this.file.count);
    Object.assign(this.file, { id, count: this.count });
  }

  size() {
    return this.#bytes;
  }

  read(offset: number, target: Uint8Array) {
    this.readBytes += target.length;
    target.fill(0x20).set(Buffer.from(String(this.file.count)).subarray(offset, offset + target.length));
  }

  restore() {
    let text = '';
    return {
      write: (chunk: Uint8Array) => {
        this.receivedBytes += chunk.length;
        text += Buffer.from(chunk.subarray(0, 20)).toString();
      },
      verify: () => this.verify(),
      finish: () => {
        this.restores += 1;
        this.count = Number(text);
        Object.assign(this.file, { id: 1, count: this.count });
      },
      abandon: () => {
        this.abandons += 1;
      },
    };
  }

  close() {}
}
