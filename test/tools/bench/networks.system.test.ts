import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { programFigures } from '../../../tools/bench/comparison-bench.ts';
import { linesOfComparison } from '../../../tools/bench/comparison-reports.ts';
import { longestGapMs, Puts } from '../../../tools/bench/network-workloads.ts';
import { ownerOf, pacedLink } from '../../../tools/bench/peer-relays.ts';

/** A link that carries one packet of 1,500 bytes per millisecond. */
function newLink() {
  const clock = new VirtualClock();
  const link = pacedLink(12_000_000, clock);
  const send = (chunks: number, chunkBytes: number) => {
    const connection = { readChunks: 0, deliveredBytes: 0 };
    async function* source() {
      while (connection.readChunks < chunks) {
        connection.readChunks += 1;
        yield Buffer.alloc(chunkBytes);
      }
    }
    const deliver = async () => {
      for await (const packet of link(source())) connection.deliveredBytes += packet.length;
    };
    void deliver();
    return connection;
  };
  const advance = async (durationMs: number) => {
    await nextTurn();
    for (let passedMs = 0; passedMs < durationMs; passedMs += 1) {
      clock.advance(1);
      await nextTurn();
    }
  };
  return { send, advance };
}

test('a link keeps to its rate, and saves up at most 10 ms while it is idle', async () => {
  const { send, advance } = newLink();
  await advance(100);

  const connection = send(100, 60_000);
  await advance(200);

  expect(connection.deliveredBytes).toBe(210 * 1500);
});

test('two connections share the rate of a link equally', async () => {
  const { send, advance } = newLink();

  const [one, other] = [send(100, 60_000), send(1000, 3000)];
  await advance(200);

  expect(one.deliveredBytes + other.deliveredBytes).toBe(210 * 1500);
  expect(Math.abs(one.deliveredBytes - other.deliveredBytes)).toBeLessThanOrEqual(10 * 1500);
});

test('a heartbeat does not wait for the backlog of another connection', async () => {
  const { send, advance } = newLink();
  send(1, 1_000_000);
  await advance(20);

  const heartbeat = send(1, 100);
  await advance(2);

  expect(heartbeat.deliveredBytes).toBe(100);
});

test('a link reads the next chunk of a sender only after it has delivered the last one', async () => {
  const { send, advance } = newLink();

  const connection = send(100, 60_000);
  await advance(50);

  expect(connection.readChunks).toBe(2);
});

test.runIf(process.platform === 'linux')('a relay finds the processes that dial and listen', async () => {
  const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const dialer = connect(port, '127.0.0.1');
  onTestFinished(() => {
    dialer.destroy();
    server.close();
  });

  await once(dialer, 'connect');

  expect(ownerOf([process.pid], Number(dialer.localPort), port)).toBe(process.pid);
  expect(ownerOf([process.pid], port, 0)).toBe(process.pid);
  expect(ownerOf([process.pid], Number(dialer.localPort), 0)).toBeUndefined();
});

test('a rejected put is counted, and does not end the row', async () => {
  const puts = new Puts();

  await puts.put({ request: () => Promise.reject(new Error('no leader')) });

  expect(puts).toMatchObject({ failed: 1, successTimesMs: [] });
});

test('the gap of a failover is the longest time between two successes', () => {
  expect(longestGapMs([1000, 1010, 1620, 1630, 1700])).toBe(610);
});

test('a row with a time shows its median, all failures, and what the relays omit', () => {
  const rounds = [600, 150, 200].map((timeMs) => ({ timeMs, elections: 1, failed: 2 }));
  const programs = [programFigures('raftchart', rounds, rounds), programFigures('etcd', rounds, rounds)];
  const rows = [{ name: 'failover', title: 'Failover', programs }];

  const text = linesOfComparison({ rounds: 3, rows, leaderMemoryBytes: {} }).join('\n');

  expect(text).toMatch(/etcd +200 +3 elections +6 failed/);
  expect(text).toContain('slow start and loss');
});
