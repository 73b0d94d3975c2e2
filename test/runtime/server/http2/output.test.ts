/** Buffers are reused, but never while a socket or a response still needs their bytes. */

import { PassThrough } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { CHUNK_BYTES } from '../../../../runtime/server/api/etcd/kv-responses/chunk-buffer.ts';
import type { CallResponse } from '../../../../runtime/server/api/http/call.ts';
import { writeChunk } from '../../../../runtime/server/api/http/write-chunk.ts';
import { Output } from '../../../../runtime/server/http2/output.ts';

/** Like a real socket, it reads the bytes of a write only when it sends them. */
class SlowSocket extends PassThrough {
  readonly sent: Buffer[] = [];
  #send: (() => void) | undefined;

  override _write(chunk: Buffer, _encoding: BufferEncoding, onSent: () => void): void {
    this.#send = () => {
      this.#send = undefined;
      this.sent.push(Buffer.from(chunk));
      onSent();
    };
  }

  sendAll(): void {
    while (this.#send !== undefined) this.#send();
  }
}

it('slow clients receive their own bytes, whatever is written meanwhile', () => {
  const clients = [1, 2].map(() => {
    const socket = new SlowSocket();
    return { socket, output: new Output(socket, () => undefined), expected: [] as Buffer[] };
  });
  let content = 0;

  for (const bytes of [20_000, 10, 300_000, 20_000]) {
    for (const { output, expected } of clients) {
      const chunks = [10, bytes].map((length) => Buffer.alloc(length, ++content));
      for (const chunk of chunks) output.send(chunk);
      output.flush();
      expected.push(...chunks);
    }
  }

  for (const { socket, expected } of clients) {
    socket.sendAll();
    expect(Buffer.concat(socket.sent).equals(Buffer.concat(expected))).toBe(true);
  }
});

it('a full chunk of a response may be overwritten as soon as its write has resolved', async () => {
  const response = new SlowSocket({ highWaterMark: 2 * CHUNK_BYTES });
  const chunk = Buffer.alloc(CHUNK_BYTES, 1);

  const written = writeChunk(response as unknown as CallResponse, chunk).then(() => chunk.fill(0));
  await turn();
  response.sendAll();
  await written;

  expect(Buffer.concat(response.sent).equals(Buffer.alloc(CHUNK_BYTES, 1))).toBe(true);
});
