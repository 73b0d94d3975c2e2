/** Describes groups in the terms of their clients: by name, and shards of tables by key range. */

import type { ShardKeys } from '../../../../runtime/node/metrics/host-health.ts';
import { counted, inOrder, inWords } from '../words.ts';
import { DIRECTORY, type Group } from './groups.ts';

type Range = Exclude<ShardKeys['keys'], number>;

/** Beyond this number, groups, tables and ranges are counted instead of listed. */
const MAX_NAMED = 4;
const MAX_CHARACTERS = 40;

export function labelOf({ name, part }: Group): string {
  if (part === null) return name === DIRECTORY ? 'the table directory' : name;
  const { table, keys, group } = part;
  if (typeof keys === 'number') return `${table}: shard ${group.split('/').at(-1)}`;
  return `${table}: ${rangeText(keys)}`;
}

/** What clients notice if these groups have no leader. `count` is the number of all groups. */
export function keysOf(failing: readonly Group[], count: number): string {
  if (failing.length === count)
    return 'All writes and linearizable reads time out. No acknowledged write is lost.';
  const names = failing
    .filter(({ name, part }) => part === null && name !== DIRECTORY)
    .map(({ name }) => name);
  const parts = failing.flatMap(({ part }) => part ?? []);
  const tables = inOrder(parts.map(({ table }) => table));
  const scopes = [
    ...(names.length === 0 ? [] : [inGroups(names)]),
    ...(tables.length > MAX_NAMED
      ? [`for keys of ${counted(tables.length)} tables`]
      : tables.map((table) =>
          inTable(
            table,
            parts.filter((part) => part.table === table),
          ),
        )),
  ];
  const sentences = [
    scopes.length > 0 && `Writes and linearizable reads time out ${scopes.join(', and ')}.`,
    failing.some(({ name }) => name === DIRECTORY) &&
      'Tables cannot be created, and shards cannot be split or moved.',
    'Everything else works. No acknowledged write is lost.',
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}

function inGroups(names: readonly string[]): string {
  if (names.length > MAX_NAMED)
    return `in ${counted(names.length)} groups, such as ${inWords(names.slice(0, 2), 'and')}`;
  return `in the ${names.length === 1 ? 'group' : 'groups'} ${inWords(names, 'and')}`;
}

function inTable(table: string, parts: readonly ShardKeys[]): string {
  const share = parts.reduce((sum, { keys }) => sum + (typeof keys === 'number' ? keys : 0), 0);
  if (share > 0) return `for ${Math.min(100, Math.ceil(100 * share))} % of the keys of the table ${table}`;
  const ranges = joined(parts.map(({ keys }) => keys as Range));
  if (ranges.length > MAX_NAMED) return `for ${counted(ranges.length)} key ranges of the table ${table}`;
  return `in the table ${table} for ${inWords(ranges.map(rangeText), 'and')}`;
}

/** Merges adjacent ranges. */
function joined(ranges: readonly Range[]): readonly Range[] {
  const all: Range[] = [];
  for (const range of ranges.toSorted((one, other) => (one.from < other.from ? -1 : 1))) {
    const last = all.at(-1);
    if (last?.to === range.from) all[all.length - 1] = { from: last.from, to: range.to };
    else all.push(range);
  }
  return all;
}

function rangeText({ from, to }: Range): string {
  const quoted = (key: string) =>
    `"${key.length > MAX_CHARACTERS ? `${key.slice(0, MAX_CHARACTERS)}…` : key}"`;
  if (to === null) return from === '' ? 'all keys' : `keys from ${quoted(from)} on`;
  return from === '' ? `keys before ${quoted(to)}` : `keys from ${quoted(from)} to before ${quoted(to)}`;
}
