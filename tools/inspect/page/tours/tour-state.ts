/** The place in a guided tour. The timeline has all its events, and each step shows some of them. */

import { computed, effect, signal } from '@preact/signals';
import { type PlayedStep, serverAt, serversIn, shownMomentOf } from '../../playground/played-tour.ts';
import { putText } from '../controls/perform.ts';
import { run } from '../run-state.ts';
import * as state from '../view-state.ts';

const { chosenActor, goTo, isPlaying, selectionCount, shownMoment, source, timeline } = state;

/** The steps with a sentence. The others only prepare the cluster. */
export const tourSteps = signal<readonly PlayedStep[]>([]);

/** 'task': the user has the task at the end. A number: the user has left that step for a run of their own. */
export const tourPlace = signal<'steps' | 'task' | number>('steps');
export const isTaskSolved = signal(false);

/** The step whose events are being played, and the number of the last selection that this has made. */
const animation = signal<{ readonly step: number; readonly selection: number } | null>(null);

/** Null: nothing is played. Any other selection of a moment ends the animation. */
export const playedStep = computed(() =>
  animation.value?.selection === selectionCount.value ? animation.value.step : null,
);

/** The step whose sentence is shown: the played one, or else that of the shown moment. It counts from 0. */
export const currentStep = computed(() => {
  const place = playedStep.value ?? tourSteps.value.findIndex(({ end }) => shownMoment.value <= end);
  return place === -1 ? tourSteps.value.length - 1 : place;
});

/** Shows a new tour from this step on, counted from 0. A number after the last step selects the task. */
export function showTour(steps: readonly PlayedStep[], step: number): void {
  tourSteps.value = steps;
  tourPlace.value = 'steps';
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

/** Selects the server of a step, and returns the moments from its beginning to the one that it shows. */
function enterStep(number: number) {
  const step = tourSteps.value[number] as PlayedStep;
  const end = shownMomentOf(step, timeline.value, run.value);
  isPlaying.value = false;
  // The chart shows the server that is explained. If none is, it shows the one of the sentence.
  chosenActor.value = serverAt(timeline.value, end) ?? serversIn(step.targets)[0] ?? state.actorInView.value;
  return { begin: step.begin, end };
}

/** Plays all events from the shown moment to the one that this step shows, in one to two seconds. */
function playStep(step: number): void {
  const { begin, end } = enterStep(step);
  const from = shownMoment.value <= end ? shownMoment.value : begin;
  const [beginMs, lengthMs] = [performance.now(), Math.min(2200, 900 + 30 * (end - from))];
  const show = (part: number) => {
    goTo(from + Math.round(part * (end - from)));
    const own = part < 1 ? { step, selection: selectionCount.value } : null;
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
  // The field of the client has the value of the task.
  const solution = source.value?.tour?.task?.solution.join('\n') ?? '';
  putText.value = /^propose \S+ "(.+)"$/m.exec(solution)?.[1] ?? putText.value;
  tourPlace.value = 'task';
  source.value &&= { ...source.value, kind: 'simulation' };
  goTo(timeline.value.last);
  isPlaying.value = true;
}

/** Undefined: the run has no task. */
function isTaskDone(): boolean | undefined {
  const { tour, playground } = source.value ?? {};
  return tour?.task ? playground?.holds(tour.task.conditions) : undefined;
}

// An action in the past of a tour has started a new run. After the last step, the user has the task.
source.subscribe((opened) => {
  if (opened?.kind !== 'simulation' || opened.tour === undefined || tourPlace.value !== 'steps') return;
  const isOver = currentStep.value === tourSteps.value.length - 1;
  tourPlace.value = isOver && isTaskDone() === false ? 'task' : currentStep.value;
});

const KEY = 'raftchart.solved-tours';

/** Without storage, they are forgotten with the page. */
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
  if (tourPlace.value !== 'task' || isTaskSolved.value || isTaskDone() !== true) return;
  isTaskSolved.value = true;
  solvedTours.value = [...new Set([...solvedTours.value, source.value?.tour?.name ?? ''])];
  withStorage(() => localStorage.setItem(KEY, solvedTours.value.join(' ')));
});
