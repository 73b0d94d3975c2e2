/** The commands with which workers take tasks, keep them, and give them back. */

import type { CallContext } from '../calls/machines/machine-signatures.ts';
import { addressIn, isWakeKey, taskKey } from './addresses.ts';
import { post } from './mailboxes.ts';
import {
  keysUnder,
  type Lane,
  NEVER,
  PAGE_ITEMS,
  page,
  putTask,
  queued,
  removeTask,
  type State,
  type Task,
  tasksFor,
} from './store-maps.ts';

/** `version` is that of the worker's chart. */
export type Lease = { readonly owner: string; readonly leaseMs: number; readonly version?: number };
export type ClaimedTask = Pick<Task, 'work' | 'misfits' | 'crashes' | 'cursor'> & {
  readonly key: string;
  readonly failures: number;
  /** True if this process has just committed its step, after which the actor had nothing due. */
  readonly isFresh?: boolean;
};

/**
 * Actions that wait for earlier ones are made due when those end. They also fall due after this time, which
 * must not change: old logs have calls of these commands, and their replay must write the same values.
 */
export const OUTBOX_CHECK_MS = 60_000;
/** How many entries of the queue a claim looks at, if it cannot simply take the first. */
const SCANNED_TASKS = 200;

type Claim = Lease & { chart: string; lane: Lane; limit: number; maxCrashes: number };

const fits = (task: Task, { version = Number.POSITIVE_INFINITY }: Lease) => (task.version ?? 1) <= version;

/**
 * A promise is late once it has waited in the queue for a tenth of the time until its actor's first timer,
 * which is probably its timeout. It stays late until the actor has fired that timer.
 */
function isLate(state: State, key: string, nowMs: number): boolean {
  const { dueMs, deadlineMs } = tasksFor(state, key).get(key) as Task;
  if (deadlineMs === undefined) return false;
  if (nowMs < deadlineMs) return nowMs - dueMs > (deadlineMs - dueMs) / 10;
  return (state.actors.get(addressIn(key))?.dueMs ?? NEVER) <= nowMs;
}

/**
 * Takes the oldest tasks that are not late, and then the newest ones. In strict FIFO order a backlog would
 * never drain: each promise would start just before its timeout, be aborted, and queue again.
 */
function choose(state: State, request: Claim, nowMs: number): string[] {
  const limit = Math.min(request.limit, PAGE_ITEMS);
  const due = (fromMs: number, limit: number) =>
    queued(state.queue, request.chart, request.lane, { fromMs, untilMs: nowMs, limit }).map(({ key }) => key);
  const isFitting = (key: string) => fits(tasksFor(state, key).get(key) as Task, request);
  const isFirstChoice = (key: string) => isFitting(key) && !isLate(state, key, nowMs);
  const oldest = due(0, limit);
  if (oldest.every(isFirstChoice)) return oldest;
  const chosen = new Set(due(0, SCANNED_TASKS).filter(isFirstChoice));
  // The queue can only be read forwards, so find its newest entries by reading ever longer spans up to now.
  for (let spanMs = 4, fromMs = nowMs; chosen.size < limit && fromMs > 0; spanMs *= 4) {
    fromMs = Math.max(0, nowMs - spanMs);
    const keys = due(fromMs, SCANNED_TASKS);
    for (const key of keys.filter(isFitting).reverse()) chosen.add(key);
    if (keys[0] === oldest[0]) break;
  }
  return [...chosen].slice(0, limit);
}

const workOf = (state: State, key: string) => state.tasks.get(key)?.work ?? state.largeWork.get(key);

function lease(
  state: State,
  [key, task]: [string, Task],
  { owner, leaseMs }: Lease,
  nowMs: number,
): ClaimedTask {
  putTask(state, key, { ...task, owner, dueMs: nowMs + leaseMs }, nowMs);
  const { failures = 0, misfits, crashes, cursor } = task;
  return { key, work: workOf(state, key), failures, misfits, crashes, cursor };
}

export function claim(state: State, request: Claim, { nowMs }: CallContext): ClaimedTask[] {
  const { owner, leaseMs, maxCrashes } = request;
  return page(choose(state, request, nowMs), (key) => workOf(state, key)).flatMap(({ key }, index, all) => {
    const task = tasksFor(state, key).get(key) as Task;
    if (task.previous !== undefined && state.tasks.has(taskKey(addressIn(key), task.previous))) {
      putTask(state, key, { ...task, dueMs: nowMs + OUTBOX_CHECK_MS }, nowMs);
      return [];
    }
    const hasCrashed = task.owner !== undefined && task.owner !== owner;
    const crashes = hasCrashed ? (task.crashes ?? 0) + 1 : task.crashes;
    if (hasCrashed && crashes !== undefined && crashes >= Math.min(2, maxCrashes)) {
      // A task that kills its worker also counts as a crash for the worker's other tasks. Retry them at
      // different times, so that the culprit runs alone, and only it reaches `maxCrashes`.
      const spreadMs = Math.ceil((index / all.length) * leaseMs * 2 ** Math.min(crashes, 8));
      const dueMs = crashes < maxCrashes ? nowMs + spreadMs : NEVER;
      putTask(state, key, { ...task, owner: undefined, isBlocked: undefined, crashes, dueMs }, nowMs);
      if (dueMs === NEVER) state.problems.set(key, `Its worker died or stalled ${crashes} times.`);
      return [];
    }
    return [lease(state, [key, { ...task, crashes }], request, nowMs)];
  });
}

