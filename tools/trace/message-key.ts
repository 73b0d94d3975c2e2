/** Identifies a message, so that its send in one trace can be matched with its arrival in another. */

import { defaultedFields } from '../../generated/event-fields.ts';

export interface TracedMessage {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** Only these tell some messages apart that overtake each other. A server sets them only if they are sent. */
const IDENTIFYING = ['isExpress', 'pieceNumber'];

/**
 * The key excludes what sender and receiver may trace differently: the payload, and the fields that the codec
 * may replace by their defaults.
 */
export function keyOf(message: TracedMessage): string {
  let key = message.type;
  // The events of other XState programs may have any type, such as 'constructor'.
  const defaulted = Object.hasOwn(defaultedFields, key) ? defaultedFields[key] : undefined;
  for (const name of Object.keys(message).sort()) {
    if (defaulted?.includes(name) && !IDENTIFYING.includes(name)) continue;
    const value = message[name];
    if (name === 'entries' && Array.isArray(value)) key += ` ${entryCountOf(value)}`;
    else if (typeof value !== 'object' && name !== 'type') key += ` ${value}`;
  }
  return key;
}

/** An item with `log` stands for a range of entries in the sender's log. */
export function entryCountOf(
  items: readonly { readonly log?: readonly [number, number] | undefined }[],
): number {
  return items.reduce((sum, { log }) => sum + (log === undefined ? 1 : log[1] - log[0] + 1), 0);
}
