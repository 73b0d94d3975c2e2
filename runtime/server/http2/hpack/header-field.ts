/** A header field, with its size and validity precomputed for every request that refers to it. */

/** RFC 7541 §4.1. */
const FIELD_OVERHEAD_BYTES = 32;
/** Field names are in lower case (RFC 9113 §8.2.1). Pseudo-header fields begin with a colon. */
const NAME = /^:?[a-z0-9!#$%&'*+.^_`|~-]+$/;
/** No control characters except tabs, and no space at either end (RFC 9113 §8.2.1). */
const VALUE = /^(?![ \t])[\t -~\x80-\xff]*(?<![ \t])$/;

export class HeaderField {
  readonly name: string;
  readonly value: string;
  readonly bytes: number;
  readonly isValid: boolean;

  constructor(name: string, value: string) {
    this.name = name;
    this.value = value;
    this.bytes = name.length + value.length + FIELD_OVERHEAD_BYTES;
    this.isValid = NAME.test(name) && VALUE.test(value);
  }
}
