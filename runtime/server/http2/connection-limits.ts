/**
 * Limits for one client. Floods of frames are slowed down, and clients that would use much memory are
 * refused.
 */
import type { Rate } from './rate-limit.ts';

export interface ConnectionLimits {
  /** Further requests are refused with REFUSED_STREAM, and the client can repeat them. */
  readonly openStreams: number;
  /** The size of a decoded request header, as in SETTINGS_MAX_HEADER_LIST_SIZE. */
  readonly headerListBytes: number;
  /** CONTINUATION frames for one header. A header at the limit above needs three. */
  readonly continuations: number;
  /** Bytes of responses that wait because the client does not read them. */
  readonly waitingResponseBytes: number;
  /** Bytes of whole requests and responses that open calls keep in memory. The last call may exceed it. */
  readonly heldBytes: number;
  /** Cancelled calls, including those that the server cancels because of invalid frames. */
  readonly resets: Rate;
  /** Frames that belong to no request: PING, SETTINGS, PRIORITY, unknown frames, and DATA without bytes. */
  readonly otherFrames: Rate;
}

export const DEFAULT_LIMITS: ConnectionLimits = {
  openStreams: 1000,
  headerListBytes: 64 * 1024,
  continuations: 8,
  waitingResponseBytes: 128 * 1024 * 1024,
  heldBytes: 256 * 1024 * 1024,
  resets: { perSecond: 10_000, atOnce: 10_000 },
  otherFrames: { perSecond: 10_000, atOnce: 10_000 },
};
