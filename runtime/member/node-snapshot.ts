/**
 * The snapshot format of a NodeMachine. If the store was never used and the machine version is 1, it is just
 * the application's snapshot. Otherwise it consists of:
 *
 * 1. the prefix from `store-prefix.ts`;
 * 2. VERSION_MARK and the machine version, unless that is 1;
 * 3. the chunks of the store's snapshot, each preceded by its 4-byte length, and then a length of 0;
 * 4. the application's snapshot.
 */

import { defined } from '../base/assert.ts';
import { DamagedSnapshotError } from '../base/errors.ts';
import { joinBytes } from '../base/join-bytes.ts';
import { isBytes } from '../base/value-kinds.ts';
import { hasPrefix, mayHavePrefix, PREFIX_BYTES, prefix } from '../calls/store-prefix.ts';
import type { SnapshotSink, SnapshotSource } from '../raft/state-machine.ts';

const LENGTH_BYTES = 4;
/** Written instead of a length, to say that the version follows. */
const VERSION_MARK = 0xffff_ffff;
const END_OF_STORE = new Uint8Array(LENGTH_BYTES);

export class NodeSnapshotSource implements SnapshotSource {
  readonly #machine: SnapshotSource;
  readonly #store: SnapshotSource | null;
  readonly #version: number;
  /** Chunks that are waiting to be returned. */
  #ready: (Uint8Array | null)[] = [];
  #state: 'start' | 'store' | 'machine' = 'start';

  private constructor(machine: SnapshotSource, store: SnapshotSource | null, version: number) {
    this.#machine = machine;
    this.#store = store;
    this.#version = version;
  }

  /** Passes an invalid source, one without next(), through unchanged, so that the node reports it. */
  static of(machine: SnapshotSource, store: SnapshotSource | null, version = 1): SnapshotSource {
    return typeof machine?.next === 'function' ? new NodeSnapshotSource(machine, store, version) : machine;
  }

  next(): Uint8Array | null {
    if (this.#state === 'start') this.#begin();
    const ready = this.#ready.shift();
    if (ready !== undefined) return ready;
    return this.#state === 'store' ? this.#nextOfStore() : this.#machine.next();
  }

  lendChunks(): void {
    this.#store?.lendChunks?.();
    this.#machine.lendChunks?.();
  }

  close(): void {
    this.#ready = [];
    this.#state = 'machine';
    this.#store?.close();
    this.#machine.close();
  }

  #begin(): void {
    this.#state = this.#store === null ? 'machine' : 'store';
    const version = this.#version === 1 ? [] : [encodeIntegers(VERSION_MARK, this.#version)];
    if (this.#store !== null) this.#ready = [prefix(), ...version];
    else if (this.#version !== 1) this.#ready = [prefix(), ...version, END_OF_STORE.slice()];
    else this.#readStart();
  }

  /** Escapes an application snapshot that happens to start with the prefix, by prepending an empty store. */
  #readStart(): void {
    let start: Uint8Array = new Uint8Array(0);
    while (start.length < PREFIX_BYTES) {
      const chunk = this.#machine.next();
      // Pass on the end of the snapshot, or an invalid value, which the node then reports.
      if (!isBytes(chunk)) {
        if (start.length > 0) this.#ready.push(start);
        this.#ready.push(chunk);
        return;
      }
      start = start.length === 0 ? chunk : joinBytes([start, chunk]);
    }
    if (hasPrefix(start)) this.#ready.push(prefix(), END_OF_STORE.slice());
    this.#ready.push(start);
  }

  #nextOfStore(): Uint8Array {
    const chunk = defined(this.#store).next();
    if (chunk === null) this.#state = 'machine';
    // The store's time slice ended without output. Write no length prefix: 0 would mark the end of the store.
    else if (chunk.length === 0) return chunk;
    else this.#ready.push(chunk);
    return encodeIntegers(chunk?.length ?? 0);
  }
}

interface NodeSnapshotSinkDependencies {
  readonly machine: SnapshotSink;
  readonly openStore: () => SnapshotSink;
  readonly onStoreRestored: () => void;
  /** Throws if the application does not support the version. */
  readonly checkSupported: (version: number) => void;
  /** Called with the version of the restored state. */
  readonly onVersion: (version: number) => void;
}

/** Encodes the values as little-endian 32-bit integers. */
function encodeIntegers(...values: readonly number[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(values.length * LENGTH_BYTES));
  for (const [position, value] of values.entries()) view.setUint32(position * LENGTH_BYTES, value, true);
  return new Uint8Array(view.buffer);
}

const nothing = new Uint8Array(0);

export class NodeSnapshotSink implements SnapshotSink {
  readonly #dependencies: NodeSnapshotSinkDependencies;
  #store: SnapshotSink | null = null;
  #state: 'prefix' | 'length' | 'version' | 'chunk' | 'machine' = 'prefix';
  #version = 1;
  /** The bytes of the prefix, or of a length, that have been received so far. */
  #start: Uint8Array = nothing;
  /** The number of bytes still to come in the current chunk of the store. */
  #remaining = 0;

