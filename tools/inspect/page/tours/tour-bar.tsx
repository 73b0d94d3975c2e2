/** The tour's caption for the shown moment, its navigation buttons, and the task at the end. */

import './tour.css';
import { signal } from '@preact/signals';
import type { ComponentChildren, RenderableProps } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { electionSteps, liveSuggestion } from '../../playground/live-suggestion.ts';
import type { Playground } from '../../playground/playground.ts';
import { situationAt } from '../../playground/situation.ts';
import {
  nextSuggestion,
  readingMs,
  type Seen,
  type ShownSuggestion,
  suggestionFor,
} from '../../playground/suggestion.ts';
import { guidedTours } from '../../playground/tour-titles.ts';
import type { Tour, TourTask } from '../../playground/tours.ts';
import { Button, CloseButton, setting } from '../button.tsx';
import { areActionsPossible } from '../controls/user-commands.ts';
import { cluster } from '../now/cluster-now.ts';
import { run } from '../run-state.ts';
import { startTour } from '../sources/open.ts';
import {
  chosenActor,
  isFollowing,
  isPlaying,
  selectionCount,
  selectStep,
  shownMoment,
  source,
  timeline,
  timelineVersion,
} from '../view-state.ts';
import { lastChoice } from '../why/asked-question.ts';
import { usePointing, useQuestion } from './point-at.ts';
import {
  currentStep,
  isTaskSolved,
  nextStep,
  playedStep,
  previousStep,
  tourPhase,
  tourSteps,
} from './tour-state.ts';

/** The tour whose hint is shown. It stays open when the task starts again. */
const hintedTour = signal<string | null>(null);
const isIntroductionOpen = signal(true);

export function TourBar() {
  const { tour, playground } = source.value ?? {};
  const phase = tourPhase.value;
  if (tour === undefined) {
    if (!isIntroductionOpen.value || !areActionsPossible()) return null;
    if (playground == null) return areVotersShown() ? <LiveIntroduction /> : null;
    return playground.options.hasClient ? <Introduction playground={playground} /> : null;
  }
  if (typeof phase === 'number')
    return (
      <Bar story={`This is your own run. The tour waits for you at step ${phase + 1}.`}>
        <TourButton name={tour.name} step={phase} text="Back to the tour" />
      </Bar>
    );
  return phase === 'task' && tour.task !== null ? (
    <Task name={tour.name} task={tour.task} />
  ) : (
    <Step tour={tour} />
  );
}

function Bar({ story, children, ...attributes }: RenderableProps<{ story: ComponentChildren }>) {
  return (
    <section class="tour" aria-label="Tour" {...attributes}>
      <div class="story" aria-live="polite">
        {story}
      </div>
      <div class="turn row">{children}</div>
    </section>
  );
}

const TourButton = ({ name, step = 0, text }: { name: string; step?: number; text: string }) => (
  <Button class="main" onClick={() => startTour(name, step)}>
    {text}
  </Button>
);

const reference = / \(((?:thesis )?(?:§|Figure )[^)]*)\)/;

function Step({ tour }: { readonly tour: Tour }) {
  const number = currentStep.value;
  const { caption = tour.title, targets = [] } = tourSteps.value[number] ?? {};
  usePointing(targets);
  useQuestion(targets);
  const count = tourSteps.value.length + (tour.task === null ? 0 : 1);
  // Moves the reference to the paper to the end of the caption.
  const cited = reference.exec(caption)?.[1]?.replace(/^(?!thesis)/, 'paper ');
  const story = [caption.replace(reference, ''), cited && <small> {cited}</small>];
  return (
    <Bar story={story} data-playing={playedStep.value ?? undefined}>
      <span>{`${number + 1} of ${count}`}</span>
      <Button disabled={number === 0} onClick={previousStep}>
        Back
      </Button>
      <Button class="main" disabled={number + 1 >= count} onClick={nextStep}>
        Next
      </Button>
    </Bar>
  );
}

function Task({ name, task }: { readonly name: string; readonly task: TourTask }) {
  const [isSolved, count] = [isTaskSolved.value, tourSteps.value.length];
  const isHinted = hintedTour.value === name && !isSolved;
  const next = guidedTours[guidedTours.indexOf(name) + 1];
  const story = isSolved ? `✓ Solved. ${task.because}` : [task.caption, isHinted && <Hint task={task} />];
  return (
    <Bar story={story} data-task={isSolved ? 'solved' : 'open'}>
      <span>{`${count + 1} of ${count + 1}`}</span>
      <Button onClick={() => startTour(name, count - 1)}>Back</Button>
      {!isSolved && (
        <Button aria-pressed={isHinted} onClick={setting(hintedTour, isHinted ? null : name)}>
          Hint
        </Button>
      )}
      {isHinted && <Button onClick={() => startTour(name, count)}>Start again</Button>}
      {isSolved && next !== undefined && <TourButton name={next} text="Next tour" />}
    </Bar>
  );
}

