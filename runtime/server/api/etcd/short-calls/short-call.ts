/** Calls whose request and response are short: they need no objects for their messages. */
import type { ShortMessage } from '../../../http2/response-sender.ts';
import type { Identity } from '../auth/client.ts';

export interface ShortCall {
  readonly client: Identity;
  /** True if the client no longer waits for the response. */
  readonly aborted: boolean;
  respond(message: ShortMessage): void;
  /** Leaves the call to the general method after all. */
  handOver(): void;
  fail(thrown: unknown): void;
}

/**
 * Begins a call whose message starts at position `start` of `body`. Returns false if only the general method
 * can handle the message.
 */
export type ShortMethod = (body: Buffer, start: number, call: ShortCall) => boolean;
