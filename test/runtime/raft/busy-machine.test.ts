/** Nodes whose state machines need much time. */

import { afterEach, expect, it } from 'vitest';
import { bytesOf, NodeCluster, textOf } from './node-cluster.ts';

let cluster: NodeCluster;

afterEach(() => cluster.stop());

/** Each command on this server takes 3 ms of its own clock. */
function busyServer() {
  let spentMs = 0;
  const applied: string[] = [];
  const { clock } = cluster;
  return {
    applied,
    options: {
      clock: {
        nowMs: () => clock.nowMs() + spentMs,
        startTimer: clock.startTimer.bind(clock),
        defer: clock.defer.bind(clock),
      },
      stateMachine: {
        apply: (command: Uint8Array) => {
          spentMs += 3;
          applied.push(textOf(command));
          return bytesOf(`done ${textOf(command)}`);
        },
        query: (request: Uint8Array) => bytesOf(`${textOf(request)}: ${applied.length}`),
      },
    },
  };
}

it('a follower that applies many commands answers its leader meanwhile (§5.2)', async () => {
  cluster = new NodeCluster(3, { batchLimits: { maxBatchEntries: 10, maxBatchBytes: 10_000 } });
  await cluster.start();
  await cluster.elect('n1');
  await cluster.node('n3').stop();
  const commands = Array.from({ length: 100 }, (_, number) => String(number));
  const answers = commands.map((command) => cluster.node('n1').propose(bytesOf(command)));
  await cluster.settle();
  await Promise.all(answers);
  const { applied, options } = busyServer();
  const lags: number[] = [];
  cluster.isLost = ({ from, type }) => {
    if (from !== 'n3' || type !== 'AppendEntriesResponse') return false;
    const { commitIndex, lastApplied } = cluster.node('n3').status();
    lags.push(commitIndex - lastApplied);
    return false;
  };

  await cluster.startNode('n3', options);
  await cluster.advance(200);

  expect(Math.max(...lags)).toBeGreaterThan(10);
  expect(applied).toEqual(commands);
});

it('a leader that applies many commands answers each with its own result (§8)', async () => {
  cluster = new NodeCluster(3);
  const { applied, options } = busyServer();
  await cluster.startNode('n1', options);
  for (const id of ['n2', 'n3']) await cluster.startNode(id);
  await cluster.elect('n1');
  const commands = Array.from({ length: 20 }, (_, number) => String(number));

  const answers = commands.map((command) => cluster.node('n1').propose(bytesOf(command)));
  await cluster.settle();

  expect((await Promise.all(answers)).map(textOf)).toEqual(commands.map((command) => `done ${command}`));
  expect(applied).toEqual(commands);
});
