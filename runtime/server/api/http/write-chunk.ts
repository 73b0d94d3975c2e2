import type { CallResponse } from './call.ts';

/**
 * Writes a chunk of a response, with backpressure: resolves when the connection no longer needs its bytes.
 * Returns false if the client has disconnected.
 */
export async function writeChunk(response: CallResponse, chunk: Uint8Array): Promise<boolean> {
  if (response.destroyed) return false;
  await new Promise<void>((resolve) => {
    const finishWait = () => {
      response.off('close', finishWait);
      resolve();
    };
    response.on('close', finishWait);
    response.write(chunk, finishWait);
  });
  return !response.destroyed;
}
