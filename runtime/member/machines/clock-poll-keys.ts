/** The keys through which the members compare their clocks. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { keyOfText } from '../../calls/store-keys.ts';
import { plainPutIn } from '../../calls/store-prefix.ts';

export const REQUEST = keyOfText('machines/clocks');
/** Holds the revision of the latest request that the member has seen, and its time. */
export const responseKey = (id: NodeId) => keyOfText(`machines/clocks/${id}`);

/** Whether a command is the request of a poll, or a response. */
export function isForClockPoll(command: Uint8Array): boolean {
  return plainPutIn(command)?.key.startsWith(REQUEST) === true;
}
