/** Lists the active states of a machine, the event types that it handles, and the logic of its children. */

import type { AnyActorLogic, AnyStateMachine, StateValue } from 'xstate';
import { nodesOf } from '../../lib/chart/state-nodes.ts';

/** The dotted paths of the states in a value, without the backslashes that escape dots in their names. */
export function pathsIn(value: StateValue | undefined): readonly string[] {
  if (typeof value !== 'object') return [String(value).replaceAll('\\', '')];
  return Object.entries(value).flatMap(([name, inner]) => [
    name,
    ...pathsIn(inner).map((path) => `${name}.${path}`),
  ]);
}

/** Excludes XState's internal events, but includes wildcards and events that every state ignores. */
export function eventTypesOf({ root }: AnyStateMachine): readonly string[] {
  const types = nodesOf(root).flatMap((node) => [...node.transitions.keys()]);
  return [...new Set(types)].filter((type) => !type.startsWith('xstate.'));
}

/** True if a key of `on`, which may end with a wildcard, matches the type of an event. */
export const matches = (key: string, type: string) =>
  key === type || (key.endsWith('*') && `${type}.`.startsWith(key.slice(0, -1)));

/** Logic that is spawned without a name, by its number. */
const unnamed: AnyActorLogic[] = [];

/**
 * Identifies the logic of a child in plain data. Logic that does not run may be created anew in each step,
 * so it is identified by its code.
 */
export function srcOf(src: string | AnyActorLogic, isRun: boolean): string | number {
  if (typeof src === 'string') return src;
  const codeOf = ({ config, transition }: AnyActorLogic) => `${config} ${transition}`;
  const index = unnamed.findIndex((known) => known === src || (!isRun && codeOf(known) === codeOf(src)));
  return index >= 0 ? index : unnamed.push(src) - 1;
}

/** The inverse of `srcOf`. Undefined if the machine has no logic of this name. */
export function logicOf(parent: AnyStateMachine, src: string | number): AnyActorLogic | undefined {
  if (typeof src === 'number') return unnamed[src];
  const [, index, id] = /^xstate\.invoke\.(\d+)\.(.*)/.exec(src) ?? [];
  if (id === undefined) return parent.implementations.actors[src] as AnyActorLogic | undefined;
  return [parent.getStateNodeById(id).config.invoke].flat()[Number(index)]?.src as AnyActorLogic;
}
