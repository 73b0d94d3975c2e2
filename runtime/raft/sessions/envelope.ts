/** The encoding of commands and answers of a SessionMachine. Numbers are doubles, little-endian. */

import { formatValue } from '../format-value.ts';
import { atLeast, invalidArgument, type OptionTypes, refuseOptions } from '../option-checks.ts';

/** A command for a SessionMachine. */
export type SessionCommand =
  /** Without a session: the command takes effect as often as it is in the log. */
  | { readonly kind: 'plain'; readonly payload: Uint8Array }
  | { readonly kind: 'open' }
  | { readonly kind: 'close'; readonly session: number }
  | {
      readonly kind: 'call';
      readonly session: number;
      /** Numbers the calls of a session from 1. A retry has the number of its call. */
      readonly sequence: number;
      /** The client has the answers to all calls up to this one, and repeats none of them. */
      readonly acknowledged: number;
      readonly payload: Uint8Array;
    };

/**
 * `done`: the payload is the answer of the state machine, or the number of the new session. `expired`: the
 * session is not known. `stale`: the client has acknowledged the answer, which was deleted. `malformed`: the
 * bytes are not a command.
 */
export type SessionStatus = 'done' | 'expired' | 'stale' | 'malformed';

export interface SessionAnswer {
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

/** Encodes a command of a program. Throws InvalidOptionsError. */
export function encodeSessionCommand(command: SessionCommand): Uint8Array {
  const kind: unknown = Object(command).kind;
  const fields = typeof kind === 'string' && Object.hasOwn(fieldsOf, kind) ? fieldsOf[kind] : undefined;
  if (fields === undefined)
    throw invalidArgument(
      `Cannot encode a command of the kind ${formatValue(kind)}: the kinds are ${kinds.join(', ')}. Correct it.`,
    );
  refuseOptions('encodeSessionCommand', command, fields);
  return encodeCommand(command);
}

export function encodeCommand(command: SessionCommand): Uint8Array {
  const payload = 'payload' in command ? command.payload : new Uint8Array(0);
  const start = 1 + numberBytes[command.kind];
  const bytes = new Uint8Array(start + payload.length);
  const view = new DataView(bytes.buffer);
  bytes[0] = kinds.indexOf(command.kind);
  if ('session' in command) view.setFloat64(1, command.session, true);
  if (command.kind === 'call') {
    view.setFloat64(9, command.sequence, true);
    view.setFloat64(17, command.acknowledged, true);
  }
  bytes.set(payload, start);
  return bytes;
}

/** Null if the bytes are not a command. The payload is a view of the bytes. */
export function decodeCommand(bytes: Uint8Array): SessionCommand | null {
  const kind = kinds[bytes[0] ?? -1];
  if (kind === undefined) return null;
  const start = 1 + numberBytes[kind];
  if (bytes.length < start) return null;
  const payload = bytes.subarray(start);
  if (kind === 'plain') return { kind, payload };
  if (kind !== 'call' && payload.length > 0) return null;
  if (kind === 'open') return { kind };
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const session = view.getFloat64(1, true);
  if (kind === 'close') return Number.isSafeInteger(session) ? { kind, session } : null;
  const sequence = view.getFloat64(9, true);
  const acknowledged = view.getFloat64(17, true);
  const areNumbers = [session, sequence, acknowledged].every(Number.isSafeInteger);
  if (!areNumbers || acknowledged < 0 || sequence <= acknowledged) return null;
  return { kind, session, sequence, acknowledged, payload };
}

export function encodeAnswer({ status, payload }: SessionAnswer): Uint8Array {
  const bytes = new Uint8Array(1 + payload.length);
  bytes[0] = statuses.indexOf(status);
  bytes.set(payload, 1);
  return bytes;
}

/** Whether the bytes could be an answer of a SessionMachine. */
export const isAnswer = (bytes: Uint8Array): boolean =>
  bytes.length > 0 && (bytes[0] as number) < statuses.length;

/** Throws RangeError if the bytes are not an answer of a SessionMachine. */
export function decodeAnswer(bytes: Uint8Array): SessionAnswer {
  const status = statuses[bytes[0] ?? -1];
  if (status === undefined)
    throw new RangeError(`An answer cannot begin with ${bytes[0]}: the state machine has no sessions.`);
  return { status, payload: bytes.subarray(1) };
}

/** The payload of the answer to `open`. */
export function encodeNumber(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setFloat64(0, value, true);
  return bytes;
}

export function decodeNumber(bytes: Uint8Array): number {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getFloat64(0, true);
}
