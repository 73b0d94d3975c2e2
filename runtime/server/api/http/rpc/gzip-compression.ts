/** gzip for the Connect router, implemented with `node:zlib`. */
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { Code, ConnectError } from '@connectrpc/connect';
import type { Compression } from '@connectrpc/connect/protocol';
import { codeOf } from '../../../../base/value-kinds.ts';

export const gzipCompression: Compression = {
  name: 'gzip',
  compress: (bytes) => promisify(gzip)(bytes),
  async decompress(bytes, maxBytes) {
    if (bytes.length === 0) return new Uint8Array(0);
    try {
      // zlib stops at the limit, so a small request cannot expand to fill the memory.
      return await promisify(gunzip)(bytes, { maxOutputLength: maxBytes });
    } catch (cause) {
      throw decompressionError(cause, maxBytes);
    }
  },
};

function decompressionError(cause: unknown, maxBytes: number): ConnectError {
  if (codeOf(cause) === 'ERR_BUFFER_TOO_LARGE') {
    const message = `message is larger than configured readMaxBytes ${maxBytes} after decompression`;
    return new ConnectError(message, Code.ResourceExhausted, undefined, undefined, cause);
  }
  const code = codeOf(cause) === 'Z_DATA_ERROR' ? Code.InvalidArgument : Code.Internal;
  return new ConnectError('decompression failed', code, undefined, undefined, cause);
}
