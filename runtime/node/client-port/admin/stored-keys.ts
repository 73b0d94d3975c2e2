/** Reads maps, typed machines and tables for an operator, who has neither their code nor their types. */

import { formatValue } from '../../../base/format-value.ts';
import { invalidArgument } from '../../../base/option-checks.ts';
import { SharedMap } from '../../../calls/maps/shared-map.ts';
import { throwIfRejected } from '../../../calls/shared-store.ts';
import { keysWith, prefixOf, textOfKey } from '../../../calls/store-keys.ts';
import { RaftHost } from '../../../groups/raft-host.ts';
import type { RaftNode } from '../../../member/raft-node.ts';
import { range } from '../../../store/build-requests.ts';
import type { ByteString } from '../../../store/byte-string.ts';
import type { KeyRange } from '../../../store/requests.ts';
import type { RangeResult } from '../../../store/results.ts';
import { HostTables, tablesOf } from '../../../tables/host-tables.ts';
import { Table } from '../../../tables/table.ts';
import type { Collection, EntriesRequest, Entry } from '../../clients/admin-protocol.ts';

/** A page of the largest values has 64 MiB. */
const ENTRIES_PER_PAGE = 16;
const STORED_AS = { map: 'map', machine: 'state' } as const;

const nodeOf = async (member: RaftNode | RaftHost) =>
  member instanceof RaftHost ? await member.sharedNode() : member;

/** A map exists for as long as it has a key. */
export async function collectionsOf(member: RaftNode | RaftHost): Promise<readonly Collection[]> {
  const { sharedStore } = await nodeOf(member);
  const first = async (keys: KeyRange) => {
    const response = await sharedStore.read(range(keys, { limit: 1, keysOnly: true }));
    throwIfRejected(response);
    return response as RangeResult;
  };
  const found: Collection[] = [];
  for (const kind of ['map', 'machine'] as const)
    for (let rest = keysWith(`${STORED_AS[kind]}/`); ; ) {
      const [pair] = (await first(rest)).kvs;
      if (pair === undefined) break;
      const [head = '', length] = /^\w+\/(\d+)\//.exec(pair.key) ?? [];
      const name = textOfKey(pair.key.slice(head.length, head.length + Number(length)) as ByteString);
      const keys = keysWith(prefixOf(STORED_AS[kind], name));
      found.push({ kind, name, keys: (await first(keys)).count });
      rest = { ...rest, key: keys.rangeEnd };
    }
  const tables = tablesOf(member);
  await tables?.directory.refresh();
  for (const [name, { isDropped }] of tables?.directory.tables ?? [])
    if (!isDropped) found.push({ kind: 'table', name, keys: null });
  return found;
}

/** Each page of a map is a linearizable read of its own. Resolves with whether the limit has cut the list. */
export async function sendEntries(
  member: RaftNode | RaftHost,
  request: EntriesRequest,
  send: (entry: Entry) => Promise<void>,
): Promise<{ readonly hasMore: boolean }> {
  const { key, prefix, limit } = request;
  const collection = await openCollection(member, request);
  if (key !== undefined) {
    const value = await collection.get(key);
    if (value !== undefined) await send({ key, value });
    return { hasMore: false };
  }
  const isOrdered = !(collection instanceof Table) || collection.access.record().splitBy === 'range';
  const entries =
    collection instanceof Table
      ? collection.entries(isOrdered ? { prefix } : {})
      : pagesOf(collection, prefix);
  let count = 0;
  for await (const entry of entries) {
    if (!entry.key.startsWith(prefix)) continue;
    if (count++ === limit) return { hasMore: true };
    await send(entry);
  }
  return { hasMore: false };
}

async function openCollection(member: RaftNode | RaftHost, { kind, name }: EntriesRequest) {
  // A misspelled name would look like a missing key.
  const names = (await collectionsOf(member)).filter((each) => each.kind === kind).map((each) => each.name);
  if (!names.includes(name))
    throw invalidArgument(
      `Cannot read the ${kind} ${formatValue(name)}: it does not exist, or has no keys. raftchart admin list ` +
        `shows the names${names.length > 0 ? `, such as ${formatValue(names[0])}` : ''}.`,
    );
  return kind === 'table'
    ? new Table(await HostTables.of(member as RaftHost), name)
    : new SharedMap((await nodeOf(member)).sharedStore, name, prefixOf(STORED_AS[kind], name));
}

async function* pagesOf(map: SharedMap<unknown>, prefix: string): AsyncGenerator<Entry> {
  for (let after: string | undefined; ; ) {
    const page = await map.entries({ prefix, after, limit: ENTRIES_PER_PAGE });
    for (const [key, value] of page) {
      yield { key, value };
      after = key;
    }
    if (page.size < ENTRIES_PER_PAGE) return;
  }
}
