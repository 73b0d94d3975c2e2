/** Snapshots by the cost of replay. The state machines spend virtual time, so the tests are deterministic. */

import { afterEach, expect, it, vi } from 'vitest';
import type { NodeProblem } from '../../../runtime/raft/node-problem.ts';
import type { RaftNodeOptions } from '../../../runtime/raft/raft-node-options.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { MemoryStorage } from '../../../runtime/raft/storage/memory-storage.ts';
import { shardCompactionLimits } from '../../../runtime/tables/replica-space.ts';
import { bytesOf, NodeCluster, textOf } from './node-cluster.ts';

const CHUNK_BYTES = 64 * 1024;
let spentMs = 0;
const clusters: NodeCluster[] = [];

afterEach(() => Promise.all(clusters.splice(0).map((cluster) => cluster.stop())));

/** A command takes as many milliseconds as its text says, and each chunk of a snapshot takes one. */
class TimedMachine implements StateMachine {
  chunks = 0;
  /** The chunk at which a snapshot throws. */
  failsAt = -1;
  appliedMs = 0;
  /** For each snapshot that was begun, `appliedMs` at that moment. */
  readonly snapshots: number[] = [];
  readonly restored: Uint8Array[] = [];

  apply(command: Uint8Array): Uint8Array {
    spentMs += Number(textOf(command));
    this.appliedMs += Number(textOf(command));
    return command;
  }

  query = (request: Uint8Array) => request;

  snapshot() {
    this.snapshots.push(this.appliedMs);
    let count = 0;
    const next = () => {
      if (count === this.chunks) return null;
      if (count === this.failsAt) throw new Error('no such chunk');
      spentMs += 1;
      count += 1;
      return new Uint8Array(CHUNK_BYTES).fill(count);
    };
    return { next, close: () => {} };
  }

  restore() {
    return { write: (chunk: Uint8Array) => this.restored.push(chunk.slice()), finish() {}, abandon() {} };
  }
}

async function startNode(cluster: NodeCluster, options: Partial<RaftNodeOptions> = {}) {
  const { clock } = cluster;
  const machine = new TimedMachine();
  await cluster.startNode('n1', {
    clock: {
      nowMs: () => clock.nowMs() + spentMs,
      startTimer: clock.startTimer.bind(clock),
      defer: clock.defer.bind(clock),
    },
    stateMachine: machine,
    ...options,
  });
  await cluster.elect('n1');
  const node = cluster.node('n1');
  /** Applies commands of 10 ms. `otherMs` pass after each, without any timer firing. */
  const work = async (totalMs: number, otherMs = 0) => {
    for (let doneMs = 0; doneMs < totalMs; doneMs += 10) {
      const response = node.propose(bytesOf('10'));
      await cluster.settle();
      await response;
      spentMs += otherMs;
    }
  };
  /** Lets a paced snapshot finish. */
  const finish = () => cluster.advance(1000);
  return { cluster, node, machine, work, finish };
}

function begin(options: Partial<RaftNodeOptions> = {}) {
  const cluster = new NodeCluster(1);
  clusters.push(cluster);
  return startNode(cluster, options);
}

function groupOn(sharedLog: object) {
  return begin({ storage: Object.assign(new MemoryStorage(), { sharedLog }) });
}

it('the shard of a table is exempt, because it has a policy of its own', async () => {
  const storage = Object.assign(new MemoryStorage(), { sharedLog: {} });
  const { machine, work } = await begin({ storage, compactionLimits: shardCompactionLimits });

  await work(2000);

  expect(machine.snapshots).toEqual([]);
});

it.each([1, 4])(
  "the snapshots of %i shards share the read-ahead for another shard's commands",
  async (count) => {
    const sharedLog = {};
    const openShard = () =>
      begin({
        storage: Object.assign(new MemoryStorage(), { sharedLog }),
        compactionLimits: shardCompactionLimits,
      });
    const busy = await openShard();
    const writers = await Promise.all(Array.from({ length: count }, openShard));
    for (const { machine, node, cluster } of writers) {
      machine.chunks = 100;
      node.trigger({ type: 'CompactionRequested' });
      await cluster.settle();
    }
    const beforeMs = spentMs;

    // Each node has a virtual clock of its own, which runs what the node has deferred.
    for (let command = 0; command < 10; command += 1) {
      await Promise.all([busy.node.propose(bytesOf('1')), busy.cluster.settle()]);
      for (const { cluster } of writers) await cluster.settle();
    }

    // No timer has fired, so each snapshot has stayed in the pause after its first four chunks.
    const aheadMs = spentMs - beforeMs - 10;
    expect(aheadMs).toBeGreaterThan(20);
    expect(aheadMs).toBeLessThanOrEqual(4 * 10 + count);
  },
);

it('a slow state machine gets a snapshot after a few entries, and a restart replays only the rest', async () => {
  const { cluster, node, machine, work } = await begin();

  await work(1600);
  await node.stop();
  const restarted = await startNode(cluster);

  expect(machine.snapshots).toEqual([750, 1500]);
  expect(restarted.machine.appliedMs).toBe(100);
});

it.each([
  [{ maxEntries: 1000 }, []],
  [{ maxBytes: 1e6 }, []],
  [{ keptEntries: 0 }, [750]],
])('with the limits %j, slow commands cause the snapshots %j', async (compactionLimits, snapshots) => {
  const { machine, work } = await begin({ compactionLimits });

  await work(800);

  expect(machine.snapshots).toEqual(snapshots);
});

