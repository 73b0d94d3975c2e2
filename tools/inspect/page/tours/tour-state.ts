/** The position in a guided tour. The timeline has all of its events, and each step shows some of them. */

import { computed, effect, signal } from '@preact/signals';
import { type PlayedStep, serverAt, serversIn, shownMomentOf } from '../../playground/played-tour.ts';
import { putText } from '../controls/user-commands.ts';
import { run } from '../run-state.ts';
import * as state from '../view-state.ts';

const { chosenActor, goTo, isPlaying, selectionCount, shownMoment, source, timeline } = state;

/** The steps with a caption. The others only set up the cluster. */
export const tourSteps = signal<readonly PlayedStep[]>([]);

/** 'task': the user is working on the final task. A number: the user has forked a run at that step. */
export const tourPhase = signal<'steps' | 'task' | number>('steps');
export const isTaskSolved = signal(false);

/** The step that is being animated, and the `selectionCount` after its last frame. */
const animation = signal<{ readonly step: number; readonly selection: number } | null>(null);

/**
 * The tour step that is being animated, or null. The animation ends as soon as anything else selects a
 * moment.
 */
export const playedStep = computed(() =>
  animation.value?.selection === selectionCount.value ? animation.value.step : null,
);

/** The index of the step whose caption is shown: the animated one, or else that of the shown moment. */
export const currentStep = computed(() => {
  const index = playedStep.value ?? tourSteps.value.findIndex(({ end }) => shownMoment.value <= end);
  return index === -1 ? tourSteps.value.length - 1 : index;
});

/** Shows a new tour from this step on, counted from 0. A number after the last step selects the task. */
export function showTour(steps: readonly PlayedStep[], step: number): void {
  tourSteps.value = steps;
  tourPhase.value = 'steps';
  isTaskSolved.value = false;
  if (step >= steps.length) return beginTask();
  goTo(steps[Math.max(0, step)]?.begin ?? -1);
  playStep(Math.max(0, step));
}

export function nextStep(): void {
  if (currentStep.value < tourSteps.value.length - 1) playStep(currentStep.value + 1);
  else if (source.value?.tour?.task != null) beginTask();
}

export const previousStep = () => goTo(enterStep(Math.max(0, currentStep.value - 1)).end);

/**
 * Selects the server of a tour step. Returns the moment at which the step begins, and the one that it shows.
 */
function enterStep(number: number) {
  const step = tourSteps.value[number] as PlayedStep;
  const end = shownMomentOf(step, timeline.value, run.value);
  isPlaying.value = false;
  // The chart shows the server whose step is explained, or else the one that the caption is about.
  chosenActor.value = serverAt(timeline.value, end) ?? serversIn(step.targets)[0] ?? state.actorInView.value;
  return { begin: step.begin, end };
}

/** Plays all events from the shown moment to the one that this step shows, in one to two seconds. */
function playStep(step: number): void {
  const { begin, end } = enterStep(step);
  const from = shownMoment.value <= end ? shownMoment.value : begin;
  const [beginMs, lengthMs] = [performance.now(), Math.min(2200, 900 + 30 * (end - from))];
  const show = (fraction: number) => {
    goTo(from + Math.round(fraction * (end - from)));
    const own = fraction < 1 ? { step, selection: selectionCount.value } : null;
    animation.value = own;
    requestAnimationFrame(() => {
      if (own?.selection === selectionCount.value)
        show(Math.min(1, (performance.now() - beginMs) / lengthMs));
    });
  };
  show(end - from <= 1 || state.prefersReducedMotion() ? 1 : 0);
}

/** From now on the cluster runs by itself, and the user acts on it. */
function beginTask(): void {
  // Prefills the client's field with the value that the task needs.
  const solution = source.value?.tour?.task?.solution.join('\n') ?? '';
  putText.value = /^propose \S+ "(.+)"$/m.exec(solution)?.[1] ?? putText.value;
  tourPhase.value = 'task';
  source.value &&= { ...source.value, kind: 'simulation' };
  goTo(timeline.value.last);
  isPlaying.value = true;
}

/** True if the conditions of the tour's task hold now. Undefined if the run has no task. */
function isTaskDone(): boolean | undefined {
  const { tour, playground } = source.value ?? {};
  return tour?.task ? playground?.holds(tour.task.conditions) : undefined;
}

// Notices when a user's action has forked a tour into a simulation. A fork at the last step begins the task,
// if that is unsolved. Any other fork is the user's own run.
source.subscribe((opened) => {
  if (opened?.kind !== 'simulation' || opened.tour === undefined || tourPhase.value !== 'steps') return;
  const isOver = currentStep.value === tourSteps.value.length - 1;
  tourPhase.value = isOver && isTaskDone() === false ? 'task' : currentStep.value;
});

const KEY = 'raftchart.solved-tours';

/** The tours whose task the user has solved. Without local storage, they are forgotten on reload. */
export const solvedTours = signal(withStorage(() => localStorage.getItem(KEY)?.split(' ')) ?? []);

function withStorage<Result>(use: () => Result): Result | undefined {
  try {
    return use();
  } catch {
    return undefined;
  }
}

effect(() => {
  state.timelineVersion.value;
  if (tourPhase.value !== 'task' || isTaskSolved.value || isTaskDone() !== true) return;
  isTaskSolved.value = true;
  solvedTours.value = [...new Set([...solvedTours.value, source.value?.tour?.name ?? ''])];
  withStorage(() => localStorage.setItem(KEY, solvedTours.value.join(' ')));
});
