/** The rows of "Client connections" in docs/limits.md over HTTP/2, just below and just past each limit. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { DEFAULT_KEEP_ALIVE, keepAlive } from '../../../../runtime/server/api/http/connections/keep-alive.ts';
import { CallPacer } from '../../../../runtime/server/http2/call-pacer.ts';
import {
  ErrorCode,
  Flag,
  FrameType,
  frame,
  numberFrame,
  PREFACE,
} from '../../../../runtime/server/http2/frames.ts';
import { encodeHeaders } from '../../../../runtime/server/http2/hpack/header-encoder.ts';
import { MemoryBudget } from '../../../../runtime/server/http2/memory-budget.ts';
import { ServerConnection } from '../../../../runtime/server/http2/server-connection.ts';
import type { ServerStream } from '../../../../runtime/server/http2/server-stream.ts';
import { MemorySocket } from '../../../../tools/verification/fuzz/memory-socket.ts';
import { data, headers, ping, type ReceivedFrame, request, requestFields, settings } from './raw-client.ts';

const MIB = 1024 * 1024;
const FRAME_BYTES = 16 * 1024;

/** What the budget has for open calls with a heap of 3 GiB. */
const FOR_CALLS = 1024 * MIB;

let budget: MemoryBudget;
let socket: MemorySocket;
let connection: ServerConnection;
/** The calls that the server has begun. It neither consumes their requests nor responds. */
let streams: ServerStream[];
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  socket = new MemorySocket();
  streams = [];
  const onRequest = (stream: ServerStream) => void streams.push(stream);
  budget = new MemoryBudget(3 * FOR_CALLS);
  connection = new ServerConnection(socket, { pacer: new CallPacer(), onRequest, limits: { budget } });
  await socket.receive(PREFACE, settings);
  socket.writes.length = 0;
  return () => {
    socket.destroy();
    vi.useRealTimers();
  };
});

/** Removes and returns the frames that the server has written. */
function written(): ReceivedFrame[] {
  const frames: ReceivedFrame[] = [];
  for (let bytes = Buffer.concat(socket.writes.splice(0)); bytes.length > 0; ) {
    const end = 9 + bytes.readUIntBE(0, 3);
    const [type = 0, flags = 0] = bytes.subarray(3, 5);
    frames.push({ type, flags, streamId: bytes.readUInt32BE(5), payload: bytes.subarray(9, end) });
    bytes = bytes.subarray(end);
  }
  return frames;
}

/** The error codes with which the server has ended streams or the connection. */
async function errorsAfter(...frames: Buffer[]): Promise<number[]> {
  await socket.receive(...frames);
  return written()
    .filter(({ type }) => type === FrameType.resetStream || type === FrameType.goAway)
    .map(({ type, payload }) => payload.readUInt32BE(type === FrameType.goAway ? 4 : 0));
}

const idsOf = (count: number) => Array.from({ length: count }, (_, at) => 2 * at + 1);
const stream = (at: number) => streams[at] as ServerStream;
const windowUpdate = (streamId: number, bytes: number) =>
  numberFrame({ type: FrameType.windowUpdate, streamId }, bytes);
const pong = ({ payload }: ReceivedFrame) =>
  frame({ type: FrameType.ping, flags: Flag.acknowledgement }, payload);

async function wait(ms: number): Promise<void> {
  vi.advanceTimersByTime(ms);
  await socket.receive();
}

