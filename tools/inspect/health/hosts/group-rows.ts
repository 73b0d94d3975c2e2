/** Buckets groups by the hosts of their replicas, because groups on the same hosts fail together. */

import { getOrInsert } from '../../../lib/cache.ts';
import type { GroupRow } from '../sample.ts';
import { type Group, spareOf } from './groups.ts';
import { labelOf } from './keys.ts';

/** Enough for five hosts with three replicas per group, which give ten combinations. */
const MAX_ROWS = 10;
/** If any row has more groups than this, all rows show counts instead of names. */
const MAX_NAMED = 4;

/** Worst first. If there are too many rows, the last one sums up the rest. */
export function rowsOf(groups: readonly Group[], failing: ReadonlySet<Group>): readonly GroupRow[] {
  const alike = new Map<string, Group[]>();
  for (const group of groups) {
    const key = JSON.stringify([group.hosts, group.missing, failing.has(group)]);
    getOrInsert(alike, key, () => []).push(group);
  }
  const areNamed = [...alike.values()].every(({ length }) => length <= MAX_NAMED);
  const rows = [...alike]
    .sort(([one], [other]) => one.localeCompare(other, 'en', { numeric: true }))
    .map(([, same]): GroupRow => {
      const group = same[0] as Group;
      const { hosts, missing } = group;
      const leaderless = failing.has(group) ? same.length : 0;
      return {
        hosts,
        missing,
        count: same.length,
        leaderless,
        spare: spareOf(group),
        names: areNamed ? same.map(labelOf) : [],
      };
    })
    .sort((one, other) => Math.sign(other.leaderless) - Math.sign(one.leaderless) || one.spare - other.spare);
  if (rows.length <= MAX_ROWS) return rows;
  const rest = rows.slice(MAX_ROWS - 1);
  const sum = (field: 'count' | 'leaderless') => rest.reduce((total, row) => total + row[field], 0);
  const spare = Math.min(...rest.map((row) => row.spare));
  const others = {
    hosts: [],
    missing: [],
    names: [],
    count: sum('count'),
    leaderless: sum('leaderless'),
    spare,
  };
  return [...rows.slice(0, MAX_ROWS - 1), others];
}
