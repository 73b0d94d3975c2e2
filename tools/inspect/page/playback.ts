/**
 * Playback. Recorded moments are shown at a constant rate. Once a simulation's newest moment is reached, its
 * virtual clock advances instead.
 */

import { changeSimulation } from './controls/user-commands.ts';
import * as state from './view-state.ts';

const { isPlaying, shownMoment, source, speed, timeline } = state;

/** The pace of a recording at speed 1. */
const MOMENTS_PER_SECOND = 8;
/** Real milliseconds per simulated millisecond at speed 1: slow enough for the user to watch an election. */
const SLOWDOWN = 20;
/** For users who prefer reduced motion, the cluster changes in steps instead of in each frame. */
const STEP_MS = 400;
/** A simulation pauses after this time without any input. */
const IDLE_MS = 180_000;
/** A simulation pauses at this many moments, because a longer one makes the page slow. */
const MAX_MOMENTS = 30_000;

export function togglePlay(): void {
  isPlaying.value = !isPlaying.value;
}

export const stepBack = () => step(-1);
export const stepOn = () => step(1);

/** At the end of a simulation, a step forward runs its next event. */
function step(direction: 1 | -1): void {
  isPlaying.value = false;
  state.explainedServer.value = null;
  if (shownMoment.value + direction <= timeline.value.last) state.goTo(shownMoment.value + direction);
  else if (source.value?.playground != null) changeSimulation((playground) => playground.next());
}

let lastInputMs = 0;
/** The fraction of a moment that is carried over from the last frame. */
let due = 0;

/** Call this once. The run advances while `isPlaying` is true. A hidden page gets no frames, and waits. */
export function beginPlayback(): void {
  for (const input of ['pointerdown', 'pointermove', 'keydown', 'wheel', 'visibilitychange'])
    document.addEventListener(input, () => (lastInputMs = performance.now()), { passive: true });
  let request = 0;
  let lastMs = 0;
  const playFrame = (nowMs: number) => {
    request = requestAnimationFrame(playFrame);
    const [leastMs, mostMs] = state.prefersReducedMotion() ? [STEP_MS, STEP_MS] : [0, 100];
    if (nowMs - lastMs < leastMs) return;
    play(Math.min(mostMs, nowMs - lastMs));
    lastMs = nowMs;
  };
  isPlaying.subscribe((plays) => {
    cancelAnimationFrame(request);
    lastMs = lastInputMs = performance.now();
    if (plays) request = requestAnimationFrame(playFrame);
  });
}

function play(passedMs: number): void {
  if (state.selectedMoment.value < timeline.value.last) {
    due += (passedMs / 1000) * MOMENTS_PER_SECOND * speed.value;
    if (due >= 1) state.goTo(shownMoment.value + Math.floor(due));
    due %= 1;
  } else if (source.value?.kind === 'simulation') simulateOn(passedMs);
  else if (source.value?.kind !== 'live') isPlaying.value = false;
}

function simulateOn(passedMs: number): void {
  const isTooLong = timeline.value.last >= MAX_MOMENTS;
  if (isTooLong)
    state.showError(`This run has ${MAX_MOMENTS} steps and is paused. Choose "Simulation" for a new one.`);
  if (isTooLong || performance.now() - lastInputMs > IDLE_MS) isPlaying.value = false;
  else changeSimulation((playground) => playground.advance((passedMs * speed.value) / SLOWDOWN));
}
