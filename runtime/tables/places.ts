/** The place of a key in its table. Parts have ranges of places. */

import { crc32 } from '../raft/checksum.ts';
import { bytesOfText, keyOfText, textOfKey } from '../shared/store-keys.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { PartRecord, TableRecord } from './table-record.ts';

type Arrangement = Pick<TableRecord, 'splitBy' | 'keepTogether'>;

/** In a table by hash, a number of two bytes precedes each key. */
const SLOTS = 2 ** 16;
const SLOT_BYTES = 2;
const PARTS_PER_HOST = 3;

/** The prefix before the first delimiter. Keys with the same one may be changed together. */
export function togetherWith({ keepTogether }: Arrangement, key: string): string {
  const end = keepTogether === null ? -1 : key.indexOf(keepTogether);
  return end === -1 ? key : key.slice(0, end);
}

export function placeOf(table: Arrangement, key: string): ByteString {
  if (table.splitBy === 'range') return keyOfText(key);
  const together = bytesOfText(togetherWith(table, key));
  const slot = crc32(together, 0, together.length) % SLOTS;
  return (slotText(slot) + keyOfText(key)) as ByteString;
}

export function keyAt({ splitBy }: Arrangement, place: ByteString): string {
  return textOfKey((splitBy === 'range' ? place : place.slice(SLOT_BYTES)) as ByteString);
}

/**
 * The nearest shard key, from this one backwards, at which the table may be split: never between keys with
 * the same prefix and delimiter. In a table by range it may separate 'user1' from 'user1:cart': otherwise
 * a table of numbered users could never be split.
 */
export function splitPlace(table: Arrangement, place: ByteString): ByteString {
  if (table.splitBy === 'hash') return place.slice(0, SLOT_BYTES) as ByteString;
  return keyOfText(togetherWith(table, textOfKey(place)));
}

/** A shard key after all that cannot be separated from this one. No key contains the byte 0xff. */
export function placeAfter(table: Arrangement, place: ByteString): ByteString {
  const delimiter = table.splitBy === 'range' ? keyOfText(table.keepTogether ?? '') : '';
  return `${splitPlace(table, place)}${delimiter}\xff` as ByteString;
}

/** A table has at least as many parts, also if they are small. */
export function leastParts({ splitBy }: Pick<TableRecord, 'splitBy'>, hosts: number): number {
  return splitBy === 'hash' ? PARTS_PER_HOST * hosts : 1;
}

/** Parts of equal size for a new table by hash. */
export function equalParts(parts: readonly Omit<PartRecord, 'start'>[]): readonly PartRecord[] {
  return parts.map((part, at) => ({
    ...part,
    start: (at === 0 ? '' : slotText(Math.floor((at * SLOTS) / parts.length))) as ByteString,
  }));
}

function slotText(slot: number): string {
  return String.fromCharCode(slot >> 8, slot % 256);
}
