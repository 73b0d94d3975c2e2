/** A call on the fast path, which handles small requests and responses without protobuf message objects. */
import type { ShortMessage } from '../../../http2/response-sender.ts';
import type { Identity } from '../auth/client.ts';

export interface FastCall {
  readonly client: Identity;
  /** True if the client no longer waits for the response. */
  readonly aborted: boolean;
  respond(message: ShortMessage): void;
  /**
   * Leaves the fast path: the call is handled by the general method, which decodes the full protobuf message.
   */
  handOver(): void;
  fail(thrown: unknown): void;
}

/**
 * Begins a call whose message starts at position `start` of `body`. Returns false if only the general method
 * can handle the message.
 */
export type FastMethod = (body: Buffer, start: number, call: FastCall) => boolean;