/** Returns the tasks that the caller has lost: they were cancelled, or another worker has them. */
export function renew(
  state: State,
  { keys, owner, leaseMs }: Lease & { keys: string[] },
  { nowMs }: CallContext,
) {
  return keys.filter((key) => {
    const task = tasksFor(state, key).get(key);
    if (task?.owner === owner) putTask(state, key, { ...task, dueMs: nowMs + leaseMs }, nowMs);
    return task?.owner !== owner;
  });
}

/**
 * Moves the task's cursor. If it advances, the failures and the problem are cleared, because they belong to
 * an earlier action. Otherwise `skip` would discard the current action for that one's failure.
 */
function movedTo(state: State, key: string, task: Task, cursor: number | undefined): Task {
  // A task of an earlier release has no cursor, without which `skip` would discard all its actions.
  if (cursor === undefined || cursor <= (task.cursor ?? 0)) return { ...task, cursor: task.cursor ?? cursor };
  state.problems.delete(key);
  return {
    ...task,
    cursor,
    name: undefined,
    failures: undefined,
    misfits: undefined,
    crashes: task.crashes && 0,
  };
}

type Progress = { key: string; owner?: string; cursor: number; name?: string };

/** Stores which of a task's actions runs next. Without `owner`, it is for a task that nobody has claimed. */
export function advance(state: State, { key, owner, cursor, name }: Progress): void {
  const task = state.tasks.get(key);
  if (task && task.owner === owner) state.tasks.set(key, { ...movedTo(state, key, task, cursor), name });
}

export type Failure = Pick<Task, 'name' | 'isBlocked'> & {
  readonly delayMs: number;
  readonly problem: string;
  /** The task has not run, so this is none of its attempts. */
  readonly isMisfit?: boolean;
};
type Release = Pick<Task, 'cursor'> & { key: string; owner: string; failure?: Failure | undefined };

export function release(state: State, request: Release, { nowMs }: CallContext): void {
  const { key, owner, cursor, failure } = request;
  const task = tasksFor(state, key).get(key);
  if (task?.owner !== owner) return;
  const dueMs = nowMs + (failure?.delayMs ?? 0);
  const released = { ...movedTo(state, key, task, cursor), owner: undefined, dueMs };
  if (failure !== undefined) {
    const { name, isBlocked, isMisfit, problem } = failure;
    const { failures = 0, misfits = 0 } = released;
    const counts = isMisfit ? { failures, misfits: misfits + 1 } : { failures: failures + 1 };
    Object.assign(released, { name, isBlocked }, counts);
    state.problems.set(key, problem);
  }
  putTask(state, key, released, nowMs);
}

type Finish = {
  key: string;
  /** It goes to the actor's mailbox. Unless `isEvent` is set, it is the task's result. */
  message?: string | undefined;
  isEvent?: boolean | undefined;
  version?: number | undefined;
  /** Claims the next actions of the outbox. */
  claim?: Lease | undefined;
};

/** Ends a task, or the problem of an actor that has ended in an error. */
export function finish(state: State, request: Finish, { nowMs }: CallContext): ClaimedTask | undefined {
  const { key, message, isEvent, version, claim } = request;
  const address = addressIn(key);
  const next = state.tasks.get(key)?.next;
  if (!removeTask(state, key)) state.problems.delete(key);
  else if (message !== undefined)
    post(state, { address, message, version, isResult: isEvent ? undefined : true }, nowMs);
  if (next === undefined) return undefined;
  const nextKey = taskKey(address, next);
  const task = state.tasks.get(nextKey);
  if (task === undefined || task.owner !== undefined) return undefined;
  if (claim !== undefined && fits(task, claim)) return lease(state, [nextKey, task], claim, nowMs);
  putTask(state, nextKey, { ...task, dueMs: nowMs }, nowMs);
  return undefined;
}

/**
 * Makes the task due now, unless a worker has it. An active actor without a wake task gets one, because an
 * edit of its chart may have added a delay, and only a step starts that timer.
 */
export function resume(state: State, key: string, { nowMs }: CallContext): void {
  const record = isWakeKey(key) ? state.actors.get(addressIn(key)) : undefined;
  if (isWakeKey(key) && (record === undefined || record.isFinished)) return;
  const task = tasksFor(state, key).get(key) ?? (record && { dueMs: nowMs });
  if (task !== undefined && task.owner === undefined)
    putTask(state, key, { ...task, crashes: task.crashes && 0, dueMs: nowMs }, nowMs);
}

/** Moves a task's cursor past the action that has failed. Returns false if it has none. */
export function skipAction(state: State, key: string, { nowMs }: CallContext): boolean {
  const task = state.tasks.get(key);
  if (task?.cursor === undefined) return false;
  // Without a problem, the cursor is at an action that has not failed.
  if (state.problems.delete(key)) {
    const { work, version, next, cursor } = task;
    putTask(state, key, { work, version, next, cursor: cursor + 1, dueMs: nowMs }, nowMs);
  }
  return true;
}

/** Deletes a page of the tasks of an actor that has finished, and returns their keys. */
export function discardTasks(state: State, address: string): string[] {
  const keys = state.actors.get(address)?.isFinished === true ? keysUnder(state.tasks, `${address}\0`) : [];
  for (const key of keys) removeTask(state, key);
  return keys;
}
