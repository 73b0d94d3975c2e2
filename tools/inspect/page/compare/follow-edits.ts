/** Receives edits of the specification, compares each one with the baseline, and opens the compared runs. */

import { computed, signal } from '@preact/signals';
import { type Sides, timelineOf } from '../../compare/difference.ts';
import { summaryOf } from '../../compare/edit-words.ts';
import type { Findings } from '../../compare/findings.ts';
import { type PlayedRun, performIfPossible, type Run } from '../../compare/played-run.ts';
import type { SpecEdit } from '../../compare/spec-edit.ts';
import { openSimulation } from '../sources/simulation.ts';
import { showSource } from '../sources/source.ts';
import { showError, source } from '../view-state.ts';
import type { ComparisonReport, ComparisonRequest } from './comparison-worker.ts';

/** Null: there was no edit yet. */
export const edit = signal<SpecEdit | null>(null);
/** Null: nothing is compared. */
export const findings = signal<Findings | null>(null);
/** The edit with which later ones are compared; null: the specification at the start. */
export const baseline = signal<SpecEdit | null>(null);
const isDisconnected = signal(false);

export const summary = computed(() =>
  summaryOf({
    edit: edit.value,
    found: findings.value,
    baseline: baseline.value,
    isDisconnected: isDisconnected.value,
  }),
);

/** A simulation that runs by itself has any number of commands. The first difference cannot wait for them. */
const MAX_SHOWN_COMMANDS = 300;
/** The worker reports several times a second, so after this time without a message a step will never end. */
const TIMEOUT_SECONDS = 10;

/** It knows the baseline, and compares one edit. */
let worker: Worker | undefined;
/** It runs while the worker compares. */
let clock: number | undefined;
/** The browser keeps modules by their address, but a server that starts again numbers them from 0. */
let connection = 0;

/** The server builds two modules for each edit. */
const addressOf = (kind: 'player' | 'engine', number: number) =>
  new URL(`core/${kind}-${number}.js?connection=${connection}`, location.href).href;

export const baselineNumber = () => baseline.value?.number ?? 0;

export function followEdits(route: string): void {
  const edits = new EventSource(route);
  edits.onmessage = ({ data }) => take(JSON.parse(String(data)) as SpecEdit);
  // A server that has started again counts its edits from the beginning, and compares with its own start.
  edits.onopen = () => {
    connection += 1;
    edit.value = null;
    isDisconnected.value = false;
    takeAsBaseline();
  };
  // The browser connects again by itself.
  edits.onerror = () => (isDisconnected.value = true);
}

/** Compares the next edits with the current version. */
export function takeAsBaseline(): void {
  baseline.value = edit.value;
  findings.value = null;
  replaceWorker();
}

/** The search cannot be interrupted, so each comparison has a worker of its own. */
function replaceWorker(): void {
  clearInterval(clock);
  clock = undefined;
  worker?.terminate();
  worker = new Worker(new URL('./comparison-worker.ts', import.meta.url), { type: 'module' });
  worker.postMessage(addressOf('player', baselineNumber()) satisfies ComparisonRequest);
}

function stop(): void {
  if (clock !== undefined) replaceWorker();
  findings.value = null;
}

function take(message: SpecEdit): void {
  const isComparable = message.status !== 'refused' && message.number !== baselineNumber();
  if (message.edit !== edit.value?.edit || !isComparable) stop();
  edit.value = message;
  if (isComparable && message.status === 'ready' && message.number !== findings.value?.modules.edited)
    compare(message.number);
}

function compare(number: number): void {
  stop();
  const used = worker as Worker;
  const modules = { old: baselineNumber(), edited: number };
  findings.value = {
    modules,
    current: '',
    isStopped: false,
    compared: 0,
    different: null,
    phases: 0,
    result: null,
  };
  const learn = (news: Partial<Findings>) => {
    findings.value &&= { ...findings.value, ...news };
    if (news.isStopped === true || news.result !== undefined) replaceWorker();
  };
  // Loading the modules and playing the baseline can take long on a busy machine, but never runs edited code.
  let secondsLeft = Number.POSITIVE_INFINITY;
  used.onmessage = ({ data }: MessageEvent<ComparisonReport>) => {
    secondsLeft = TIMEOUT_SECONDS;
    if (used === worker) return 'failure' in data ? complain(data.failure) : learn(data);
  };
  used.onerror = ({ message }) => complain(message);
  // Counts ticks, not time: while the page itself is busy, the messages of the worker wait.
  clock = window.setInterval(() => {
    secondsLeft -= 1;
    if (secondsLeft === 0) learn({ isStopped: true });
  }, 1000);
  used.postMessage({ edited: addressOf('player', number), shown: shownRuns() } satisfies ComparisonRequest);
}

function complain(reason: string): void {
  stop();
  showError(`Cannot play the edited specification: ${reason}`);
}

function shownRuns(): readonly Run[] {
  const playground = source.value?.playground;
  if (playground == null) return [];
  const commands = playground.commands.slice(0, MAX_SHOWN_COMMANDS);
  return [{ title: 'the run that you have open', seed: playground.options.seed ?? 1, commands }];
}

export const sideNames = { old: 'Before your edit', edited: 'With your edit' } as const;

/** Opens one side in the normal view, at the moment `from`. The chart of this side explains the steps. */
export async function openRun(played: PlayedRun, side: keyof Sides<unknown>, from?: number): Promise<void> {
  const address = addressOf('engine', findings.value?.modules[side] ?? 0);
  const { Playground, Explainer }: typeof import('../../compare/engine.ts') = await import(
    /* @vite-ignore */ address
  );
  const about = { title: `${played.title} (${sideNames[side].toLowerCase()})`, Explainer };
  const { run } = played;
  if (run === null)
    return showSource({ kind: 'trace', playground: null, ...about }, timelineOf(played[side]), from);
  // A simulation, so that the user can continue it.
  openSimulation({ ...about, from }, (onMoment) => {
    const playground = new Playground({ seed: run.seed, onMoment });
    for (const command of run.commands) performIfPossible(playground, command);
    return playground;
  });
}
