/** Receives the steps of trace files from a worker, in batches. */

import type { TraceBatch } from '../../traces/trace-batch.ts';
import type { TraceReply, TraceRequest } from './trace-worker.ts';

/** The first batch is small, so that it is shown early. */
const FIRST_STEPS = 1_000;
const STEPS = 4_000;
/** The worker reads ahead while the main thread processes and renders a batch. */
const BATCHES_AHEAD = 8;

export type TraceReading = ReturnType<typeof readInWorker>;

export function readInWorker(files: readonly File[]) {
  const worker = new Worker(new URL('./trace-worker.ts', import.meta.url), { type: 'module' });
  const post = (request: TraceRequest) => worker.postMessage(request);
  const replies = new ReadableStream<TraceReply>({
    start(queue) {
      worker.onmessage = ({ data }) => queue.enqueue(data);
      worker.onerror = ({ message }) =>
        queue.enqueue({
          openError: `Cannot read the files: ${message}. Reload the page, and open them again.`,
        });
    },
  }).getReader();
  post(files);
  for (let batch = 0; batch < BATCHES_AHEAD; batch += 1) post(batch === 0 ? FIRST_STEPS : STEPS);
  return {
    /** Rejects with an error that names the offending file and the fix. */
    async next(): Promise<TraceBatch> {
      const reply = (await replies.read()).value as TraceReply;
      if ('openError' in reply) throw new Error(reply.openError);
      post(STEPS);
      return reply;
    },
    stop: () => worker.terminate(),
  };
}
