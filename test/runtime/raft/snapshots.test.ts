import { describe, expect, it } from 'vitest';
import { InvalidOptionsError } from '../../../runtime/base/errors.ts';
import { OrderedSaves } from '../../../runtime/raft/effects/ordered-saves.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import type { NodeId, Term } from '../../../spec/vocabulary.ts';
import { snapshotMark } from '../../spec/paper/events.ts';
import { electedCluster, startedCluster } from './started-cluster.ts';

const small = { maxEntries: 10, maxBytes: 1_000_000, keptEntries: 2, pieceBytes: 7 };

describe('the log of a node', () => {
  it('is compacted when enough entries are applied, on every server independently (§7)', async () => {
    const cluster = await electedCluster(3, { compactionLimits: small });

    await cluster.proposeMany(30);
    await cluster.advance(100);

    for (const id of ['n1', 'n2', 'n3']) {
      const { snapshotIndex, firstLogIndex, lastLogIndex } = cluster.node(id).status();
      expect({ id, snapshotIndex, firstLogIndex, lastLogIndex }).toEqual({
        id,
        snapshotIndex: 30,
        firstLogIndex: 29,
        lastLogIndex: 31,
      });
    }
  });

  it('is restored with its snapshot when the server restarts (§7)', async () => {
    const cluster = await electedCluster(3, { compactionLimits: small });
    await cluster.proposeMany(30);
    await cluster.advance(100);
    await cluster.node('n3').stop();

    await cluster.startNode('n3');
    await cluster.advance(100);

    expect(cluster.journal('n3')).toEqual(cluster.journal('n1'));
    expect(cluster.node('n3').status().snapshotIndex).toBe(30);
  });

  it('is compacted when an operator requests it (§7)', async () => {
    const cluster = await electedCluster(1);
    await cluster.proposeMany(5);

    cluster.node('n1').trigger({ type: 'CompactionRequested' });
    await cluster.settle();

    expect(cluster.node('n1').status().snapshotIndex).toBe(6);
  });

  it('is not compacted, with an error, if the state machine has no snapshots (§7)', async () => {
    const stateMachine: StateMachine = { apply: () => new Uint8Array(0), query: () => new Uint8Array(0) };
    const cluster = await electedCluster(1, { stateMachine, compactionLimits: small });

    await cluster.proposeMany(30);

    expect(cluster.node('n1').status()).toMatchObject({ snapshotIndex: 0, firstLogIndex: 1 });
    expect(() => cluster.node('n1').trigger({ type: 'CompactionRequested' })).toThrow(InvalidOptionsError);
  });
});

describe('a follower that needs compacted entries', () => {
  it('receives the snapshot in chunks and continues with the log (§7)', async () => {
    const cluster = await startedCluster(3, { compactionLimits: small });
    cluster.isolate('n3');
    await cluster.elect('n1');
    await cluster.proposeMany(35);

    cluster.isLost = () => false;
    await cluster.advance(2000);

    expect(cluster.journal('n3')).toEqual(cluster.journal('n1'));
    expect(cluster.node('n3').status().commitIndex).toBe(cluster.node('n1').status().commitIndex);
    expect(cluster.failures).toEqual([]);
  });

  it('catches up although every third packet is lost and puts continue (§7)', async () => {
    const cluster = await startedCluster(3, { compactionLimits: small });
    cluster.isolate('n3');
    await cluster.elect('n1');
    await cluster.proposeMany(35);

    let count = 0;
    cluster.isLost = ({ from, to }) => (from === 'n3' || to === 'n3') && ++count % 3 === 0;
    for (let round = 0; round < 20; round += 1) {
      await cluster.proposeMany(3);
      await cluster.advance(200);
    }
    cluster.isLost = () => false;
    await cluster.advance(2000);

    expect(cluster.journal('n3')).toEqual(cluster.journal('n1'));
    expect(cluster.failures).toEqual([]);
  });
});

it('a term that only the snapshot contains is saved before any message is sent (§5.1, §7)', () => {
  const image = { currentTerm: 1 as Term, votedFor: 'n2' as NodeId, log: [] };
  const ballotsDue = (snapshotTerm: number) => {
    const saves = new OrderedSaves({ ...image, snapshot: snapshotMark(3, snapshotTerm) });
    return saves.isEmpty ? null : saves.next().batch.termAndVote;
  };

  expect(ballotsDue(2)).toEqual({ currentTerm: 2, votedFor: null });
  expect(ballotsDue(1)).toBeNull();
});
