/** Frames that a client may send, in every form that HTTP/2 allows. Both servers handle them alike. */
import { describe, expect, it } from 'vitest';
import {
  Flag,
  FrameType,
  frame,
  numberFrame,
  PREFACE,
  Setting,
} from '../../../../runtime/server/http2/frames.ts';
import { encodeHeaders } from '../../../../runtime/server/http2/hpack/header-encoder.ts';
import {
  data,
  dataOf,
  endsStream,
  headers,
  RawClient,
  request,
  requestFields,
  settings,
} from './raw-client.ts';
import { servers, type TestHandler } from './servers.ts';

const { endStream, endHeaders, padded, priority } = Flag;
const echo: TestHandler = (received, response) => void received.pipe(response);
const block = encodeHeaders(requestFields);
const headersOfBlock = (flags: number, payload: Buffer) =>
  frame({ type: FrameType.headers, flags, streamId: 1 }, payload);
const continuation = (flags: number, payload: Buffer) =>
  frame({ type: FrameType.continuation, flags, streamId: 1 }, payload);
const initialWindow = (bytes: number) => {
  const payload = Buffer.alloc(6);
  payload.writeUInt16BE(Setting.initialWindowSize);
  payload.writeUInt32BE(bytes, 2);
  return frame({ type: FrameType.settings }, payload);
};
const windowUpdate = (streamId: number, bytes: number) =>
  numberFrame({ type: FrameType.windowUpdate, streamId }, bytes);

describe.each(servers)('$name', ({ serve }) => {
  it.each([
    ['in one piece', [headers(1), data(1, 'hello', endStream)]],
    [
      'with padding (§6.1, §6.2)',
      [
        headersOfBlock(endHeaders | padded, Buffer.concat([Buffer.of(3), block, Buffer.alloc(3)])),
        data(1, Buffer.from('\x04hello\0\0\0\0'), endStream | padded),
      ],
    ],
    [
      'with a priority (§6.2)',
      [
        headersOfBlock(endHeaders | priority, Buffer.concat([Buffer.alloc(5), block])),
        data(1, 'hello', endStream),
      ],
    ],
    [
      'with a header in several frames (§6.10)',
      [
        headersOfBlock(0, block.subarray(0, 3)),
        continuation(0, block.subarray(3, 4)),
        continuation(0, Buffer.alloc(0)),
        continuation(endHeaders, block.subarray(4)),
        data(1, 'hello', endStream),
      ],
    ],
    [
      'with data in several frames',
      [headers(1), data(1, 'he'), data(1, ''), data(1, 'llo'), data(1, '', endStream)],
    ],
    ['with trailers (§8.1)', [headers(1), data(1, 'hello'), headers(1, { name: 'value' }, endStream)]],
    [
      'between unknown frames and priorities (§5.5, §6.3)',
      [
        frame({ type: 200, flags: 255, streamId: 9 }, Buffer.from('?')),
        frame({ type: FrameType.priority, streamId: 7 }, Buffer.alloc(5)),
        headers(1),
        frame({ type: 11 }, Buffer.alloc(0)),
        data(1, 'hello', endStream),
      ],
    ],
    [
      'after unknown settings (§6.5.2)',
      [frame({ type: FrameType.settings }, Buffer.from([0xff, 0xff, 1, 2, 3, 4])), request(1)],
    ],
  ])('serves a request %s', async (_, frames) => {
    const client = await RawClient.connect(await serve(echo));

    client.send(...frames);

    expect(dataOf(await client.until(endsStream(1)))).toBe('hello');
  });

  it('serves a request that arrives byte by byte', async () => {
    const client = await RawClient.connect(await serve(echo), Buffer.alloc(0));
    const answer = client.until(endsStream(1));

    await client.sendSlowly(Buffer.concat([PREFACE, settings, request(1)]));

    expect(dataOf(await answer)).toBe('hello');
  });

  it('begins with SETTINGS, and acknowledges those of the client (§3.4, §6.5.3)', async () => {
    const client = await RawClient.connect(await serve(echo));

    const [first, ...others] = await client.until(
      ({ type, flags }) => type === FrameType.settings && flags === 1,
    );

    expect(first).toMatchObject({ type: FrameType.settings, flags: 0 });
    expect(others.at(-1)?.payload).toHaveLength(0);
  });

  it('answers a PING with its payload (§6.7)', async () => {
    const client = await RawClient.connect(await serve(echo));

    client.send(frame({ type: FrameType.ping }, Buffer.from('question')));

    const answer = (await client.until(({ type }) => type === FrameType.ping)).at(-1);
    expect([answer?.flags, answer?.payload.toString()]).toEqual([1, 'question']);
  });

  it('sends only as much data as the windows allow, even if they shrink (§6.9)', async () => {
    const client = await RawClient.connect(await serve(echo));
    const received: string[] = [];
    const sendAndRead = async (...frames: Buffer[]) => {
      client.send(...frames);
      received.push(dataOf(await client.untilAnswered()));
    };

    await sendAndRead(initialWindow(0), headers(1), data(1, 'abcdefgh', endStream));
    await sendAndRead(initialWindow(3));
    await sendAndRead(initialWindow(1));
    await sendAndRead(windowUpdate(1, 2));
    await sendAndRead(windowUpdate(1, 1));
    await sendAndRead(initialWindow(100));

    expect(received).toEqual(['', 'abc', '', '', 'd', 'efgh']);
  });

  it('sends only as much data as the connection window allows (§6.9.1)', async () => {
    const client = await RawClient.connect(await serve((_, response) => response.end(Buffer.alloc(50_000))));

    client.send(
      initialWindow(1_000_000),
      headers(1, requestFields, endStream),
      headers(3, requestFields, endStream),
    );
    const first = await client.untilAnswered();
    client.send(windowUpdate(0, 1_000_000));
    const second = await client.until(endsStream(dataOf(first, 3).length === 50_000 ? 1 : 3));

    expect(dataOf(first, 1).length + dataOf(first, 3).length).toBe(65_535);
    expect(dataOf(second, 1).length + dataOf(second, 3).length).toBe(100_000 - 65_535);
  });

  it('ignores frames that were sent before the client knew that its stream was closed (§5.4.2)', async () => {
    const handle: TestHandler = (received, response) => {
      if (received.url === '/echo') echo(received, response);
      else response.destroy();
    };
    const client = await RawClient.connect(await serve(handle));

    client.send(headers(1, { ...requestFields, ':path': '/over' }));
    await client.until(({ type }) => type === FrameType.resetStream);
    client.send(data(1, 'late'), windowUpdate(1, 9), headers(1, { name: 'late' }, endStream), request(3));

    expect(dataOf(await client.until(endsStream(3)), 3)).toBe('hello');
  });
});
