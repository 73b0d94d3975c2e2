/** Makes `matches()` throw for a state that the chart does not have. XState would just return false. */

import { type AnyMachineSnapshot, type AnyStateMachine, matchesState, type StateValue } from 'xstate';
import { memoized } from '../../lib/cache.ts';
import { nodesOf } from '../../lib/chart/state-nodes.ts';
import { pathsIn } from './machine-nodes.ts';
import { adviceFor } from './system-mistake.ts';

type Matches = AnyMachineSnapshot['matches'];

/** Thrown by `matches()`. */
export class UnknownState extends Error {
  override readonly name = 'UnknownState';
  readonly fix: string;

  constructor(asked: string, known: readonly string[]) {
    super(`the state '${asked}', which the chart does not have`);
    const nested = known.find((path) => path.endsWith(`.${asked}`));
    this.fix = adviceFor(nested ?? asked, known);
  }
}

/** The `matches` method for the snapshots of a machine. */
export const matchesOf = memoized((machine: AnyStateMachine): Matches => {
  const states = new Set(nodesOf(machine.root).map(({ path }) => path.join('.')));
  return function matches(this: AnyMachineSnapshot, asked: StateValue): boolean {
    const unknown = pathsIn(asked).find((path) => !states.has(path));
    if (unknown === undefined) return matchesState(asked, this.value);
    throw new UnknownState(
      unknown,
      [...states].filter((path) => path !== ''),
    );
  };
});
