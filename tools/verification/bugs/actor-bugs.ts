/** Each removes a rule of durable actors. `npm run simulate -- --actors --inject-bug ID` must detect it. */

import type { KnownBug } from './known-bug.ts';

const runner = 'runtime/actors/task-runner.ts';

export const actorBugs: readonly KnownBug[] = [
  {
    id: 'tasks-have-no-version',
    name: 'a worker runs the tasks that a higher version of its chart has written',
    why: 'It takes cents for euros.',
    simulation: { mode: 'actors', check: 'money', firstSeed: 10 },
    path: 'runtime/actors/task-queue.ts',
    from: '(task.version ?? 1) <= version',
    to: 'true',
  },
  {
    id: 'data-not-migrated',
    name: 'a higher version gets the data of tasks and messages as it was stored',
    why: 'It takes euros for cents.',
    simulation: { mode: 'actors', check: 'money', firstSeed: 1 },
    path: 'runtime/actors/migration.ts',
    from: 'version === chart.version ||',
    to: 'true ||',
  },
  {
    id: 'promise-starts-late',
    name: 'a promise starts although a timer of its actor is due',
    why: 'After an outage, orders are charged and then cancelled.',
    simulation: { mode: 'actors', check: 'too late', firstSeed: 30 },
    path: runner,
    from: 'this.#task.isFresh !== true',
    to: 'this.#task.isFresh !== true && version !== chart.version',
  },
  {
    id: 'actions-overtake',
    name: 'the actions of different steps run concurrently',
    why: 'An earlier one that is retried overwrites the effect of a later one.',
    simulation: { mode: 'actors', check: 'outbox', firstSeed: 1 },
    path: 'runtime/actors/draft.ts',
    from: 'previous: state.outbox,',
    to: '',
  },
  {
    id: 'events-overtake',
    name: 'the calls of one process for one actor do not wait for each other',
    why: 'An event that is retried after a conflict or a leader change is applied after a later one.',
    simulation: { mode: 'actors', check: 'event order', firstSeed: 3 },
    path: 'runtime/actors/call-queues.ts',
    from: 'this.#queues.set(address, queue);',
    to: '',
  },
  {
    id: 'mail-dropped',
    name: 'a message to an actor that is not running is dropped',
    why: 'A transfer is debited and never credited, and no problem is listed.',
    simulation: { mode: 'actors', check: 'money', firstSeed: 1 },
    path: 'runtime/actors/mailboxes.ts',
    from: '!hasReceiver && isResult',
    to: '!hasReceiver',
  },
  {
    id: 'conflicts-ignored',
    name: 'the store commits the step of an actor although another step was first',
    why: 'Of two events that race through different processes, one is acknowledged and lost.',
    simulation: { mode: 'actors', check: 'outbox', firstSeed: 20 },
    path: 'runtime/actors/store.ts',
    from: 'if (record?.etag !== expected) return true;',
    to: 'if (expected === undefined && record !== undefined) return true;',
  },
  {
    id: 'own-clock-trusted',
    name: 'a member follows any jump of its own clock',
    why: 'One wrong clock fires all timers.',
    simulation: { mode: 'actors', check: 'timer', firstSeed: 43 },
    path: 'runtime/member/machines/cluster-time.ts',
    from: 'const polling = this.poll(this.#knownOffset);',
    to: 'const polling = undefined;',
  },
];
