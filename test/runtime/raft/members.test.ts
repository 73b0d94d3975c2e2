import { describe, expect, it } from 'vitest';
import type { MemberChange, NodeId } from '../../../generated/vocabulary.ts';
import type { NodeCluster } from './node-cluster.ts';
import { electedCluster, startedCluster } from './started-cluster.ts';

const small = { maxEntries: 10, maxBytes: 1_000_000, keptEntries: 2, pieceBytes: 7 };

/** The result of a request after some time. */
async function outcome(cluster: NodeCluster, request: Promise<void>, byMs = 200): Promise<string> {
  const settled = request.then(
    () => 'done',
    (error: { name: string; reason?: string }) => `${error.name} ${error.reason ?? ''}`.trim(),
  );
  await cluster.advance(byMs);
  return settled;
}

const change = (kind: MemberChange['kind'], id: string): MemberChange => ({
  kind,
  id: id as NodeId,
  address: '',
});

describe('the members of a cluster', () => {
  it('grow by a learner that catches up from a snapshot and is promoted (§6, thesis §4.2.1)', async () => {
    const cluster = await electedCluster(3, { compactionLimits: small });
    await cluster.proposeMany(30);
    await cluster.startNode('n4', { voters: [] });

    const added = await outcome(cluster, cluster.node('n1').reconfigure([change('addLearner', 'n4')]));
    await cluster.advance(2000);
    const promoted = await outcome(cluster, cluster.node('n1').reconfigure([change('promote', 'n4')]));

    expect([added, promoted]).toEqual(['done', 'done']);
    expect(cluster.node('n4').status().configuration).toMatchObject({
      voters: ['n1', 'n2', 'n3', 'n4'],
      oldVoters: [],
      learners: [],
    });
    expect(cluster.journal('n4')).toEqual(cluster.journal('n1'));
    expect(cluster.failures).toEqual([]);
  });

  it('grow by a future voter, which is promoted after a snapshot and a change of leaders (§6, thesis §4.2.1)', async () => {
    const cluster = await electedCluster(3, { compactionLimits: small });
    await cluster.proposeMany(30);

    const added = await outcome(cluster, cluster.node('n1').reconfigure([change('addFutureVoter', 'n4')]));
    await cluster.elect('n2');
    await cluster.startNode('n4', { voters: [] });
    // Snapshots are read and written between two calls of `advance`.
    for (const _ of [1, 2, 3]) await cluster.advance(1000);

    expect(added).toBe('done');
    expect(cluster.node('n4').status().configuration).toMatchObject({
      voters: ['n1', 'n2', 'n3', 'n4'],
      futureVoters: [],
    });
    expect(cluster.failures).toEqual([]);
  });

  it('do not vote before they have caught up (thesis §4.2.1)', async () => {
    const cluster = await electedCluster(3);

    await outcome(cluster, cluster.node('n1').reconfigure([change('addLearner', 'n4')]));
    const promoted = await outcome(cluster, cluster.node('n1').reconfigure([change('promote', 'n4')]), 2000);

    expect(promoted).toBe('ReconfigurationRefusedError learnerLags');
  });

  it('are replaced in one step (§6)', async () => {
    const cluster = await electedCluster(3);
    await cluster.node('n3').stop();
    await cluster.startNode('n4', { voters: [] });

    const changes = [change('addVoter', 'n4'), change('remove', 'n3')];
    const replaced = await outcome(cluster, cluster.node('n1').reconfigure(changes), 1000);
    await cluster.proposeMany(3);
    await cluster.advance(100);

    expect(replaced).toBe('done');
    expect(cluster.node('n2').status().configuration.voters).toEqual(['n1', 'n2', 'n4']);
    expect(cluster.journal('n4')).toEqual(cluster.journal('n1'));
  });

  it('continue after their leader was removed (§6, thesis §4.2.2)', async () => {
    const cluster = await electedCluster(3);
    await cluster.proposeMany(3);

    const removed = await outcome(cluster, cluster.node('n1').reconfigure([change('remove', 'n1')]));
    await cluster.advance(5000);
    await cluster.proposeMany(3, 'n2');

    expect(removed).toBe('done');
    expect(cluster.node('n1').status().role).toMatch(/^follower/);
    const roles = ['n2', 'n3'].map((id) => cluster.node(id).status().role);
    expect(roles.filter((role) => role.startsWith('leader'))).toHaveLength(1);
  });

  it('accept one change at a time (§6)', async () => {
    const cluster = await electedCluster(3);
    cluster.isLost = () => true;

    const first = cluster.node('n1').reconfigure([change('addLearner', 'n4')]);
    const second = await outcome(cluster, cluster.node('n1').reconfigure([change('addLearner', 'n5')]), 0);

    expect(second).toBe('ReconfigurationRefusedError changeUnderWay');
    expect(await outcome(cluster, first, 2000)).toBe('OutcomeUnknownError');
  });

  it.each([
    ['nothing', [], 'Add at least one change'],
    ['an unknown change', [{ kind: 'promise', id: 'n4' }], 'Cannot make the change "promise" of n4'],
    ['a server without a name', [{ kind: 'remove', id: '' }], 'Cannot use "" as the name of a server'],
    ['an endless address', [{ kind: 'update', id: 'n2', address: 'x'.repeat(5000) }], 'at most 4096 bytes'],
  ])('are not changed by %s', async (_what, changes, said) => {
    const cluster = await startedCluster(1);

    await expect(cluster.node('n1').reconfigure(changes as never)).rejects.toThrow(said);
  });

  it('can only be changed by the leader (§6)', async () => {
    const cluster = await electedCluster(3);

    const asked = await outcome(cluster, cluster.node('n2').reconfigure([change('remove', 'n3')]));

    expect(asked).toBe('NotLeaderError');
  });
});

describe('leadership', () => {
  it('moves to the target, and no put is lost (thesis §3.10)', async () => {
    const cluster = await electedCluster(3);
    await cluster.proposeMany(3);

    const transferred = await outcome(cluster, cluster.node('n1').transferLeadership('n3'), 20);
    await cluster.advance(100);
    await cluster.proposeMany(3, 'n2');

    expect(transferred).toBe('done');
    expect(cluster.node('n3').status().role).toBe('leader.supported.heartbeat');
    expect(cluster.journal('n3')).toHaveLength(6);
  });

  it('stays if the target does not answer (thesis §3.10)', async () => {
    const cluster = await electedCluster(3);
    await cluster.node('n3').stop();
    await cluster.proposeMany(1);

    const transferred = await outcome(cluster, cluster.node('n1').transferLeadership('n3'), 500);

    expect(transferred).toBe('TransferRefusedError targetLags');
    expect(cluster.node('n1').status().role).toBe('leader.supported.heartbeat');
  });

  it('does not move to a server that is not a member (thesis §3.10)', async () => {
    const cluster = await electedCluster(3);

    const transferred = await outcome(cluster, cluster.node('n1').transferLeadership('n9'));

    expect(transferred).toBe('TransferRefusedError unfitTarget');
  });
});
