/** Clients that violate HTTP/2 get the right error, from both our server and Node's. */
import { describe, expect, it } from 'vitest';
import { Flag, FrameType, frame, numberFrame, PREFACE } from '../../../../runtime/server/http2/frames.ts';
import { encodeHeaders } from '../../../../runtime/server/http2/hpack/header-encoder.ts';
import { data, headers, RawClient, request, requestFields } from './raw-client.ts';
import { errorFrom } from './received-error.ts';
import { ourServer, servers } from './servers.ts';

const setting = (name: number, value: number) => {
  const payload = Buffer.alloc(6);
  payload.writeUInt16BE(name);
  payload.writeUInt32BE(value, 2);
  return frame({ type: FrameType.settings }, payload);
};
const bytes = (count: number) => Buffer.alloc(count);
const { endStream, endHeaders, padded } = Flag;
const block = (text: string) =>
  frame({ type: FrameType.headers, flags: endHeaders, streamId: 1 }, Buffer.from(text, 'hex'));

/** The sections refer to RFC 9113. Where it allows several errors, all of them are listed. */
const connectionErrors: readonly (readonly [string, string, readonly Buffer[]])[] = [
  ['a frame that is too large (§4.2)', 'frameSizeError', [data(1, bytes(16_385))]],
  ['an invalid index in a header (§4.3)', 'compressionError', [block('ff00')]],
  ['an invalid Huffman code in a header (§4.3)', 'compressionError', [block('0081ff8100')]],
  ['a dynamic table that is too large (§4.3)', 'compressionError', [block('3fe21f')]],
  ['DATA without a stream (§6.1)', 'protocolError', [data(0, 'x')]],
  ['DATA on a stream that has not begun (§5.1)', 'protocolError', [data(1, 'x')]],
  [
    'padding that is longer than its frame (§6.1)',
    'protocolError',
    [headers(1), frame({ type: FrameType.data, flags: padded, streamId: 1 }, Buffer.from([2, 0]))],
  ],
  ['HEADERS without a stream (§6.2)', 'protocolError', [headers(0)]],
  ['HEADERS on an even stream (§5.1.1)', 'protocolError', [headers(2)]],
  [
    'RST_STREAM of a wrong length (§6.4)',
    'frameSizeError',
    [headers(1), frame({ type: 3, streamId: 1 }, bytes(3))],
  ],
  [
    'RST_STREAM on a stream that has not begun (§6.4)',
    'protocolError',
    [numberFrame({ type: 3, streamId: 1 }, 8)],
  ],
  ['SETTINGS for a stream (§6.5)', 'protocolError', [frame({ type: 4, streamId: 1 }, bytes(0))]],
  ['SETTINGS of a wrong length (§6.5)', 'frameSizeError', [frame({ type: 4 }, bytes(5))]],
  ['an acknowledgement with settings (§6.5)', 'frameSizeError', [frame({ type: 4, flags: 1 }, bytes(6))]],
  ['SETTINGS_ENABLE_PUSH of 2 (§6.5.2)', 'protocolError', [setting(2, 2)]],
  ['an initial window of 2 GiB (§6.5.2)', 'flowControlError', [setting(4, 2 ** 31)]],
  ['SETTINGS_MAX_FRAME_SIZE of 1 (§6.5.2)', 'protocolError', [setting(5, 1)]],
  ['PUSH_PROMISE (§8.4)', 'protocolError', [headers(1), frame({ type: 5, streamId: 1 }, bytes(4))]],
  ['PING for a stream (§6.7)', 'protocolError', [frame({ type: 6, streamId: 1 }, bytes(8))]],
  ['PING of a wrong length (§6.7)', 'frameSizeError', [frame({ type: 6 }, bytes(7))]],
  ['GOAWAY for a stream (§6.8)', 'protocolError', [frame({ type: 7, streamId: 1 }, bytes(8))]],
  ['WINDOW_UPDATE of a wrong length (§6.9)', 'frameSizeError', [frame({ type: 8 }, bytes(3))]],
  ['WINDOW_UPDATE without an increment (§6.9)', 'protocolError', [numberFrame({ type: 8 }, 0)]],
  ['a window that is too large (§6.9.1)', 'flowControlError', [numberFrame({ type: 8 }, 2 ** 31 - 1)]],
  [
    'CONTINUATION without an incomplete header (§6.10)',
    'protocolError',
    [headers(1), frame({ type: 9, flags: endHeaders, streamId: 1 }, bytes(0))],
  ],
  [
    'another frame within a header (§6.10)',
    'protocolError',
    [frame({ type: 1, streamId: 1 }, encodeHeaders(requestFields)), data(1, 'x')],
  ],
  [
    'another header within a header (§4.3)',
    'protocolError',
    [frame({ type: 1, streamId: 1 }, encodeHeaders(requestFields)), headers(3)],
  ],
  [
    'an unknown frame within a header (§5.5)',
    'protocolError',
    [frame({ type: 1, streamId: 1 }, encodeHeaders(requestFields)), frame({ type: 22 }, bytes(8))],
  ],
  [
    'a frame for another stream within a header (§6.10)',
    'protocolError',
    [
      frame({ type: 1, streamId: 1 }, encodeHeaders(requestFields)),
      frame({ type: 9, flags: endHeaders, streamId: 3 }, bytes(0)),
    ],
  ],
  [
    'WINDOW_UPDATE on a stream that has not begun (§5.1)',
    'protocolError',
    [numberFrame({ type: 8, streamId: 1 }, 1)],
  ],
  ['RST_STREAM without a stream (§6.4)', 'protocolError', [numberFrame({ type: 3 }, 8)]],
  [
    'PRIORITY of a wrong length (§6.3)',
    'frameSizeError',
    [headers(1), frame({ type: 2, streamId: 1 }, bytes(4))],
  ],
  [
    'a header whose padding is longer than its frame (§6.2)',
    'protocolError',
    [frame({ type: 1, flags: endHeaders | padded, streamId: 1 }, Buffer.of(9, 0x82))],
  ],
  ['SETTINGS_MAX_FRAME_SIZE of 16 MiB (§6.5.2)', 'protocolError', [setting(5, 2 ** 24)]],
];

