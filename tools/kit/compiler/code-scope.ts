/** Where the code of a chart is copied to, and the names that it finds there. */

import type { Arguments } from './chart-functions.ts';
import type { Constants } from './constants.ts';

/** The scope in generated code into which the code of the chart is copied. */
export interface Scope {
  /** The name of the generated function that receives the code. Helper functions are named after it. */
  readonly owner: string;
  /** The type of `event`. */
  readonly eventType: string;
  /** The name of the context variable, if it is not `context`. */
  readonly context?: string;
  /**
   * The name of a named rule's second parameter, such as 'token'. `declaration` adds its type: 'token:
   * number'.
   */
  readonly params?: string | undefined;
  readonly declaration?: readonly string[];
  /** True in the callback of enqueueActions(), whose local variables a helper function would not see. */
  readonly isInline?: boolean;
  /** Receives the values of an enqueued action that runs only after the callback. */
  readonly captured?: Constants | undefined;
}

/** The arguments that a function receives in this scope. */
export function argumentsIn({ context = 'context', params, isInline }: Scope): Arguments {
  const actors = { self: 'effects.self', system: 'effects.system' };
  return { fields: { context, event: 'event', ...actors }, params, isInline };
}

/** The types of the chart, as they are called in generated code. */
export interface TypeNames {
  readonly context: string;
  readonly event: string;
  readonly emitted: string;
  readonly effects: string;
  readonly input: string;
  /** The events of the chart, and the results that XState reports as events. */
  readonly received: string;
  /** The state: 'Server'. */
  readonly state: string;
}
