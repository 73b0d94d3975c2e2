/** Which frames a client may send in which state of a stream (RFC 9113 §5.1). */
import { describe, expect, it } from 'vitest';
import { Flag, FrameType, frame, numberFrame } from '../../../../runtime/server/http2/frames.ts';
import { encodeHeaders } from '../../../../runtime/server/http2/hpack/header-encoder.ts';
import {
  data,
  dataOf,
  endsStream,
  headers,
  RawClient,
  type ReceivedFrame,
  request,
  requestFields,
} from './raw-client.ts';
import { errorFrom } from './received-error.ts';
import { ourServer, servers, type TestHandler } from './servers.ts';

const { endStream, endHeaders } = Flag;
const echo: TestHandler = (received, response) => void received.pipe(response);
const silent: TestHandler = () => {};
/** Responds before the request body is read. */
const hasty: TestHandler = (_, response) => void response.end('early');

const priority = frame({ type: FrameType.priority, streamId: 1 }, Buffer.alloc(5));
const cancellation = numberFrame({ type: FrameType.resetStream, streamId: 1 }, 8);
const windowUpdate = numberFrame({ type: FrameType.windowUpdate, streamId: 1 }, 1);

/** What a client must not send for a request that is complete or cancelled. */
const lateFrames: readonly (readonly [string, string, Buffer])[] = [
  ['DATA', 'streamClosed', data(1, 'more', endStream)],
  ['HEADERS', 'streamClosed', headers(1, requestFields, endStream)],
  ['HEADERS without an end', 'streamClosed', headers(1)],
  ['trailers', 'streamClosed', headers(1, { name: 'x' }, endStream)],
  [
    'CONTINUATION',
    'protocolError',
    frame({ type: FrameType.continuation, flags: endHeaders, streamId: 1 }, encodeHeaders({ name: 'x' })),
  ],
];

describe.each(servers)('$name', ({ serve, vagueErrors }) => {
  it.each(lateFrames)('rejects %s after the end of a request with %s', async (_, error, late) => {
    const client = await RawClient.connect(await serve(silent));

    client.send(request(1), late);

    expect([`stream: ${error}`, `connection: ${error}`, ...vagueErrors]).toContain(await errorFrom(client));
  });

  it.each([
    ['before its stream begins', [priority, request(1)]],
    ['after the end of its request', [request(1), priority]],
  ])('accepts PRIORITY %s', async (_, frames) => {
    const client = await RawClient.connect(await serve(echo));

    client.send(...frames);

    expect(dataOf(await client.until(endsStream(1)))).toBe('hello');
  });

  it.each([
    ['PRIORITY', priority],
    ['WINDOW_UPDATE', windowUpdate],
    ['RST_STREAM', cancellation],
  ])('accepts %s for a stream that has just closed', async (_, late) => {
    const client = await RawClient.connect(await serve(echo));
    client.send(request(1));
    await client.until(endsStream(1));

    client.send(late, request(3));

    expect(dataOf(await client.until(endsStream(3)), 3)).toBe('hello');
  });

  it('accepts an unknown error code as the reason for a cancellation (§7)', async () => {
    const client = await RawClient.connect(await serve(silent));

    client.send(headers(1), numberFrame({ type: FrameType.resetStream, streamId: 1 }, 0xff));

    expect(await errorFrom(client)).toBe('no error');
  });
});

/** Node ignores late frames, and closes the connection if a stream id is too low. */
describe('our server', () => {
  it.each(lateFrames)('rejects %s for a closed stream with %s', async (_, error, late) => {
    const port = await ourServer(echo);
    const [answered, cancelled] = [await RawClient.connect(port), await RawClient.connect(port)];

    answered.send(request(1));
    await answered.until(endsStream(1));
    answered.send(late);
    cancelled.send(headers(1), cancellation, late);

    expect([await errorFrom(answered), await errorFrom(cancelled)]).toEqual(
      Array(2).fill(`connection: ${error}`),
    );
  });

  it('rejects a stream whose id was skipped (§5.1.1)', async () => {
    const client = await RawClient.connect(await ourServer(silent));

    client.send(request(5), request(3));

    expect(await errorFrom(client)).toBe('connection: protocolError');
  });
});

describe('a complete response', () => {
  const isReset = ({ type }: ReceivedFrame) => type === FrameType.resetStream;
  const whole: readonly (readonly [string, readonly Buffer[]])[] = [
    ['that has no body', [headers(1, requestFields, endStream)]],
    ['with a body', [request(1)]],
    ['with a body in pieces', [headers(1), data(1, 'a'), data(1, ''), data(1, 'b', endStream)]],
    ['with trailers', [headers(1), data(1, 'a'), headers(1, { name: 'x' }, endStream)]],
  ];

  it.each(whole)('is not followed by RST_STREAM after a request %s (§8.1)', async (_, frames) => {
    const client = await RawClient.connect(await ourServer(hasty));

    client.send(...frames);
    const received = await client.untilAnswered();

    expect([dataOf(received), received.filter(isReset)]).toEqual(['early', []]);
  });

  it('cancels the rest of a request that is not complete (§8.1)', async () => {
    const client = await RawClient.connect(await ourServer(hasty));

    client.send(headers(1), data(1, 'a'));

    expect((await client.until(isReset)).at(-1)?.payload).toEqual(Buffer.alloc(4));
  });
});
