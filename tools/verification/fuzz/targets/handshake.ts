/** The first messages of a connection between two servers. */

import type { NodeId } from '../../../../generated/vocabulary.ts';
import { withoutHistory } from '../../../../runtime/node/cluster/standing.ts';
import {
  decodeHello,
  decodeReply,
  encodeHello,
  encodeReply,
  MAX_HANDSHAKE_BYTES,
  OtherVersion,
} from '../../../../runtime/node/transport/handshake.ts';
import { type FuzzTarget, mustEqualBytes, mustHold } from '../target.ts';

const clusterId = 'orchard/0a1b2c3d';
const [from, to] = ['n1' as NodeId, 'größe' as NodeId];

const standing = withoutHistory('abc');
/** The string 'null' and its length. */
const NO_STANDING_BYTES = 5;

/** The frame without its length prefix. */
const content = (frame: Uint8Array) => frame.slice(4);

type Decoded<Message> = Message | 'notRaftchart' | OtherVersion;

function check<Message>(input: Uint8Array, decoded: Decoded<Message>, encode: (one: Message) => Uint8Array) {
  if (decoded === 'notRaftchart' || decoded instanceof OtherVersion) return 'refused';
  mustHold(input.length <= MAX_HANDSHAKE_BYTES, 'It is longer than a handshake may be.');
  // The standing comes last. It is JSON, which has several spellings of one value.
  const names = content(encode({ ...decoded, standing: undefined })).slice(0, -NO_STANDING_BYTES);
  mustEqualBytes(names, input.slice(0, names.length), 'The input does not round-trip.');
  return 'accepted';
}

export const targets: readonly FuzzTarget[] = [
  {
    name: 'handshake-hello',
    promise: 'A hello round-trips, or is rejected with a named reason.',
    seeds: () => [
      content(
        encodeHello({
          clusterId,
          from,
          to,
          asMember: true,
          address: 'host:1',
          initialVotersId: 'abc',
          standing,
        }),
      ),
    ],
    check: (input) => check(input, decodeHello(input, 0, input.length), encodeHello),
  },
  {
    name: 'handshake-reply',
    promise: 'A reply round-trips, or is rejected with a named reason.',
    seeds: () => [
      content(encodeReply({ refusal: null, clusterId, from, standing })),
      content(encodeReply({ refusal: 'wrongCluster', clusterId, from: to })),
    ],
    check: (input) => check(input, decodeReply(input, 0, input.length), encodeReply),
  },
];
