/**
 * The messages of many groups on one connection. Each begins with the number of its group, which both hosts
 * derive from the name, and with a digest of the voters with which the group began.
 */

import { ByteReader } from '../../generated/messages/byte-reader.ts';
import type { PeerCodec } from '../../generated/messages/peer-codec.ts';

/** What precedes a message. */
export interface GroupLabel {
  /** 53 bits. Two names have the same one with a probability of 10^-16. */
  readonly group: number;
  /** 32 bits; 0 if the host has joined the group later. Hosts with different ones refuse each other. */
  readonly voters: number;
}

const LOW = 2 ** 32;
const LABEL_BYTES = 12;

/** The group of the message that is being encoded, or was decoded last. */
export class LabelledCodec {
  label: GroupLabel = { group: 0, voters: 0 };
  readonly #reader = new ByteReader();

  /** The same codec, with a label before each message. */
  wrap(codec: PeerCodec): PeerCodec {
    return {
      ...codec,
      encodePeerMessage: (message, writer) => {
        const { group, voters } = this.label;
        const start = writer.length;
        writer.u32(Math.floor(group / LOW));
        writer.u32(group % LOW);
        writer.u32(voters);
        codec.encodePeerMessage(message, writer);
        // The cluster version may not have this message.
        if (writer.length === start + LABEL_BYTES) writer.truncate(start);
      },
      decodePeerMessage: (bytes, offset, end) => {
        const reader = this.#reader;
        reader.open(bytes, offset, end);
        const high = reader.u32('group');
        this.label = { group: high * LOW + reader.u32('group'), voters: reader.u32('voters') };
        return reader.refusal ?? codec.decodePeerMessage(bytes, offset + LABEL_BYTES, end);
      },
    };
  }
}
