/**
 * Opens recorded traces: one file per server, merged by time, or one file of a whole cluster. The page shows
 * the beginning at once, and loads the rest in the background.
 */

import { Timeline } from '../../timeline/timeline.ts';
import { type TracePart, takePart } from '../../traces/trace-part.ts';
import { run } from '../run-state.ts';
import { isWholeRunShown, lookAt, partRead, showReadableSteps, showWholeRun } from '../time/range.ts';
import * as state from '../view-state.ts';
import { commandsIn } from './share.ts';
import { TraceReading } from './trace-reading.ts';
import { useSource } from './use-source.ts';

/** Higher than for a live cluster, so that long files stay complete. */
const MAX_MOMENTS = 2_000_000;

/** The page draws what has been read in this interval. Each picture delays the reading. */
const DRAWING_MS = 1_000;
/** A hidden page draws nothing, and must not wait for it. */
const MOST_DRAWING_MS = 200;

/** The files whose first part is not shown yet. */
let opening: TraceReading | null = null;

/**
 * Shows the whole run, or the first moment. Resolves when everything is loaded. Rejects with an Error that
 * names the wrong file and line.
 */
export async function openTraceFiles(
  files: readonly File[],
  begin: 'whole' | 'first' = 'whole',
): Promise<void> {
  opening?.stop();
  const reading = new TraceReading(files);
  opening = reading;
  const timeline = new Timeline(MAX_MOMENTS);
  const first = await firstPart(reading, timeline);
  opening = null;
  let isOver = false;
  let viewBefore = state.view.value;
  const stopDrawing = drawWhileReading();
  const stop = () => {
    isOver = true;
    stopDrawing();
    reading.stop();
    state.loading.value = null;
    showReadableSteps();
    // A simulation and a tour begin in the view that the user had.
    state.view.value = viewBefore;
  };
  const title =
    (first.group === null ? '' : `group ${first.group}: `) + files.map(({ name }) => name).join(', ');
  const silence = first.unsaid === null ? {} : { unsaid: first.unsaid };
  useSource(
    { kind: 'trace', title, playground: null, tour: null, ...silence, stop },
    timeline,
    begin === 'first' ? 0 : undefined,
  );
  // The trace that was shown before has restored it.
  viewBefore = state.view.value;
  if (begin === 'whole' && timeline.violations.length === 0) showWhole();
  partRead.value = first.partRead;
  await nextPicture();
  const last = await takeRest(first, reading, timeline, () => isOver);
  if (isOver) return;
  stopDrawing();
  reading.stop();
  state.errorMessage.value =
    last.failure === null ? last.warning : `${last.failure} The page shows the steps before it.`;
  state.loading.value = null;
  // Unless the user has already selected another moment.
  const isUntouched = state.isFollowing.value;
  state.timelineChanged();
  const [violation] = timeline.violations;
  if (violation === undefined || !isUntouched) return;
  state.view.value = viewBefore;
  lookAt(violation);
}

/** An operator asks what happened: the whole run answers that. */
function showWhole(): void {
  state.view.value = 'time';
  state.chosenActor.value = null;
  showWholeRun();
}

/** Draws what has been read, until the returned function is called. */
function drawWhileReading(): () => void {
  const drawing = setInterval(() => {
    // A part that the user has chosen must not move.
    if (!isWholeRunShown.value) return;
    partRead.value = state.loading.value ?? 1;
    state.timelineChanged();
  }, DRAWING_MS);
  return () => {
    clearInterval(drawing);
    partRead.value = 1;
  };
}

/** The run that is shown until then stands still, because its playback would slow down the reading. */
async function firstPart(reading: TraceReading, timeline: Timeline): Promise<TracePart> {
  const wasPlaying = state.isPlaying.value;
  state.isPlaying.value = false;
  state.loading.value = 0;
  try {
    const first = await reading.next();
    takePart(timeline, first);
    if (first.failure !== null && timeline.last < 0) throw new Error(first.failure);
    return first;
  } catch (error) {
    reading.stop();
    state.loading.value = null;
    state.isPlaying.value = wasPlaying;
    throw error;
  }
}

/** The next parts may have arrived already. The beginning is drawn before the page takes them. */
const nextPicture = () =>
  new Promise<void>((resolve) => {
    requestAnimationFrame(() => setTimeout(resolve));
    setTimeout(resolve, MOST_DRAWING_MS);
  });

/** Between two parts, the page can draw and take input. A timer would wait for 4 ms each time. */
const nextTask = () =>
  new Promise<void>((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => resolve();
    port2.postMessage(null);
  });

/** Returns the last part. */
async function takeRest(first: TracePart, reading: TraceReading, timeline: Timeline, isOver: () => boolean) {
  let part = first;
  while (!part.isLast && !isOver()) {
    state.loading.value = part.partRead;
    await nextTask();
    part = await reading.next();
    takePart(timeline, part);
    // Otherwise the last picture would wait for the history of the whole run.
    run.value.eventAt(0);
  }
  return part;
}

/** Rejects if the text is incomplete or was changed. */
export async function openLinkedTrace(packed: string): Promise<void> {
  const lines = await commandsIn(packed);
  await openTraceFiles([new File([lines.join('\n')], 'linked trace')], 'first');
}
