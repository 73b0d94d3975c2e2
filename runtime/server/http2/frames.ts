/** The format of HTTP/2 frames (RFC 9113 §4.1, §6 and §7). */

/** The first bytes that a client sends (§3.4). */
export const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1');
export const FRAME_HEADER_BYTES = 9;
/** The default of SETTINGS_MAX_FRAME_SIZE, which this server keeps. */
export const DEFAULT_FRAME_BYTES = 16_384;
/** The default of SETTINGS_HEADER_TABLE_SIZE, which this server does not change. */
export const DEFAULT_TABLE_BYTES = 4096;
/** The default window of a stream, and the first window of a connection. */
export const DEFAULT_WINDOW_BYTES = 65_535;
/** The maximum window size and stream id. */
export const LARGEST_INTEGER = 0x7fff_ffff;

export const FrameType = {
  data: 0,
  headers: 1,
  priority: 2,
  resetStream: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

export const Flag = { endStream: 1, acknowledgement: 1, endHeaders: 4, padded: 8, priority: 32 } as const;

export const Setting = {
  headerTableSize: 1,
  enablePush: 2,
  maxConcurrentStreams: 3,
  initialWindowSize: 4,
  maxFrameSize: 5,
  maxHeaderListSize: 6,
} as const;

export const ErrorCode = {
  noError: 0,
  protocolError: 1,
  internalError: 2,
  flowControlError: 3,
  streamClosed: 5,
  frameSizeError: 6,
  refusedStream: 7,
  cancel: 8,
  compressionError: 9,
  enhanceYourCalm: 11,
} as const;

export interface FrameHead {
  readonly type: number;
  readonly flags?: number;
  /** 0 for the connection. */
  readonly streamId?: number;
}

/** Returns the header of a frame with a payload of `length` bytes. */
export function frameHeader({ type, flags = 0, streamId = 0 }: FrameHead, length: number): Buffer {
  const header = Buffer.allocUnsafe(FRAME_HEADER_BYTES);
  writeFrameHeader(header, 0, { type, flags, streamId, length });
  return header;
}

/** Writes the header of a frame with a payload of `length` bytes at position `at`. */
export function writeFrameHeader(
  target: Buffer,
  at: number,
  { type, flags, streamId, length }: Required<FrameHead> & { readonly length: number },
): void {
  target[at] = length >>> 16;
  target[at + 1] = length >>> 8;
  target[at + 2] = length;
  target[at + 3] = type;
  target[at + 4] = flags;
  target[at + 5] = streamId >>> 24;
  target[at + 6] = streamId >>> 16;
  target[at + 7] = streamId >>> 8;
  target[at + 8] = streamId;
}

export function frame(head: FrameHead, payload: Uint8Array): Buffer {
  return Buffer.concat([frameHeader(head, payload.length), payload]);
}

/** Returns a frame whose payload is one number, such as an error code or a window increment. */
export function numberFrame(head: FrameHead, value: number): Buffer {
  const payload = Buffer.allocUnsafe(4);
  payload.writeUInt32BE(value);
  return frame(head, payload);
}

/** The payload of the PINGs between response data, which tells them from keepalive PINGs. */
export const MARKER = Buffer.from('progress');
