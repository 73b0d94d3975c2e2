/** State machines with failing snapshots: the server goes on if it can, and otherwise reports the reason. */

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { NodeProblem } from '../../../runtime/raft/node-problem.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { bytesOf, NodeCluster, textOf } from './node-cluster.ts';

const small = { maxEntries: 5, maxBytes: 1_000_000, keptEntries: 0, pieceBytes: 64 };
let cluster: NodeCluster;
let problems: NodeProblem[];

/** Keeps all commands as one string. */
class Notes implements StateMachine {
  text = '';

  apply(command: Uint8Array): Uint8Array {
    this.text += textOf(command);
    return new Uint8Array(0);
  }

  query(): Uint8Array {
    return bytesOf(this.text);
  }

  snapshot() {
    let piece: Uint8Array | null = bytesOf(this.text);
    const next = () => {
      const taken = piece;
      piece = null;
      return taken;
    };
    return { next, close: () => {} };
  }

  restore() {
    const pieces: Uint8Array[] = [];
    const finish = () => {
      this.text = textOf(Buffer.concat(pieces));
    };
    return { write: (piece: Uint8Array) => void pieces.push(piece.slice()), finish, abandon: () => {} };
  }
}

/** Without types, as in plain JavaScript. */
const notesWith = (odd: Record<string, unknown>): Notes => Object.assign(new Notes(), odd);

const fail = () => {
  throw new Error('out of ink');
};

async function propose(count: number, id = 'n1'): Promise<void> {
  for (let number = 0; number < count; number += 1) {
    const answer = cluster.node(id).propose(bytesOf('x'));
    await cluster.settle();
    await answer;
  }
}

beforeEach(() => {
  cluster = new NodeCluster(3, { compactionLimits: small, onProblem: (each) => problems.push(each) });
  problems = [];
});

afterEach(() => cluster.stop());

describe('a server whose state machine returns no snapshot', () => {
  it.each([
    ['snapshot() throws', fail, /snapshot\(\) has thrown Error: out of ink/],
    ['snapshot() returns nothing', () => undefined, /no source with next\(\), but Undefined/],
    ['snapshot() is async', async () => fail(), /but Promise/],
    ['next() throws', () => ({ next: fail, close: fail }), /next\(\) of a snapshot has thrown/],
    ['next() returns a text', () => ({ next: () => 'text' }), /neither a Uint8Array nor null, but String/],
  ])('keeps its log and reports the reason: %s (§7)', async (_name, snapshot, reason) => {
    const machine = notesWith({ snapshot });
    await cluster.startNode('n1', { stateMachine: machine });
    for (const id of ['n2', 'n3']) await cluster.startNode(id, { stateMachine: new Notes() });
    await cluster.elect('n1');

    await propose(12);

    const { snapshotIndex, firstLogIndex, lastApplied } = cluster.node('n1').status();
    expect({ snapshotIndex, firstLogIndex, lastApplied }).toEqual({
      snapshotIndex: 0,
      firstLogIndex: 1,
      lastApplied: 13,
    });
    expect(problems[0]).toMatchObject({ kind: 'snapshotRefused', detail: expect.stringMatching(reason) });
    expect(cluster.failures).toEqual([]);

    machine.snapshot = new Notes().snapshot;
    await propose(6);
    expect(cluster.node('n1').status().snapshotIndex).toBeGreaterThan(12);
  });

  it('writes one very large chunk in several parts', async () => {
    const stateMachine = new Notes();
    stateMachine.text = 'y'.repeat(1_000_000);
    await cluster.startNode('n1', { voters: ['n1'], stateMachine });
    await cluster.elect('n1');
    await propose(6);
    await cluster.advance(100);
    await cluster.node('n1').stop();

    const next = new Notes();
    await cluster.startNode('n1', { voters: ['n1'], stateMachine: next });

    expect(next.text).toMatch(/^y{1000000}x+$/);
  });
});

describe('a server whose state machine cannot restore a snapshot', () => {
  const odd: [string, Record<string, unknown>, RegExp][] = [
    ['restore() throws', { restore: fail }, /restore\(\) has thrown Error: out of ink/],
    ['restore() returns nothing', { restore: () => null }, /no sink with write\(\) and finish\(\), but Null/],
    [
      'write() throws',
      { restore: () => ({ write: fail, finish: () => {}, abandon: fail }) },
      /write\(\) of a snapshot has thrown/,
    ],
    [
      'finish() throws',
      { restore: () => ({ write: () => {}, finish: fail, abandon: fail }) },
      /finish\(\) of a snapshot has thrown/,
    ],
    [
      'finish() rejects',
      { restore: () => ({ write: () => {}, finish: async () => fail(), abandon: fail }) },
      /finish\(\) of a snapshot has thrown/,
    ],
  ];

  it.each(odd)('stops alone, and continues with corrected code: %s (§7)', async (_name, methods, reason) => {
    for (const id of ['n1', 'n2']) await cluster.startNode(id, { stateMachine: new Notes() });
    await cluster.elect('n1');
    await propose(12);

    await cluster.startNode('n3', { stateMachine: notesWith(methods) });
    await cluster.advance(3000);

    const [failure] = cluster.failures;
    expect(cluster.failures).toHaveLength(1);
    expect(failure?.message).toMatch(
      /Server n3 has stopped itself: the state machine cannot restore a snapshot/,
    );
    expect(failure?.message).toMatch(reason);
    expect(failure?.cause).toMatchObject({ name: 'RestoreFailedError' });
    await propose(1);

    const corrected = new Notes();
    await cluster.startNode('n3', { stateMachine: corrected });
    await cluster.advance(3000);
    expect(corrected.text).toBe('x'.repeat(13));
  });

  it.each(odd)('does not start, and starts with corrected code: %s', async (_name, methods, reason) => {
    await cluster.startNode('n1', { voters: ['n1'], stateMachine: new Notes() });
    await cluster.elect('n1');
    await propose(6);
    await cluster.node('n1').stop();

    const starting = cluster.startNode('n1', { voters: ['n1'], stateMachine: notesWith(methods) });

    await expect(starting).rejects.toMatchObject({
      name: 'RestoreFailedError',
      message: expect.stringMatching(reason),
    });
    const corrected = new Notes();
    await cluster.startNode('n1', { voters: ['n1'], stateMachine: corrected });
    expect(corrected.text).toMatch(/^x+$/);
  });
});