describe.each(servers)('$name', ({ serve, vagueErrors, invalidRequest }) => {
  const start = () => serve((received, response) => received.pipe(response));

  it.each(connectionErrors)('ends a connection with %s: %s', async (_, error, frames) => {
    const client = await RawClient.connect(await start());

    client.send(...frames);

    expect([`connection: ${error}`, ...vagueErrors]).toContain(await errorFrom(client));
  });

  it.each([
    ['does not begin with the preface', Buffer.from('PRI * HTTP/1.1\r\n\r\nSM\r\n\r\n')],
    ['has no SETTINGS after the preface', Buffer.concat([PREFACE, request(1)])],
  ])('ends a connection that %s (§3.4)', async (_, first) => {
    const client = await RawClient.connect(await start(), first);

    expect(['connection: protocolError', ...vagueErrors]).toContain(await errorFrom(client));
  });

  it.each([
    ['a name in upper case (§8.2.1)', { ...requestFields, Name: 'x' }],
    ['no path (§8.3.1)', { ':method': 'GET', ':scheme': 'http' }],
    ['an empty path (§8.3.1)', { ...requestFields, ':path': '' }],
    ['no method (§8.3.1)', { ':scheme': 'http', ':path': '/' }],
    ['an unknown pseudo-header field (§8.3)', { ...requestFields, ':name': 'x' }],
    ['a pseudo-header field of a response (§8.3)', { ...requestFields, ':status': '200' }],
    [
      'a pseudo-header field after another one (§8.3)',
      { ':method': 'GET', name: 'x', ':scheme': 'http', ':path': '/' },
    ],
    ['a field of HTTP/1.1 (§8.2.2)', { ...requestFields, connection: 'close' }],
    ['an encoding of HTTP/1.1 (§8.2.2)', { ...requestFields, te: 'gzip' }],
  ])('rejects a request with %s', async (_, fields) => {
    const client = await RawClient.connect(await start());

    client.send(headers(1, fields, endStream));

    expect(await errorFrom(client)).toMatch(invalidRequest);
  });

  it.each([
    ['repeats the method (§8.3)', [block('8383868444016e')]],
    [
      'has a shorter body than announced (§8.1.1)',
      [headers(1, { ...requestFields, 'content-length': '3' }), data(1, 'ab', 1)],
    ],
    [
      'has a longer body than announced (§8.1.1)',
      [headers(1, { ...requestFields, 'content-length': '1' }), data(1, 'ab')],
    ],
    ['has trailers before its end (§8.1)', [headers(1), headers(1, { name: 'x' })]],
    [
      'has a pseudo-header field in its trailers (§8.1)',
      [headers(1), headers(1, { ':path': '/' }, endStream)],
    ],
  ])('rejects a request that %s', async (_, frames) => {
    const client = await RawClient.connect(await start());

    client.send(...frames);

    expect(await errorFrom(client)).toMatch(/^(stream|connection): protocolError$/);
  });

  it.each([
    ['no increment (§6.9)', 0, 'protocolError'],
    ['an increment that is too large (§6.9.1)', 2 ** 31 - 1, 'flowControlError'],
  ])('cancels a call whose WINDOW_UPDATE has %s', async (_, increment, error) => {
    const client = await RawClient.connect(await start());

    client.send(headers(1), numberFrame({ type: FrameType.windowUpdate, streamId: 1 }, increment));

    expect([`stream: ${error}`, `connection: ${error}`, ...vagueErrors]).toContain(await errorFrom(client));
  });

  it('rejects data after the end of a request (§5.1)', async () => {
    const client = await RawClient.connect(await serve(() => {}));

    client.send(request(1), data(1, 'more'));

    expect(await errorFrom(client)).toMatch(/^(stream|connection): streamClosed$/);
  });

  it('ends the connection of a client that ignores flow control (§6.9.1)', async () => {
    const client = await RawClient.connect(await serve(() => {}));

    client.send(headers(1), ...Array.from({ length: 65 }, () => data(1, bytes(16_384))));

    expect(await errorFrom(client)).toMatch(/^(stream|connection): flowControlError$/);
  });
});

