/** The calls of a `Store` on a table, and the limits that the manual documents for tables. */

import type { Table } from '../../../runtime/tables/table.ts';
import type { TableChange } from '../../../runtime/tables/table-data.ts';
import {
  type Change,
  type Entry,
  type KeyRange,
  type Label,
  type Limits,
  labelOf,
  valueWith,
} from './store.ts';

export const tableLimits: Limits = {
  valueBytes: { accepted: 3_999_900, refused: 4 * 1024 * 1024 + 1, error: /RequestTooLargeError.*\d/ },
  keysPerChange: { accepted: 127, refused: 128, error: /RequestTooLargeError.*127/ },
  keyBytes: { accepted: 1024, refused: 1025, error: /1024 bytes/ },
  splitsByRange: true,
};

export async function readTable(table: Table<string>, key: string): Promise<Label> {
  const value = await table.get(key);
  return value === undefined ? null : labelOf(value);
}

export async function scanTable(table: Table<string>, range: KeyRange): Promise<Entry[]> {
  const entries: Entry[] = [];
  for await (const { key, value } of table.entries(range)) entries.push([key, labelOf(value)]);
  return entries;
}

/** `compared` says which keys carry the comparison. Both are equivalent, because all keys have one value. */
export function tableChangesOf({ keys, label, expected }: Change, compared: 'all' | 'last') {
  const [value, expectedValue] = [label, expected].map((each) => (each ? valueWith(each) : undefined));
  const compares = (key: string) => expected !== undefined && (compared === 'all' || key === keys.at(-1));
  return keys.map(
    (key): TableChange<string> => ({ key, value, ...(compares(key) && { expected: expectedValue }) }),
  );
}

/** Applies the changes with the simplest method that fits. Resolves with false if a comparison failed. */
export async function changeTable(
  table: Table<string>,
  changes: readonly TableChange<string>[],
): Promise<boolean> {
  const [change] = changes;
  if (change === undefined || changes.length > 1) return await table.changeAll(changes);
  const { key, value, expected } = change;
  if ('expected' in change) return await table.compareAndSet(key, expected, value);
  await (value === undefined ? table.delete(key) : table.set(key, value));
  return true;
}
