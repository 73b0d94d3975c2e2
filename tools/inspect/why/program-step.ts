/**
 * Determines which transitions an XState program took. Its inspection messages have no guard results, so
 * every selection that XState could have made is compared with the state after the step.
 */

import { outlineOf, type StateOutline } from '../protocol/machine-outline.ts';
import { activePaths, type StateValue } from '../timeline/moment.ts';
import type { Timeline } from '../timeline/timeline.ts';
import {
  type Declared,
  declaredIn,
  flat,
  isInside,
  mayBePreempted,
  mayLeadTo,
} from './possible-selection.ts';

export interface ProgramCandidate extends Declared {
  /** `notReached`: an earlier candidate was taken. */
  readonly outcome: 'taken' | 'refused' | 'notReached' | 'unknown';
  /** False if the outcome is unknown, or holds only if no action raised an event. */
  readonly isCertain: boolean;
}

interface ProgramStep {
  readonly before: StateValue;
  /** The type of the event. */
  readonly event: string;
  /** Null if the step threw, so that its state tells nothing. */
  readonly after: StateValue | null;
  readonly hasNewContext: boolean;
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
  if (event.type === 'xstate.init' || event.type === 'xstate.stop') return [];
  const { value: before = '', context } = timeline.snapshotAt(actor, moment - 1) ?? {};
  const after = snapshot.status === 'error' ? null : snapshot.value;
  const hasNewContext = JSON.stringify(context) !== JSON.stringify(snapshot.context);
  const { taken = null } = snapshot;
  return candidatesIn(machine, { before, event: event.type, after, hasNewContext, taken });
}

/** The transitions that one step selects: at most one in each parallel region. */
type Selection = readonly Declared[];

/** Each parallel region with a guard multiplies the selections. Beyond this number, they are not compared. */
const MAX_SELECTIONS = 256;

/** In the order in which XState tries them. */
export function candidatesIn(machine: StateOutline, step: ProgramStep): readonly ProgramCandidate[] {
  const before = new Set(['', ...activePaths(step.before)]);
  const active = flat(machine).filter(({ path }) => before.has(path));
  const tried = active.flatMap((state) => candidatesOf(state, step.event));
  const known = step.taken && tried.filter((one) => step.taken?.includes(idOf(one, tried)));
  const all = selectionsIn(machine, before, known ?? tried);
  const after = step.after === null ? null : new Set(['', ...activePaths(step.after)]);
  const possible = (mayRaise: boolean) => {
    if (known !== null) return all.slice(0, 1);
    if (after === null || all.length > MAX_SELECTIONS) return [];
    return all.filter((one) => mayLeadTo(one, { ...step, machine, before, after, mayRaise }));
  };
  const [certain, likely] = [possible(true), possible(false)];
  // JSON drops a forbidden transition, `LOG: undefined`. Only a change shows that no inner state has one.
  const isUnchanged = !step.hasNewContext && [...before].every((path) => after?.has(path));
  const mayBeForbidden = ({ state }: Declared) =>
    known === null && isUnchanged && active.some(({ path }) => isInside(path, state));
  return tried.map((candidate) => {
    const outcome = sharedOutcome(candidate, certain, tried);
    const shown = outcome === 'unknown' ? sharedOutcome(candidate, likely, tried) : outcome;
    if (shown === 'taken' && mayBeForbidden(candidate))
      return { ...candidate, outcome: 'unknown', isCertain: false };
    return { ...candidate, outcome: shown, isCertain: outcome !== 'unknown' };
  });
}

/** XState tries the exact event type first, and then the longest wildcard: 'order.*' before '*'. */
function candidatesOf(state: StateOutline, type: string): readonly Declared[] {
  const matches = (event: string) =>
    event === '*' || (event.endsWith('.*') && `${type}.`.startsWith(event.slice(0, -1)));
  const all = declaredIn(state).filter(({ transition }) => transition.event !== '');
  const wildcards = all
    .filter(({ transition: { event } }) => event !== type && matches(event))
    .sort((one, other) => other.transition.event.length - one.transition.event.length);
  return [...all.filter(({ transition }) => transition.event === type), ...wildcards];
}

/** As in `KnownStep`. */
function idOf(candidate: Declared, tried: readonly Declared[]): string {
  const { state, transition } = candidate;
  const alike = tried.filter((one) => one.state === state && one.transition.event === transition.event);
  return `${state} ${transition.event} ${alike.indexOf(candidate)}`;
}

/**
 * The selections for all results of the guards, beginning with the one for which all hold. A state tries its
 * own candidates only if none of its active children has selected one.
 */
function selectionsIn(state: StateOutline, active: ReadonlySet<string>, tried: Selection): Selection[] {
  let inner: Selection[] = [[]];
  for (const child of state.children.filter(({ path }) => active.has(path))) {
    const added = selectionsIn(child, active, tried);
    inner = inner.flatMap((one) => added.map((other) => [...one, ...other])).slice(0, MAX_SELECTIONS + 1);
  }
  const own = tried.filter((one) => one.state === state.path).map((one) => [one]);
  const unguarded = own.findIndex(([one]) => one?.transition.guard === '');
  const fallbacks = unguarded === -1 ? [...own, []] : own.slice(0, unguarded + 1);
  return inner.flatMap((selection) => (selection.length > 0 ? [selection] : fallbacks));
}

/** The outcome that the candidate has in all these selections. */
function sharedOutcome(candidate: Declared, selections: readonly Selection[], tried: readonly Declared[]) {
  const precedes = (one: Declared) =>
    isInside(one.state, candidate.state) ||
    (one.state === candidate.state && tried.indexOf(one) < tried.indexOf(candidate));
  const [first = 'unknown', ...others] = selections.map((selection): ProgramCandidate['outcome'] => {
    if (selection.includes(candidate)) return mayBePreempted(candidate, selection) ? 'unknown' : 'taken';
    return selection.some(precedes) ? 'notReached' : 'refused';
  });
  return others.every((outcome) => outcome === first) ? first : 'unknown';
}
