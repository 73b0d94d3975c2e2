/** Queries on the state nodes of any XState machine. */

import type { AnyStateNode } from 'xstate';

/** The state and all its descendants. */
export const nodesOf = (node: AnyStateNode): readonly AnyStateNode[] => [
  node,
  ...Object.values(node.states).flatMap(nodesOf),
];

/** The keys that lead to a state in the configuration of its machine: ['states', 'leader']. */
export const keysOfState = ({ path }: Pick<AnyStateNode, 'path'>): readonly string[] =>
  path.flatMap((name) => ['states', name]);

/**
 * 'electionTimeout' for 'xstate.after.electionTimeout.server.follower'. Undefined if the event is no timeout.
 */
export function timerOf(type: string): string | undefined {
  return type.startsWith('xstate.after.') ? type.split('.')[2] : undefined;
}
