import { describe, expect, it } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { NodeCluster } from './node-cluster.ts';
import { electedCluster } from './started-cluster.ts';

/** 1 MB/s. */
const bytesPerMs = 1000;
const command = new Uint8Array(64 * 1024).fill(120);

let cluster: NodeCluster;

/** n1 leads. n3 has missed this many commands; from now on, sending 16 of them takes 1 s. */
async function withBacklog(
  commandCount: number,
  options: ConstructorParameters<typeof NodeCluster>[1] = {},
): Promise<void> {
  cluster = await electedCluster(3, options);
  cluster.isolate('n3');
  for (let count = 0; count < commandCount; count += 1) {
    const done = cluster.node('n1').propose(command);
    await cluster.settle();
    await done;
    // A server writes its own snapshot with pauses.
    if (options.compactionLimits !== undefined) await cluster.pass(15);
  }
  await cluster.advance(50);
  cluster.isLost = () => false;
  cluster.bytesPerMs = bytesPerMs;
}

async function caughtUpAfterMs(): Promise<number> {
  const last = cluster.node('n1').status().lastLogIndex;
  let passedMs = 0;
  for (; cluster.node('n3').status().lastLogIndex < last && passedMs < 20_000; passedMs += 20)
    await cluster.advance(20);
  return passedMs;
}

describe('over a slow connection', () => {
  it('a follower catches up at the speed of the connection: no entry is sent twice (§5.3)', async () => {
    await withBacklog(48);

    expect(await caughtUpAfterMs()).toBeLessThan(4000);
    expect(cluster.node('n1').status()).toMatchObject({ role: 'leader.supported.heartbeat', currentTerm: 1 });
  });

  it('a follower receives a snapshot at the speed of the connection (§7)', async () => {
    // The leader gives up the entries for n3 only at its second snapshot.
    await withBacklog(16, { compactionLimits: { maxEntries: 5, keptEntries: 1 } });

    expect(cluster.node('n1').status().firstLogIndex).toBeGreaterThan(9);
    expect(await caughtUpAfterMs()).toBeLessThan(2500);
  });

  it('a write waits while its member receives a snapshot for more than four request timeouts', async () => {
    await withBacklog(16, { compactionLimits: { maxEntries: 8, keptEntries: 1, pieceBytes: 1024 } });
    expect(cluster.node('n1').status().firstLogIndex).toBeGreaterThan(14);
    // 1 MB takes 26 s.
    cluster.bytesPerMs = 40;
    await cluster.pass(100);

    const outcome = openMap(cluster.node('n3'), 'map')
      .set('key', 1)
      .then(() => 'done', String);
    await cluster.pass(40_000);

    expect(await outcome).toBe('done');
  });
});

it('a job keeps its lease at a round trip of more than half of it (thesis §6.4.1)', async () => {
  const distant = await electedCluster(3);
  distant.bytesPerMs = 1e6;
  distant.delayMs = 110;
  const signals: AbortSignal[] = [];

  void distant.node('n1').whileLeading(({ signal }) => {
    signals.push(signal);
    return new Promise((resolve) => signal.addEventListener('abort', resolve));
  });
  await distant.pass(3000);

  expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
});
