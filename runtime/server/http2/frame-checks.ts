/** Validates received frames (RFC 9113 §6). */
import { ConnectionError } from './connection-error.ts';
import { ErrorCode, Flag, LARGEST_INTEGER } from './frames.ts';

/** A PRIORITY frame, and the same fields in a HEADERS frame. */
export const PRIORITY_BYTES = 5;

export function withoutPadding(flags: number, payload: Buffer): Buffer {
  if ((flags & Flag.padded) === 0) return payload;
  const end = payload.length - (payload[0] ?? 0);
  if (end < 1) throw new ConnectionError(ErrorCode.protocolError, 'the padding is longer than its frame');
  return payload.subarray(1, end);
}

/** Priorities have no effect, but they must be valid. */
export function checkPriority(streamId: number, fields: Buffer): void {
  if (fields.length !== PRIORITY_BYTES) throw wrongLength('PRIORITY');
  if ((fields.readUInt32BE(0) & LARGEST_INTEGER) === streamId)
    throw new ConnectionError(ErrorCode.protocolError, `stream ${streamId} depends on itself`);
}

export const wrongLength = (name: string) =>
  new ConnectionError(ErrorCode.frameSizeError, `a frame of type ${name} has a wrong length`);
