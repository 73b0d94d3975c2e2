/** A violated property of a system. */

import type { ActorState, Message } from './actor-state.ts';
import type { RunStep } from './run-step.ts';
import { textOfValue } from './value-text.ts';

export interface SystemViolation {
  /** The kind of the violated property, or 'failure' if an actor threw. */
  readonly kind: 'never' | 'agree' | 'leadsTo' | 'failure';
  /** The title of the condition, or the message of the error. */
  readonly title: string;
  /** For `agree`, the values that differ. */
  readonly values: readonly unknown[];
  /** True if it shows only between two events that the actor handles in the last step. */
  readonly isMidStep?: boolean;
  /** For `leadsTo`, how the run continues forever. Otherwise null. */
  readonly ending: Ending | null;
}

/** The cycle of a lasso. */
export interface Ending {
  /** The steps that repeat forever. Empty if the system stays as it is. */
  readonly steps: readonly RunStep[];
  /** The messages that were lost before the cycle. */
  readonly lost: readonly Message[];
  /** The states in which the cycle starts and ends. */
  readonly states: readonly ActorState[];
}

/**
 * Describes a violation in one sentence, such as 'It happens that a write replaces that of a newer holder.'
 */
export function sentenceOf({ kind, title, values }: SystemViolation): string {
  if (kind === 'never') return `It happens that ${title}.`;
  if (kind === 'leadsTo') return `A liveness property is violated: ${title}.`;
  const [one, other] = values.map((value) => (typeof value === 'string' ? `"${value}"` : textOfValue(value)));
  return kind === 'agree' ? `Two values that must agree differ: ${title}: ${one} and ${other}.` : `${title}`;
}
