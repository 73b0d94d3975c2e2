/** `isReady`, and what a cluster does while a member is still applying its log. */

import { beforeEach, expect, it } from 'vitest';
import type { Clock } from '../../../runtime/raft/clock/clock.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { bytesOf, type NodeCluster } from './node-cluster.ts';
import { electedCluster } from './started-cluster.ts';

const ELECTION_TIMEOUT_MS = 1000;
const timers = { electionTimeoutMs: ELECTION_TIMEOUT_MS, heartbeatIntervalMs: 100 };
/** Longer than a time slice, so each slice applies one command. */
const COMMAND_MS = 10;

let cluster: NodeCluster;

beforeEach(async () => {
  cluster = await electedCluster(3, { timers });
  await run(200);
});

async function run(forMs: number, eachTick = () => {}): Promise<void> {
  for (let spentMs = 0; spentMs < forMs; spentMs += COMMAND_MS) {
    await cluster.advance(COMMAND_MS);
    eachTick();
  }
}

function propose(count: number): void {
  for (let each = 0; each < count; each += 1)
    cluster
      .node('n1')
      .propose(bytesOf('x'))
      .catch(() => undefined);
}

/** Restarts a server with a state machine whose commands keep its process busy for COMMAND_MS each. */
async function restartSlow(id: string): Promise<void> {
  const shared = cluster.clock;
  let busyUntilMs = 0;
  const clock: Clock = {
    nowMs: () => Math.max(shared.nowMs(), busyUntilMs),
    startTimer: shared.startTimer.bind(shared),
    defer: (task) => {
      const waitMs = busyUntilMs - shared.nowMs();
      if (waitMs > 0) shared.startTimer(waitMs, task);
      else shared.defer(task);
    },
  };
  const apply = (command: Uint8Array) => {
    busyUntilMs = clock.nowMs() + COMMAND_MS;
    return command;
  };
  const stateMachine: StateMachine = { apply, query: (query) => query };
  await cluster.node(id).stop();
  await cluster.startNode(id, { clock, stateMachine });
}

/** Gives the cluster a log that a slow server needs ten seconds to apply. */
async function writeLongLog(): Promise<void> {
  propose(10_000 / COMMAND_MS);
  await run(3000);
}

const readyNodes = () => [...cluster.nodes].filter(([, node]) => node.isReady()).map(([id]) => id);
const hasAppliedAll = (id: string) =>
  cluster.node(id).status().lastApplied === cluster.node('n1').status().commitIndex;

it('a server is ready only while it runs and is connected to a leader', async () => {
  expect(readyNodes()).toEqual(['n1', 'n2', 'n3']);

  await cluster.node('n1').stop();
  await cluster.settle();
  expect(readyNodes()).toEqual([]);

  await run(5000);
  expect(readyNodes()).toEqual(['n2', 'n3']);
});

it('a restarted server is neither ready nor caught up at any time before it has applied its log', async () => {
  await writeLongLog();
  await restartSlow('n2');
  await cluster.settle();
  const claims = () => [cluster.node('n2').isReady(), cluster.node('n1').status().followers.n2?.isCaughtUp];
  const duringReplay = new Set<unknown>();

  await run(14_000, () => {
    if (!hasAppliedAll('n2')) for (const claim of claims()) duringReplay.add(claim);
  });

  expect([...duringReplay]).toEqual([false]);
  expect(claims()).toEqual([true, true]);
});

it('a transfer to a server that has just begun its replay is refused', async () => {
  await writeLongLog();
  await restartSlow('n2');
  await run(400);

  let error: unknown;
  cluster
    .node('n1')
    .transferLeadership('n2')
    .catch((thrown) => {
      error = thrown;
    });
  await cluster.settle();

  expect(error).toMatchObject({ name: 'TransferRefusedError', reason: 'targetLags' });
});

it('a leader that closes hands over to the server that is ready', async () => {
  await writeLongLog();
  await restartSlow('n2');
  // The leader lists followers in the order in which they reconnected, and prefers the first of equals.
  await cluster.node('n3').stop();
  await cluster.startNode('n3');
  await run(3000);

  const closed = cluster.node('n1').close({ handOver: true });
  await run(200);

  expect(cluster.node('n3').status().leaderId).toBe('n3');
  await closed;
});

it('if all remaining servers are applying their logs, one leads as soon as it has finished', async () => {
  await writeLongLog();
  await restartSlow('n2');
  await restartSlow('n3');
  await run(1000);
  await cluster.node('n1').stop();

  await run(6000);
  expect(cluster.node('n2').status().currentTerm).toBe(1);
  await run(10_000);

  expect(readyNodes()).toEqual(['n2', 'n3']);
});

it('a running server is not ready while committed entries wait for longer than an election timeout', async () => {
  await restartSlow('n2');
  await run(500);
  propose(300);

  await run(ELECTION_TIMEOUT_MS - 100);
  expect(readyNodes()).toContain('n2');
  await run(1000);
  expect(readyNodes()).not.toContain('n2');
  await run(2000);
  expect(readyNodes()).toContain('n2');
});

it('a server under steady load becomes ready although its backlog is never empty', async () => {
  propose(20);
  await run(200);
  await restartSlow('n2');
  await run(200);
  propose(30);

  await run(3000, () => propose(1));

  expect(hasAppliedAll('n2')).toBe(false);
  expect(readyNodes()).toContain('n2');
});

it('a server that hears the leader, but does not get its entries in time, is not ready', async () => {
  cluster.isLost = ({ to, bytes }) => to === 'n2' && bytes.length > 1000;
  void cluster.node('n1').propose(new Uint8Array(2000).fill(1));

  await run(2000);
  expect(cluster.node('n2').status().leaderId).toBe('n1');
  expect(readyNodes()).toEqual(['n1', 'n3']);

  cluster.isLost = () => false;
  await run(2000);
  expect(readyNodes()).toEqual(['n1', 'n2', 'n3']);
});

it('a server is not ready while heartbeats overtake entries that arrive late', async () => {
  for (const id of ['n1', 'n2', 'n3']) {
    await cluster.node(id).stop();
    const transport = Object.assign(cluster.network.join(id), { hasExpressConnection: true });
    const send = transport.send.bind(transport);
    transport.send = (to, message) => {
      if (to !== 'n3' || ('isExpress' in message && message.isExpress)) return send(to, message);
      cluster.clock.startTimer(3 * ELECTION_TIMEOUT_MS, () => {
        send(to, message);
        transport.flush();
      });
    };
    await cluster.startNode(id, { transport });
  }
  await cluster.elect('n1');
  await run(10_000);
  expect(readyNodes()).toEqual(['n1', 'n2', 'n3']);

  await run(10_000, () => propose(1));
  expect(readyNodes()).toEqual(['n1', 'n2']);

  await run(15_000);
  expect(readyNodes()).toEqual(['n1', 'n2', 'n3']);
});
