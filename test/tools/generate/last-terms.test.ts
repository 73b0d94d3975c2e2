/**
 * The highest terms that a number can hold. A server that adopted one could never start an election again.
 */

import { describe, expect, it } from 'vitest';
import { ByteWriter } from '../../../generated/messages/byte-writer.ts';
import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import { refusePeerMessage } from '../../../generated/messages/refuse-messages.ts';
import type { PeerMessage, ServerMessage } from '../../../generated/vocabulary.ts';
import {
  accepted,
  appendEntries,
  preVote,
  preVoteResponse,
  requestVote,
  requestVoteResponse,
} from '../../spec/paper/events.ts';

const codec = createPeerCodec(() => 0);

function throughBytes(message: PeerMessage): unknown {
  const writer = new ByteWriter(1);
  codec.encodePeerMessage(message, writer);
  const bytes = writer.bytes();
  return codec.decodePeerMessage(bytes, 0, bytes.length);
}

/** One message of each kind. */
const messages: readonly ServerMessage[] = [
  preVote({}),
  { ...requestVote({}), isByOperator: false },
  preVoteResponse({ voteGranted: false }),
  preVoteResponse({ voteGranted: true }),
  requestVoteResponse({ voteGranted: false }),
  appendEntries({ leaseWish: 'no', isExpress: false, pieceNumber: 0 }),
  accepted({ session: 1, isExpress: false, pieceNumber: 0, promiseMs: 0, promiseYields: false }),
];

describe.each(messages)('$type', (message) => {
  it.each([2 ** 53 - 1, 2 ** 53 - 2])(
    'is refused in term %d, because no later term could be used (§5.1)',
    (term) => {
      const late = { ...message, term } as PeerMessage;

      const refusals = [refusePeerMessage(late), throughBytes(late)];

      const text = `Term ${term} is too high: no further election would be possible.`;
      for (const refusal of refusals) expect(JSON.stringify(refusal)).toContain(text);
    },
  );

  it('is accepted in the term before these (§5.1)', () => {
    const timely = { ...message, term: 2 ** 53 - 3 } as PeerMessage;

    const decoded = throughBytes(timely);

    expect(refusePeerMessage(timely)).toBeNull();
    expect(decoded).toEqual(timely);
  });
});
