/** The keys of a range, with the values to sort them by. */
import { type ByteString, compareBytes } from './byte-string.ts';
import type { KeyVersion } from './key-record.ts';
import type { ReadableStore } from './key-value-store.ts';
import type { RangeRequest, SortTarget } from './requests.ts';
import { type Comparator, sortInSlices } from './sort-in-slices.ts';
import type { Steps, WorkMeter } from './work-meter.ts';

/** The number of items per block of a LongList; a power of two. */
const BLOCK_ITEMS = 8192;

/**
 * Uses parallel lists, because garbage-collecting a million short-lived objects would pause the server for
 * longer than a time slice. The sort values are captured up front, since the versions may change during the
 * sort.
 */
export class RankedKeys {
  readonly #store: ReadableStore;
  readonly #target: SortTarget;
  readonly #isDescending: boolean;
  readonly #keys = new LongList<ByteString>();
  readonly #numbers = new LongList<number>();
  /** When sorting by value: the buffers that contain the values. */
  readonly #buffers = new LongList<ArrayBufferLike>();
  readonly #lengths = new LongList<number>();

  constructor(store: ReadableStore, { sortTarget, sortOrder }: RangeRequest) {
    this.#store = store;
    this.#target = sortTarget;
    this.#isDescending = sortOrder === 'descend';
  }

  get length(): number {
    return this.#keys.length;
  }

  /** Keys must be added in order. */
  add(key: ByteString, version: KeyVersion): void {
    this.#keys.push(key);
    if (this.#target === 'value') {
      const { buffer, byteOffset, length } = this.#store.valueOf(version);
      this.#buffers.push(buffer);
      this.#numbers.push(byteOffset);
      this.#lengths.push(length);
    } else if (this.#target !== 'key') {
      this.#numbers.push(numberOf(this.#target, version));
    }
  }

  /** Sorts stably, and returns a function that maps a position in the requested order to its key. */
  *sort(meter: WorkMeter): Steps<(position: number) => ByteString> {
    const keys = this.#keys;
    if (this.#target === 'key') {
      return (position) => keys.at(this.#isDescending ? keys.length - 1 - position : position);
    }
    const comparator = this.#target === 'value' ? this.#byValue() : this.#byNumber();
    const positions = yield* sortInSlices(
      keys.length,
      this.#isDescending ? reversed(comparator) : comparator,
      meter,
    );
    return (position) => keys.at(positions[position] as number);
  }

  #byNumber(): Comparator {
    const numbers = this.#numbers;
    return {
      compare: (left, right) => numbers.at(left) - numbers.at(right),
      bytesToCompare: () => 0,
    };
  }

  #byValue(): Comparator {
    const lengths = this.#lengths;
    return {
      compare: (left, right) => compareBytes(this.#valueAt(left), this.#valueAt(right)),
      bytesToCompare: (left, right) => Math.min(lengths.at(left), lengths.at(right)),
    };
  }

  #valueAt(position: number): Uint8Array {
    const [buffer, offset] = [this.#buffers.at(position), this.#numbers.at(position)];
    return new Uint8Array(buffer, offset, this.#lengths.at(position));
  }
}

function numberOf(target: SortTarget, version: KeyVersion): number {
  if (target === 'version') return version.version;
  return target === 'create' ? version.createRevision : version.modRevision;
}

function reversed({ compare, bytesToCompare }: Comparator): Comparator {
  return { compare: (left, right) => compare(right, left), bytesToCompare };
}

/**
 * An append-only list, stored in blocks. A single array of a million items is copied whenever it grows, which
 * can block the event loop for longer than a slice.
 */
class LongList<Item> {
  readonly #blocks: Item[][] = [];
  #length = 0;

  get length(): number {
    return this.#length;
  }

  push(item: Item): void {
    if (this.#length % BLOCK_ITEMS === 0) this.#blocks.push([]);
    (this.#blocks.at(-1) as Item[]).push(item);
    this.#length += 1;
  }

  /** The item at an existing position. */
  at(position: number): Item {
    return (this.#blocks[Math.floor(position / BLOCK_ITEMS)] as Item[])[position % BLOCK_ITEMS] as Item;
  }
}
