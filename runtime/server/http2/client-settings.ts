/** Reads the settings of a client (RFC 9113 §6.5). */
import { ConnectionError } from './connection-error.ts';
import { DEFAULT_FRAME_BYTES, ErrorCode, LARGEST_INTEGER, Setting } from './frames.ts';

const SETTING_BYTES = 6;
const LARGEST_FRAME_BYTES = 2 ** 24 - 1;

/**
 * The client settings that matter here. This server does not push or encode with the dynamic table, and sends
 * only frames of the default size.
 */
export interface ClientSettings {
  /** The window of new streams. */
  readonly initialWindow?: number;
  readonly headerTableBytes?: number;
}

/** Throws a ConnectionError if a value is invalid. */
export function clientSettingsIn(payload: Buffer): ClientSettings {
  if (payload.length % SETTING_BYTES !== 0)
    throw new ConnectionError(ErrorCode.frameSizeError, 'a SETTINGS frame is incomplete');
  const settings: { initialWindow?: number; headerTableBytes?: number } = {};
  for (let at = 0; at < payload.length; at += SETTING_BYTES) {
    const name = payload.readUInt16BE(at);
    const value = payload.readUInt32BE(at + 2);
    check(name, value);
    if (name === Setting.initialWindowSize) settings.initialWindow = value;
    if (name === Setting.headerTableSize) settings.headerTableBytes = value;
  }
  return settings;
}

function check(name: number, value: number): void {
  if (name === Setting.enablePush && value > 1)
    throw new ConnectionError(ErrorCode.protocolError, 'SETTINGS_ENABLE_PUSH is neither 0 nor 1');
  if (name === Setting.initialWindowSize && value > LARGEST_INTEGER)
    throw new ConnectionError(ErrorCode.flowControlError, 'SETTINGS_INITIAL_WINDOW_SIZE is too large');
  if (name === Setting.maxFrameSize && (value < DEFAULT_FRAME_BYTES || value > LARGEST_FRAME_BYTES))
    throw new ConnectionError(ErrorCode.protocolError, 'SETTINGS_MAX_FRAME_SIZE is outside of its range');
}
