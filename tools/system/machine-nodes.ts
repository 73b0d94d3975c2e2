/** Lists the state nodes of a machine, and the event types that they handle. */

import type { AnyStateMachine, AnyStateNode } from 'xstate';

/** The state and all its descendants. */
export const nodesOf = (node: AnyStateNode): readonly AnyStateNode[] => [
  node,
  ...Object.values(node.states).flatMap(nodesOf),
];

/** Excludes XState's internal events, but includes wildcards and events that every state ignores. */
export function eventTypesOf({ root }: AnyStateMachine): readonly string[] {
  const types = nodesOf(root).flatMap((node) => [...node.transitions.keys()]);
  return [...new Set(types)].filter((type) => !type.startsWith('xstate.'));
}
