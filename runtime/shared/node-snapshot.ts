/**
 * The snapshot of a NodeMachine. If the store was never used, and the version is 1, it is the snapshot of the
 * program's state machine. Otherwise it consists of the prefix of the store, the version of the program's
 * state machine if it is not 1, the pieces of the store's snapshot, each after its length in 4 bytes, a
 * length of 0, and the snapshot of the program's state machine.
 */

import { DamagedSnapshotError } from '../raft/errors.ts';
import { joinBytes } from '../raft/join-bytes.ts';
import type { SnapshotSink, SnapshotSource } from '../raft/state-machine.ts';
import { isBytes } from '../raft/value-kinds.ts';
import { hasPrefix, mayHavePrefix, PREFIX_BYTES, prefix } from './store-prefix.ts';

const LENGTH_BYTES = 4;
/** In the place of a length: the version follows. */
const VERSION_MARK = 0xffff_ffff;
const END_OF_STORE = new Uint8Array(LENGTH_BYTES);

export class NodeSnapshotSource implements SnapshotSource {
  readonly #machine: SnapshotSource;
  readonly #store: SnapshotSource | null;
  readonly #version: number;
  /** The next pieces. */
  #ready: Uint8Array[] = [];
  #state: 'start' | 'store' | 'machine' = 'start';

  private constructor(machine: SnapshotSource, store: SnapshotSource | null, version: number) {
    this.#machine = machine;
    this.#store = store;
    this.#version = version;
  }

  /** The program's state machine may return a value without next(), which the node then refuses. */
  static of(machine: SnapshotSource, store: SnapshotSource | null, version = 1): SnapshotSource {
    return typeof machine?.next === 'function' ? new NodeSnapshotSource(machine, store, version) : machine;
  }

  next(): Uint8Array | null {
    if (this.#state === 'start') this.#begin();
    const ready = this.#ready.shift();
    if (ready !== undefined) return ready;
    return this.#state === 'store' ? this.#nextOfStore() : this.#machine.next();
  }

  close(): void {
    this.#ready = [];
    this.#state = 'machine';
    this.#store?.close();
    this.#machine.close();
  }

  #begin(): void {
    this.#state = this.#store === null ? 'machine' : 'store';
    const version = this.#version === 1 ? [] : [numbers(VERSION_MARK, this.#version)];
    if (this.#store !== null) this.#ready = [prefix(), ...version];
    else if (this.#version !== 1) this.#ready = [prefix(), ...version, END_OF_STORE.slice()];
    else this.#readStart();
  }

  /** A snapshot of the program that begins with the prefix gets an empty store before it. */
  #readStart(): void {
    let start: Uint8Array = new Uint8Array(0);
    while (start.length < PREFIX_BYTES) {
      const piece = this.#machine.next();
      // Anything else but bytes is refused by the node.
      if (!isBytes(piece)) {
        if (start.length > 0) this.#ready.push(start);
        this.#ready.push(piece as unknown as Uint8Array);
        return;
      }
      start = start.length === 0 ? piece : joinBytes([start, piece]);
    }
    if (hasPrefix(start)) this.#ready.push(prefix(), END_OF_STORE.slice());
    this.#ready.push(start);
  }

  #nextOfStore(): Uint8Array {
    const piece = (this.#store as SnapshotSource).next();
    if (piece === null) this.#state = 'machine';
    // The store has used its time without a piece. A length of 0 would be the end.
    else if (piece.length === 0) return piece;
    const framed = new Uint8Array(LENGTH_BYTES + (piece?.length ?? 0));
    new DataView(framed.buffer).setUint32(0, piece?.length ?? 0, true);
    if (piece !== null) framed.set(piece, LENGTH_BYTES);
    return framed;
  }
}

interface NodeSnapshotSinkDependencies {
  readonly machine: SnapshotSink;
  readonly openStore: () => SnapshotSink;
  readonly onStoreRestored: () => void;
  /** Throws if the program does not support the version. */
  readonly refuseLater: (version: number) => void;
  /** The state of the program has this version. */
  readonly onVersion: (version: number) => void;
}

/** As 4 bytes each. */
function numbers(...values: readonly number[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(values.length * LENGTH_BYTES));
  for (const [place, value] of values.entries()) view.setUint32(place * LENGTH_BYTES, value, true);
  return new Uint8Array(view.buffer);
}

const nothing = new Uint8Array(0);

export class NodeSnapshotSink implements SnapshotSink {
  readonly #dependencies: NodeSnapshotSinkDependencies;
  #store: SnapshotSink | null = null;
  #state: 'prefix' | 'length' | 'version' | 'piece' | 'machine' = 'prefix';
  #version = 1;
  /** The received part of the prefix, or of a length. */
  #start: Uint8Array = nothing;
  /** The bytes that are missing in the present piece of the store. */
  #missing = 0;

  constructor(dependencies: NodeSnapshotSinkDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * The state machine of the program may return a promise that rejects, although it must not. The node looks
   * for that, so this method and `finish` return its results.
   */
  write(piece: Uint8Array): void {
    let rest = piece;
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

  /** Returns the bytes that are left. */
  #take(piece: Uint8Array): Uint8Array {
    if (this.#state === 'piece') {
      const part = piece.subarray(0, this.#missing);
      this.#store?.write(part);
      this.#missing -= part.length;
      if (this.#missing === 0) this.#state = 'length';
      return piece.subarray(part.length);
    }
    const wanted = this.#state === 'prefix' ? PREFIX_BYTES : LENGTH_BYTES;
    const part = piece.subarray(0, wanted - this.#start.length);
    const rest = piece.subarray(part.length);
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

  /** A length of 0 is the end of the store. */
  #takeNumber(length: number): void {
    if (this.#state === 'version') {
      this.#dependencies.refuseLater(length);
      this.#version = length;
      this.#state = 'length';
      return;
    }
    if (length === VERSION_MARK) {
      this.#state = 'version';
      return;
    }
    this.#missing = length;
    this.#state = length === 0 ? 'machine' : 'piece';
    if (length > 0) this.#store ??= this.#dependencies.openStore();
  }
}
