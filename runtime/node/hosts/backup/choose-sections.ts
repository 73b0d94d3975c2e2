/** Decides from which section each key range of a table is restored. See README.md. */

import type { ByteString } from '../../../store/byte-string.ts';
import { includes, type ShardRange } from '../../../tables/table-record.ts';
import type { Section } from './backup-file.ts';

export interface ChosenRange<Source> extends ShardRange {
  /** Undefined if no section covers the range. */
  readonly source: Source | undefined;
}

/** Returns consecutive ranges that cover the whole key space. */
export function chooseSections<Source extends Section>(sections: readonly Source[]): ChosenRange<Source>[] {
  const newestFirst = sections.toSorted(
    (one, other) => other.epoch - one.epoch || other.term - one.term || other.index - one.index,
  );
  const bounds = sections.flatMap(({ start, end }) => (end === null ? [start] : [start, end]));
  const starts = [...new Set(['' as ByteString, ...bounds])]
    .sort()
    .map((start) => ({ start, source: newestFirst.find((section) => includes(section, start)) }))
    .filter(({ source }, at, all) => at === 0 || source !== all[at - 1]?.source);
  return starts.map((range, at) => ({ ...range, end: starts[at + 1]?.start ?? null }));
}
