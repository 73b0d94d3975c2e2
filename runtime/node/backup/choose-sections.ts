/** Decides from which section each key range of a table is restored. See README.md. */

import type { ByteString } from '../../store/byte-string.ts';
import { includes, type ShardRange } from '../../tables/table-record.ts';
import type { Section } from './backup-file.ts';

export interface ChosenRange<Source> extends ShardRange {
  /** Undefined if no section covers the range. */
  readonly source: Source | undefined;
}

/** Returns consecutive ranges that cover the whole key space. */
export function chooseSections<Source extends Section>(sections: readonly Source[]): ChosenRange<Source>[] {
  const bounds = sections.flatMap(({ start, end }) => (end === null ? [start] : [start, end]));
  const starts = [...new Set(['' as ByteString, ...bounds])]
    .sort()
    .map((start) => ({ start, source: newest(sections.filter((section) => includes(section, start))) }))
    .filter(({ source }, at, all) => at === 0 || source !== all[at - 1]?.source);
  return starts.map((range, at) => ({ ...range, end: starts[at + 1]?.start ?? null }));
}

/**
 * Each shard is represented by its latest log before epochs are compared. A deposed leader may have a higher
 * epoch from a seal that was never committed, and lack the writes that were acknowledged afterwards.
 */
function newest<Source extends Section>(sections: readonly Source[]): Source | undefined {
  const latestFirst = sections.toSorted((one, other) => other.term - one.term || other.index - one.index);
  const latestOf = (shard: number) => {
    const copies = latestFirst.filter((section) => section.shard === shard);
    // The backup of a running cluster has no log position, but may be newer than a replica that was down.
    return (
      copies.find(({ term, revision = 0 }) => term === 0 && revision > (copies[0]?.revision ?? 0)) ??
      copies[0]
    );
  };
  return latestFirst
    .filter((section) => section === latestOf(section.shard))
    .sort((one, other) => other.epoch - one.epoch)[0];
}