/** Node ignores these, in some versions. */
describe('our server', () => {
  const start = () => ourServer((received, response) => received.pipe(response));

  it.each([
    ['PRIORITY without a stream (§6.3)', frame({ type: 2 }, bytes(5))],
    [
      'a stream that depends on itself (RFC 7540 §5.3.1)',
      frame({ type: 2, streamId: 1 }, Buffer.of(0, 0, 0, 1, 9)),
    ],
  ])('ends a connection with %s', async (_, priority) => {
    const client = await RawClient.connect(await start());

    client.send(priority);

    expect(await errorFrom(client)).toBe('connection: protocolError');
  });

  it('rejects a stream id that is not higher than the previous one (§5.1.1)', async () => {
    const client = await RawClient.connect(await start());

    client.send(request(3), request(1));

    expect(await errorFrom(client)).toMatch(/^connection: (streamClosed|protocolError)$/);
  });

  it('rejects a value with a zero byte (§8.2.1)', async () => {
    const client = await RawClient.connect(await start());
    const block = Buffer.concat([encodeHeaders(requestFields), Buffer.from([0, 1, 0x61, 1, 0])]);

    client.send(frame({ type: FrameType.headers, flags: endHeaders | endStream, streamId: 1 }, block));

    expect(await errorFrom(client)).toBe('stream: protocolError');
  });
});
