/** The commands' access to the messages that wait for an actor, and to the task that delivers them. */

import { wakeKey } from './addresses.ts';
import {
  hasFailed,
  type Mail,
  NEVER,
  PAGE_ITEMS,
  putTask,
  removeTask,
  type State,
  versionAbove,
} from './store-maps.ts';

export type Letter = Omit<Mail, 'atMs'> & {
  readonly address: string;
  /** Set if the sender has the same chart as the receiver. */
  readonly version?: number | undefined;
};

export const mailKey = (address: string, number: number): string => `${address}\0${number}`;

export function post(state: State, { address, message, isResult, version }: Letter, nowMs: number): void {
  const record = state.actors.get(address);
  const hasReceiver = record !== undefined && !record.isFinished;
  if (!hasReceiver && isResult) return;
  const key = wakeKey(address);
  const wake = state.wakes.get(key) ?? { dueMs: nowMs };
  const [first, end] = wake.mailbox ?? [0, 0];
  state.mail.set(mailKey(address, end), { atMs: nowMs, message, isResult });
  // A new message normally makes the wake task due. But if a worker has the task, `dueMs` is the end of its
  // lease, and the worker learns of the message when it commits. If the task has failed, `dueMs` is the end
  // of its backoff, and each message would otherwise cause another failing attempt.
  const keepsTime = wake.owner !== undefined || hasFailed(wake);
  const dueMs = !hasReceiver ? NEVER : keepsTime ? wake.dueMs : Math.min(wake.dueMs, nowMs);
  const mailbox = [first, end + 1] as const;
  putTask(state, key, { ...wake, dueMs, mailbox, version: versionAbove(wake.version, version) }, nowMs);
  if (!hasReceiver) state.problems.set(key, record === undefined ? NOT_STARTED : FINISHED);
}

const NOT_STARTED = 'Messages wait for this actor, which does not exist. Start it, or skip them.';
const FINISHED =
  'Messages have reached this actor after it had finished. Skip them once you have dealt with that.';

type Stepped = { address: string; takesMail: boolean; version?: number | undefined };

/**
 * Schedules the next wake task of an actor that is active after a step. Returns true if it is due at once.
 */
export function scheduleWake(state: State, step: Stepped, timerDueMs: number, nowMs: number): boolean {
  const key = wakeKey(step.address);
  const wake = state.wakes.get(key);
  let [first, end] = wake?.mailbox ?? [0, 0];
  if (step.takesMail) state.mail.delete(mailKey(step.address, first++));
  const mailbox = first < end ? ([first, end] as const) : undefined;
  const dueMs = mailbox === undefined ? timerDueMs : Math.min(timerDueMs, nowMs);
  if (wake !== undefined && state.problems.has(key)) state.problems.delete(key);
  if (dueMs >= NEVER) {
    if (wake !== undefined) removeTask(state, key);
    return false;
  }
  const isDue = dueMs <= nowMs;
  // A worker keeps its lease until the actor has nothing more to do.
  const lease = isDue && wake?.owner !== undefined && { owner: wake.owner, dueMs: wake.dueMs };
  const version = versionAbove(step.version, mailbox && wake?.version);
  putTask(state, key, { dueMs, mailbox, version, ...lease }, nowMs);
  return isDue;
}

/** Ends the wake task of an actor that has finished. Messages that it has not read become a problem. */
export function closeMailbox(state: State, { address, takesMail }: Stepped, nowMs: number): void {
  const key = wakeKey(address);
  let [first, end] = state.wakes.get(key)?.mailbox ?? [0, 0];
  if (takesMail) state.mail.delete(mailKey(address, first++));
  while (first < end && state.mail.get(mailKey(address, first))?.isResult)
    state.mail.delete(mailKey(address, first++));
  removeTask(state, key);
  if (first === end) return;
  putTask(state, key, { dueMs: NEVER, mailbox: [first, end] }, nowMs);
  state.problems.set(key, FINISHED);
}

/** Deletes a page of the messages that have no receiver. Returns true if there are more. */
export function discardMail(state: State, address: string): boolean {
  const key = wakeKey(address);
  const [wake, record] = [state.wakes.get(key), state.actors.get(address)];
  if (wake?.mailbox === undefined || (record !== undefined && !record.isFinished)) return false;
  const [first, end] = wake.mailbox;
  const kept = Math.min(first + PAGE_ITEMS, end);
  for (let number = first; number < kept; number += 1) state.mail.delete(mailKey(address, number));
  if (kept < end) state.wakes.set(key, { ...wake, mailbox: [kept, end] });
  else if (removeTask(state, key)) state.problems.delete(key);
  return kept < end;
}
