/**
 * The formats that a gRPC client can declare for its messages, of which the Connect library knows only a few,
 * and the headers of the responses that bypass that library.
 */
import { Code, ConnectError } from '@connectrpc/connect';
import { encodeHeaders } from '../../../http2/hpack/header-encoder.ts';
import { dateNow } from '../../../http2/serve-stream.ts';

/** A content type with an optional format (`+proto`) and parameters (`; charset=utf-8`). */
const GRPC_TYPE = /^(application\/grpc(?:-web)?)\s*(?:\+([^;]*))?(?:;|$)/i;
/** Each message begins with one byte for the compression flag and four for its length. */
const PREFIX_BYTES = 5;
const COMPRESSED = 1;

/**
 * Normalizes a gRPC content type to one that the Connect library knows. As in gRPC-Go, an unknown format
 * means protobuf. Non-gRPC content types are returned unchanged.
 */
export function plainContentType(type: string): string {
  const [, protocol, format] = GRPC_TYPE.exec(type) ?? [];
  if (protocol === undefined) return type;
  return `${protocol.toLowerCase()}+${format?.trimEnd().toLowerCase() === 'json' ? 'json' : 'proto'}`;
}

export function isGrpcType(type: string | undefined): boolean {
  return type !== undefined && GRPC_TYPE.test(type);
}

export const unexpectedFormat = (flag: number) =>
  new ConnectError(`grpc: received unexpected payload format ${flag}`, Code.Internal);

/** Passes the body through. Throws gRPC-Go's error at a message whose compression flag is neither 0 nor 1. */
export async function* inKnownFormats(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let [prefixBytes, messageBytes] = [0, 0];
  for await (const chunk of body) {
    for (let at = 0; at < chunk.length; ) {
      const byte = chunk[at] as number;
      if (prefixBytes === 0 && byte > COMPRESSED) throw unexpectedFormat(byte);
      if (prefixBytes < PREFIX_BYTES) {
        messageBytes = prefixBytes === 0 ? 0 : messageBytes * 256 + byte;
        prefixBytes += 1;
        at += 1;
      } else {
        const passed = Math.min(messageBytes, chunk.length - at);
        messageBytes -= passed;
        at += passed;
      }
      if (prefixBytes === PREFIX_BYTES && messageBytes === 0) prefixBytes = 0;
    }
    yield chunk;
  }
}

export const CONTENT_TYPE = 'application/grpc+proto';

let head: Buffer = Buffer.alloc(0);
let headDate = '';

/**
 * The encoded header block that all responses share. It is rebuilt once per second, when its `date` changes.
 */
export function responseHead(): Buffer {
  const date = dateNow();
  if (date !== headDate) head = encodeHeaders({ ':status': 200, 'content-type': CONTENT_TYPE, date });
  headDate = date;
  return head;
}

export function trailersOf(error: ConnectError | undefined): Buffer {
  if (error === undefined) return encodeHeaders({ 'grpc-status': '0' });
  return encodeHeaders({ 'grpc-message': encodeURI(error.rawMessage), 'grpc-status': String(error.code) });
}
