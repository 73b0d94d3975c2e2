/** What the store of actors holds, and how its commands find their way in it. README.md has the format. */

import type { ReadonlyStateMap, StateMap } from '../calls/machines/machine-signatures.ts';
import { map } from '../member/machines/define-machine.ts';
import { chartIn, isWakeKey } from './addresses.ts';
import type { Shape } from './context-fields.ts';

export type ActorRecord = {
  /** Random, so that it does not recur when an id is used again, or after a restore. */
  readonly etag: string;
  /** The time of the commit. */
  readonly atMs: number;
  /** When its first timer is due. */
  readonly dueMs?: number | undefined;
  /** A finished actor never changes again. */
  readonly isFinished?: true | undefined;
  readonly state: string;
};

export type Mail = {
  readonly atMs: number;
  readonly message: string;
  /** The result of a promise, which is of no use once the actor has finished. */
  readonly isResult?: true | undefined;
};
/** The numbers of an actor's first message, and of the one after its last. */
type Mailbox = readonly [first: number, end: number];

export type Task = {
  /** When it can be claimed. With an owner, that is the end of the lease. */
  readonly dueMs: number;
  readonly owner?: string | undefined;
  /** How often it has thrown, how often its lease has expired, and how often a worker's chart did not fit. */
  readonly failures?: number | undefined;
  readonly crashes?: number | undefined;
  readonly misfits?: number | undefined;
  /** What a task other than a wake task does, unless that is in the map `largeWork`. */
  readonly work?: string | undefined;
  /** Only in a wake task, and only while the actor has messages. */
  readonly mailbox?: Mailbox | undefined;
  /** The lowest version of the chart that may claim it. Default: 1. */
  readonly version?: number | undefined;
  /** For a promise: when the first timer that its actor had at the start is due. */
  readonly deadlineMs?: number | undefined;
  /** For actions: the ids of the tasks before and after it in the actor's outbox. */
  readonly previous?: string | undefined;
  readonly next?: string | undefined;
  /** For actions: how many of them are known to be done. */
  readonly cursor?: number | undefined;
  /** The name of the action or promise that has failed. */
  readonly name?: string | undefined;
  /** A promise has not started because its actor cannot take a step that comes first. */
  readonly isBlocked?: boolean | undefined;
};

/**
 * The processes that have lost several conflicts for an actor. Only the first may commit, until `untilMs`.
 */
export type Turns = {
  readonly waiting: readonly { readonly id: string; readonly holdMs: number }[];
  readonly untilMs: number;
};

/**
 * A section of the queue. Wake tasks have their own, with separate capacity in each worker. Otherwise
 * promises that hang could fill all workers, and none would fire the timeouts that abort them.
 */
export type Lane = 'wake' | 'work' | 'expiry';

export const maps = {
  actors: map<ActorRecord>(),
  mail: map<Mail>(),
  tasks: map<Task>(),
  wakes: map<Task>(),
  /** The work of a task, if it is large. In the task, it would be written again with each lease renewal. */
  largeWork: map<string>(),
  problems: map<string>(),
  queue: map<0>(),
  /** Workers watch the key of their chart. */
  signals: map<0>(),
  turns: map<Turns>(),
  /** See `event-keys.ts`. */
  keys: map<0>(),
  /** By a chart and its version, the fields of the contexts of its machines. */
  shapes: map<readonly Shape[]>(),
};

type ValueIn<Name extends keyof typeof maps> = NonNullable<ReturnType<(typeof maps)[Name]['get']>>;
export type State = { readonly [Name in keyof typeof maps]: StateMap<ValueIn<Name>> };

/** A worker looks at the queue at least this often, so a task that is due later needs no signal. */
export const POLL_MS = 1000;
/** A time that is never reached, and still fits the keys of the queue. */
export const NEVER = 2 ** 51;
/** These keep a call short, and its result below 1 MiB. */
export const PAGE_ITEMS = 100;
const PAGE_CHARACTERS = 128 * 1024;
const TIME_DIGITS = 10;

export const sortable = (ms: number): string =>
  Math.min(Math.ceil(ms), NEVER).toString(36).padStart(TIME_DIGITS, '0');
const lanePrefix = (chart: string, lane: Lane) => `${chart}\0${lane}\0`;
export const tasksFor = (state: State, key: string): StateMap<Task> =>
  isWakeKey(key) ? state.wakes : state.tasks;

export const hasFailed = ({ failures, crashes, misfits }: Task): boolean =>
  (failures ?? crashes ?? misfits) !== undefined;

/** Version 1 is not stored, which keeps the tasks of most charts small. */
export const versionAbove = (...versions: (number | undefined)[]): number | undefined =>
  versions.reduce((most, version = 1) => (version > (most ?? 1) ? version : most), undefined);

export function queueKey(key: string, dueMs: number, lane: Lane = isWakeKey(key) ? 'wake' : 'work'): string {
  const chart = chartIn(key);
  return lanePrefix(chart, lane) + sortable(dueMs) + key.slice(chart.length);
}

/** The first entries of a lane that are due from `fromMs` to `untilMs`. */
export function queued(
  queue: ReadonlyStateMap<0>,
  chart: string,
  lane: Lane,
  { fromMs = 0, untilMs = NEVER - 1, limit = 1 },
) {
  const from = lanePrefix(chart, lane);
  return queue
    .keys({ from: from + sortable(fromMs), to: from + sortable(untilMs + 1), limit })
    .map((entry) => ({
      entry,
      dueMs: Number.parseInt(entry.slice(from.length, from.length + TIME_DIGITS), 36),
      key: chart + entry.slice(from.length + TIME_DIGITS),
    }));
}

/** Reads the values of the first keys that fit a page, and at least one. */
export function page(keys: readonly string[], read: (key: string) => string | undefined) {
  const items: { key: string; text: string | undefined }[] = [];
  let characters = 0;
  for (const key of keys) {
    const text = read(key);
    characters += key.length + (text?.length ?? 0);
    if (characters > PAGE_CHARACTERS && items.length > 0) break;
    items.push({ key, text });
  }
  return items;
}

/** The first keys that start with `prefix` and follow `after`. */
export function keysUnder(
  entries: ReadonlyStateMap<unknown>,
  prefix: string,
  after?: string,
  limit = PAGE_ITEMS,
): string[] {
  return entries.keys({ prefix, after, limit });
}

export function putTask(state: State, key: string, task: Task, nowMs: number): void {
  const before = tasksFor(state, key).get(key);
  tasksFor(state, key).set(key, task);
  if (before?.dueMs !== task.dueMs) {
    if (before !== undefined) state.queue.delete(queueKey(key, before.dueMs));
    state.queue.set(queueKey(key, task.dueMs), 0);
  }
  if (task.owner === undefined && task.dueMs < nowMs + POLL_MS) state.signals.set(chartIn(key), 0);
}

/** Returns false if there is no such task. */
export function removeTask(state: State, key: string): boolean {
  const task = tasksFor(state, key).get(key);
  if (task === undefined) return false;
  tasksFor(state, key).delete(key);
  state.queue.delete(queueKey(key, task.dueMs));
  if (task.work === undefined && !isWakeKey(key)) state.largeWork.delete(key);
  if (hasFailed(task)) state.problems.delete(key);
  return true;
}
