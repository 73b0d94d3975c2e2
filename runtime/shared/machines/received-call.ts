/** Finds the call of a typed command in a proposal or a log entry. */

import { decodeCommand as decodeEnvelope } from '../../raft/sessions/envelope.ts';
import type { Call } from '../../raft/sessions/session-table.ts';
import { decodeCall } from '../../store/request-encoding.ts';
import type { CallRequest } from '../../store/requests.ts';
import { hasPrefix, isForStore, withoutMark } from '../store-prefix.ts';
import { CHANGE_NAME } from './change-entry.ts';

export interface ReceivedCall {
  /** The store's prefix and the session envelope. */
  readonly head: Uint8Array;
  readonly call: CallRequest;
  readonly inSession: Call | undefined;
}

export function callIn(command: Uint8Array): ReceivedCall | undefined {
  if (!hasPrefix(command) || !isForStore(command)) return undefined;
  const envelope = decodeEnvelope(withoutMark(command));
  if (envelope === null || !('payload' in envelope)) return undefined;
  const call = decodeCall(envelope.payload);
  if (call === undefined) return undefined;
  const head = command.subarray(0, command.length - envelope.payload.length);
  return { head, call, inSession: envelope.kind === 'call' ? envelope : undefined };
}

/** Whether the command is a call, as opposed to a change. In the log, every replica runs it. */
export function isCall(command: Uint8Array): boolean {
  const name = callIn(command)?.call.name;
  return name !== undefined && name !== CHANGE_NAME;
}
