/** The features of XState that the generator does not support, and what to write instead. */

import { closestName } from '../../runtime/base/closest-name.ts';
import { isTypo, undeclaredName } from './diagnostics/suggestions.ts';
import type { Unsupported } from './read-rules.ts';

const stateKeys = new Set([
  'id',
  'initial',
  'states',
  'on',
  'after',
  'always',
  'entry',
  'exit',
  'type',
  'meta',
  'description',
]);
const rootKeys = new Set([...stateKeys, 'context', 'schemas', 'types', 'version']);
const transitionKeys = new Set(['target', 'guard', 'actions', 'reenter', 'description', 'meta']);
/** Keys that XState adds when it resolves a transition. */
const resolvedKeys = new Set(['source', 'eventType', 'event', 'delay', 'toJSON']);

const stateTypes = ['atomic', 'compound', 'final'];

const asEvent = 'Start the work with an effect, and report its end with an event.';
const insteadOf = {
  invoke: asEvent,
  activities: asEvent,
  onError: 'Report the error with an event of its own.',
  onSnapshot: 'Report the change with an event of its own.',
  history: 'Target a specific state. If it varies, store it in the context and choose it with guards.',
  onDone: 'Use `always` with a guard, or let the last transition lead to the next state directly.',
  output: 'Call an effect in the entry of the final state.',
  tags: 'Use a parent state instead: pictures and coverage show it.',
  route: 'Declare an event and a transition.',
  in: 'Move the branch into that state: a guard can read only the data, not the active state.',
  internal: 'Delete it. Write `reenter: true` if the transition must leave and enter its state.',
};
/** Unsupported keys that can lead to a state. If a chart uses one, its reachability check is skipped. */
const paths = new Set(['invoke', 'onError', 'onSnapshot', 'history', 'onDone', 'route']);

/** Keys from XState 4 and from other tools, with their equivalents. */
const otherNames: Readonly<Record<string, string>> = {
  cond: 'guard',
  condition: 'guard',
  if: 'guard',
  when: 'guard',
  to: 'target',
  next: 'target',
  do: 'actions',
  run: 'actions',
  effects: 'actions',
  onEntry: 'entry',
  enter: 'entry',
  onExit: 'exit',
  leave: 'exit',
};

const fixFor: Readonly<Record<string, string>> = insteadOf;

/** Returns the reason why a key of a state, or its value, is not supported. */
export function insteadOfStateKey(key: string, value: unknown, isRoot: boolean): Unsupported | undefined {
  if (key === 'type') return insteadOfType(value);
  if (key === 'initial' && typeof value !== 'string') {
    return notSupported(
      'An initial transition with actions',
      'Write only the name of the initial state, and move the actions to its entry.',
    );
  }
  if (key === 'after') return insteadOfDelay(value);
  if (key === 'on') return insteadOfWildcard(value);
  const known = isRoot ? rootKeys : stateKeys;
  return known.has(key) ? undefined : (misspelt(key, known) ?? unsupported(key));
}

function insteadOfType(value: unknown): Unsupported | undefined {
  if (value === 'parallel') {
    const fix = 'Move one of the parallel regions to a chart of its own, or keep its data in the context.';
    return { ...notSupported('A parallel state', fix), isPath: true };
  }
  if (value === 'history') return { ...notSupported('A history state', insteadOf.history), isPath: true };
  if (stateTypes.includes(String(value))) return undefined;
  return { problem: `'${value}' is not a state type.`, fix: "Delete `type`, or write 'final'." };
}

/** Returns the reason why a key of a transition, or its value, is not supported. */
export function insteadOfTransitionKey(key: string, value: unknown): Unsupported | undefined {
  if (key === 'target' && Array.isArray(value) && value.length > 1) {
    const fix = 'Write one target: without parallel states only one can be active.';
    return { ...notSupported('A transition to several targets', fix), isPath: true };
  }
  if (key === 'reenter' && typeof value !== 'boolean')
    return notSupported(`The value '${value}' of reenter`, 'Write true or false, without quotes.');
  if (transitionKeys.has(key) || resolvedKeys.has(key)) return undefined;
  return misspelt(key, transitionKeys) ?? unsupported(key);
}

function unsupported(key: string): Unsupported {
  const what = notSupported(`'${key}'`, fixFor[key]);
  return paths.has(key) ? { ...what, isPath: true } : what;
}

/**
 * Detects a misspelt key, such as `actoin` or `action` for `actions`. A valid XState key that is merely
 * unsupported does not count as a typo.
 */
function misspelt(key: string, known: ReadonlySet<string>): Unsupported | undefined {
  const other = otherNames[key];
  const similar = key in fixFor ? null : closestName(key, known);
  const suggestion =
    other !== undefined && known.has(other) ? other : isTypo(key, similar) ? similar : undefined;
  if (suggestion === undefined) return undefined;
  return {
    problem: `'${key}' has no meaning here.`,
    fix: `Did you mean '${suggestion}'?`,
    grouping: undeclaredName(key),
  };
}

function insteadOfDelay(value: unknown): Unsupported | undefined {
  const numeric = Object.keys(value ?? {}).find((delay) => !Number.isNaN(Number(delay)));
  if (numeric === undefined) return undefined;
  const fix = 'Declare a name for it in setup({ delays }), and use the name here.';
  return { ...notSupported(`The numeric delay ${numeric}`, fix), inside: numeric };
}

function insteadOfWildcard(value: unknown): Unsupported | undefined {
  const wildcard = Object.keys(value ?? {}).find((event) => event === '*' || event.endsWith('.*'));
  if (wildcard === undefined) return undefined;
  const fix = 'List every event, so that a new one is never handled by accident.';
  return { ...notSupported(`The wildcard '${wildcard}'`, fix), inside: wildcard, isPath: true };
}

function notSupported(what: string, fix = 'Use states, guards and actions instead.'): Unsupported {
  return { problem: `${what} is not supported.`, fix };
}
