/** A table on real processes that are killed, paused and partitioned while its shards change. */

import { expect, it } from 'vitest';
import type { SharedStore } from '../../../../runtime/member/shared-store.ts';
import { initializeShard } from '../../../../runtime/tables/shard-state.ts';
import type { ShardRange } from '../../../../runtime/tables/table-record.ts';
import { doublyOwnedKey } from '../../../../tools/verification/torture/tables/shard-owners.ts';
import { tortureTables } from '../../../../tools/verification/torture/tables/torture-tables.ts';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { OpenedHosts } from '../../../runtime/groups/opened-hosts.ts';
import { shortRun } from './run-options.ts';

it('every key of a table has a linearizable history, whichever shards it was in, and in a backup', async () => {
  const result = await tortureTables({ ...shortRun(), largeBytesPerSecond: 2e6, checksMemory: false });

  expect(result).toMatchObject({ violations: [], data: { undecided: 0 } });
  expect(result.handovers).toBeGreaterThan(0);
});

it('detects two shards that serve the same key', async () => {
  const hosts = await OpenedHosts.open();
  const open = (name: string) => hosts.group(name, { requestLimits: { requestTimeoutMs: HUNG_MS } });
  const groups = await Promise.all(['first', 'second', 'third'].map(open));
  const [first, second, third] = groups.map(([node]) => node?.sharedStore as SharedStore);
  const places = (start: string, end: string | null) => ({ start, end }) as ShardRange;
  await initializeShard(first as SharedStore, places('a', 'k'));
  await initializeShard(second as SharedStore, places('k', null));
  await initializeShard(third as SharedStore, places('j', 'k'));

  expect(await doublyOwnedKey([second, first] as SharedStore[])).toBeNull();
  expect(await doublyOwnedKey([second, third, first] as SharedStore[])).toBe('j');
});
