/** The notes in which the client of a live or simulated cluster reports its requests and their responses. */

import { jsonLine, visibleText } from '../../../runtime/base/visible-text.ts';
import type { ClientNote } from '../protocol/inspection.ts';

export interface SentRequest extends Pick<ClientNote, 'id' | 'server' | 'verb'> {
  /** 'x=1' for a put, and the key for a read. */
  readonly argument: string;
}

/** `response` is null when the request is sent. */
export function clientNote({ id, server, verb, argument }: SentRequest, response: string | null): ClientNote {
  const request = argument === '' ? verb : `${verb} ${visibleText(argument)}`;
  const text = `${request} on ${server}: ${response ?? 'waiting'}`;
  return { kind: 'client', server, id, verb, isResponse: response !== null, text };
}

/** A value may have megabytes, which every connected browser would have to lay out. */
const MAX_CHARACTERS = 12_000;

/** The response to a read. The quotation marks tell a value from an error. */
export function readResponse(value: string | null): string {
  if (value === null) return 'no such key';
  const omitted = value.length - MAX_CHARACTERS;
  return jsonLine(value.slice(0, MAX_CHARACTERS)) + (omitted > 0 ? ` and ${omitted} more characters` : '');
}
