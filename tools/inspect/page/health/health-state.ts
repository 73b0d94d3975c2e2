/**
 * The samples of the live cluster. They use a separate connection, so they stay current when the trace lags.
 */

import { computed, effect, signal } from '@preact/signals';
import { verdictOn } from '../../health/health-summary.ts';
import { periodOf } from '../../health/health-timelines.ts';
import type { Severity } from '../../health/health-verdict.ts';
import { appended, type HealthSample } from '../../health/sample.ts';
import { healthSign, source as shown } from '../view-state.ts';

export const samples = signal<readonly HealthSample[]>([]);
/** The length of the displayed period. If null, it fits the samples. */
export const chosenMs = signal<number | null>(null);
/** The browser's clock, which advances even if no sample arrives. */
export const nowMs = signal(Date.now());
/** The period that all rows display. It ends now. */
export const period = computed(() => periodOf(samples.value, nowMs.value, chosenMs.value));
export const verdict = computed(() => verdictOn(samples.value, nowMs.value));

/**
 * The symbol for each severity. It appears in the view switch and the tab's title, so that the status is
 * visible from other views and tabs.
 */
const SIGNS: Readonly<Record<Severity, string>> = { bad: '✕', risk: '!', well: '✓', unknown: '?' };
const TITLE = document.title;

let stream: EventSource | null = null;

/** Subscribes to the health samples at this URL. Later calls do nothing. */
export function followHealth(address: string, onFirstSample: () => void): void {
  if (stream !== null) return;
  stream = new EventSource(address);
  stream.onmessage = ({ data }) => {
    const received = JSON.parse(String(data)) as readonly HealthSample[];
    if (samples.value.length === 0 && received.length > 0) onFirstSample();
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