/** The first hint that applies to the current state. */
function Hint({ task }: { readonly task: TourTask }) {
  timelineVersion.value;
  const hint = task.hints.find(({ conditions }) => source.value?.playground?.holds(conditions));
  return <p class="hint-text">{hint?.text}</p>;
}

/** The first thing that a visitor reads: what the simulated cluster is doing, and what to try next. */
function Introduction({ playground }: { readonly playground: Playground }) {
  const { text, server, tour } = suggestionIn(playground);
  const leader = run.value.leaderships.at(-1)?.leader ?? null;
  // Selects the first leader, which the first caption is about. Later, only the user changes the selection.
  useEffect(() => {
    if (leader !== null) chosenActor.value ??= leader;
  }, [leader, playground]);
  // The suggested server is only highlighted, not selected: the buttons act on the selected one.
  usePointing(server === undefined ? [] : [{ kind: 'server', server }]);
  return (
    <Bar aria-label="Introduction" story={text} data-welcome>
      <TourButton name={tour ?? guidedTours[0] ?? ''} text={tour === undefined ? 'Take a tour' : 'See why'} />
      <CloseButton label="Close the introduction" onClick={setting(isIntroductionOpen, false)} />
    </Bar>
  );
}

/** The captions count majorities among the shown servers, which is wrong unless these are the voters. */
const areVotersShown = () =>
  cluster.value.servers.some(({ view }, _, all) => view?.configuration?.voters.length === all.length);

/** What to try next on a live cluster, and its last election in slow motion. */
function LiveIntroduction() {
  const moment = shownMoment.value;
  const steps = electionSteps(run.value, moment);
  const position = isFollowing.value ? -1 : steps.findIndex((one) => one.moment === moment);
  const [step, next] = [steps[position], steps[position + 1]];
  // Slow motion ends as soon as anything else selects a moment, or the user asks a question.
  const [ownSelection, setOwnSelection] = useState(-1);
  const isSlowMotion = ownSelection === selectionCount.value;
  useEffect(() => setOwnSelection(-1), [lastChoice.value]);
  const playNext = () => {
    if (next !== undefined) selectStep(next.moment);
    setOwnSelection(selectionCount.value);
  };
  useEffect(() => {
    if (!isSlowMotion || step === undefined) return;
    const timer = setTimeout(playNext, readingMs(step.text));
    return () => clearTimeout(timer);
  }, [isSlowMotion, step?.moment]);
  const story =
    step?.text ?? liveSuggestion(situationAt(timeline.value, run.value, moment), run.value, moment);
  return (
    <Bar aria-label="Introduction" story={story}>
      {step && <span>{`${position + 1} of ${steps.length}`}</span>}
      {next && (
        <Button class="main" onClick={step ? () => selectStep(next.moment) : playNext}>
          {step ? 'Next' : 'See the election in slow motion'}
        </Button>
      )}
      <CloseButton label="Close the introduction" onClick={setting(isIntroductionOpen, false)} />
    </Bar>
  );
}

/** What the user has seen, and the current caption, by run. */
const progressByRun = new WeakMap<Playground, Seen & { readonly shown: ShownSuggestion | undefined }>();

/** Playback re-renders this continuously, so a pending caption needs no timer. */
function suggestionIn(playground: Playground) {
  const situation = situationAt(timeline.value, run.value, shownMoment.value);
  const before = progressByRun.get(playground);
  const leaders = new Set(run.value.leaderships.map(({ leader }) => leader));
  const seen = {
    isNewLeader: before?.isNewLeader || (situation.leader !== null && leaders.size > 1),
    isMinority: before?.isMinority || (situation.lastLeader !== null && !situation.isMajorityConnected),
  };
  const suggestion = suggestionFor(situation, seen, isPlaying.value);
  const shown = isPlaying.value
    ? nextSuggestion(before?.shown, { suggestion, situation }, performance.now())
    : undefined;
  progressByRun.set(playground, { ...seen, shown });
  return shown?.suggestion ?? suggestion;
}
