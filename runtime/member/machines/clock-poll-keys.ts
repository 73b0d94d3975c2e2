/** The keys through which the members compare their clocks. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { keyOfText } from '../../calls/store-keys.ts';
import { hasPrefix, isForStore, withoutMark } from '../../calls/store-prefix.ts';
import { decodeCommand as decodeEnvelope } from '../../raft/sessions/envelope.ts';
import { decodeCommand } from '../../store/request-encoding.ts';

export const REQUEST = keyOfText('machines/clocks');
/** Holds the revision of the latest request that the member has seen, and its time. */
export const responseKey = (id: NodeId) => keyOfText(`machines/clocks/${id}`);

/** Whether a command is the request of a poll, or a response. */
export function isForClockPoll(command: Uint8Array): boolean {
  if (!hasPrefix(command) || !isForStore(command)) return false;
  const envelope = decodeEnvelope(withoutMark(command));
  const request = envelope?.kind === 'plain' ? decodeCommand(envelope.payload) : undefined;
  return request?.kind === 'put' && request.key.startsWith(REQUEST);
}
