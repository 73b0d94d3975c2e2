/** Finds the context field that probably makes a state space infinite. */

import type { InternedValues } from '../../verification/explore/engine/interned-values.ts';
import type { ActorState } from './actor-state.ts';

export interface Growth {
  /** The path of the field, such as 'server.context.token'. */
  readonly field: string;
  /** The field's third smallest value, which is suggested as a bound. */
  readonly third: number;
}

interface Values {
  /** The id of the first local state in which the field had its maximum. */
  at: number;
  most: number;
  readonly values: Set<number>;
}

/**
 * States are numbered in discovery order, so a field that is still growing has its maximum in one of the
 * later states. Returns null if there is no such field.
 */
export function growthIn(locals: InternedValues<ActorState>): Growth | null {
  const fields = new Map<string, Values>();
  for (let number = 0; number < locals.size; number += 1) {
    const { actor, context } = locals.valueOf(number);
    for (const [path, value] of numbersIn(`${actor}.context`, context)) {
      const growth = fields.get(path) ?? { at: number, most: value, values: new Set() };
      fields.set(path, growth);
      growth.values.add(value);
      if (value <= growth.most) continue;
      growth.at = number;
      growth.most = value;
    }
  }
  const growing = [...fields].filter(([, { at, values }]) => values.size > 3 && at > locals.size / 2);
  growing.sort(([, one], [, other]) => other.values.size - one.values.size);
  const [found] = growing;
  if (found === undefined) return null;
  const [field, { values }] = found;
  return { field, third: [...values].sort((one, other) => one - other)[2] as number };
}

/** The advice for a system with `leadsTo`, which is not SAFE if `until` cuts off a wait. */
export const makeFinite = (lastResort: string) =>
  'Cap a counter of retries: Math.min(context.retries + 1, 3)\n' +
  '    Or guard the external event that raises it: guard: ({ context }) => context.orders < 3\n' +
  '    Only if it must grow, as a fencing token does: check a wait that ends before the counter grows, such as ' +
  `that for the end of a lease, and ${lastResort}`;

/** The numeric fields of a value. Strings, arrays, maps and sets count as their size. */
function numbersIn(path: string, value: unknown): readonly (readonly [string, number])[] {
  if (typeof value === 'number') return [[path, value]];
  if (typeof value === 'bigint') return [[path, Number(value)]];
  if (typeof value === 'string' || Array.isArray(value)) return [[`${path}.length`, value.length]];
  if (value instanceof Map || value instanceof Set) return [[`${path}.size`, value.size]];
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [];
  return Object.entries(value).flatMap(([field, part]) => numbersIn(`${path}.${field}`, part));
}
