import { describe, expect, it } from 'vitest';
import { bytesOf, type NodeCluster, textOf } from './node-cluster.ts';
import { electedCluster } from './started-cluster.ts';

function followerOf(cluster: NodeCluster, id: string) {
  return cluster.node('n1').status().followers[id];
}

describe('a leader', () => {
  it('rejects commands beyond the limit for uncommitted bytes, until a majority has answered (thesis §10.2)', async () => {
    const cluster = await electedCluster(3, { flowLimits: { maxUncommittedBytes: 2 } });
    cluster.isLost = () => true;
    const taken = cluster.node('n1').propose(bytesOf('ab'));
    await cluster.settle();

    const refusal = expect(cluster.node('n1').propose(bytesOf('c'))).rejects.toMatchObject({
      name: 'QueueFullError',
      outcome: 'refused',
      message: expect.stringMatching(
        /^Cannot accept another command: the leader has too many uncommitted bytes/,
      ),
    });
    await cluster.settle();
    await refusal;
    expect(cluster.node('n1').status().uncommittedBytes).toBe(2);

    cluster.isLost = () => false;
    await cluster.advance(300);
    expect(textOf(await taken)).toBe('1');
    const again = cluster.node('n1').propose(bytesOf('c'));
    await cluster.settle();
    expect(textOf(await again)).toBe('2');
    expect(cluster.node('n1').status().uncommittedBytes).toBe(0);
  });

  it('has no more messages in flight to a follower than the window allows (thesis §10.2.1)', async () => {
    const cluster = await electedCluster(3, { flowLimits: { maxInFlightMessages: 1 } });
    cluster.isLost = ({ to }) => to === 'n3';
    for (const text of ['a', 'b', 'c']) {
      const answer = cluster.node('n1').propose(bytesOf(text));
      await cluster.settle();
      await answer;
    }

    expect(followerOf(cluster, 'n2')).toMatchObject({ progress: 'replicate.free', inFlightMessages: 0 });
    expect(followerOf(cluster, 'n3')).toMatchObject({
      progress: 'replicate.full',
      nextIndex: 3,
      inFlightMessages: 1,
      inFlightBytes: 1,
    });
  });

  it('stops sending to a follower that does not answer, and continues at its last entry (§5.3)', async () => {
    const cluster = await electedCluster(3, { flowLimits: { maxInFlightMessages: 1 } });
    cluster.isLost = ({ to }) => to === 'n3';
    const answer = cluster.node('n1').propose(bytesOf('a'));
    await cluster.settle();
    await answer;

    await cluster.advance(200);
    const silent = followerOf(cluster, 'n3')?.progress;
    cluster.isLost = () => false;
    await cluster.advance(200);

    expect(silent).toBe('replicate.late');
    expect(followerOf(cluster, 'n3')).toMatchObject({ progress: 'replicate.free', matchIndex: 2 });
    expect(cluster.journal('n3')).toEqual(['a']);
  });
});
