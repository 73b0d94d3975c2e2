/** The Go client of etcd 3.4 sends a URL as its :authority, for example with `etcdctl --cluster`. */
import { expect, it } from 'vitest';
import { Flag, FrameType, frame } from '../../../../runtime/server/http2/frames.ts';
import { encodeHeaders } from '../../../../runtime/server/http2/hpack/header-encoder.ts';
import { data, endsStream, RawClient } from '../http2/raw-client.ts';
import { serve } from './served.ts';

const plain = (value: string) => Buffer.concat([Buffer.of(value.length), Buffer.from(value)]);

it.each([
  ['a URL', plain('http://127.0.0.1:24790')],
  ['a URL in Huffman’s code', Buffer.from('909d29aee30c044eae05c0b86e09a75f07', 'hex')],
  ['a URL of IPv6 in that code', Buffer.from('909d29aee30c7feee5c0fff2e09a75f07f', 'hex')],
  ['an address', plain('127.0.0.1:24790')],
])('a client whose :authority is %s is served', async (_, authority) => {
  const { url } = await serve();
  const client = await RawClient.connect(Number(new URL(url).port));
  const fields = { ':method': 'POST', ':scheme': 'http', ':path': '/etcdserverpb.KV/Range' };
  const type = encodeHeaders({ 'content-type': 'application/grpc' });
  const block = Buffer.concat([encodeHeaders(fields), Buffer.of(0x41), authority, type]);

  client.send(frame({ type: FrameType.headers, flags: Flag.endHeaders, streamId: 1 }, block));
  client.send(data(1, Buffer.from([0, 0, 0, 0, 3, 10, 1, 97]), Flag.endStream));

  const frames = await client.until(endsStream(1));
  expect(frames.at(-1)?.payload.toString('latin1')).toContain('grpc-status\x010');
});
