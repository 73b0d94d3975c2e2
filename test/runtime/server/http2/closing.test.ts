/** How our server closes a connection (RFC 9113 §6.8). */
import { beforeEach, expect, it } from 'vitest';
import { CallPacer } from '../../../../runtime/server/http2/call-pacer.ts';
import {
  ErrorCode,
  Flag,
  FrameType,
  frame,
  numberFrame,
  PREFACE,
} from '../../../../runtime/server/http2/frames.ts';
import { ServerConnection } from '../../../../runtime/server/http2/server-connection.ts';
import type { ServerStream } from '../../../../runtime/server/http2/server-stream.ts';
import { MemorySocket } from '../../../../tools/verification/fuzz/memory-socket.ts';
import { data, headers, request, settings } from './raw-client.ts';

let socket: MemorySocket;
let connection: ServerConnection;
let streams: ServerStream[];
let ended: number[];
beforeEach(async () => {
  socket = new MemorySocket();
  streams = [];
  const ids: number[] = [];
  ended = ids;
  connection = new ServerConnection(socket, {
    pacer: new CallPacer(),
    onRequest: (stream) => {
      streams.push(stream);
      stream.receiver = {
        onData: (chunk) => stream.release(chunk.length),
        onEnd: () => {},
        onClose: () => ids.push(stream.id),
      };
    },
  });
  await socket.receive(PREFACE, settings, request(1), headers(3));
  socket.writes.splice(0);
  return () => socket.destroy();
});

/** The frames sent since the last call, as type and stream id, with the error code if there is one. */
function sent(): string[] {
  const bytes = Buffer.concat(socket.writes.splice(0));
  const frames: string[] = [];
  for (let at = 0; at < bytes.length; at += 9 + bytes.readUIntBE(at, 3)) {
    const name = Object.entries(FrameType).find(([, type]) => type === bytes[at + 3])?.[0];
    const end = at + 9 + bytes.readUIntBE(at, 3);
    const isError = name === 'goAway' || name === 'resetStream';
    frames.push(`${name} ${bytes.readUInt32BE(at + 5)}${isError ? ` ${bytes.readUInt32BE(end - 4)}` : ''}`);
  }
  return frames;
}

it('open calls complete and new ones are refused, and then the connection closes', async () => {
  let isClosed = false;
  const closed = connection.close().then(() => {
    isClosed = true;
  });

  await socket.receive(data(3, 'rest', Flag.endStream), request(5));
  expect(sent()).toEqual([`goAway 0 ${ErrorCode.noError}`, `resetStream 5 ${ErrorCode.refusedStream}`]);

  streams[0]?.end();
  await socket.receive();
  expect([isClosed, socket.writableEnded, sent()]).toEqual([false, false, ['data 1']]);

  streams[1]?.end();
  await closed;
  expect([socket.writableEnded, sent(), ended]).toEqual([true, ['data 3'], [1, 3]]);
});

it('a response that precedes the end of its request cancels the rest of the request (§8.1)', async () => {
  streams[1]?.end();
  await socket.receive(data(3, 'late'));

  expect(sent()).toEqual(['data 3', `resetStream 3 ${ErrorCode.noError}`]);
  expect(connection.closed).toBe(false);
});

it('a client that sends GOAWAY with an unknown error code still gets its responses (§7)', async () => {
  await socket.receive(frame({ type: FrameType.goAway }, Buffer.alloc(8, 0x7f)));

  streams[0]?.end();
  await socket.receive();

  expect(sent()).toEqual(['data 1']);
});

it.each([
  ['breaks a rule', () => socket.receive(numberFrame({ type: FrameType.windowUpdate }, 0))],
  ['has disconnected', async () => void socket.push(null)],
  ['is cut off', async () => connection.destroy()],
])('all calls of a client that %s end at once', async (_, act) => {
  await act();
  await new Promise(setImmediate);

  expect([ended, connection.closed]).toEqual([[1, 3], true]);
});

it('a client’s PING acknowledgement is noticed', async () => {
  let pongs = 0;
  connection.ping(() => {
    pongs += 1;
  });
  await socket.receive();
  expect(sent()).toEqual(['ping 0']);

  await socket.receive(frame({ type: FrameType.ping, flags: Flag.acknowledgement }, Buffer.alloc(8)));

  expect(pongs).toBe(1);
});
