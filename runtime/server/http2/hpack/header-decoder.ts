/** Decodes the header blocks of one connection (RFC 7541 §3 and §6). */

import { ConnectionError } from '../connection-error.ts';
import { DEFAULT_TABLE_BYTES, ErrorCode } from '../frames.ts';
import { FieldTable } from './field-table.ts';
import { HeaderField } from './header-field.ts';
import { huffmanText } from './huffman.ts';

/** No valid integer has more bytes after its prefix: lengths and indexes are below 2^28. */
const INTEGER_BYTES = 4;

export class HeaderDecoder {
  /** The decoded size of the last block. */
  listBytes = 0;
  readonly #table = new FieldTable(DEFAULT_TABLE_BYTES);
  readonly #maxListBytes: number;
  #block: Buffer = Buffer.alloc(0);
  #at = 0;

  /** @param maxListBytes The limit for the sum of the sizes of all fields in a block, as in RFC 7541 §4.1. */
  constructor(maxListBytes: number) {
    this.#maxListBytes = maxListBytes;
  }

  /** How often a block has changed the dynamic table. */
  get tableChanges(): number {
    return this.#table.changes;
  }

  /**
   * Returns undefined if the fields exceed the limit; the dynamic table is still updated. Throws a
   * ConnectionError if the block is invalid.
   */
  decode(block: Buffer): HeaderField[] | undefined {
    this.#block = block;
    this.#at = 0;
    this.#readTableSizes();
    const fields: HeaderField[] = [];
    let bytes = 0;
    while (this.#at < block.length) {
      const field = this.#readField();
      bytes += field.bytes;
      if (bytes <= this.#maxListBytes) fields.push(field);
    }
    this.listBytes = bytes;
    return bytes <= this.#maxListBytes ? fields : undefined;
  }

  /** Changes of the table size are only allowed at the beginning of a block (RFC 7541 §4.2). */
  #readTableSizes(): void {
    while (this.#at < this.#block.length && ((this.#block[this.#at] as number) & 0xe0) === 0x20) {
      const bytes = this.#readInteger(5);
      if (bytes > DEFAULT_TABLE_BYTES) throw invalidBlock('the dynamic table is too large');
      this.#table.resize(bytes);
    }
  }

  #readField(): HeaderField {
    const first = this.#block[this.#at] as number;
    if (first >= 0x80) return this.#fieldAt(this.#readInteger(7));
    if (first >= 0x40) {
      const field = this.#readLiteral(6);
      this.#table.add(field);
      return field;
    }
    if (first >= 0x20) throw invalidBlock('the table size changes between two fields');
    return this.#readLiteral(4);
  }

  #readLiteral(prefixBits: number): HeaderField {
    const index = this.#readInteger(prefixBits);
    const name = index === 0 ? this.#readString() : this.#fieldAt(index).name;
    return new HeaderField(name, this.#readString());
  }

  #fieldAt(index: number): HeaderField {
    const field = this.#table.at(index);
    if (field === undefined) throw invalidBlock(`there is no field with index ${index}`);
    return field;
  }

  #readString(): string {
    const isHuffman = ((this.#block[this.#at] ?? 0) & 0x80) !== 0;
    const end = this.#readInteger(7) + this.#at;
    if (end > this.#block.length) throw invalidBlock('a string is incomplete');
    const start = this.#at;
    this.#at = end;
    if (!isHuffman) return this.#block.toString('latin1', start, end);
    const text = huffmanText(this.#block.subarray(start, end));
    if (text === undefined) throw invalidBlock('a string has an invalid Huffman code');
    return text;
  }

  /** RFC 7541 §5.1. */
  #readInteger(prefixBits: number): number {
    const max = (1 << prefixBits) - 1;
    let value = this.#readByte() & max;
    if (value < max) return value;
    for (let shift = 0; shift < 7 * INTEGER_BYTES; shift += 7) {
      const byte = this.#readByte();
      value += (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    throw invalidBlock('an integer is too large');
  }

  #readByte(): number {
    const byte = this.#block[this.#at];
    if (byte === undefined) throw invalidBlock('an integer is incomplete');
    this.#at += 1;
    return byte;
  }
}

function invalidBlock(reason: string): ConnectionError {
  return new ConnectionError(ErrorCode.compressionError, `cannot decode a header block: ${reason}`);
}
