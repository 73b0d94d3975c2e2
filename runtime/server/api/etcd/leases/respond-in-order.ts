import { defined } from '../../../../base/assert.ts';

/** Maximum number of concurrent requests per stream. */
const MAX_OPEN = 1000;

/**
 * Handles the requests of a stream concurrently and yields the responses in request order. Rejects with the
 * first error. Stops reading while too many responses are pending or the client is not reading them.
 */
export async function* respondInOrder<Request, Response>(
  requests: AsyncIterable<Request>,
  result: (request: Request) => Promise<Response>,
): AsyncGenerator<Response> {
  const open: Promise<Response>[] = [];
  const iterator = requests[Symbol.asyncIterator]();
  let next: Promise<IteratorResult<Request>> | undefined = iterator.next();
  try {
    while (next !== undefined || open.length > 0) {
      const [first] = open;
      const isFull = open.length >= MAX_OPEN;
      // Wait for the oldest response or the next request, whichever comes first.
      const event: IteratorResult<Request> | 'answered' =
        next === undefined || (first !== undefined && isFull)
          ? 'answered'
          : await Promise.race([
              next,
              ...(first === undefined ? [] : [first.then(() => 'answered' as const)]),
            ]);
      if (event === 'answered') yield await defined(open.shift());
      else if (event.done === true) next = undefined;
      else {
        const responding = result(event.value);
        // The error is thrown when it is the turn of this response.
        responding.catch(() => undefined);
        open.push(responding);
        next = iterator.next();
        // At the limit nothing awaits `next`, and an unhandled rejection would crash the server.
        next.catch(() => undefined);
      }
    }
  } finally {
    // Do not await this: it settles only when the client ends its request stream.
    iterator.return?.().catch(() => undefined);
  }
}
