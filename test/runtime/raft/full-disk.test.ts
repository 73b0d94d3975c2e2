import { describe, expect, it, vi } from 'vitest';
import type { NodeProblem } from '../../../runtime/raft/node-problem.ts';
import type { MemoryStorage } from '../../../runtime/raft/storage/memory-storage.ts';
import { DiskFullError } from '../../../runtime/raft/storage/storage-errors.ts';
import { bytesOf, type NodeCluster } from './node-cluster.ts';
import { electedCluster } from './started-cluster.ts';

/** The answer, or the name of the error. */
async function put(cluster: NodeCluster, at: string, text: string, byMs = 0): Promise<string> {
  const answer = cluster.node(at).propose(bytesOf(text));
  const settled = answer.then(
    () => 'done',
    (error: Error) => error.name,
  );
  await cluster.settle();
  if (byMs > 0) await cluster.advance(byMs);
  return settled;
}

function fill(cluster: NodeCluster, id: string, isFull: boolean): void {
  const storage = cluster.storages.get(id);
  if (storage !== undefined) storage.isFull = isFull;
}

describe('a server whose disk is full', () => {
  it('is not ready, although it hears the leader', async () => {
    const cluster = await electedCluster(3);
    await put(cluster, 'n1', 'first', 100);
    expect(cluster.node('n3').isReady()).toBe(true);

    fill(cluster, 'n3', true);
    await put(cluster, 'n1', 'second');

    expect(cluster.node('n3').isReady()).toBe(false);
  });

  it('gives up leadership, so that the other servers continue (thesis §10.2.1)', async () => {
    const cluster = await electedCluster(3);

    fill(cluster, 'n1', true);
    const first = put(cluster, 'n1', 'first', 3000);
    await first;
    const second = await put(cluster, 'n2', 'second', 500);

    expect(second).toBe('done');
    expect(cluster.node('n1').status().role).toMatch(/^follower/);
    expect(cluster.failures).toEqual([]);
  });

  it('follows, and catches up when there is space again (thesis §10.2.1)', async () => {
    const cluster = await electedCluster(3);
    fill(cluster, 'n3', true);

    const answers = [await put(cluster, 'n1', 'one'), await put(cluster, 'n1', 'two')];
    await cluster.advance(3000);
    const before = cluster.journal('n3').length;
    fill(cluster, 'n3', false);
    await cluster.advance(3000);

    expect(answers).toEqual(['done', 'done']);
    expect(before).toBe(0);
    expect(cluster.journal('n3')).toEqual(['one', 'two']);
    expect(cluster.node('n1').status()).toMatchObject({ role: 'leader.supported.heartbeat', currentTerm: 1 });
  });

  it('answers its leader while received entries wait for space (thesis §10.2.1)', async () => {
    const cluster = await electedCluster(3);
    cluster.isolate('n2');

    fill(cluster, 'n3', true);
    await put(cluster, 'n1', 'taken by n1 and n2', 10_000);

    expect(cluster.node('n3').status()).toMatchObject({ lastLogIndex: 2, durableIndex: 1 });
    expect(cluster.node('n1').status().role).toMatch(/^leader/);
    expect(cluster.node('n1').status()).toMatchObject({ currentTerm: 1, commitIndex: 1 });
  });

  it('rejects commands at once, even if there is a leader, because it could not apply them (thesis §6.2)', async () => {
    const cluster = await electedCluster(3);
    fill(cluster, 'n3', true);
    await put(cluster, 'n1', 'one', 100);

    expect(await put(cluster, 'n3', 'two')).toBe('NoRoomError');
    expect(await put(cluster, 'n2', 'three')).toBe('done');
  });

  it('votes while received entries wait for space (thesis §10.2.1)', async () => {
    const cluster = await electedCluster(3);
    fill(cluster, 'n3', true);
    await put(cluster, 'n1', 'one');

    cluster.isolate('n1');
    await cluster.advance(5000);

    expect(cluster.node('n2').status().role).toMatch(/^leader/);
    expect(cluster.storages.get('n3')?.crash()).toMatchObject({ votedFor: 'n2' });
  });

  it.each([
    ['follower', 'n3'],
    ['leader', 'n1'],
  ])('is visible in its status, and reported with its end: a %s', async (_, id) => {
    const problems: NodeProblem[] = [];
    const cluster = await electedCluster(3, { onProblem: (problem) => problems.push(problem) });

    const before = cluster.node(id).status().diskIsFull;
    fill(cluster, id, true);
    await put(cluster, 'n1', 'one', 3000);
    const during = cluster.node(id).status().diskIsFull;
    fill(cluster, id, false);
    await cluster.advance(3000);

    expect([before, during, cluster.node(id).status().diskIsFull]).toEqual([false, true, false]);
    expect(problems).toEqual([
      { kind: 'diskFull', peer: null, detail: expect.stringContaining(`The disk of ${id} is full.`) },
      { kind: 'diskHasRoom', peer: null, detail: expect.stringContaining(`${id} has space again`) },
    ]);
  });

  it('reports that it has no space for the snapshot of its leader, and then that it has (§7)', async () => {
    const problems: NodeProblem[] = [];
    const cluster = await electedCluster(3, {
      compactionLimits: { keptEntries: 0 },
      onProblem: (problem) => problems.push(problem),
    });
    await cluster.node('n3').stop();
    await put(cluster, 'n1', 'one', 100);
    cluster.node('n1').trigger({ type: 'CompactionRequested' });
    await cluster.advance(100);

    await cluster.startNode('n3');
    const storage = cluster.storages.get('n3') as MemoryStorage;
    vi.spyOn(storage, 'createSnapshot').mockImplementation(() => {
      throw new DiskFullError('/data', 'a snapshot', new Error('no space'));
    });
    await cluster.advance(3000);
    const during = cluster.node('n3').status().diskIsFull;
    vi.restoreAllMocks();
    await cluster.advance(3000);

    expect([during, cluster.node('n3').status().diskIsFull]).toEqual([true, false]);
    expect(problems.map(({ kind }) => kind)).toEqual(['diskFull', 'diskHasRoom']);
    expect(problems[0]?.detail).toContain('cannot store the snapshot that its leader sends');
    expect(cluster.journal('n3')).toEqual(['one']);
  });

  it('is ready again if another leader sends entries instead of that snapshot (§7)', async () => {
    const cluster = await electedCluster(3, { compactionLimits: { keptEntries: 0 } });
    await cluster.node('n3').stop();
    await put(cluster, 'n1', 'one', 100);
    cluster.node('n1').trigger({ type: 'CompactionRequested' });
    await cluster.advance(100);
    await cluster.startNode('n3');
    vi.spyOn(cluster.storages.get('n3') as MemoryStorage, 'createSnapshot').mockImplementation(() => {
      throw new DiskFullError('/data', 'a snapshot', new Error('no space'));
    });
    await cluster.advance(3000);
    const during = cluster.node('n3').isReady();

    await cluster.node('n1').stop();
    await cluster.advance(5000);

    expect([during, cluster.node('n3').isReady()]).toEqual([false, true]);
  });

  it('rejects commands with the reason if no other server can lead, and recovers by itself (§8)', async () => {
    const cluster = await electedCluster(1);

    fill(cluster, 'n1', true);
    await put(cluster, 'n1', 'lost in time', 6000);
    const refused = await put(cluster, 'n1', 'refused', 100);
    fill(cluster, 'n1', false);
    await cluster.advance(3000);
    const taken = await put(cluster, 'n1', 'taken', 100);

    expect([refused, taken]).toEqual(['NoRoomError', 'done']);
  });
});
