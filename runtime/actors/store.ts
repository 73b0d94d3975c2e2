/**
 * The replicated part: the actors' records, their mailboxes, and a queue of leased tasks. It knows neither
 * XState nor the charts. Its maps and commands are a stored format: see README.md.
 */

import { type CallContext, defineMachine, map, type ReadonlyStateMap, type StateMap } from '../index.ts';
import { addressIn, chartIn, isWakeKey, taskKey, wakeKey } from './addresses.ts';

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

type Mail = { readonly atMs: number; readonly message: string };
/** The numbers of an actor's first message, and of the one after its last. */
type Mailbox = readonly [first: number, end: number];

type Task = {
  /** When it can be claimed. With an owner, that is the end of the lease. */
  readonly dueMs: number;
  readonly owner?: string | undefined;
  /** How often it has thrown, and how often its lease has expired. */
  readonly failures?: number | undefined;
  readonly crashes?: number | undefined;
  /** What a task other than a wake task does, unless that is in the map `largeWork`. */
  readonly work?: string | undefined;
  /** Only in a wake task, and only while the actor has messages. */
  readonly mailbox?: Mailbox | undefined;
};

/** One step of one actor. It takes effect as a whole, or not at all. */
export type Change = {
  readonly address: string;
  /** The etag that the record must have. Undefined if it must not exist. */
  readonly expected: string | undefined;
  /** The caller has not read the actor, so the change must not overtake a message or a due timer. */
  readonly isGuess: boolean;
  readonly etag: string;
  readonly state: string;
  /** The first deadline of the timers that were running, and the shortest delay of those that start now. */
  readonly dueMs: number;
  readonly delayMs: number;
  /** Set if the actor has finished. */
  readonly retainMs: number | undefined;
  readonly takesMail: boolean;
  readonly messages: readonly { readonly address: string; readonly message: string }[];
  readonly added: readonly { readonly id: string; readonly work: string }[];
  readonly removed: readonly string[];
  /** Claims the first `count` of the added tasks. */
  readonly claim?: (Lease & { readonly count: number }) | undefined;
};

/** `isDue` says that the actor has another message or timer to process. */
export type Committed = { readonly atMs: number; readonly isDue: boolean };
export type Lease = { readonly owner: string; readonly leaseMs: number };
export type ClaimedTask = {
  readonly key: string;
  readonly failures: number;
  readonly work?: string | undefined;
};

export type View = {
  readonly nowMs: number;
  readonly record?: ActorRecord | undefined;
  /** The first message in the mailbox. */
  readonly mail?: Mail | undefined;
  /** Why a worker could not deliver the next message or timer, and whether workers have given up. */
  readonly problem?: string | undefined;
  readonly isParked?: boolean;
  /** Set by a caller that has made up the view from its cache. */
  readonly isGuess?: boolean;
};

/** Wake tasks have their own lane, or promises that hang would keep their timeouts from firing. */
export type Lane = 'wake' | 'work' | 'expiry';

const maps = {
  actors: map<ActorRecord>(),
  mail: map<Mail>(),
  tasks: map<Task>(),
  wakes: map<Task>(),
  /** It is kept apart from its task, which each renewal writes again. */
  largeWork: map<string>(),
  problems: map<string>(),
  queue: map<0>(),
  /** Workers watch the key of their chart. */
  signals: map<0>(),
};

type ValueIn<Name extends keyof typeof maps> = NonNullable<ReturnType<(typeof maps)[Name]['get']>>;
type State = { readonly [Name in keyof typeof maps]: StateMap<ValueIn<Name>> };

/** A worker looks at the queue at least this often, so a task that is due later needs no signal. */
export const POLL_MS = 1000;
/** A time that is never reached, and still fits the keys of the queue. */
export const NEVER = 2 ** 51;
/** These keep a call short, and its result below 1 MiB. */
export const PAGE_ITEMS = 100;
const PAGE_CHARACTERS = 128 * 1024;
const TIME_DIGITS = 10;
const MAX_INLINE_CHARACTERS = 1024;

