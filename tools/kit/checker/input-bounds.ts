/** What the external events of a search leave out, and the line of `values` that would declare it. */

import type { AnyStateMachine } from 'xstate';
import { sourceOfValue } from './plain-data.ts';
import type { Relation } from './source/field-use.ts';

export interface InputBounds {
  /** The fields for which only some values were tried, whatever the analysis says about their use. */
  readonly invented: readonly Invented[];
  /** The fields that the system lists in `values`. */
  readonly declared: readonly Field[];
  /** True if any value was invented, or the second search has other forms of an object. */
  readonly hasInventions: boolean;
  /** The events that a chart handles, and that were never offered to it. */
  readonly unoffered: readonly Unoffered[];
  /** Reasons why the system may be unsafe even if every transition was taken. */
  readonly doubts: readonly InputDoubt[];
  readonly assumptions: readonly string[];
  /** For each actor, its root machine and the child machines that have run. */
  readonly machines: ReadonlyMap<string, readonly AnyStateMachine[]>;
}

export interface InputDoubt {
  readonly problem: string;
  /** The line to add to the system, or the fields whose values to declare. */
  readonly fix: string | readonly Invented[];
}

export interface Unoffered {
  readonly actor: string;
  readonly event: string;
  readonly fix: string;
  /** True if it may arrive as a message. */
  readonly mayBeSent?: boolean;
  /** The logic that handles it, if a parent or a child sends it, perhaps to another receiver. */
  readonly receiver?: unknown;
}

interface Field {
  readonly actor: string;
  /** The type of an event, or the name of a promise. */
  readonly event: string;
  readonly field: string;
  readonly values: readonly unknown[];
}

export interface Invented extends Field {
  /** False if no branch and no property seems to depend on it. */
  readonly isRelevant: boolean;
  /** Its comparisons with other variables. */
  readonly relations: readonly Relation[];
}

/** One `values` for all of these fields. The values of a field include those of its parts. */
export function valuesLine(fields: readonly Field[]): string {
  const keyOf = ({ event, field }: Field) => `${event}.${field}`;
  const actors = [...new Set(fields.map(({ actor }) => actor))].map((actor) => {
    const own = fields.filter((field) => field.actor === actor);
    const entries = own
      .filter((field) => !own.some((whole) => keyOf(field).startsWith(`${keyOf(whole)}.`)))
      .map((field) => `'${keyOf(field)}': ${sourceOfValue(field.values)}`);
    return `${actor}: { ${[...new Set(entries)].join(', ')} }`;
  });
  return `values: { ${actors.join(', ')} }`;
}
