import { CHUNK_BYTES } from '../etcd/kv-responses/chunk-buffer.ts';
import type { CallResponse } from './call.ts';

/**
 * Writes a chunk of a response, with backpressure. Returns false if the client has disconnected. The caller
 * may then overwrite a chunk of at least `CHUNK_BYTES`. Shorter ones may still be queued, to share a write.
 */
export async function writeChunk(response: CallResponse, chunk: Uint8Array): Promise<boolean> {
  if (response.destroyed) return false;
  await new Promise<void>((resolve) => {
    const finishWait = () => {
      response.off('close', finishWait);
      resolve();
    };
    response.on('close', finishWait);
    if (response.write(chunk, finishWait) && chunk.length < CHUNK_BYTES) finishWait();
  });
  return !response.destroyed;
}
