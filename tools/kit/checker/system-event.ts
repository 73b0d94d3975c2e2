/** What can happen to one actor of a system. */

import type { EventObject } from 'xstate';

/** A message in flight. */
export interface Message {
  readonly to: string;
  /** The event that the receiver handles. */
  readonly event: EventObject & { readonly from: string };
}

export type SystemEvent =
  | { readonly kind: 'start' }
  /** The actor loses everything but its `disk` fields, and restarts: at once, or in a later 'start'. */
  | { readonly kind: 'crash' }
  /** The actor crashes and stays down. */
  | { readonly kind: 'stop' }
  | { readonly kind: 'timer'; readonly id: string }
  | { readonly kind: 'message'; readonly event: EventObject }
  /** An external event, such as a user action or the outcome of a promise. */
  | { readonly kind: 'outside'; readonly event: EventObject };
