/** Follows one actor through the commits of this process, and through a watch of its record. */

import { NodeStoppedError } from '../base/errors.ts';
import { onAbort } from '../calls/abort.ts';
import { NoSuchActorError } from './actor-errors.ts';
import type { Committer, Step } from './committer.ts';
import { NEVER } from './store-maps.ts';

/**
 * While this process runs the actor's tasks, it commits most steps itself, and reports them directly. A watch
 * costs as much as several steps, so it is then opened only after this delay.
 */
const WATCH_DELAY_MS = 1000;

/** A step, or the error of the watch. If it has neither, as after a deletion, `latest` reads the actor. */
type Report = Partial<Step> & { readonly error?: unknown };

const isLater = ({ record }: Report, other: Report) => (record?.atMs ?? 0) > (other.record?.atMs ?? NEVER);

/** Yields the current step and later ones, until the actor finishes or `signal` is aborted. */
export async function* follow(committer: Committer, address: string, signal: AbortSignal | undefined) {
  /** Only the latest report is kept. */
  let unread: Report | undefined;
  let onReport = () => {};
  const wake = () => onReport();
  const unsubscribe = subscribe(committer, address, (report) => {
    // Local commits and the watch can overtake each other. If this report is not clearly the later one, drop
    // both records, so that `latest` reads the actor.
    if (unread === undefined || isLater(report, unread)) unread = report;
    else unread = { error: unread.error ?? report.error };
    wake();
  });
  const stopListening = onAbort(signal, wake);
  try {
    let last = await latest(committer, address, {});
    yield last;
    while (!last.record.isFinished && !signal?.aborted) {
      await new Promise<void>((resolve) => {
        onReport = resolve;
        if (unread !== undefined) resolve();
      });
      const report = unread ?? last;
      unread = undefined;
      const next = await latest(committer, address, report, last);
      if (next.record.etag !== last.record.etag) yield next;
      last = next;
    }
  } finally {
    stopListening();
    unsubscribe();
  }
}

/**
 * The step to yield after a report. A member that lags can report a record that is older than the `last` one,
 * so unless the report is clearly later, this reads the actor.
 */
async function latest(committer: Committer, address: string, report: Report, last?: Step): Promise<Step> {
  if (report.error !== undefined) throw report.error;
  if (last !== undefined && report.record?.etag === last.record.etag) return last;
  if (last !== undefined && isLater(report, last)) return report as Step;
  const { record } = await committer.load(address);
  if (record === undefined) throw new NoSuchActorError(address);
  return { record };
}

/** Returns the function that unsubscribes. */
function subscribe(
  { chart, store, steps, workers }: Committer,
  key: string,
  listener: (report: Report) => void,
) {
  let watching: AbortController | undefined;
  const watch = async () => {
    watching = new AbortController();
    for await (const { value } of store.state.actors.watch({ key, signal: watching.signal }))
      listener(value === undefined ? {} : { record: value });
    if (!watching.signal.aborted)
      throw new NodeStoppedError(`Cannot watch ${key}: the node or client was closed. Open another one.`);
  };
  const delayMs = [...workers].some((worker) => worker.isRunning(key)) ? WATCH_DELAY_MS : 0;
  const timer = chart.environment.clock.startTimer(delayMs, () =>
    watch().catch((error) => listener({ error })),
  );
  steps.on(key, listener);
  return () => {
    steps.off(key, listener);
    timer.cancel();
    watching?.abort();
  };
}
