/** When a shard with a damaged replica is replaced. */

import { expect, it } from 'vitest';
import { DamagedReplicas } from '../../runtime/tables/damaged-replicas.ts';
import type { Directory } from '../../runtime/tables/directory.ts';
import { PlannedTable } from './planned-table.ts';

it('replaces a shard with a damaged replica only when a majority of its hosts is reachable', async () => {
  const table = new PlannedTable(['', 'p']);
  const [before, other] = table.record.parts;
  const handovers: number[] = [];
  const read = async () => {
    handovers.push(table.record.handovers);
    if (handovers.length < 4) throw new Error('No leader answers.');
  };
  const tables = {
    ...table.directoryOf('h1'),
    isClosed: false,
    nowMs: () => 0,
    changed: async () => undefined,
    shard: async () => ({ store: { read } }),
  } as unknown as Directory;

  await new DamagedReplicas(tables).replace('orders', 0);

  expect(handovers).toEqual([0, 0, 0, 0]);
  expect(table.record.parts).toEqual([{ ...before, id: 3 }, other]);
});
