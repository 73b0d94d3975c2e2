/**
 * Requests for the shared store use the same log as those for the application's state machine. They are
 * marked with a magic prefix and a destination byte.
 *
 * The prefix is a random constant, so no command in a log from an earlier version starts with it. An
 * application command that happens to start with it is escaped with the same prefix.
 */

import { claimHeadroom } from '../base/headroom.ts';
import { SharedBuffer } from '../base/shared-buffer.ts';
import { isBytes } from '../base/value-kinds.ts';
import { plainPayloadIn } from '../raft/sessions/envelope.ts';
import { decodeCommand } from '../store/request-encoding.ts';
import type { PutRequest } from '../store/requests.ts';

const PREFIX = Uint8Array.of(
  ...[0xb0, 0xef, 0xd3, 0x54, 0x30, 0x84, 0xd7, 0x1a],
  ...[0x1e, 0xb9, 0x42, 0xb1, 0x92, 0x9a, 0x00, 0x30],
);
export const PREFIX_BYTES = PREFIX.length;

/** The values of the byte after the prefix. */
const FOR_MACHINE = 0;
const FOR_STORE = 1;

export function hasPrefix(bytes: Uint8Array): boolean {
  for (let at = 0; at < PREFIX_BYTES; at += 1) if (bytes[at] !== PREFIX[at]) return false;
  return true;
}

/** Whether a stream that starts with these bytes may still turn out to have the prefix. */
export function mayHavePrefix(start: Uint8Array): boolean {
  return start.every((byte, position) => position >= PREFIX_BYTES || byte === PREFIX[position]);
}

/** Marks a request for the store. */
export function forStore(payload: Uint8Array): Uint8Array {
  return marked(FOR_STORE, payload);
}

/** Escapes a request for the application's state machine if it happens to start with the prefix. */
export function forMachine(payload: Uint8Array): Uint8Array {
  return isBytes(payload) && hasPrefix(payload) ? marked(FOR_MACHINE, payload) : payload;
}

/** Whether a request is for the store, and not for the state machine. It must have the prefix. */
export function isForStore(request: Uint8Array): boolean {
  return request[PREFIX_BYTES] === FOR_STORE;
}

/** The request as it was before {@link forStore} or {@link forMachine} marked it. */
export function withoutMark(request: Uint8Array): Uint8Array {
  return request.subarray(PREFIX_BYTES + 1);
}

/**
 * The put in a command for the store that has no session, such as the renewal of a lock. Every command is
 * tested for that several times, so the others are told by one byte.
 */
export function plainPutIn(command: Uint8Array): PutRequest | undefined {
  const payload = hasPrefix(command) && isForStore(command) && plainPayloadIn(command, PREFIX_BYTES + 1);
  const request = payload ? decodeCommand(payload) : undefined;
  return request?.kind === 'put' ? request : undefined;
}

/** A new copy of the prefix. */
export function prefix(): Uint8Array {
  return PREFIX.slice();
}

const buffer = new SharedBuffer();

function marked(destination: number, payload: Uint8Array): Uint8Array {
  const claimed = claimHeadroom(PREFIX_BYTES + 1, payload);
  const bytes = claimed ?? buffer.allocate(PREFIX_BYTES + 1 + payload.length);
  bytes.set(PREFIX);
  bytes[PREFIX_BYTES] = destination;
  if (claimed === undefined) bytes.set(payload, PREFIX_BYTES + 1);
  return bytes;
}