describe('a silent client', () => {
  it('gets a PING after 30 s, and is disconnected 20 s later', async () => {
    keepAlive(connection, DEFAULT_KEEP_ALIVE);
    const states: [number, boolean][] = [];

    for (const ms of [29_999, 1, 19_999, 1]) {
      await wait(ms);
      states.push([written().length, socket.destroyed]);
    }

    expect(states).toEqual([
      [0, false],
      [1, false],
      [0, false],
      [0, true],
    ]);
  });

  it('stays connected while it reads a response at 4 kB/s, and only so long', async () => {
    keepAlive(connection, DEFAULT_KEEP_ALIVE);
    await socket.receive(request(1), windowUpdate(0, MIB), windowUpdate(1, MIB));
    stream(0).write(Buffer.alloc(MIB / 2));
    await socket.receive();

    for (const received of written()) {
      await wait(received.payload.length / 4);
      if (received.type === FrameType.ping) await socket.receive(pong(received));
    }
    const wasConnected = !socket.destroyed;
    for (const ms of [30_000, 20_000]) await wait(ms);

    expect([wasConnected, socket.destroyed]).toEqual([true, true]);
  });
});

describe('a call that waits for its client', () => {
  function check(count: number): void {
    for (let left = count; left > 0; left--) connection.endStalled(60);
  }

  it('is cancelled only after 60 checks without data, and other calls continue', async () => {
    await socket.receive(headers(1), request(3));
    check(60);
    await socket.receive(data(1, 'x'));

    check(60);
    const atLimit = await errorsAfter();
    check(1);

    expect([atLimit, await errorsAfter(), stream(1).closed]).toEqual([[], [ErrorCode.cancel], false]);
  });

  it('is cancelled only after 60 checks in which its response is not read', async () => {
    await socket.receive(request(1), request(3), windowUpdate(0, MIB));
    stream(0).write(Buffer.alloc(MIB));
    check(60);
    await socket.receive(windowUpdate(1, 1));

    check(60);
    const atLimit = await errorsAfter();
    check(1);

    expect([atLimit, await errorsAfter()]).toEqual([[], [ErrorCode.cancel]]);
  });

  it('continues while the client reads what was sent earlier', async () => {
    await socket.receive(request(1), windowUpdate(0, MIB / 2), windowUpdate(1, MIB / 2));
    stream(0).write(Buffer.alloc(MIB));
    await socket.receive();

    for (const marker of written().filter(({ type }) => type === FrameType.ping)) {
      check(60);
      await socket.receive(pong(marker));
      check(1);
    }
    const wasOpen = !stream(0).closed;
    check(61);

    expect([wasOpen, stream(0).closed]).toEqual([true, true]);
  });
});

it('512 calls begin in one turn, and the next one waits for another', async () => {
  socket.push(Buffer.concat(idsOf(513).map(request)));
  await Promise.resolve();
  const inFirstTurn = streams.length;

  await socket.receive();

  expect([inFirstTurn, streams.length]).toEqual([512, 513]);
});

it('5,000 streams may be open', async () => {
  const errors = await errorsAfter(...idsOf(5000).map((id) => headers(id)));

  expect([errors, streams.length]).toEqual([[], 5000]);
});

it('a stream is charged 2 KiB and its header', async () => {
  await socket.receive(headers(1, { ...requestFields, cookie: 'a'.repeat(10 * 1024) }));

  expect(Math.floor((FOR_CALLS - budget.freeBytes) / 1024)).toBe(12);
});

it('results may take 128 MiB, and further ones wait in order, unless they are small', async () => {
  await socket.receive(...idsOf(5).map(request));
  const held = [128 * MIB - 1, MIB, MIB / 4 + 1, MIB / 4].map((bytes, at) => stream(at).holdResult(bytes));
  const woken: number[] = [];
  for (const at of [2, 3, 4])
    void stream(at)
      .untilRoom(64 * MIB)
      .then(() => woken.push(at));

  stream(0).close(ErrorCode.cancel);
  await socket.receive();

  expect([held, woken]).toEqual([
    [true, true, false, true],
    [2, 3],
  ]);
});

