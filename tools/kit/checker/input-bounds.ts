/** What the external events of a search leave out, and the line of `values` that would declare it. */

import type { AnyStateMachine } from 'xstate';
import { sourceOfKey, sourceOfValue } from './plain-data.ts';

export interface InputBounds {
  /** The fields for which only some values were tried. */
  readonly invented: readonly Invented[];
  /** The fields whose values were not tried in every combination with those of the others. */
  readonly uncombined: readonly Field[];
  /** What else makes a search of these events a sample. */
  readonly gaps: readonly OpenReason[];
  /** The fields that the system lists in `values`. */
  readonly declared: readonly Field[];
  /** True if the second search has other values, or other forms of an object. */
  readonly hasOtherValues: boolean;
  /** The events that a chart handles, and that were never offered to it. */
  readonly unoffered: readonly Unoffered[];
  /** What the system lacks, so that there is no verdict. */
  readonly openReasons: readonly OpenReason[];
  readonly assumptions: readonly string[];
  /** For each actor, its root machine and the child machines that have run. */
  readonly machines: ReadonlyMap<string, readonly AnyStateMachine[]>;
}

/** A reason why a search that found no violation does not show the system to be safe. */
export interface OpenReason {
  /** A sentence. */
  readonly problem: string;
  /** What would settle it: usually a line for system.ts. */
  readonly fix: string;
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

export interface Field {
  readonly actor: string;
  /** The type of an event, or the name of a promise. */
  readonly event: string;
  readonly field: string;
  readonly values: readonly unknown[];
}

export interface Invented extends Field {
  /** False if no branch and no property seems to depend on it. */
  readonly isRelevant: boolean;
}

/** One `values` for all of these fields. The values of a field include those of its parts. */
export function valuesLine(fields: readonly Field[]): string {
  const keyOf = ({ event, field }: Field) => `${event}.${field}`;
  const actors = [...new Set(fields.map(({ actor }) => actor))].map((actor) => {
    const own = fields.filter((field) => field.actor === actor);
    const entries = own
      .filter((field) => !own.some((whole) => keyOf(field).startsWith(`${keyOf(whole)}.`)))
      .map((field) => `${sourceOfKey(keyOf(field))}: ${sourceOfValue(field.values)}`);
    return `${sourceOfKey(actor)}: { ${[...new Set(entries)].join(', ')} }`;
  });
  return `values: { ${actors.join(', ')} }`;
}
