/** Local reads of a server that has restarted. */

import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../generated/vocabulary.ts';
import { bytesOf, type NodeCluster, textOf } from './node-cluster.ts';
import { electedCluster } from './started-cluster.ts';

let cluster: NodeCluster;

/** A cluster in which every server has applied three commands. */
async function begin(): Promise<void> {
  cluster = await electedCluster(3);
  for (const command of ['a', 'b', 'c']) {
    const answered = cluster.node('n3').propose(bytesOf(command));
    await cluster.settle();
    await answered;
  }
  await cluster.advance(50);
}

async function restart(id: string): Promise<void> {
  await cluster.node(id).stop();
  await cluster.startNode(id);
}

const readLocal = (id: string) => cluster.node(id).readLocal(bytesOf('local'));

describe('a server that has restarted', () => {
  it('never answers a local read with less than before, but rejects it if there is no leader (§5.3)', async () => {
    await begin();
    expect(textOf(await settled(readLocal('n3')))).toBe('local: a b c');
    cluster.isLost = ({ from, to }) => from === 'n3' || to === ('n3' as NodeId);

    await restart('n3');
    const refused = expect(readLocal('n3')).rejects.toMatchObject({
      name: 'NoLeaderError',
      outcome: 'refused',
    });
    await cluster.advance(6000);

    await refused;
    expect(cluster.node('n3').status()).toMatchObject({ hasRecovered: false, lastApplied: 0 });
    cluster.isLost = () => false;
    const answer = readLocal('n3');
    await cluster.advance(3000);
    expect(textOf(await answer)).toBe('local: a b c');
  });

  it('answers local reads without a leader once it has recovered, though nothing has read before', async () => {
    await begin();
    await restart('n3');
    await cluster.advance(100);
    expect(cluster.node('n3').status().hasRecovered).toBe(true);
    cluster.isLost = () => true;
    await cluster.advance(3000);

    expect(cluster.node('n3').status().leaderId).toBeNull();
    expect(textOf(await settled(readLocal('n3')))).toBe('local: a b c');
  });
});

async function settled<Value>(promise: Promise<Value>): Promise<Value> {
  await cluster.settle();
  return promise;
}
