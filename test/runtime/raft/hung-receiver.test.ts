import { expect, it, onTestFinished } from 'vitest';
import { MemoryStorage } from '../../../runtime/raft/storage/memory-storage.ts';
import { NodeCluster } from './node-cluster.ts';

const MAX_ENTRIES = 40;

/** No write to a snapshot ever ends. */
function hungStorage(): MemoryStorage {
  const storage = new MemoryStorage();
  const create = storage.createSnapshot.bind(storage);
  storage.createSnapshot = (metadata) =>
    Object.assign(create(metadata), { append: () => new Promise<void>(() => {}) });
  return storage;
}

it('a leader goes on compacting its log while the disk of a follower hangs in a snapshot', async () => {
  const cluster = new NodeCluster(3, { compactionLimits: { maxEntries: MAX_ENTRIES, keptEntries: 1 } });
  onTestFinished(() => cluster.stop());
  for (const id of ['n1', 'n2', 'n3']) {
    const transport = Object.assign(cluster.network.join(id), { hasExpressConnection: true });
    await cluster.startNode(id, { storage: id === 'n3' ? hungStorage() : new MemoryStorage(), transport });
  }
  await cluster.elect('n1');
  const leader = cluster.node('n1');
  const write = async (count: number, command: Uint8Array, everyMs: number) => {
    for (let done = 0; done < count; done += 1)
      await Promise.all([leader.propose(command), cluster.pass(everyMs)]);
  };
  cluster.isolate('n3');
  await write(MAX_ENTRIES + 2, new Uint8Array(65_536).fill(120), 10);
  await cluster.pass(500);
  cluster.isLost = () => false;

  await write(200, Uint8Array.of(97), 200);

  expect(leader.status().snapshotIndex).toBeGreaterThan(3 * MAX_ENTRIES);
  expect(leader.status().currentTerm).toBe(1);
});
