/** The question that the user has asked about why something has not happened. */

import { signal } from '@preact/signals';
import type { Question } from '../../why/questions/question.ts';
import { openedTimeline } from '../view-state.ts';

/** A new object for each choice of the user. The question is null if the user has closed the answer. */
export const lastChoice = signal<{ readonly question: Question | null } | null>(null);

export function ask(question: Question | null): void {
  lastChoice.value = { question };
}

// Opening another run discards the question.
openedTimeline.subscribe(() => (lastChoice.value = null));