describe('a request header', () => {
  function inFrames(block: Buffer, count: number): Buffer[] {
    const bytes = Math.ceil(block.length / count);
    return Array.from({ length: count }, (_, at) => {
      const type = at === 0 ? FrameType.headers : FrameType.continuation;
      const flags = at === count - 1 ? Flag.endHeaders : 0;
      return frame({ type, flags, streamId: 1 }, block.subarray(at * bytes, (at + 1) * bytes));
    });
  }

  it.each([
    [64 * 1024, 8, []],
    [64 * 1024 + 1, 8, [ErrorCode.enhanceYourCalm]],
    [64 * 1024, 9, [ErrorCode.enhanceYourCalm]],
  ])('of %i bytes with %i CONTINUATION frames causes the errors %j', async (bytes, frames, errors) => {
    // Each field counts 32 bytes more (RFC 9113 §6.5.2).
    const fields = Object.entries({ ...requestFields, cookie: '' });
    const otherBytes = fields.reduce((sum, [name, value]) => sum + name.length + value.length + 32, 0);
    const block = encodeHeaders({ ...requestFields, cookie: 'a'.repeat(bytes - otherBytes) });

    expect(await errorsAfter(...inFrames(block, frames + 1))).toEqual(errors);
  });
});

it.each([
  ['1 MiB on a stream', 1, 1],
  ['16 MiB on a connection', 16, 33],
])('request bodies of %s may be in transit, and no byte more', async (_, count, nextId) => {
  const body = (id: number) => Array<Buffer>(MIB / FRAME_BYTES).fill(data(id, Buffer.alloc(FRAME_BYTES)));
  await socket.receive(...idsOf(17).map((id) => headers(id)));

  const atLimit = await errorsAfter(...idsOf(count).flatMap(body));

  expect([atLimit, await errorsAfter(data(nextId, 'x'))]).toEqual([[], [ErrorCode.flowControlError]]);
});

it('a call is refused once its connection holds three times what it leaves to other heavy ones', async () => {
  await socket.receive(...idsOf(3).map(request));
  const share = (3 / 4) * (15 / 16) * FOR_CALLS;

  const held = [
    stream(0).hold(share - (FOR_CALLS - budget.freeBytes) - 1),
    stream(1).hold(1),
    stream(2).hold(1),
  ];

  expect([held, await errorsAfter()]).toEqual([[true, true, false], [ErrorCode.refusedStream]]);
});

it('a write that has run is not refused, because its client would repeat it', async () => {
  await socket.receive(request(1));
  stream(0).charge(FOR_CALLS);

  expect([stream(0).hold(1, true), await errorsAfter()]).toEqual([false, [ErrorCode.enhanceYourCalm]]);
});

it('the bodies of 5,000 refused calls do not end the connection', async () => {
  await socket.receive(request(1));
  stream(0).charge(FOR_CALLS);
  const ids = idsOf(5001).slice(1);
  await socket.receive(Buffer.concat(ids.map((id) => headers(id))));
  const errors: number[] = [];
  while (errors.length < ids.length) errors.push(...(await errorsAfter()));

  expect([await errorsAfter(data(3, 'body')), connection.closed]).toEqual([[], false]);
});

it('512 MiB may wait for the client to read, and a call that adds to them is cancelled', async () => {
  await socket.receive(request(1), request(3));
  const chunk = Buffer.alloc(MIB);
  stream(0).write(chunk.subarray(0, stream(0).sendWindow));

  for (let count = 0; count < 512; count++) stream(0).write(chunk);
  const atLimit = await errorsAfter();
  stream(1).write(Buffer.alloc(1));

  expect([atLimit, await errorsAfter()]).toEqual([[], [ErrorCode.enhanceYourCalm]]);
});

it.each([
  ['cancellations', numberFrame({ type: FrameType.resetStream, streamId: 1 }, ErrorCode.cancel), 0],
  // The client's SETTINGS frame has counted as 51, of which its request has given 4 back.
  ['control frames', ping, 47],
])('reading slows down at 10,000 %s in a second', async (_, each, counted) => {
  await socket.receive(headers(1), ...Array<Buffer>(9999 - counted).fill(each));
  const wasPaused = socket.isPaused();

  await socket.receive(each);
  const isPaused = socket.isPaused();
  await wait(1);

  expect([wasPaused, isPaused, socket.isPaused()]).toEqual([false, true, false]);
});
