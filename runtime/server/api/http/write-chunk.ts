import type { CallResponse } from './call.ts';

/** Writes a chunk of a response, with backpressure. Returns false if the client has disconnected. */
export async function writeChunk(response: CallResponse, chunk: Uint8Array): Promise<boolean> {
  if (response.destroyed) return false;
  // HTTP/1.1 and HTTP/2 both have this method, but TypeScript finds no common signature.
  const write = response.write.bind(response) as (chunk: Uint8Array) => boolean;
  if (write(chunk)) return true;
  await new Promise<void>((resolve) => {
    const finishWait = () => {
      response.off('drain', finishWait);
      response.off('close', finishWait);
      resolve();
    };
    response.once('drain', finishWait);
    response.once('close', finishWait);
  });
  return !response.destroyed;
}
