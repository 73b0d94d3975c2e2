/** Requests of clients at a follower, which forwards them. */

import { expect, test } from 'vitest';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import type { MemoryPacket } from '../../../runtime/raft/transport/memory-transport.ts';
import { bytesOf, type NodeCluster, textOf } from './node-cluster.ts';
import { electedCluster } from './started-cluster.ts';

const mebibyte = 1024 * 1024;
let cluster: NodeCluster;

/** Drops the messages with log entries from the leader to n2, and no others. */
const logForN2 = ({ to, type }: MemoryPacket) => to === 'n2' && type === 'AppendEntriesRequest';

/** The answer, or null if there is none yet. */
async function answerSoFar(answer: Promise<Uint8Array>): Promise<string | null> {
  await cluster.settle();
  const soFar = await Promise.race([answer, Promise.resolve(null)]);
  return soFar === null ? null : textOf(soFar);
}

test('a follower answers a command when it has applied it, without waiting for a periodic heartbeat (thesis §6.2)', async () => {
  cluster = await electedCluster(3);

  for (const text of ['a', 'b', 'c']) {
    const seen = cluster
      .node('n2')
      .propose(bytesOf(text))
      .then(() => cluster.journal('n2').at(-1));
    await cluster.settle();

    expect(await Promise.race([seen, Promise.resolve('no answer')])).toBe(text);
  }
});

test('commands of one batch cost one extra heartbeat, and commands at the leader none (§5.3)', async () => {
  cluster = await electedCluster(3);
  const counts: number[] = [];
  let count = 0;
  cluster.isLost = ({ to, type }) => {
    if (to === 'n3' && type === 'AppendEntriesRequest') count += 1;
    return false;
  };

  for (const id of ['n1', 'n2']) {
    count = 0;
    const answers = ['a', 'b', 'c'].map((text) => cluster.node(id).propose(bytesOf(text)));
    await cluster.settle();
    await Promise.all(answers);
    counts.push(count);
  }

  expect(counts).toEqual([1, 2]);
});

test('a follower that learns the commit index late answers late (thesis §6.2)', async () => {
  cluster = await electedCluster(3);
  cluster.isLost = logForN2;
  const answer = cluster.node('n2').propose(bytesOf('a'));
  const early = await answerSoFar(answer);
  const atLeader = [...cluster.journal('n1')];

  cluster.isLost = () => false;
  await cluster.advance(100);

  expect([early, atLeader]).toEqual([null, ['a']]);
  expect(await answerSoFar(answer)).toBe('1');
});

test('a follower also answers when a snapshot includes the command (§7)', async () => {
  cluster = await electedCluster(3, { compactionLimits: { maxEntries: 10, keptEntries: 0 } });
  cluster.isLost = logForN2;
  const answer = cluster.node('n2').propose(bytesOf('a'));
  await cluster.settle();
  for (let count = 0; count < 20; count += 1) {
    cluster.node('n1').propose(bytesOf('more'));
    await cluster.settle();
  }

  cluster.isLost = () => false;
  await cluster.advance(1000);

  expect(cluster.node('n2').status().snapshotIndex).toBeGreaterThan(2);
  expect(await answerSoFar(answer)).toBe('1');
});

test('a follower that cannot apply the command before the deadline says that it took effect (thesis §6.2)', async () => {
  cluster = await electedCluster(3);
  cluster.isLost = logForN2;

  const answer = cluster.node('n2').propose(bytesOf('a'));
  const late = Promise.all([
    expect(answer).rejects.toMatchObject({ name: 'RequestTimeoutError', outcome: 'unknown' }),
    expect(answer).rejects.toThrow(/^The command took effect, but its result is lost/),
  ]);
  await cluster.advance(6000);

  await late;
  expect(cluster.node('n2').status().openRequests).toBe(0);
});

test('a follower that stops before it has applied the command says that it took effect', async () => {
  cluster = await electedCluster(3);
  cluster.isLost = logForN2;
  const answer = cluster.node('n2').propose(bytesOf('a'));
  const lost = expect(answer).rejects.toThrow(/The command took effect, but its result is lost/);
  await cluster.settle();

  await cluster.node('n2').stop();

  await lost;
});

test('a query at a follower waits until all earlier commands are applied (thesis §6.4)', async () => {
  cluster = await electedCluster(3);
  cluster.isLost = logForN2;
  const done = cluster.node('n1').propose(bytesOf('a'));
  await cluster.settle();
  await done;

  const answer = cluster.node('n2').read(bytesOf('all'));
  const early = await answerSoFar(answer);
  cluster.isLost = () => false;
  await cluster.advance(100);

  expect(early).toBe(null);
  expect(await answerSoFar(answer)).toBe('all: a');
});

test('a query at a follower goes to the next leader if the current one is cut off (thesis §6.4)', async () => {
  cluster = await electedCluster(3);
  cluster.isolate('n1');
  const answer = cluster.node('n2').read(bytesOf('all'));
  const early = await answerSoFar(answer);

  await cluster.elect('n3');

  expect(early).toBe(null);
  expect(await answerSoFar(answer)).toBe('all: ');
});

test('the response to a query at a follower may be larger than a message (thesis §6.4)', async () => {
  cluster = await electedCluster(3);
  const part = 'x'.repeat(3 * mebibyte);
  for (let count = 0; count < 3; count += 1) {
    const done = cluster.node('n1').propose(bytesOf(part));
    await cluster.settle();
    await done;
  }

  const answer = await answerSoFar(cluster.node('n2').read(bytesOf('all')));

  expect(answer?.length).toBe('all: '.length + 3 * part.length + 2);
});

test('the answer to a forwarded command may be larger than any request', async () => {
  const stateMachine: StateMachine = {
    apply: () => new Uint8Array(11 * mebibyte),
    query: () => new Uint8Array(0),
  };
  cluster = await electedCluster(3, { stateMachine });

  const length = cluster
    .node('n2')
    .propose(bytesOf('a'))
    .then((answer) => answer.length);
  await cluster.settle();

  expect(await length).toBe(11 * mebibyte);
});

test('a command whose answer is larger than a message is not refused: it took effect', async () => {
  let applied = 0;
  const apply = () => {
    applied += 1;
    return new Uint8Array(64 * mebibyte + 1);
  };
  const stateMachine: StateMachine = { apply, query: () => new Uint8Array(0) };
  cluster = await electedCluster(3, { stateMachine });

  const answer = cluster.node('n2').propose(bytesOf('a'));
  const tooLarge = expect(answer).rejects.toMatchObject({ name: 'AnswerTooLargeError', outcome: 'unknown' });
  await cluster.settle();

  await tooLarge;
  expect(applied).toBe(3);
});
