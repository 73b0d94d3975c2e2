/**
 * Multiplexes the messages of many groups over one connection. Each message is prefixed with a label: a hash
 * of the group's name, and a hash of its initial voters.
 */

import { ByteReader } from '../../generated/messages/byte-reader.ts';
import type { PeerCodec } from '../../generated/messages/peer-codec.ts';

/** The 12-byte prefix of a message. */
export interface GroupLabel {
  /** A 53-bit hash of the name. Two given names collide with a probability of 10^-16. */
  readonly group: number;
  /**
   * A 32-bit hash of the initial voters, or 0 if the host joined the group later. A host drops a message if
   * the sender's hash differs from its own and neither is 0.
   */
  readonly voters: number;
}

const LOW = 2 ** 32;
const LABEL_BYTES = 12;

/** Adds labels to a codec. Transports know nothing about groups, so labels are passed through `label`. */
export class LabelledCodec {
  /** The label of the message that is being encoded, or that was decoded last. */
  label: GroupLabel = { group: 0, voters: 0 };
  readonly #reader = new ByteReader();

  /** Returns a codec that writes and reads a label before each message. */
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
        // The codec writes nothing for a message type that the cluster version does not support. Drop the
        // label too.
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
