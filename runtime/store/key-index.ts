/** Finds the row of a key. */
import { defined } from '../base/assert.ts';
import type { ByteString } from './byte-string.ts';

/** The top bits of a hash select one of several tables, so that a resize blocks the server only briefly. */
const TABLE_BITS = 4;
/** A slot holds a hash, and a row plus 1. An empty slot has zeros. */
const SLOT_INTEGERS = 2;
const MIN_SLOTS = 8;

let nextSeed = 0;

/**
 * Call this before serving clients: they choose the keys, and must not be able to predict which ones collide.
 * The seed affects no result.
 */
export function seedKeyIndexes(random: () => number): void {
  nextSeed = Math.floor(random() * 2 ** 32) | 0;
}

/**
 * A hash table with linear probing. A `Map` reads every key in a bucket, which misses the CPU cache in a
 * large store, and the garbage collector has to scan it. Here a key is read only if its hash matches.
 */
export class KeyIndex {
  readonly #keyAt: (row: number) => ByteString | undefined;
  /** Created lazily, because a host has a store for each of its groups. */
  readonly #tables = new Array<Int32Array | undefined>(2 ** TABLE_BITS).fill(undefined);
  readonly #counts = new Array<number>(2 ** TABLE_BITS).fill(0);
  #seed: number | undefined;

  constructor(keyAt: (row: number) => ByteString | undefined) {
    this.#keyAt = keyAt;
  }

  /** The row of the key, or -1. */
  get(key: ByteString): number {
    const hash = this.#hashOf(key);
    const table = this.#tables[tableOf(hash)];
    return table === undefined ? -1 : (table[this.#find(table, key, hash) + 1] as number) - 1;
  }

  /** The key must be new. */
  add(key: ByteString, row: number): void {
    const hash = this.#hashOf(key);
    insert(this.#resized(tableOf(hash), 1), hash, row + 1);
  }

  /** The key must exist, and still be in its row. */
  delete(key: ByteString): void {
    const hash = this.#hashOf(key);
    const table = defined(this.#tables[tableOf(hash)]);
    const mask = table.length - 1;
    let hole = this.#find(table, key, hash);
    // A search ends at an empty slot, so later entries move into the hole unless they belong after it.
    for (let at = nextSlot(table, hole); table[at + 1] !== 0; at = nextSlot(table, at)) {
      if (((at - firstSlot(table, table[at] as number)) & mask) < ((at - hole) & mask)) continue;
      table[hole] = table[at] as number;
      table[hole + 1] = table[at + 1] as number;
      hole = at;
    }
    table[hole] = 0;
    table[hole + 1] = 0;
    this.#resized(tableOf(hash), -1);
  }

  #hashOf(key: ByteString): number {
    // Not in the constructor, because a state machine is created before its node is opened.
    this.#seed ??= nextSeed;
    return hashOf(key, this.#seed);
  }

  /** The slot of the key, or the empty slot at which the search has ended. */
  #find(table: Int32Array, key: ByteString, hash: number): number {
    for (let at = firstSlot(table, hash); ; at = nextSlot(table, at)) {
      const row = (table[at + 1] as number) - 1;
      if (row < 0 || (table[at] === hash && this.#keyAt(row) === key)) return at;
    }
  }

  /** Changes the count of a table, and keeps between an eighth and two thirds of its slots in use. */
  #resized(index: number, change: number): Int32Array {
    const count = (this.#counts[index] as number) + change;
    this.#counts[index] = count;
    const table = this.#tables[index] ?? new Int32Array(MIN_SLOTS * SLOT_INTEGERS);
    const slots = table.length / SLOT_INTEGERS;
    const factor = 3 * count > 2 * slots ? 2 : slots > MIN_SLOTS && 8 * count < slots ? 1 / 2 : 1;
    this.#tables[index] = factor === 1 ? table : rehashed(table, factor * table.length);
    return this.#tables[index];
  }
}

const tableOf = (hash: number) => hash >>> (32 - TABLE_BITS);
const firstSlot = (table: Int32Array, hash: number) => (hash << 1) & (table.length - 1);
const nextSlot = (table: Int32Array, at: number) => (at + SLOT_INTEGERS) & (table.length - 1);

function insert(table: Int32Array, hash: number, value: number): void {
  let at = firstSlot(table, hash);
  while (table[at + 1] !== 0) at = nextSlot(table, at);
  table[at] = hash;
  table[at + 1] = value;
}

function rehashed(old: Int32Array, length: number): Int32Array {
  const table = new Int32Array(length);
  for (let at = 0; at < old.length; at += SLOT_INTEGERS)
    if (old[at + 1] !== 0) insert(table, old[at] as number, old[at + 1] as number);
  return table;
}

function hashOf(key: ByteString, seed: number): number {
  let hash = seed ^ key.length;
  // A unit is one byte, so four of them make an integer.
  const whole = key.length & ~3;
  for (let at = 0; at < whole; at += 4) {
    const low = key.charCodeAt(at) | (key.charCodeAt(at + 1) << 8);
    hash = mix(hash ^ low ^ (key.charCodeAt(at + 2) << 16) ^ (key.charCodeAt(at + 3) << 24));
  }
  for (let at = whole; at < key.length; at++) hash = mix(hash ^ key.charCodeAt(at));
  return hash;
}

/** MurmurHash3's finalizer: each bit of the input affects all bits of the result. */
function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85eb_ca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35);
  return second ^ (second >>> 16);
}
