/** Clients that cancel many calls: the connection stays open, and other clients are not delayed. */
import { once } from 'node:events';
import { type ClientHttp2Session, connect as connectHttp2, constants } from 'node:http2';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { Cancellation } from '../../../../runtime/raft/requests/client-requests.ts';
import type { EtcdBackend } from '../../../../runtime/server/api/etcd/etcd-backend.ts';
import { CallPacer, type PacedConnection } from '../../../../runtime/server/http2/call-pacer.ts';
import { beginCall } from './raw-grpc.ts';
import { type Served, serve } from './served.ts';

/** A deadline that only a hung call exceeds. */
/** Sets a limit, so that the server does not serve several calls from one read. */
const rangeOfA = Buffer.from([0, 0, 0, 0, 5, 10, 1, 97, 24, 1]);

let served: Served;
let session: ClientHttp2Session;
beforeEach(async () => {
  served = await serve();
  session = connectHttp2(served.url);
  onTestFinished(() => session.destroy());
  await once(session, 'remoteSettings');
});

const range = () => rangeOver(session);

function rangeOver(connection: ClientHttp2Session) {
  const call = beginCall(connection, 'Range', { te: 'trailers' });
  call.end(rangeOfA);
  return call;
}

it('a connection stays open after 3,000 cancelled calls, and so does its other call', async () => {
  let open = () => {};
  served.node.gate = new Promise((resolve) => {
    open = resolve;
  });
  const waiting = range();
  const answer = buffer(waiting);
  await expect.poll(() => served.node.asked.length).toBe(1);

  for (let round = 0; round < 30; round++) {
    const asked = served.node.asked.length;
    const calls = Array.from({ length: 100 }, range);
    if (round % 2 === 0)
      await expect.poll(() => served.node.asked.length).toBeGreaterThanOrEqual(asked + 100);
    await Promise.all(
      calls.map((call) => {
        call.close(constants.NGHTTP2_CANCEL);
        return once(call, 'close');
      }),
    );
  }
  open();

  expect((await answer).length).toBeGreaterThan(5);
  expect((await buffer(range())).length).toBeGreaterThan(5);
  expect(served.failures).toEqual([]);
});

it('a cancelled call ends on the server too, so closing does not wait for it', async () => {
  served.node.gate = new Promise(() => {});
  const call = range();
  await expect.poll(() => served.node.asked.length).toBe(1);

  call.close(constants.NGHTTP2_CANCEL);
  await once(call, 'close');
  session.close();

  await served.server.close(1_000_000);
});

it('cancellation reaches the node, so that it can drop the remaining slices of a query', async () => {
  const signals: (Cancellation | undefined)[] = [];
  const read: EtcdBackend['read'] = (_, signal) => new Promise(() => signals.push(signal));
  Object.assign(served.node, { read });
  const call = range();
  await expect.poll(() => signals[0]?.aborted).toBe(false);

  call.close(constants.NGHTTP2_CANCEL);

  await expect.poll(() => signals[0]?.aborted).toBe(true);
});

describe('a client that sends many calls at once', () => {
  let nowMs: number;
  let passed: string[];
  beforeEach(() => {
    nowMs = 0;
    passed = [];
  });

  /** Each step takes `stepMs`. */
  function connection(name: string, steps: number, stepMs: number): PacedConnection {
    return {
      get hasMoreCalls() {
        return steps > 0;
      },
      passCalls: (most) => {
        const count = Math.min(most, steps);
        steps -= count;
        nowMs += count * stepMs;
        passed.push(...Array<string>(count).fill(name));
        return count;
      },
    };
  }

  it.each([
    ['a thousand short steps', 0.001, 1024],
    ['a few long steps', 2, 4],
  ])('yields to other clients after %s', async (_, stepMs, most) => {
    const pacer = new CallPacer(() => nowMs);

    pacer.offer(connection('flood', 2000, stepMs));
    pacer.offer(connection('other', 1, stepMs));
    const inFirstTurn = passed.length;

    expect(inFirstTurn).toBe(most);
    await expect.poll(() => passed.length).toBe(2001);
    expect(passed.indexOf('other')).toBeLessThanOrEqual(most + 4);
  });
});

it('a client that disconnects during a call does not disturb the server or its shutdown', async () => {
  for (let round = 0; round < 50; round++) {
    let answer = () => {};
    served.node.gate = new Promise((resolve) => {
      answer = resolve;
    });
    const socket = connect({
      port: Number(new URL(served.url).port),
      host: '127.0.0.1',
      allowHalfOpen: true,
    });
    const leaving = connectHttp2(served.url, { createConnection: () => socket });
    leaving.on('error', () => {});
    onTestFinished(() => leaving.destroy());
    const asked = served.node.asked.length;
    rangeOver(leaving).on('error', () => {});
    await expect.poll(() => served.node.asked.length).toBe(asked + 1);

    socket.end();
    if (round % 2 === 0) await once(socket, 'close');
    answer();
  }

  await served.server.close(1000);
  expect(served.failures).toEqual([]);
});
