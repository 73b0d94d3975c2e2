/** Chooses the time unit for a system with `clocks`. */

import type { AnyStateMachine } from 'xstate';
import { nodesOf } from './machine-nodes.ts';
import type { System } from './system.ts';
import { SystemMistake } from './system-mistake.ts';

export interface Clock {
  /** The greatest common divisor of all timer durations. */
  readonly unitMs: number;
  /** How many units early a timer may fire because of clock drift. */
  readonly slack: number;
}

/**
 * The maximum duration of a timer, in units. Every possible remaining time is a separate state, so long
 * timers blow up the state space.
 */
const maxUnits = 100;

/** Null if the system does not model time, so that a running timer may fire at any time. */
export function clockOf({ actors, clocks }: System): Clock | null {
  if (clocks === undefined) return null;
  const delays = [...new Set(Object.entries(actors).flatMap(([name, machine]) => delaysIn(name, machine)))];
  if (delays.length === 0) return null;
  const unitMs = delays.reduce(greatestDivisor);
  const longest = Math.max(...delays) / unitMs;
  if (longest > maxUnits)
    throw new SystemMistake(
      `Cannot model time: the timers (${delays.join(', ')} ms) are multiples of only ${unitMs} ms.`,
      'Use durations with a larger common divisor, such as 2,000 and 10,000.',
    );
  // The drift counts twice, because one actor's clock may be fast while another's is slow.
  return { unitMs, slack: Math.floor(2 * clocks.drift * longest) };
}

function delaysIn(name: string, machine: AnyStateMachine): readonly number[] {
  return lengthsIn(machine).map(({ delay, length }) => {
    if (typeof length === 'number' && length > 0) return length;
    throw new SystemMistake(
      `\`clocks\` needs timers with a constant duration, but '${delay}' of '${name}' has none.`,
      'Give the delay a number of milliseconds, or leave out `clocks`.',
    );
  });
}

/** The timers of all states. A duration may be a function. */
export const lengthsIn = (machine: AnyStateMachine) =>
  nodesOf(machine.root)
    .flatMap((node) => node.after)
    .map(({ delay }) => ({
      delay: String(delay),
      length: typeof delay === 'string' ? (machine.implementations.delays[delay] as unknown) : delay,
    }));

function greatestDivisor(one: number, other: number): number {
  return other === 0 ? one : greatestDivisor(other, one % other);
}
