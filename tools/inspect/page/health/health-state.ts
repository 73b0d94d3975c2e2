/**
 * The samples of the live cluster. They have a connection of their own, so they are current when steps are
 * late.
 */

import { computed, effect, signal } from '@preact/signals';
import { periodOf } from '../../health/lanes.ts';
import type { Severity } from '../../health/problems.ts';
import { appended, type HealthSample } from '../../health/sample.ts';
import { verdictOn } from '../../health/verdict.ts';
import { healthSign, source as shown } from '../view-state.ts';

export const samples = signal<readonly HealthSample[]>([]);
/** The length of the shown period; null: as long as there are samples. */
export const chosenMs = signal<number | null>(null);
/** The time of the page, which goes on when no sample arrives. */
export const nowMs = signal(Date.now());
/** All rows share it. It ends now. */
export const period = computed(() => periodOf(samples.value, nowMs.value, chosenMs.value));
export const verdict = computed(() => verdictOn(samples.value, nowMs.value));

/** Also seen when another view or another window is in front. */
const SIGNS: Readonly<Record<Severity, string>> = { bad: '✕', risk: '!', well: '✓', unknown: '?' };
const TITLE = document.title;

let stream: EventSource | null = null;

/** Begins to follow the health at this address, once. */
export function followHealth(address: string, onFirstAnswer: () => void): void {
  if (stream !== null) return;
  stream = new EventSource(address);
  stream.onmessage = ({ data }) => {
    const received = JSON.parse(String(data)) as readonly HealthSample[];
    if (samples.value.length === 0 && received.length > 0) onFirstAnswer();
    samples.value = appended(samples.value, received);
    nowMs.value = Date.now();
  };
  effect(() => {
    const isKnown = shown.value?.kind === 'live' && samples.value.length > 0;
    const sign = isKnown ? SIGNS[verdict.value.severity] : '';
    healthSign.value = sign;
    document.title = `${sign} ${TITLE}`.trim();
  });
  setInterval(() => {
    nowMs.value = Date.now();
  }, 1000);
}
