/** The explainer of the shown run. Its code is loaded on demand, because it contains XState. */

import { computed, signal } from '@preact/signals';
import type { Explainer } from '../../why/explainer.ts';
import { lazy } from '../lazy-component.tsx';
import { openedTimeline, shownMoment, source } from '../view-state.ts';

const ownClass = lazy(async () => (await import('../../why/explainer.ts')).Explainer);
const ownRules = lazy(async () => (await import('./rule-files.ts')).rules);

/** A run of an edited specification needs the explainer of that specification. */
const explainerClass = computed(() => source.value?.spec?.Explainer ?? ownClass());
const explainer = computed(() => explainerClass.value && new explainerClass.value(openedTimeline.value));

/** The branches of a server's own chart (''), or of a child's chart. Empty while the code is loading. */
export const shownBranches = (child: string) => explainerClass.value?.branchesOf(child) ?? [];

/** Undefined until the sources are loaded. */
export const ruleSource = (name: string) => (source.value?.spec?.rules ?? ownRules())?.get(name);

/** Indexing this many moments takes less than a frame. */
const READ_AT_ONCE = 2_000;
const MOMENTS_IN_SLICE = 50;
const SLICE_MS = 10;
/** While the selection is moving, indexing pauses for this long, so that rendering has priority. */
const DEBOUNCE_MS = 100;

const finishedCount = signal(0);
let reader: Explainer | null = null;

/**
 * The explainer for this moment. Null while its code is loading or the run is still being indexed, after
 * which the calling component re-renders.
 */
export function shownExplainer(moment: number): Explainer | null {
  finishedCount.value;
  const shown = explainer.value;
  if (shown === null || shown.unreadBefore(moment) <= READ_AT_ONCE) return shown;
  if (reader !== shown) void readOn(shown);
  return null;
}

async function readOn(reading: Explainer): Promise<void> {
  reader = reading;
  let settled = shownMoment.peek();
  do {
    const isSettled = shownMoment.peek() === settled;
    settled = shownMoment.peek();
    await new Promise((resolve) => setTimeout(resolve, isSettled ? 0 : DEBOUNCE_MS));
    const endMs = performance.now() + (isSettled ? SLICE_MS : 0);
    while (performance.now() < endMs && reading.unreadBefore(settled) > 0) reading.readOn(MOMENTS_IN_SLICE);
  } while (reader === reading && reading.unreadBefore(shownMoment.peek()) > 0);
  if (reader !== reading) return;
  reader = null;
  finishedCount.value += 1;
}
