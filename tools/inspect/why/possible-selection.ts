/**
 * Decides whether a selection of transitions may have led an XState machine to its next state. It says no
 * only if that is certain: a step goes on with eventless transitions and raised events, unreported.
 */

import type { StateOutline, TransitionOutline } from '../protocol/machine-outline.ts';

export interface Declared {
  /** The path of the state that declares it; '' for the machine itself. */
  readonly state: string;
  readonly transition: TransitionOutline;
}

interface Change {
  readonly machine: StateOutline;
  /** The paths of the active states. */
  readonly before: ReadonlySet<string>;
  readonly after: ReadonlySet<string>;
  readonly hasNewContext: boolean;
  /** False assumes that no action has raised an event. */
  readonly mayRaise: boolean;
}

/** Any other name may stand for a `raise` in `setup()`. */
const NEVER_RAISES = /^(|an action|assign|emit|log|sendTo|spawnChild)$/;
/** The event descriptors that match the completion of a state. */
const DONE = /^(\*|xstate\.(\*|done\.(\*|state\.)))/;

/** Each state that the selection enters or keeps must be active afterwards, unless something may exit it. */
export function mayLeadTo(selection: readonly Declared[], change: Change): boolean {
  const { machine, before, after, hasNewContext } = change;
  const states = flat(machine);
  const kindOf = (path: string) => states.find((state) => state.path === path)?.kind;
  const active = states.filter(({ path }) => before.has(path));
  const isEventless = ({ event }: TransitionOutline) => event === '';
  if (selection.length === 0 && !active.some(({ transitions }) => transitions.some(isEventless)))
    return !hasNewContext && [...before].every((path) => after.has(path));
  const entered = selection
    .filter((one) => !mayBePreempted(one, selection))
    .flatMap(({ transition }) => transition.targets)
    .map((path) => (kindOf(path) === 'history' ? parentOf(path) : path));
  // A definition that was cut at the depth limit has transitions without their targets.
  if (entered.some((path) => kindOf(path) === undefined)) return true;
  return [...entered, ...before].every((path) => {
    if (after.has(path)) return true;
    const beside = states.filter(
      (state) =>
        isWithin(state.path, path) ||
        isWithin(path, state.path) ||
        kindOf(commonOf([state.path, path])) === 'parallel',
    );
    const later = followUpsIn(beside, selection, active, change.mayRaise);
    return [...selection, ...later].some((one) => mayExit(one, path));
  });
}

/** The transitions of these states that may follow the selection in the same step. */
function followUpsIn(
  states: readonly StateOutline[],
  selection: readonly Declared[],
  active: readonly StateOutline[],
  mayRaise: boolean,
): readonly Declared[] {
  const all = states.flatMap(declaredIn);
  const mayFinish = states.some(({ kind }) => kind === 'final');
  const automatic = all.filter(
    ({ transition: { event } }) => event === '' || (mayFinish && DONE.test(event)),
  );
  const actions = [
    ...[...selection, ...automatic].map(({ transition }) => transition.actions),
    ...[...states, ...active].map(({ exit }) => exit),
    ...states.map(({ entry }) => entry),
  ].flatMap((names) => names.split(', '));
  return mayRaise && actions.some((name) => !NEVER_RAISES.test(name)) ? all : automatic;
}

/**
 * Of two transitions that exit the same state, XState drops the one of the later region. The definition
 * arrives with sorted keys, so the order of the regions is unknown.
 */
export function mayBePreempted(one: Declared, selection: readonly Declared[]): boolean {
  const overlaps = (other: Declared) =>
    isWithin(domainOf(one), domainOf(other)) || isWithin(domainOf(other), domainOf(one));
  const moving = selection.filter(({ transition }) => transition.targets.length > 0);
  return moving.includes(one) && moving.some((other) => other !== one && overlaps(other));
}

function mayExit(one: Declared, path: string): boolean {
  const { targets } = one.transition;
  return (
    targets.length > 0 && isInside(path, domainOf(one)) && !targets.some((target) => isWithin(target, path))
  );
}

/** The state whose descendants a transition exits. */
function domainOf({ state, transition: { targets, reenter } }: Declared): string {
  const isInternal = !reenter && targets.every((target) => isWithin(target, state));
  return isInternal ? state : commonOf([state, ...targets].map(parentOf));
}

/** The innermost state that is or contains each of these. */
function commonOf(paths: readonly string[]): string {
  const [first = '', ...others] = paths;
  return others.every((path) => isWithin(path, first)) ? first : commonOf([parentOf(first), ...others]);
}

const parentOf = (path: string) => path.split('.').slice(0, -1).join('.');
const isWithin = (path: string, outer: string) => outer === '' || `${path}.`.startsWith(`${outer}.`);
export const isInside = (path: string, outer: string) => path !== outer && isWithin(path, outer);

/** The state and its descendants, each after its children. */
export const flat = (state: StateOutline): readonly StateOutline[] => [
  ...state.children.flatMap(flat),
  state,
];

export const declaredIn = ({ path, transitions }: StateOutline): readonly Declared[] =>
  transitions.map((transition) => ({ state: path, transition }));
