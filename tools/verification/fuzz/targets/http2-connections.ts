/** What clients send over HTTP/2. */
import { CallPacer } from '../../../../runtime/server/http2/call-pacer.ts';
import {
  ErrorCode,
  Flag,
  FrameType,
  frame,
  LARGEST_INTEGER,
  numberFrame,
  PREFACE,
  Setting,
} from '../../../../runtime/server/http2/frames.ts';
import { encodeHeaders } from '../../../../runtime/server/http2/hpack/header-encoder.ts';
import { ServerConnection } from '../../../../runtime/server/http2/server-connection.ts';
import type { ServerStream } from '../../../../runtime/server/http2/server-stream.ts';
import { MemorySocket } from '../memory-socket.ts';
import { type FuzzTarget, mustEqualBytes, mustHold, type Verdict } from '../target.ts';

/** After so many turns of the event loop without a frame, the server has nothing more to send. */
const QUIET_TURNS = 3;
const WINDOW_BYTES = 65_535;
const OK = encodeHeaders({ ':status': 200 });

/** Sends the body of the request back, and its path as a trailer. */
function echo(stream: ServerStream): void {
  stream.sendHeaders(OK);
  stream.receiver = {
    onData: (chunk) => {
      stream.write(chunk);
      stream.release(chunk.length);
    },
    onEnd: () => stream.end(encodeHeaders({ path: stream.head.path })),
    onClose: () => {},
  };
}

/** Returns all that the server sends if the client sends the chunks. */
async function responseTo(chunks: readonly Uint8Array[]): Promise<Buffer> {
  const socket = new MemorySocket();
  const connection = new ServerConnection(socket, { pacer: new CallPacer(), onRequest: echo });
  for (const chunk of chunks) socket.push(chunk);
  for (let quiet = 0; quiet < QUIET_TURNS; ) {
    const writes = socket.writes.length;
    await new Promise(setImmediate);
    quiet = socket.writes.length === writes ? quiet + 1 : 0;
  }
  connection.destroy();
  return Buffer.concat(socket.writes);
}

/** Checks the order of the frames of each response, and returns the code of GOAWAY. */
function checkFrames(response: Buffer): number | undefined {
  const open = new Set<number>();
  const ended = new Set<number>();
  let goAway: number | undefined;
  for (let at = 0; at < response.length; ) {
    const length = response.readUIntBE(at, 3);
    const [type, flags = 0] = response.subarray(at + 3);
    const streamId = response.readUInt32BE(at + 5) & LARGEST_INTEGER;
    mustHold(goAway === undefined, 'A frame follows GOAWAY.');
    if (type === FrameType.goAway) goAway = response.readUInt32BE(at + 13);
    if (type === FrameType.headers || type === FrameType.data) {
      mustHold(!ended.has(streamId), 'A frame follows the end of its response.');
      mustHold(type === FrameType.headers || open.has(streamId), 'Data comes before the header.');
      open.add(streamId);
      if ((flags & Flag.endStream) !== 0) ended.add(streamId);
    }
    at += 9 + length;
  }
  return goAway;
}

async function check(input: Uint8Array): Promise<Verdict> {
  const response = await responseTo([input]);
  const half = input.length >> 1;
  const inChunks = [input.subarray(0, 1), input.subarray(1, half), input.subarray(half)];
  mustEqualBytes(await responseTo(inChunks), response, 'The response depends on how the bytes are split.');
  const error = checkFrames(response);
  mustHold(error !== ErrorCode.internalError, 'The server reported an internal error.');
  return error === undefined ? 'accepted' : 'refused';
}

const { endHeaders, endStream, padded, priority } = Flag;
const nothing = Buffer.alloc(0);
const fields = { ':method': 'POST', ':scheme': 'http', ':path': '/a' };
const block = encodeHeaders({ ...fields, 'content-type': 'application/grpc', te: 'trailers' });
const start = Buffer.concat([PREFACE, frame({ type: FrameType.settings }, nothing)]);
const data = (streamId: number, text: string, flags = 0) =>
  frame({ type: FrameType.data, flags, streamId }, Buffer.from(text));
const headers = (streamId: number, flags: number, payload: Uint8Array) =>
  frame({ type: FrameType.headers, flags, streamId }, payload);

/** An HPACK header block that adds fields to the dynamic table, and then refers to them by index. */
const indexed = Buffer.from('838644022f6140016101625f0161c0be', 'hex');

const seeds = () => [
  [
    headers(1, endHeaders, block),
    data(1, 'hello'),
    data(1, '', endStream),
    headers(3, endHeaders | endStream, indexed),
  ],
  [
    headers(
      1,
      padded | priority,
      Buffer.concat([Buffer.of(2), Buffer.alloc(5), block.subarray(0, 9), nothing, Buffer.alloc(2)]),
    ),
    frame({ type: FrameType.continuation, flags: endHeaders, streamId: 1 }, block.subarray(9)),
    data(1, '\x03padded\0\0\0', padded),
    headers(1, endHeaders | endStream, encodeHeaders({ trailer: 'last' })),
  ],
  [
    frame(
      { type: FrameType.settings },
      Buffer.from([0, Setting.initialWindowSize, 0, 0, 0, 2, 0, Setting.headerTableSize, 0, 0, 0, 0]),
    ),
    headers(1, endHeaders, block),
    data(1, 'slow', endStream),
    numberFrame({ type: FrameType.windowUpdate, streamId: 1 }, 1),
    numberFrame({ type: FrameType.windowUpdate }, WINDOW_BYTES),
    frame({ type: FrameType.settings }, Buffer.from([0, Setting.initialWindowSize, 0, 0, 0, 9])),
  ],
  [
    headers(1, endHeaders, block),
    numberFrame({ type: FrameType.resetStream, streamId: 1 }, ErrorCode.cancel),
    frame({ type: FrameType.ping }, Buffer.alloc(8, 1)),
    frame({ type: FrameType.priority, streamId: 3 }, Buffer.alloc(5)),
    frame({ type: FrameType.goAway }, Buffer.alloc(8)),
  ],
];

export const targets: readonly FuzzTarget[] = [
  {
    name: 'http2-connections',
    promise: 'Client frames get valid responses or a client error, however they are split.',
    seeds: () => seeds().map((frames) => Buffer.concat([start, ...frames])),
    check,
  },
];
