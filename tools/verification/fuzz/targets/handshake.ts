/** The first messages of a connection between two servers. */

import type { NodeId } from '../../../../generated/vocabulary.ts';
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

/** The frame without its length prefix. */
const content = (frame: Uint8Array) => frame.slice(4);

type Decoded<Message> = Message | 'notRaftchart' | OtherVersion;

function check<Message>(input: Uint8Array, decoded: Decoded<Message>, encode: (one: Message) => Uint8Array) {
  if (decoded === 'notRaftchart' || decoded instanceof OtherVersion) return 'refused';
  mustHold(input.length <= MAX_HANDSHAKE_BYTES, 'It is longer than a handshake may be.');
  mustEqualBytes(content(encode(decoded)), input, 'The input does not round-trip.');
  return 'accepted';
}

export const targets: readonly FuzzTarget[] = [
  {
    name: 'handshake-hello',
    promise: 'A hello round-trips, or is rejected with a named reason.',
    seeds: () => [
      content(
        encodeHello({ clusterId, from, to, asMember: true, address: 'host:1', initialVotersId: 'abc' }),
      ),
    ],
    check: (input) => check(input, decodeHello(input, 0, input.length), encodeHello),
  },
  {
    name: 'handshake-reply',
    promise: 'A reply round-trips, or is rejected with a named reason.',
    seeds: () => [
      content(encodeReply({ refusal: null, clusterId, from })),
      content(encodeReply({ refusal: 'wrongCluster', clusterId, from: to })),
    ],
    check: (input) => check(input, decodeReply(input, 0, input.length), encodeReply),
  },
];
