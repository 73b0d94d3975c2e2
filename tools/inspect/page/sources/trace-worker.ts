/** Reads trace files in a worker, so that the main thread stays free to render. */

import { MergedTraces } from '../../traces/merged-traces.ts';
import type { TraceBatch } from '../../traces/trace-batch.ts';

/** The first request has the files. Each later one asks for a batch of that many steps. */
export type TraceRequest = readonly File[] | number;
export type TraceReply = TraceBatch | { readonly openError: string };

/** Bounds a batch, because several may be queued in memory. */
const MAX_CHARACTERS = 8 * 1_048_576;

const send = (reply: TraceReply) => postMessage(reply);
let traces: Promise<MergedTraces> | null = null;

addEventListener('message', ({ data }: MessageEvent<TraceRequest>) => {
  if (typeof data !== 'number') traces = MergedTraces.open(data);
  else
    traces?.then(
      (opened) => send(opened.next(data, MAX_CHARACTERS)),
      (cause) => send({ openError: cause instanceof Error ? cause.message : String(cause) }),
    );
});
