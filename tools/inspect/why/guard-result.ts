/** The result of a guard, with the result of each condition and the values that it read. */

import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { Guard } from '../../lib/chart/guard.ts';
import { type Read, RecordedReads } from './recorded-reads.ts';

export type GuardResult =
  | {
      readonly kind: 'atom';
      readonly name: string;
      readonly holds: boolean;
      /** The values that the rule read, in order. */
      readonly reads: readonly Read[];
    }
  | {
      readonly kind: 'and' | 'or' | 'not';
      readonly holds: boolean;
      readonly operands: readonly GuardResult[];
    };

export type ConditionResult = Extract<GuardResult, { readonly kind: 'atom' }>;

type NamedGuard = (given: { readonly context: unknown; readonly event: unknown }) => boolean;

/** Evaluates every condition, even if an earlier one already decides the result. */
export function evaluateGuard(
  guard: Guard,
  snapshot: AnyMachineSnapshot,
  event: EventObject | null,
): GuardResult {
  if (guard.kind === 'atom') return evaluateCondition(guard.name, snapshot, event);
  const operands = guard.parts.map((operand) => evaluateGuard(operand, snapshot, event));
  if (guard.kind === 'or') return { kind: 'or', holds: operands.some((operand) => operand.holds), operands };
  const all = operands.every((operand) => operand.holds);
  return { kind: guard.kind, holds: guard.kind === 'and' ? all : !all, operands };
}

function evaluateCondition(
  name: string,
  snapshot: AnyMachineSnapshot,
  event: EventObject | null,
): ConditionResult {
  const rule = (snapshot.machine.implementations.guards as Record<string, NamedGuard>)[name];
  if (rule === undefined) return { kind: 'atom', name, holds: false, reads: [] };
  const given = { context: snapshot.context as object, event: event ?? { type: '' } };
  const reads = new RecordedReads();
  const holds = rule({ context: recorded(given.context, reads), event: reads.record('event', given.event) });
  return { kind: 'atom', name, holds, reads: reads.list() };
}

/**
 * Wraps a guard's context so that reads are recorded under the names of the rule's parameters: `state`, or
 * `own` and `parent` for a rule of a child chart.
 */
function recorded(context: object, reads: RecordedReads): object {
  if (!('own' in context && 'parent' in context)) return reads.record('state', context);
  return { own: reads.record('own', context.own), parent: reads.record('parent', context.parent) };
}

/** The conditions that decided the result of a guard. */
export function decidingConditions(truth: GuardResult): readonly ConditionResult[] {
  if (truth.kind === 'atom') return [truth];
  if (truth.kind === 'not') return truth.operands.flatMap(decidingConditions);
  // One false part makes an `and` false, and one true part makes an `or` true. Otherwise all parts decided.
  const alone = truth.kind === 'or';
  const operands =
    truth.holds === alone ? truth.operands.filter(({ holds }) => holds === alone) : truth.operands;
  return operands.flatMap(decidingConditions);
}
