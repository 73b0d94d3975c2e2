/** What all hosts know about a table: its parts, and the handovers that are under way. */

import type { ByteString } from '../store/byte-string.ts';

export interface TableRecord {
  /** Rises with each change. */
  readonly version: number;
  readonly splitBy: 'range' | 'hash';
  /** Keys with the same text before the first `keepTogether` are in one part. Null: each key stands alone. */
  readonly keepTogether: string | null;
  /** A larger part is split. */
  readonly partBytes: number;
  /** In the order of their first places. Together they have all places. */
  readonly parts: readonly PartRecord[];
  /** The number of the handover that was begun last. */
  readonly handovers: number;
  /** Those that have not ended. No part is in two of them. */
  readonly underWay: readonly Handover[];
}

export interface PartRecord {
  /** Different for all parts of all tables. */
  readonly id: number;
  readonly start: ByteString;
  /**
   * The hosts that have a copy; the first one leads if it can. They never change: a handover moves places to
   * a part on other hosts.
   */
  readonly members: readonly string[];
  /** Set when the part has been small for ten minutes. */
  readonly isSmall?: boolean;
}

/** Places from `start` up to, not including, `end`. Null: up to the last one. */
export interface Places {
  readonly start: ByteString;
  readonly end: ByteString | null;
}

/** Moves places from one part to another: to a new one, or to one beside it. */
export interface Handover {
  readonly number: number;
  readonly from: number;
  readonly to: number;
  /** Those of the part `to`. */
  readonly members: readonly string[];
  readonly places: Places;
}

export function includes(places: Places | null, place: string): boolean {
  return places !== null && place >= places.start && (places.end === null || place < places.end);
}

/** The part that has the place, according to the record. It may have handed the place over since. */
export function partAt({ parts }: TableRecord, place: string): PartRecord {
  return parts.findLast(({ start }) => start <= place) as PartRecord;
}

/** The places of a part; null if it has none. */
export function placesOf({ parts }: TableRecord, id: number): Places | null {
  const at = parts.findIndex((part) => part.id === id);
  const part = parts[at];
  return part === undefined ? null : { start: part.start, end: parts[at + 1]?.start ?? null };
}

/** All parts whose groups must run, with their members. */
export function runningParts({ parts, underWay }: TableRecord): readonly Omit<PartRecord, 'start'>[] {
  const added = underWay.filter(({ to }) => !parts.some(({ id }) => id === to));
  return [...parts, ...added.map(({ to, members }) => ({ id: to, members }))];
}

/** Whether one of the parts gives or gets places. It can then not begin another handover. */
export function isBusy({ underWay }: TableRecord, ...parts: readonly number[]): boolean {
  return underWay.some(({ from, to }) => parts.includes(from) || parts.includes(to));
}

export type HandoverOrder = Omit<Handover, 'number'>;

/** The parts must not be busy. */
export function withHandover(record: TableRecord, order: HandoverOrder): TableRecord {
  const number = record.handovers + 1;
  const underWay = [...record.underWay, { number, ...order }];
  return { ...record, version: record.version + 1, handovers: number, underWay };
}

/** The record after the handover. */
export function handedOver(record: TableRecord, handover: Handover): TableRecord {
  const { number, from, to, members, places } = handover;
  const end = placesOf(record, from)?.end ?? null;
  const isWhole = placesOf(record, from)?.start === places.start && end === places.end;
  const others = record.parts.filter(({ id }) => id !== to && !(isWhole && id === from));
  const before = record.parts.find(({ id }) => id === to);
  const start = before === undefined || places.start < before.start ? places.start : before.start;
  const parts = [...others, { id: to, start, members }].sort((one, other) =>
    one.start < other.start ? -1 : 1,
  );
  const underWay = record.underWay.filter((other) => other.number !== number);
  return { ...record, version: record.version + 1, parts, underWay };
}
