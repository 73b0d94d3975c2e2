/** HPACK's static and dynamic tables, which share one index space (RFC 7541 §2.3). */
import type { HeaderField } from './header-field.ts';
import { STATIC_FIELDS } from './static-table.ts';

/** Evicted fields are removed from the array in groups of this size, because each removal moves the rest. */
const REMOVED_AT_ONCE = 128;

export class FieldTable {
  /** The oldest field comes first. Those before `#first` are evicted. */
  readonly #fields: HeaderField[] = [];
  #first = 0;
  #bytes = 0;
  #maxBytes: number;
  #changes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** How often a field was added or the size was changed. */
  get changes(): number {
    return this.#changes;
  }

  /** Returns undefined if there is no field with this index. */
  at(index: number): HeaderField | undefined {
    if (index <= STATIC_FIELDS.length) return STATIC_FIELDS[index - 1];
    const position = this.#fields.length + STATIC_FIELDS.length - index;
    return position < this.#first ? undefined : this.#fields[position];
  }

  /** Evicts the oldest fields to make room. A field that is larger than the table empties it (§4.4). */
  add(field: HeaderField): void {
    this.#changes += 1;
    this.#evictTo(this.#maxBytes - field.bytes);
    if (field.bytes > this.#maxBytes) return;
    this.#fields.push(field);
    this.#bytes += field.bytes;
  }

  resize(maxBytes: number): void {
    this.#changes += 1;
    this.#maxBytes = maxBytes;
    this.#evictTo(maxBytes);
  }

  #evictTo(bytes: number): void {
    while (this.#bytes > bytes && this.#first < this.#fields.length) {
      this.#bytes -= (this.#fields[this.#first] as HeaderField).bytes;
      this.#first += 1;
    }
    if (this.#first < REMOVED_AT_ONCE && this.#first < this.#fields.length) return;
    this.#fields.splice(0, this.#first);
    this.#first = 0;
  }
}
