/** Marks the parts of the page that a step of a tour is about, and asks its question. */

import { useEffect, useRef } from 'preact/hooks';
import type { Target } from '../../../cluster/scenario/guide.ts';
import { openQuestions, questionText } from '../../why/questions/open-questions.ts';
import { run } from '../run-state.ts';
import { shownMoment, timeline } from '../view-state.ts';
import { ask, lastChoice } from '../why/asked-question.ts';
import { currentStep, playedStep } from './tour-state.ts';

export function usePointing(targets: readonly Target[]): void {
  // The parts may be new in each moment.
  shownMoment.value;
  useEffect(() => {
    const parts = targets.flatMap((target) => [...document.querySelectorAll(selectorOf(target))]);
    for (const part of parts) part.toggleAttribute('data-pointed', true);
    return () => {
      for (const part of parts) part.removeAttribute('data-pointed');
    };
  });
  const server = targets.map(selectorOf).findLast((selector) => selector.startsWith('[data-server'));
  useEffect(() => {
    // On a phone, the whole page would scroll, and the sentence would leave the screen. The tab key continues
    // where the browser has scrolled to, so nothing scrolls without need.
    const stage = document.querySelector('.stage');
    if (server !== undefined && stage !== null && stage.scrollHeight > stage.clientHeight)
      stage.querySelector(server)?.scrollIntoView({ block: 'nearest' });
  }, [server]);
}

function selectorOf(target: Target): string {
  switch (target.kind) {
    case 'server':
    case 'election':
      return `[data-server="${target.server}"]`;
    case 'link':
      return `[data-link="${target.from} ${target.to}"], [data-link="${target.to} ${target.from}"]`;
    case 'entry':
      return `[data-log="${target.server}"] [aria-label^="${target.server}, entry ${target.index}:"]`;
    case 'chart':
      return '.chart-section';
    case 'explanation':
      return '.why-section';
    case 'question':
      return '.why-answer';
  }
}

/**
 * The question is asked when the events of the step were played, unless the user has asked another one or
 * closed an answer meanwhile. The answer is shown until the next step, unless the user closes it.
 */
export function useQuestion(targets: readonly Target[]): void {
  const text = targets.find((target) => target.kind === 'question')?.text;
  const [step, isPlayed] = [currentStep.value, playedStep.value !== null];
  const choiceBefore = useRef(lastChoice.peek());
  useEffect(() => {
    choiceBefore.current = lastChoice.value;
  }, [step, text]);
  useEffect(() => {
    if (text === undefined || isPlayed || lastChoice.value !== choiceBefore.current) return;
    const open = openQuestions(timeline.value, run.value, shownMoment.value);
    ask(open.find((question) => questionText(question) === text) ?? null);
    return () => ask(null);
  }, [step, text, isPlayed]);
}
