/** Names the transitions of any machine, and locates them in its source. */

import type { AnyTransitionDefinition } from 'xstate';
import { guardText, readGuard } from '../../lib/chart/guard.ts';
import { timerOf } from '../../lib/chart/state-nodes.ts';

/** A name such as 'lent × Release [tokenIsCurrent]'. The root state is named by the machine's id. */
export function nameOfTransition({ source, eventType, guard }: AnyTransitionDefinition): string {
  const state = source.path.length === 0 ? source.machine.id : source.path.join('.');
  const condition = nameOfGuard(guard);
  return `${state} × ${triggerOf(eventType, source.invoke)}${condition === '' ? '' : ` [${condition}]`}`;
}

/** 'after lease', 'always', 'done', 'done of charge', 'error of charge' or the type of the event. */
export function triggerOf(eventType: string, children: readonly Child[] = []): string {
  const timer = timerOf(eventType);
  if (timer !== undefined) return `after ${timer}`;
  if (eventType === '') return 'always';
  const [, outcome, of, name = ''] = /^xstate\.(done|error)\.(state|actor)\.(.*)$/.exec(eventType) ?? [];
  if (outcome === undefined) return eventType;
  return of === 'state'
    ? outcome
    : `${outcome} of ${nameOfChild(children.find(({ id }) => id === name) ?? { id: name })}`;
}

interface Child {
  readonly id: string;
  readonly src?: unknown;
}

/** Prefers the name of the logic to an id that XState or the kit has generated. */
export function nameOfChild({ id, src }: Child): string {
  if (!/^(\d+\..|child(#\d+)?$)/.test(id)) return id;
  return typeof src === 'string' && !src.startsWith('xstate.') ? src : 'an unnamed child';
}

/** '' if the transition has no guard, and 'a condition' for an anonymous function. */
function nameOfGuard(guard: unknown): string {
  if (guard === undefined || guard === null) return '';
  if (typeof guard === 'string') return guard;
  if (typeof guard === 'object') return String((guard as { readonly type?: unknown }).type ?? 'a condition');
  try {
    return guardText(readGuard(guard) as NonNullable<ReturnType<typeof readGuard>>);
  } catch {
    const { name } = guard as { readonly name: string };
    return name === '' || name === 'guard' ? 'a condition' : name;
  }
}

/** The keys that lead to the transition in the configuration of its machine. */
export function keysOfTransition(transition: AnyTransitionDefinition): readonly (string | number)[] {
  const { source, eventType } = transition;
  const state = source.path.flatMap((name) => ['states', name]);
  const list = eventType === '' ? (source.always ?? []) : (source.transitions.get(eventType) ?? []);
  return [...state, ...keysOfTrigger(eventType), Math.max(0, list.indexOf(transition))];
}

/** Identifies a transition for the inspector, by state, event type and index. */
export const idOfTransition = (transition: AnyTransitionDefinition): string =>
  [transition.source.path.join('.'), transition.eventType, keysOfTransition(transition).at(-1)].join(' ');

function keysOfTrigger(eventType: string): readonly string[] {
  const timer = timerOf(eventType);
  if (timer !== undefined) return ['after', timer];
  if (eventType === '') return ['always'];
  if (eventType.startsWith('xstate.done.state.')) return ['onDone'];
  if (eventType.startsWith('xstate.done.actor.')) return ['invoke', 'onDone'];
  return eventType.startsWith('xstate.error.actor.') ? ['invoke', 'onError'] : ['on', eventType];
}
