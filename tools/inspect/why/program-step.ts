/**
 * Determines which transition an XState program took. XState's inspection messages have the states before and
 * after a step, but no guard results, so these are inferred.
 */

import { outlineOf, type StateOutline, type TransitionOutline } from '../protocol/machine-outline.ts';
import { activePaths, type StateValue } from '../timeline/moment.ts';
import type { Timeline } from '../timeline/timeline.ts';

export interface ProgramCandidate {
  /** The path of the state that declares it; '' for the machine itself. */
  readonly state: string;
  readonly transition: TransitionOutline;
  /** `notReached`: an earlier candidate was taken. */
  readonly outcome: 'taken' | 'refused' | 'notReached';
}

interface ProgramStep {
  readonly before: StateValue;
  /** The type of the event. */
  readonly event: string;
  readonly after: StateValue;
  /** The transitions that were taken, as in `KnownStep`. Null: unknown. */
  readonly taken: readonly string[] | null;
}

/** A cache by definition: many actors run the same machine, whose definition may be long. */
const machines = new Map<string, StateOutline | null>();

/** Null: the actor is a promise, a callback or another function. */
export function machineOf(timeline: Timeline, actor: string): StateOutline | null {
  const definition = timeline.actor(actor)?.definition ?? null;
  if (definition === null) return null;
  const machine = machines.get(definition) ?? outlineOf(definition);
  machines.set(definition, machine);
  // A machine needs no states: it may handle all events at its root.
  return machine === null || machine.children.length + machine.transitions.length === 0 ? null : machine;
}

/** The transitions that the step at this moment tried. Empty if it is not a step of a machine. */
export function candidatesAt(timeline: Timeline, moment: number): readonly ProgramCandidate[] {
  const { actor = null, event = null, snapshot = null } = timeline.moment(moment) ?? {};
  const machine = machineOf(timeline, actor ?? '');
  if (actor === null || event === null || snapshot === null || machine === null) return [];
  const before = timeline.snapshotAt(actor, timeline.lastChangeAt(actor, moment) - 1)?.value ?? '';
  const { value: after, taken = null } = snapshot;
  return candidatesIn(machine, { before, event: event.type, after, taken });
}

/** In the order in which XState tries them. Parallel regions decide on their own. */
export function candidatesIn(machine: StateOutline, step: ProgramStep): readonly ProgramCandidate[] {
  const active = new Set(['', ...activePaths(step.before)]);
  const then = new Set(['', ...activePaths(step.after)]);
  const states = flat(machine);
  const innermost = states.filter(
    ({ path, children }) => active.has(path) && !children.some((child) => active.has(child.path)),
  );
  const seen = new Set<TransitionOutline>();
  return innermost.flatMap(({ path }) => {
    const tried = ancestorsOf(path)
      .flatMap((each) => states.filter((state) => state.path === each))
      .flatMap(({ path: state, transitions }) =>
        transitions
          .filter(({ event }) => matches(event, step.event))
          .map((transition) => ({ state, transition })),
      )
      // Two regions may share an ancestor.
      .filter(({ transition }) => !seen.has(transition));
    for (const { transition } of tried) seen.add(transition);
    const taken =
      step.taken === null ? likely(tried, { states, active, then }) : takenAmong(tried, step.taken);
    return tried.map((one, index) => ({ ...one, outcome: outcomeAt(index, taken) }));
  });
}

type Tried = readonly Omit<ProgramCandidate, 'outcome'>[];

/** `taken` is the index of the candidate that was taken, or -1. */
function outcomeAt(index: number, taken: number): ProgramCandidate['outcome'] {
  if (index === taken) return 'taken';
  return taken !== -1 && index > taken ? 'notReached' : 'refused';
}

function takenAmong(tried: Tried, taken: readonly string[]): number {
  return tried.findIndex(({ state, transition: { event } }, index) => {
    const earlier = tried
      .slice(0, index)
      .filter((one) => one.state === state && one.transition.event === event);
    return taken.includes(`${state} ${event} ${earlier.length}`);
  });
}

interface Change {
  readonly states: readonly StateOutline[];
  readonly active: ReadonlySet<string>;
  readonly then: ReadonlySet<string>;
}

/** The index of the candidate that was most likely taken, or -1. */
function likely(tried: Tried, change: Change): number {
  const possible = tried.map(({ transition }) => isPossible(transition, change));
  const hasMoved = tried.findIndex(
    ({ transition }, position) =>
      possible[position] && transition.targets.some((path) => !change.active.has(path)),
  );
  const unguarded = tried.findIndex(({ transition }) => transition.guard === '');
  // A state change shows which transition was taken. If the state did not change, the first transition that
  // is consistent with that is the most likely.
  return hasMoved === -1 || (unguarded !== -1 && unguarded < hasMoved) ? possible.indexOf(true) : hasMoved;
}

/** False if the transition would have led to another state. */
function isPossible({ targets }: TransitionOutline, change: Change, depth = 0): boolean {
  return targets.every((path) => {
    const state = change.states.find((each) => each.path === path);
    // A history state stands for another state of its parent.
    const shown = state?.kind === 'history' ? path.split('.').slice(0, -1).join('.') : path;
    if (change.then.has(shown)) return true;
    const onwards = state?.transitions.filter(({ event }) => event === '') ?? [];
    return (
      depth < 5 &&
      onwards.some((always) => always.targets.length > 0 && isPossible(always, change, depth + 1))
    );
  });
}

const flat = (state: StateOutline): readonly StateOutline[] => [state, ...state.children.flatMap(flat)];

/** The innermost first, and the machine itself last. */
function ancestorsOf(path: string): readonly string[] {
  const names = path === '' ? [] : path.split('.');
  return [...names.map((_, position) => names.slice(0, names.length - position).join('.')), ''];
}

/** A machine may listen to 'order.*' or to '*'. */
function matches(listened: string, type: string): boolean {
  if (listened === '*') return !type.startsWith('xstate.');
  return listened.endsWith('.*') ? `${type}.`.startsWith(listened.slice(0, -1)) : listened === type;
}