  constructor(dependencies: NodeSnapshotSinkDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * `write` and `finish` return whatever the application's sink returns. The sink must be synchronous, but if
   * it returns a promise anyway, the node has to see it in order to handle a rejection.
   */
  write(chunk: Uint8Array): void {
    let rest = chunk;
    while (rest.length > 0 && this.#state !== 'machine') rest = this.#take(rest);
    if (rest.length > 0) return this.#dependencies.machine.write(rest);
  }

  finish(): void {
    const { machine, onStoreRestored, onVersion } = this.#dependencies;
    if (this.#state === 'prefix') {
      this.#state = 'machine';
      if (this.#start.length > 0) machine.write(this.#start);
    }
    if (this.#state !== 'machine') {
      throw new DamagedSnapshotError({
        offset: this.#start.length,
        expected: 'the end of the store for locks and maps',
        actual: 'nothing more',
      });
    }
    const finished = machine.finish();
    if (this.#store !== null) {
      this.#store.finish();
      onStoreRestored();
    }
    onVersion(this.#version);
    return finished;
  }

  abandon(): void {
    this.#store?.abandon();
    this.#dependencies.machine.abandon();
  }

  /** Consumes the start of the chunk, and returns the rest. */
  #take(chunk: Uint8Array): Uint8Array {
    if (this.#state === 'chunk') {
      const part = chunk.subarray(0, this.#remaining);
      this.#store?.write(part);
      this.#remaining -= part.length;
      if (this.#remaining === 0) this.#state = 'length';
      return chunk.subarray(part.length);
    }
    const wanted = this.#state === 'prefix' ? PREFIX_BYTES : LENGTH_BYTES;
    const part = chunk.subarray(0, wanted - this.#start.length);
    const rest = chunk.subarray(part.length);
    const start = joinBytes([this.#start, part]);
    this.#start = start;
    if (this.#state === 'prefix' && !mayHavePrefix(start)) {
      // The snapshot has no store.
      this.#state = 'machine';
      return joinBytes([start, rest]);
    }
    if (start.length < wanted) return rest;
    this.#start = nothing;
    if (this.#state === 'prefix') this.#state = 'length';
    else this.#takeNumber(new DataView(start.buffer).getUint32(0, true));
    return rest;
  }

  /** A length of 0 marks the end of the store. */
  #takeNumber(length: number): void {
    if (this.#state === 'version') {
      this.#dependencies.checkSupported(length);
      this.#version = length;
      this.#state = 'length';
      return;
    }
    if (length === VERSION_MARK) {
      this.#state = 'version';
      return;
    }
    this.#remaining = length;
    this.#state = length === 0 ? 'machine' : 'chunk';
    if (length > 0) this.#store ??= this.#dependencies.openStore();
  }
}
