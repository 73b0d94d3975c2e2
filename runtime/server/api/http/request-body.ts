import { type CallRequest, hold } from './call.ts';
import { turnAfterCopy } from './turn-after-copy.ts';

/** Reads the body as UTF-8. Returns undefined, and keeps nothing, as soon as the body exceeds the limit. */
export async function readBody(request: CallRequest, maxBytes: number): Promise<string | undefined> {
  if (Number(request.headers['content-length'] ?? 0) > maxBytes) return undefined;
  const body = await wholeBody(request, maxBytes);
  if (body === undefined) return undefined;
  await turnAfterCopy(body.length);
  return body.toString('utf8');
}

function wholeBody(request: CallRequest, maxBytes: number): Promise<Buffer | undefined> {
  return new Promise((resolve, reject) => {
    let chunks: Buffer[] = [];
    let bytes = 0;
    request.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes <= maxBytes && hold(request, chunk.length)) {
        chunks.push(chunk);
      } else {
        chunks = [];
        resolve(undefined);
      }
    });
    request.once('end', () => resolve(Buffer.concat(chunks)));
    request.once('error', reject);
    request.once('aborted', () =>
      reject(new Error('The client disconnected before its request was complete.')),
    );
  });
}
