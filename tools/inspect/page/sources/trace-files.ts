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
import { showSource } from './source.ts';
import { readInWorker, type TraceReading } from './trace-reading.ts';

/** Higher than for a live cluster, so that long files stay complete. */
const MAX_MOMENTS = 2_000_000;

/** The page draws what has been read in this interval. Each picture delays the reading. */
const DRAWING_MS = 1_000;
/** A hidden page draws nothing, and must not wait for it. */
const MOST_DRAWING_MS = 200;

/** The files whose first part is not shown yet. */
let opening: TraceReading | null = null;

/**
 * Shows the whole run, or the moment `from`. Resolves when everything is loaded. Rejects with an Error that
 * names the wrong file and line.
 */
export async function openTraceFiles(files: readonly File[], from?: number): Promise<void> {
  opening?.stop();
  const reading = readInWorker(files);
  opening = reading;
  const timeline = new Timeline(MAX_MOMENTS);
  let part = await firstPart(reading, timeline);
  opening = null;
  const drawing = setInterval(drawWhileReading, DRAWING_MS);
  const endReading = () => {
    reading.stop();
    clearInterval(drawing);
    partRead.value = 1;
    state.loading.value = null;
  };
  const stop = () => {
    endReading();
    showReadableSteps();
    // A simulation and a tour begin in the view that the user had.
    state.view.value = viewBefore;
  };
  const names = files.map(({ name }) => name).join(', ');
  const title = part.group === null ? names : `group ${part.group}: ${names}`;
  const spec = state.editedSpec.value;
  showSource({ kind: 'trace', title, playground: null, unsaid: part.unsaid, spec, stop }, timeline, from);
  // The trace that was shown before has restored it.
  const viewBefore = state.view.value;
  if (from === undefined && timeline.violations.length === 0) {
    // An operator asks what happened: the whole run answers that.
    state.view.value = 'time';
    showWholeRun();
  }
  partRead.value = part.partRead;
  await nextPicture();
  const isShown = () => state.timeline.value === timeline;
  while (!part.isLast && isShown()) {
    state.loading.value = part.partRead;
    await nextTask();
    part = await reading.next();
    takePart(timeline, part);
    // Otherwise the last picture would wait for the history of the whole run.
    run.value.eventAt(0);
  }
  if (!isShown()) return;
  endReading();
  state.errorMessage.value =
    part.failure === null ? part.warning : `${part.failure} The page shows the steps before it.`;
  state.timelineChanged();
  const [violation] = timeline.violations;
  // Unless the user has already selected another moment.
  if (violation === undefined || !state.isFollowing.value) return;
  state.view.value = viewBefore;
  lookAt(violation);
}

function drawWhileReading(): void {
  // A part that the user has chosen must not move.
  if (!isWholeRunShown.value) return;
  partRead.value = state.loading.value ?? 1;
  state.timelineChanged();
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

/** Rejects if the text is incomplete or was changed. */
export async function openLinkedTrace(packed: string): Promise<void> {
  const lines = await commandsIn(packed);
  await openTraceFiles([new File([lines.join('\n')], 'linked trace')], 0);
}

/** The files that `npm run inspect -- FILE…` names. Rejects with an Error that names an unreadable one. */
export async function openServedTraces(routes: string): Promise<void> {
  const files = routes.split(' ').map(async (route) => {
    const name = decodeURIComponent(route.split('/').at(-1) as string);
    const response = await fetch(route);
    if (!response.ok) throw new Error(`Cannot read ${name}: ${await response.text()}`);
    return new File([await response.blob()], name);
  });
  await openTraceFiles(await Promise.all(files));
}
