/** Calls of the KV service without a gRPC client, for tests that look at streams and bytes. */

import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2';

export function beginCall(
  session: ClientHttp2Session,
  method: string,
  headers: Record<string, string> = {},
): ClientHttp2Stream {
  const path = `/etcdserverpb.KV/${method}`;
  return session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    ...headers,
  });
}

/** Puts gRPC's prefix, the flags and the length, before a message. */
export function enveloped(message: Uint8Array, flags = 0): Buffer {
  const head = Buffer.alloc(5, flags);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}
