/** A list of numbers in one simulated file. It honours the contract of DiskMachine, and checks its caller. */

import { join } from 'node:path';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import type { FileSystem } from '../../../../runtime/node/system/file-system.ts';
import type { DiskMachine, DiskSink } from '../../../../runtime/raft/disk-machine.ts';

/** `thin` is the creation of the node's thin snapshot, and `saved` the end of `save`. */
export type Step = 'thin' | 'save' | 'saved' | 'read' | 'write' | 'verify' | 'finish' | 'open';

interface ListDependencies {
  readonly files: FileSystem;
  readonly paddingBytes: number;
  /** The saves since this server has last received a whole snapshot. It outlasts the process. */
  readonly ownIds: Set<number>;
  isStarting(): boolean;
  onStep(step: Step): void;
  /** Null unless this save is slow. */
  delaySave(): Promise<void> | null;
  fail(check: string, seen: string): void;
}

const CHECKSUM_BYTES = 4;

export class ListMachine implements DiskMachine {
  numbers: number[] = [];
  readonly #dependencies: ListDependencies;
  #directory = '';
  #saved: Buffer = Buffer.alloc(0);
  #openedId = 0;
  #isSaving = false;

  constructor(dependencies: ListDependencies) {
    this.#dependencies = dependencies;
  }

  async open(directory: string): Promise<number> {
    const { files } = this.#dependencies;
    const path = join(directory, 'list');
    this.#enter('open');
    this.#directory = directory;
    await files.flushDirectory(directory);
    this.#openedId = files.list(directory).includes('list') ? this.#load(files.readAll(path)) : 0;
    return this.#openedId;
  }

  /** Returns the position of the number in the list. */
  apply(command: Uint8Array): Uint8Array {
    if (this.#isSaving) this.#dependencies.fail('saving', 'A command is applied during a save.');
    return Buffer.from(String(this.numbers.push(Number(Buffer.from(command).toString())) - 1));
  }

  query(): Uint8Array {
    return Buffer.from(JSON.stringify(this.numbers));
  }

  /** The padding repeats the id, so the files of equal states have one length, but differ in each chunk. */
  async save(id: number): Promise<void> {
    const { files, paddingBytes, ownIds } = this.#dependencies;
    this.#enter('save');
    this.#isSaving = true;
    ownIds.add(id);
    const delay = this.#dependencies.delaySave();
    if (delay !== null) await delay;
    const text = Buffer.from(`[${String(id).padStart(15)},[${this.numbers}]]`);
    const bytes = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES + paddingBytes, String(id)), text]);
    bytes.writeUInt32LE(checksumOf(bytes));
    const file = files.open(join(this.#directory, 'saving'), 'create');
    files.writeSync(file, bytes, 0);
    await files.flush(file);
    files.close(file);
    files.rename(join(this.#directory, 'saving'), join(this.#directory, 'list'));
    await files.flushDirectory(this.#directory);
    this.#saved = bytes;
    this.#isSaving = false;
    this.#enter('saved');
  }

  size(): number {
    return this.#saved.length;
  }

  read(offset: number, target: Uint8Array): void {
    this.#enter('read');
    this.#saved.copy(target, 0, offset);
  }

  restore(): DiskSink {
    const { files, ownIds, isStarting, fail } = this.#dependencies;
    if (isStarting() && ownIds.has(this.#openedId)) fail('restore', 'A start after a save calls restore().');
    const path = join(this.#directory, 'received');
    const file = files.open(path, 'create');
    return {
      write: (chunk) => {
        this.#enter('write');
        files.writeSync(file, Buffer.from(chunk), files.sizeOf(file));
      },
      verify: async () => {
        this.#enter('verify');
        ownIds.clear();
        await files.flush(file);
        this.#decode(files.readAll(path));
      },
      finish: () => {
        this.#enter('finish');
        files.rename(path, join(this.#directory, 'list'));
        files.flushDirectorySync(this.#directory);
        this.#load(files.readAll(join(this.#directory, 'list')));
      },
      abandon: () => files.close(file),
    };
  }

  close(): void {
    this.numbers = [];
  }

  #enter(step: Step): void {
    if (this.#isSaving) this.#dependencies.fail('saving', `${step}() is called during a save.`);
    this.#dependencies.onStep(step);
  }

  #load(bytes: Buffer): number {
    const [id, numbers] = this.#decode(bytes);
    this.#saved = bytes;
    this.numbers = numbers;
    return id;
  }

  /** No fault of this mode damages synced bytes, so the node is to blame. */
  #decode(bytes: Buffer): [id: number, numbers: number[]] {
    const { paddingBytes, fail } = this.#dependencies;
    if (bytes.length < CHECKSUM_BYTES || bytes.readUInt32LE() !== checksumOf(bytes))
      fail('damaged', `The machine has got ${bytes.length} bytes that no server has saved.`);
    return JSON.parse(bytes.toString('latin1', CHECKSUM_BYTES + paddingBytes));
  }
}

const checksumOf = (bytes: Buffer) => zlibChecksum(bytes, CHECKSUM_BYTES, bytes.length);