it('the next snapshot waits until it saves as much time as the last one took', async () => {
  const { machine, work } = await begin();
  vi.spyOn(machine, 'snapshot').mockImplementation(() => {
    machine.snapshots.push(machine.appliedMs);
    spentMs += 2000;
    return { next: () => null, close: () => {} };
  });

  await work(3000, 1000);

  expect(machine.snapshots).toEqual([750, 2750]);
});

it('under full load, snapshots take at most a sixth of the time', async () => {
  const { machine, work } = await begin();
  vi.spyOn(machine, 'snapshot').mockImplementation(() => {
    machine.snapshots.push(machine.appliedMs);
    spentMs += 400;
    return { next: () => null, close: () => {} };
  });

  await work(3000);

  expect(machine.snapshots).toEqual([750, 750 + 5 * 400]);
});

it('a snapshot is read ahead while commands arrive, and restores to the same bytes', async () => {
  const { cluster, node, machine, work, finish } = await begin();
  machine.chunks = 40;
  await work(750);
  const beforeMs = spentMs;

  await work(100);
  const snapshotMs = spentMs - beforeMs - 100;
  await finish();
  await node.stop();
  const { restored } = (await startNode(cluster)).machine;

  // No timer has fired, so the snapshot has stayed in the pause after its first four chunks.
  expect(snapshotMs).toBe(36);
  const chunks = Array.from({ length: 40 }, (_, at) => Buffer.alloc(CHUNK_BYTES, at + 1));
  expect(Buffer.concat(restored).equals(Buffer.concat(chunks))).toBe(true);
});

it('a snapshot that throws while it is read ahead is reported, and is not retried at once', async () => {
  const problems: NodeProblem[] = [];
  const { node, machine, work, finish } = await begin({ onProblem: (problem) => problems.push(problem) });
  Object.assign(machine, { chunks: 40, failsAt: 6 });

  await work(1000);
  await finish();

  expect(problems.map(({ kind }) => kind)).toEqual(['snapshotRefused']);
  expect(machine.snapshots).toEqual([750]);
  expect(node.status().snapshotIndex).toBe(0);
});

it('groups on one log share the budget, and the longest replay goes first, even of an idle group', async () => {
  const log = {};
  const [idle, busy, elsewhere] = [await groupOn(log), await groupOn(log), await groupOn({})];
  await idle.work(500);
  await elsewhere.work(500);

  await busy.work(300);
  await idle.cluster.settle();

  expect([idle, busy, elsewhere].map(({ machine }) => machine.snapshots)).toEqual([[500], [], []]);
});

it('a group that has stopped leaves the budget', async () => {
  const log = {};
  const [stopped, busy] = [await groupOn(log), await groupOn(log)];
  await stopped.work(700);
  await stopped.node.stop();

  await busy.work(800);

  expect(busy.machine.snapshots).toEqual([750]);
});

it('a group waits for the large snapshot of another one, and needs no further command afterwards', async () => {
  const log = {};
  const [large, small] = [await groupOn(log), await groupOn(log)];
  large.machine.chunks = 40;
  await large.work(800);

  await small.work(800);
  expect(small.machine.snapshots).toEqual([]);
  await large.finish();
  await small.cluster.settle();

  expect(small.machine.snapshots).toEqual([800]);
});

it('a slow replay is followed by one snapshot, and is not interrupted by any', async () => {
  const { cluster, node, work } = await begin({ compactionLimits: { maxEntries: 1000 } });
  await work(2000);
  await node.stop();

  const { machine } = await startNode(cluster);

  expect(machine.snapshots).toEqual([2000]);
});

it('no snapshot preserves a replay of typed calls that may still turn out to be wrong', async () => {
  const { node, machine, work } = await begin();
  const status = node.status.bind(node);
  const replaying = vi
    .spyOn(node, 'status')
    .mockImplementation(() => ({ ...status(), replaysCommands: true }));

  await work(1000);
  replaying.mockRestore();
  await work(10);

  expect(machine.snapshots).toEqual([1010]);
});

it.each([
  ['keeps its log for a follower that is catching up', true, []],
  ['does not wait for a follower that is down', false, [750]],
])('a leader %s', async (_, isUp, snapshots) => {
  const cluster = new NodeCluster(3, { compactionLimits: { keptEntries: 10 } });
  clusters.push(cluster);
  await cluster.startNode('n2');
  if (isUp) await cluster.startNode('n3');
  cluster.isLost = ({ to }) => to === 'n3';
  const { machine, work } = await startNode(cluster);

  await work(800);

  expect(machine.snapshots).toEqual(snapshots);
});

it("a snapshot at a group's own limits keeps its pace under load", async () => {
  const storage = Object.assign(new MemoryStorage(), { sharedLog: {} });
  const { machine, work } = await begin({ storage, compactionLimits: { maxEntries: 10 } });
  machine.chunks = 40;
  const beforeMs = spentMs;

  await work(200);

  // No timer has fired, so the snapshot has stayed in the pause after its first four chunks.
  expect(spentMs - beforeMs - 200).toBe(4);
});

it("the replay of one shard does not hurry another shard's snapshot", async () => {
  const sharedLog = {};
  const shardOn = (storage: MemoryStorage) => ({
    storage: Object.assign(storage, { sharedLog }),
    compactionLimits: shardCompactionLimits,
  });
  const disk = new MemoryStorage();
  const restarting = await begin(shardOn(disk));
  await restarting.work(100);
  await restarting.node.stop();
  const writer = await begin(shardOn(new MemoryStorage()));
  writer.machine.chunks = 40;
  writer.node.trigger({ type: 'CompactionRequested' });
  await writer.cluster.settle();
  const beforeMs = spentMs;

  await startNode(restarting.cluster, shardOn(new MemoryStorage({ image: disk.crash() })));
  await writer.cluster.settle();

  expect(spentMs - beforeMs).toBe(100);
});
