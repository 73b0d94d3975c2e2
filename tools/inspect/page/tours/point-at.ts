/** Highlights the elements that a tour step is about, and asks its question. */

import { useEffect, useRef } from 'preact/hooks';
import type { Target } from '../../../verification/scenario/guide.ts';
import { openQuestions, questionText } from '../../why/questions/open-questions.ts';
import { run } from '../run-state.ts';
import { shownMoment, timeline } from '../view-state.ts';
import { ask, lastChoice } from '../why/asked-question.ts';
import { currentStep, playedStep } from './tour-state.ts';

export function usePointing(targets: readonly Target[]): void {
  // Subscribes to the moment, because each one may render new elements.
  shownMoment.value;
  useEffect(() => {
    const elements = targets.flatMap((target) => [...document.querySelectorAll(selectorOf(target))]);
    for (const element of elements) element.toggleAttribute('data-pointed', true);
    return () => {
      for (const element of elements) element.removeAttribute('data-pointed');
    };
  });
  const server = targets.map(selectorOf).findLast((selector) => selector.startsWith('[data-server'));
  useEffect(() => {
    // Scrolls only the stage, and only if it overflows. On a phone, the whole page would scroll the caption
    // out of view. Scrolling also moves the starting point for the tab key.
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
 * Asks the step's question once its events have played, unless the user has asked another one or closed an
 * answer meanwhile. The answer stays until the next step, or until the user closes it.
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
