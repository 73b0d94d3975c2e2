/** The range of a trace that is drawn. Its bounds are steps, or times since the beginning. */

import { CommandLineError } from '../../../runtime/server/command-line/command-errors.ts';

export type TraceBound = { readonly step: number } | { readonly afterMs: number };

const boundPattern = /^(\d+(?:\.\d+)?)(ms|s)?$/;

/** Reads a step such as '120', or a time such as '2.5s' or '250ms'. Returns null if the text is neither. */
export function readBound(text: string): TraceBound | null {
  const [, digits, unit] = boundPattern.exec(text) ?? [];
  if (digits === undefined) return null;
  const number = Number(digits);
  if (unit !== undefined) return { afterMs: unit === 's' ? number * 1000 : number };
  return Number.isInteger(number) ? { step: number } : null;
}

export interface TraceRange {
  readonly from: TraceBound | null;
  readonly to: TraceBound | null;
}

export interface Position {
  readonly step: number;
  /** Milliseconds since the beginning. Null if the trace has no clock. */
  readonly afterMs: number | null;
}

export function isBefore(position: Position, { from }: TraceRange): boolean {
  return from !== null && compare(position, from) < 0;
}

export function isAfter(position: Position, { to }: TraceRange): boolean {
  return to !== null && compare(position, to) > 0;
}

function compare({ step, afterMs }: Position, bound: TraceBound): number {
  if ('step' in bound) return step - bound.step;
  if (afterMs !== null) return afterMs - bound.afterMs;
  throw new CommandLineError(
    'Cannot find a time in this trace: its steps have no times. Give the number of a step.',
  );
}
