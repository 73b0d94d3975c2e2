/** The handovers that split, unite and move parts. Each is null if there is nothing to do. */

import type { ByteString } from '../store/byte-string.ts';
import { type HandoverOrder, type PartRecord, partAt, placesOf, type TableRecord } from './table-record.ts';

export type NewPart = Omit<PartRecord, 'start'>;

/** The places from this one on get a part of their own. */
export function splitOrder(record: TableRecord, place: ByteString, added: NewPart): HandoverOrder | null {
  const { id: from, start } = partAt(record, place);
  const places = placesOf(record, from);
  if (places === null || start === place) return null;
  return { from, to: added.id, members: added.members, places: { start: place, end: places.end } };
}

/** The part that has the place is united with the one before it. */
export function mergeOrder(record: TableRecord, place: ByteString): HandoverOrder | null {
  const part = partAt(record, place);
  const before = record.parts[record.parts.indexOf(part) - 1];
  const places = placesOf(record, part.id);
  if (before === undefined || places === null) return null;
  return { from: part.id, to: before.id, members: before.members, places };
}

/** The part that has the place is replaced by one on other hosts, or with another leader. */
export function moveOrder(record: TableRecord, place: ByteString, added: NewPart): HandoverOrder | null {
  const { id: from } = partAt(record, place);
  const places = placesOf(record, from);
  return places && { from, to: added.id, members: added.members, places };
}
