/** What the Health view says about a cluster. */

import type { HealthEvent } from './events.ts';

/** `bad`: requests fail. `risk`: they are slow, or may fail soon. `unknown`: the data is stale. */
export type Severity = 'bad' | 'risk' | 'well' | 'unknown';

export interface Verdict {
  readonly severity: Severity;
  readonly headline: string;
  /** The text that follows the headline on the same line. */
  readonly more: string;
  /** Null if clients are unaffected and no action is needed. */
  readonly help: Help | null;
  /** When the problem began; null without one. */
  readonly sinceMs: number | null;
}

export interface Help {
  readonly clientsSee: string;
  readonly toDo: string;
  /** A command that the operator can copy into a shell. */
  readonly command: string | null;
  readonly began: readonly HealthEvent[];
  /** The affected groups. */
  readonly groups?: readonly string[];
}
