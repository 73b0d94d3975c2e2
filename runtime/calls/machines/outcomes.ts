/** What the caller of a typed command learns about it. */

import { type RefusalDetails, UnsupportedVersionError } from '../../base/errors.ts';

/** The outcomes of a command. They are stored as their index, so the order must not change. */
export const OUTCOMES = ['done', 'refused', 'noSpace'] as const;
export type CommandOutcome = (typeof OUTCOMES)[number];

/** Why a command had no effect. */
export interface Refusal extends RefusalDetails {
  /** The leader, if it lacks the command. */
  readonly lacking?: string;
  /** True if the call was given up, because its result was lost twice. */
  readonly isAbandoned?: boolean;
}

/** The error for a command or query that these members do not have. */
export const missingFunction = (kind: 'command' | 'query', fullName: string, lacking: readonly string[]) =>
  new UnsupportedVersionError(
    `the ${kind} ${fullName}`,
    lacking.map((id) => ({ id, supported: 1 })),
    (ids) => `restart the member ${ids} with that ${kind} in the option machines, or else stop calling it`,
  );
