/** The encoding of a SessionMachine's commands and responses. Numbers are little-endian doubles. */

import { formatValue } from '../../base/format-value.ts';
import { claimHeadroom } from '../../base/headroom.ts';
import { atLeast, invalidArgument, type OptionTypes, validateOptions } from '../../base/option-checks.ts';

/** A command for a SessionMachine. */
export type SessionCommand =
  /** No session, so no deduplication: the command is applied each time it appears in the log. */
  | { readonly kind: 'plain'; readonly payload: Uint8Array }
  | {
      readonly kind: 'open';
      /** @internal A random number from which the id is derived. Only the shared store accepts it. */
      readonly salt?: number;
    }
  | { readonly kind: 'close'; readonly session: number }
  | {
      readonly kind: 'call';
      readonly session: number;
      /** Numbers the calls of a session, starting at 1. A retry reuses the number. */
      readonly sequence: number;
      /** The client has finished all calls up to this sequence number, and will not retry them. */
      readonly acknowledged: number;
      readonly payload: Uint8Array;
    };

/**
 * - `done`: the payload is the state machine's result, or the id of the new session.
 * - `expired`: the session is unknown.
 * - `stale`: the client has already acknowledged this call, so its result was discarded.
 * - `malformed`: the bytes are not a command.
 */
export type SessionStatus = 'done' | 'expired' | 'stale' | 'malformed';

export interface SessionResponse {
  readonly status: SessionStatus;
  readonly payload: Uint8Array;
}

const kinds = ['plain', 'open', 'close', 'call'] as const;
const statuses: readonly SessionStatus[] = ['done', 'expired', 'stale', 'malformed'];
/** Bytes of `session`, `sequence` and `acknowledged`, if the kind has them. */
const numberBytes = { plain: 0, open: 0, close: 8, call: 24 } as const;

const fieldsOf: Readonly<Record<string, OptionTypes>> = {
  plain: { kind: 'any', payload: 'bytes' },
  open: { kind: 'any' },
  close: { kind: 'any', session: atLeast(1) },
  call: {
    kind: 'any',
    session: atLeast(1),
    sequence: atLeast(1),
    acknowledged: atLeast(0),
    payload: 'bytes',
  },
};

/** Validates and encodes a command from an application. Throws InvalidOptionsError. */
export function encodeSessionCommand(command: SessionCommand): Uint8Array {
  const kind: unknown = Object(command).kind;
  const fields = typeof kind === 'string' && Object.hasOwn(fieldsOf, kind) ? fieldsOf[kind] : undefined;
  if (fields === undefined)
    throw invalidArgument(
      `Cannot encode a command of the kind ${formatValue(kind)}: the kinds are ${kinds.join(', ')}. Correct it.`,
    );
  validateOptions('encodeSessionCommand', command, fields);
  return encodeCommand(command);
}

export function encodeCommand(command: SessionCommand): Uint8Array {
  const salt = 'salt' in command ? encodeNumber(command.salt) : new Uint8Array(0);
  const payload = 'payload' in command ? command.payload : salt;
  const start = 1 + numberBytes[command.kind];
  const claimed = claimHeadroom(start, payload);
  const bytes = claimed ?? new Uint8Array(start + payload.length);
  bytes[0] = kinds.indexOf(command.kind);
  if ('session' in command) writeNumber(bytes, 1, command.session);
  if (command.kind === 'call') {
    writeNumber(bytes, 9, command.sequence);
    writeNumber(bytes, 17, command.acknowledged);
  }
  if (claimed === undefined) bytes.set(payload, start);
  return bytes;
}

/** The payload of a command without a session that begins at `start`. Looks at no other command. */
export const plainPayloadIn = (bytes: Uint8Array, start: number): Uint8Array | undefined =>
  kinds[bytes[start] ?? -1] === 'plain' ? bytes.subarray(start + 1) : undefined;

/** Null if the bytes are not a command. The payload is a view of the bytes. */
export function decodeCommand(bytes: Uint8Array, acceptsSalt = false): SessionCommand | null {
  const kind = kinds[bytes[0] ?? -1];
  if (kind === undefined) return null;
  const start = 1 + numberBytes[kind];
  if (bytes.length < start) return null;
  const payload = bytes.subarray(start);
  if (kind === 'plain') return { kind, payload };
  if (kind === 'open' && acceptsSalt && payload.length === 8) return { kind, salt: decodeNumber(payload) };
  if (kind !== 'call' && payload.length > 0) return null;
  if (kind === 'open') return { kind };
  const session = decodeNumber(bytes, 1);
  if (kind === 'close') return Number.isSafeInteger(session) ? { kind, session } : null;
  const sequence = decodeNumber(bytes, 9);
  const acknowledged = decodeNumber(bytes, 17);
  const areNumbers = [session, sequence, acknowledged].every(Number.isSafeInteger);
  if (!areNumbers || acknowledged < 0 || sequence <= acknowledged) return null;
  return { kind, session, sequence, acknowledged, payload };
}

export function encodeSessionResponse({ status, payload }: SessionResponse): Uint8Array {
  const bytes = new Uint8Array(1 + payload.length);
  bytes[0] = statuses.indexOf(status);
  bytes.set(payload, 1);
  return bytes;
}

/** Whether the bytes could be a response from a SessionMachine. */
export const isSessionResponse = (bytes: Uint8Array): boolean =>
  bytes.length > 0 && (bytes[0] as number) < statuses.length;

/** Throws RangeError if the bytes are not a response from a SessionMachine. */
export function decodeSessionResponse(bytes: Uint8Array): SessionResponse {
  const status = statuses[bytes[0] ?? -1];
  if (status === undefined)
    throw new RangeError(`A response cannot begin with ${bytes[0]}: the state machine has no sessions.`);
  return { status, payload: bytes.subarray(1) };
}

/** Encodes the payload of the response to `open`. */
export const encodeNumber = (value: number): Uint8Array => writeNumber(new Uint8Array(8), 0, value);

/** Copying eight bytes is much cheaper than a DataView for each command. */
const scratch = new DataView(new ArrayBuffer(8));

function writeNumber(bytes: Uint8Array, start: number, value: number): Uint8Array {
  scratch.setFloat64(0, value, true);
  for (let at = 0; at < 8; at += 1) bytes[start + at] = scratch.getUint8(at);
  return bytes;
}

export function decodeNumber(bytes: Uint8Array, start = 0): number {
  for (let at = 0; at < 8; at += 1) scratch.setUint8(at, bytes[start + at] as number);
  return scratch.getFloat64(0, true);
}