const sortable = (ms: number) => Math.min(Math.ceil(ms), NEVER).toString(36).padStart(TIME_DIGITS, '0');
const lanePrefix = (chart: string, lane: Lane) => `${chart}\0${lane}\0`;
const tasksFor = (state: State, key: string) => (isWakeKey(key) ? state.wakes : state.tasks);
const mailKey = (address: string, number: number) => `${address}\0${number}`;

function queueKey(key: string, dueMs: number, lane: Lane = isWakeKey(key) ? 'wake' : 'work'): string {
  const chart = chartIn(key);
  return lanePrefix(chart, lane) + sortable(dueMs) + key.slice(chart.length);
}

/** The first entries of a lane that are due by `untilMs`. */
function queued(queue: ReadonlyStateMap<0>, chart: string, lane: Lane, { untilMs = NEVER - 1, limit = 1 }) {
  const from = lanePrefix(chart, lane);
  return queue.keys({ from, to: from + sortable(untilMs + 1), limit }).map((entry) => ({
    entry,
    dueMs: Number.parseInt(entry.slice(from.length, from.length + TIME_DIGITS), 36),
    key: chart + entry.slice(from.length + TIME_DIGITS),
  }));
}

/** Reads the values of the first keys that fit a page, and at least one. */
function page(keys: readonly string[], read: (key: string) => string | undefined) {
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

/** The first keys that start with `prefix` and follow `after`. The prefix ends with `/` or NUL. */
function keysUnder(entries: ReadonlyStateMap<unknown>, prefix: string, after?: string): string[] {
  const to = prefix.slice(0, -1) + (prefix.endsWith('/') ? '0' : '\u0001');
  return entries.keys({ from: after === undefined ? prefix : `${after}\0`, to, limit: PAGE_ITEMS });
}

function putTask(state: State, key: string, task: Task, nowMs: number): void {
  const before = tasksFor(state, key).get(key);
  tasksFor(state, key).set(key, task);
  if (before?.dueMs !== task.dueMs) {
    if (before !== undefined) state.queue.delete(queueKey(key, before.dueMs));
    state.queue.set(queueKey(key, task.dueMs), 0);
  }
  if (task.owner === undefined && task.dueMs < nowMs + POLL_MS) state.signals.set(chartIn(key), 0);
}

/** Returns false if there is no such task. */
function removeTask(state: State, key: string): boolean {
  const task = tasksFor(state, key).get(key);
  if (task === undefined) return false;
  tasksFor(state, key).delete(key);
  state.queue.delete(queueKey(key, task.dueMs));
  if (task.work === undefined && !isWakeKey(key)) state.largeWork.delete(key);
  if ((task.failures ?? task.crashes) !== undefined) state.problems.delete(key);
  return true;
}

function post(state: State, address: string, message: string, nowMs: number): void {
  const record = state.actors.get(address);
  if (record === undefined || record.isFinished) return;
  const key = wakeKey(address);
  const wake = state.wakes.get(key) ?? { dueMs: nowMs };
  const [first, end] = wake.mailbox ?? [0, 0];
  state.mail.set(mailKey(address, end), { atMs: nowMs, message });
  // An owner finds the message when it commits, and a message must not cut a backoff short.
  const keepsTime = (wake.owner ?? wake.crashes ?? wake.failures) !== undefined;
  const dueMs = keepsTime ? wake.dueMs : Math.min(wake.dueMs, nowMs);
  putTask(state, key, { ...wake, dueMs, mailbox: [first, end + 1] }, nowMs);
}

/** Schedules the actor's next wake task after a step. Returns true if that is due at once. */
function scheduleWake(state: State, change: Change, timerDueMs: number, nowMs: number): boolean {
  const key = wakeKey(change.address);
  const wake = state.wakes.get(key);
  let [first, end] = wake?.mailbox ?? [0, 0];
  if (change.takesMail) state.mail.delete(mailKey(change.address, first++));
  const mailbox = first < end ? ([first, end] as const) : undefined;
  const dueMs = mailbox === undefined ? timerDueMs : Math.min(timerDueMs, nowMs);
  if (dueMs >= NEVER || change.retainMs !== undefined) {
    if (wake !== undefined) removeTask(state, key);
    return false;
  }
  if (state.problems.has(key)) state.problems.delete(key);
  const isDue = dueMs <= nowMs;
  // A worker keeps its lease until the actor has nothing more to do.
  const lease = isDue && wake?.owner !== undefined && { owner: wake.owner, dueMs: wake.dueMs };
  putTask(state, key, { dueMs, mailbox, ...lease }, nowMs);
  return isDue;
}

function addTasks(state: State, { address, added, claim }: Change, nowMs: number): void {
  for (const [index, { id, work }] of added.entries()) {
    const isClaimed = claim !== undefined && index < claim.count;
    const task = isClaimed ? { owner: claim.owner, dueMs: nowMs + claim.leaseMs } : { dueMs: nowMs };
    const isInline = work.length <= MAX_INLINE_CHARACTERS;
    if (!isInline) state.largeWork.set(taskKey(address, id), work);
    putTask(state, taskKey(address, id), isInline ? { work, ...task } : task, nowMs);
  }
}

/** Returns null after a conflict. */
function commit(state: State, change: Change, nowMs: number): Committed | null {
  const { address, etag, retainMs } = change;
  const before = state.actors.get(address);
  if (before?.etag !== change.expected) return null;
  const hasMail = change.isGuess && state.wakes.get(wakeKey(address))?.mailbox !== undefined;
  if (hasMail || (change.isGuess && (before?.dueMs ?? NEVER) <= nowMs)) return null;
  const timerDueMs = Math.min(change.dueMs, nowMs + change.delayMs);
  const dueMs = timerDueMs < NEVER ? timerDueMs : undefined;
  const isFinished = retainMs === undefined ? undefined : true;
  state.actors.set(address, { etag, atMs: nowMs, dueMs, isFinished, state: change.state });
  if (retainMs !== undefined) state.queue.set(queueKey(address, nowMs + retainMs, 'expiry'), 0);
  for (const id of change.removed) removeTask(state, taskKey(address, id));
  addTasks(state, change, nowMs);
  // This comes before the wake task, because an actor may send a message to its own address.
  for (const { address: to, message } of change.messages) post(state, to, message, nowMs);
  return { atMs: nowMs, isDue: scheduleWake(state, change, timerDueMs, nowMs) };
}

type Claim = Lease & { chart: string; lane: Lane; limit: number; maxCrashes: number };

function claim(state: State, request: Claim, { nowMs }: CallContext): ClaimedTask[] {
  const { chart, lane, owner, leaseMs, maxCrashes } = request;
  const limit = Math.min(request.limit, PAGE_ITEMS);
  const keys = queued(state.queue, chart, lane, { untilMs: nowMs, limit }).map(({ key }) => key);
  const workOf = (key: string) => state.tasks.get(key)?.work ?? state.largeWork.get(key);
  return page(keys, workOf).flatMap(({ key, text: work }, index, all) => {
    const task = tasksFor(state, key).get(key) as Task;
    const hasCrashed = task.owner !== undefined && task.owner !== owner;
    const crashes = hasCrashed ? (task.crashes ?? 0) + 1 : task.crashes;
    if (hasCrashed && crashes !== undefined && crashes >= Math.min(2, maxCrashes)) {
      // A task that kills its worker takes others with it. Spread them out, so that it fails alone.
      const spreadMs = Math.ceil((index / all.length) * leaseMs * 2 ** Math.min(crashes, 8));
      const dueMs = crashes < maxCrashes ? nowMs + spreadMs : NEVER;
      putTask(state, key, { ...task, owner: undefined, crashes, dueMs }, nowMs);
      if (dueMs === NEVER) state.problems.set(key, `Its worker died or stalled ${crashes} times.`);
      return [];
    }
    putTask(state, key, { ...task, owner, crashes, dueMs: nowMs + leaseMs }, nowMs);
    return [{ key, work, failures: task.failures ?? 0 }];
  });
}

/** Returns the tasks that the caller has lost: they were cancelled, or another worker has them. */
function renew(state: State, { keys, owner, leaseMs }: Lease & { keys: string[] }, { nowMs }: CallContext) {
  return keys.filter((key) => {
    const task = tasksFor(state, key).get(key);
    if (task?.owner === owner) putTask(state, key, { ...task, dueMs: nowMs + leaseMs }, nowMs);
    return task?.owner !== owner;
  });
}

type Release = { key: string; owner: string; failure?: { delayMs: number; problem: string } | undefined };

function release(state: State, { key, owner, failure }: Release, { nowMs }: CallContext): void {
  const task = tasksFor(state, key).get(key);
  if (task?.owner !== owner) return;
  const failures = failure === undefined ? task.failures : (task.failures ?? 0) + 1;
  putTask(state, key, { ...task, owner: undefined, failures, dueMs: nowMs + (failure?.delayMs ?? 0) }, nowMs);
  if (failure !== undefined) state.problems.set(key, failure.problem);
}

/** Ends a task. The `message` with its result goes to the actor's mailbox. */
function finish(state: State, task: { key: string; message?: string | undefined }, { nowMs }: CallContext) {
  const { key, message } = task;
  if (removeTask(state, key) && message !== undefined) post(state, addressIn(key), message, nowMs);
}

/** Makes the task due now, unless a worker has it. An actor without a timer wakes too: it may need one. */
function resume(state: State, key: string, { nowMs }: CallContext): void {
  const record = isWakeKey(key) ? state.actors.get(addressIn(key)) : undefined;
  const task = tasksFor(state, key).get(key) ?? (record && !record.isFinished ? { dueMs: nowMs } : undefined);
  if (task !== undefined && task.owner === undefined)
    putTask(state, key, { ...task, crashes: task.crashes && 0, dueMs: nowMs }, nowMs);
}

/** Deletes finished actors. It adds nothing, so it works in a store that is completely full. */
function expire({ actors, mail, queue }: State, chart: string, { nowMs }: CallContext): void {
  const due = queued(queue, chart, 'expiry', { untilMs: nowMs, limit: PAGE_ITEMS });
  for (const { entry, key: address } of due) {
    const unread = keysUnder(mail, `${address}\0`);
    for (const key of unread) mail.delete(key);
    // A mailbox can be of any size, so the next call continues.
    if (unread.length > 0) return;
    actors.delete(address);
    queue.delete(entry);
  }
}

type Page = { map: 'actors' | 'problems'; prefix: string; after?: string | undefined };

/** Pass it to every member in the option `machines`. Its commands and maps are not for direct use. */
export const actorStore = defineMachine({
  name: 'raftchart-actors',
  state: maps,
  commands: {
    commit: (state, changes: Change[], { nowMs }) => changes.map((change) => commit(state, change, nowMs)),
    claim,
    renew,
    release,
    finish,
    resume,
    expire,
  },
  queries: {
    load({ actors, mail, wakes, problems }, address: string, { nowMs }): View {
      const wake = wakes.get(wakeKey(address));
      return {
        nowMs,
        record: actors.get(address),
        mail: wake?.mailbox && mail.get(mailKey(address, wake.mailbox[0])),
        problem: problems.get(wakeKey(address)),
        isParked: wake?.dueMs === NEVER,
      };
    },
    /** For each lane, the time until its first entry is due. Negative if that is overdue. */
    dueInMs({ queue }, chart: string, { nowMs }) {
      const first = (lane: Lane) => (queued(queue, chart, lane, {})[0]?.dueMs ?? NEVER) - nowMs;
      return { wake: first('wake'), work: first('work'), expiry: first('expiry') };
    },
    list({ actors, problems }, { map, prefix, after }: Page) {
      if (map === 'actors') return page(keysUnder(actors, prefix, after), (key) => actors.get(key)?.state);
      return page(keysUnder(problems, prefix, after), (key) => problems.get(key));
    },
    count: ({ actors, tasks, mail, problems }) => ({
      actors: actors.size,
      tasks: tasks.size,
      messages: mail.size,
      problems: problems.size,
    }),
  },
});
