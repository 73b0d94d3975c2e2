/**
 * A state machine that blocks the event loop is reported: the first time at once, then at most once a minute.
 */

import { afterEach, expect, it, vi } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { absentMachine } from '../../../runtime/raft/absent-machine.ts';
import type { NodeProblem } from '../../../runtime/raft/node-problem.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import { bytesOf, NodeCluster, textOf } from './node-cluster.ts';

let cluster: NodeCluster;
let spentMs = 0;

afterEach(() => {
  vi.restoreAllMocks();
  return cluster.stop();
});

/** The duration of each command, query and snapshot is in its text. */
async function begin(stateMachine?: StateMachine): Promise<NodeProblem[]> {
  const problems: NodeProblem[] = [];
  cluster = new NodeCluster(1);
  const { clock } = cluster;
  const spend = (text: Uint8Array) => {
    spentMs += Number(textOf(text));
    return text;
  };
  const source = { next: () => null, close: () => {} };
  await cluster.startNode('n1', {
    clock: {
      nowMs: () => clock.nowMs() + spentMs,
      startTimer: clock.startTimer.bind(clock),
      defer: clock.defer.bind(clock),
    },
    stateMachine: stateMachine ?? {
      apply: spend,
      query: spend,
      snapshot: () => {
        spend(bytesOf('77'));
        return source;
      },
      restore: () => ({ write: () => {}, finish: () => {}, abandon: () => {} }),
    },
    // Otherwise the slow commands would cause a snapshot, which is slow too.
    compactionLimits: { maxEntries: 1000 },
    onProblem: (problem) => problems.push(problem),
  });
  await cluster.elect('n1');
  return problems;
}

async function propose(...commands: number[]): Promise<void> {
  const answers = commands.map((each) => cluster.node('n1').propose(bytesOf(String(each))));
  await cluster.settle();
  await Promise.all(answers);
}

it('reports a slow command with its entry and its duration, and no quick one', async () => {
  const problems = await begin();

  await propose(1, 2, 3);
  expect(problems).toEqual([]);
  await propose(312);

  expect(problems).toEqual([
    {
      kind: 'slowStateMachine',
      peer: null,
      detail: expect.stringMatching(/blocked the event loop for 312 ms in the command of entry 5\./),
    },
  ]);
});

it('reports a slow query and a slow snapshot', async () => {
  const problems = await begin();
  const answer = cluster.node('n1').read(bytesOf('45'));
  await cluster.settle();
  await answer;
  await cluster.advance(60_000);

  await propose(1);
  cluster.node('n1').trigger({ type: 'CompactionRequested' });

  expect(problems.map(({ detail }) => detail)).toEqual([
    expect.stringMatching(/45 ms in a query\./),
    expect.stringMatching(/77 ms in snapshot\(\)\./),
  ]);
});

it('reports many slow commands once a minute, with the slowest of them', async () => {
  const problems = await begin();
  await propose(25);

  for (const ms of [30, 900, 40]) await propose(ms);
  await cluster.advance(59_000);
  expect(problems).toHaveLength(1);
  await cluster.advance(2000);

  expect(problems).toHaveLength(2);
  expect(problems[1]?.detail).toMatch(/for 900 ms in the command of entry 4, the longest of 3 times\./);
  await cluster.advance(600_000);
  expect(problems).toHaveLength(2);
});

it('a node that stops reports the remaining slow calls', async () => {
  const problems = await begin();
  await propose(25);
  await propose(500);

  await cluster.node('n1').stop();

  expect(problems[1]?.detail).toMatch(/for 500 ms/);
});

it.each([
  ['without a state machine', absentMachine],
  ['with a quick one', undefined],
])('a node %s does not blame it for the time of maps', async (_, stateMachine) => {
  const problems = await begin(stateMachine);
  const apply = KeyValueMachine.prototype.applyInSlices;
  const slow = vi.spyOn(KeyValueMachine.prototype, 'applyInSlices').mockImplementation(function (
    this: KeyValueMachine,
    command,
  ) {
    spentMs += 500;
    return apply.call(this, command);
  });

  const set = openMap(cluster.node('n1'), 'prices').set('pear', 3);
  await cluster.advance(100);
  await set;

  expect(slow).toHaveBeenCalled();
  expect(problems).toEqual([]);
});

it('a node without a state machine reports none, even if its process stood still', async () => {
  let reads = 0;
  const problems: NodeProblem[] = [];
  cluster = new NodeCluster(1);
  const { clock } = cluster;

  await cluster.startNode('n1', {
    clock: {
      nowMs: () => clock.nowMs() + 30 * reads++,
      startTimer: clock.startTimer.bind(clock),
      defer: clock.defer.bind(clock),
    },
    stateMachine: absentMachine,
    onProblem: (problem) => problems.push(problem),
  });
  await cluster.elect('n1');
  await cluster.advance(100);

  expect(cluster.node('n1').status().lastApplied).toBeGreaterThan(0);
  expect(problems).toEqual([]);
});
