/** Evaluates the `never`, `agree` and `until` conditions of a system in a state. */

import { canonicalForm } from '../explore/canonical-form.ts';
import { messageOf } from './actor-runner.ts';
import { UnknownState } from './known-states.ts';
import type { Now, System } from './system.ts';
import { SystemMistake } from './system-mistake.ts';

type AnyNow = Now<System['actors']>;

/** The values on which the actors have agreed, by the title of the condition. */
export type Agreed = ReadonlyMap<string, unknown>;

/** The title of the first `never` condition that holds, or null. */
export function forbiddenIn({ never = {} }: System, now: AnyNow, before: AnyNow): string | null {
  for (const [title, happens] of Object.entries(never)) {
    if (evaluate(title, () => happens(now, before))) return title;
  }
  return null;
}

export interface Agreement {
  /** The same object as before if nothing was added. */
  readonly agreed: Agreed;
  /** Two values that differ, with the title of their condition. */
  readonly conflict: { readonly title: string; readonly values: readonly [unknown, unknown] } | null;
  /** True if `until` holds, so the successors are not explored. */
  readonly isOver: boolean;
}

export function agreementIn({ agree = {}, until }: System, now: AnyNow, past: Agreed): Agreement {
  let agreed = past;
  for (const [title, valuesIn] of Object.entries(agree)) {
    const values = evaluate(title, () => valuesIn(now)).filter((value) => value !== undefined);
    const all = agreed.has(title) ? [agreed.get(title), ...values] : values;
    const different = all.findIndex((value) => canonicalForm(value) !== canonicalForm(all[0]));
    if (different > 0)
      return { agreed, conflict: { title, values: [all[0], all[different]] }, isOver: false };
    if (all.length > 0 && !agreed.has(title)) agreed = new Map([...agreed, [title, all[0]]]);
  }
  return { agreed, conflict: null, isOver: until !== undefined && evaluate('until', () => until(now)) };
}

/** Evaluates a condition. If it throws, the error is wrapped with the condition's title. */
export function evaluate<Result>(title: string, compute: () => Result): Result {
  try {
    return compute();
  } catch (cause) {
    if (cause instanceof UnknownState)
      throw new SystemMistake(`The condition '${title}' refers to ${cause.message}.`, cause.fix, cause);
    throw new SystemMistake(
      `The condition '${title}' throws: ${messageOf(cause)}`,
      'Make it handle every state, including the initial one, in which fields may still be empty.',
      cause,
    );
  }
}
