/** The message codecs for each cluster version. The dialler of a connection chooses the version. */

import type { PeerCodec } from '../../../generated/messages/peer-codec.ts';
import { MessageEncoder } from '../../raft/transport/message-frame.ts';
import { zlibChecksum } from '../base/zlib-checksum.ts';
import { messagesOf } from '../cluster/cluster-version.ts';

export class MessageCodecs {
  readonly #wrap: (codec: PeerCodec) => PeerCodec;
  /** Keyed by the first cluster version that uses the layout. */
  readonly #encoders = new Map<number, MessageEncoder>();

  constructor(wrap: (codec: PeerCodec) => PeerCodec = (codec) => codec) {
    this.#wrap = wrap;
  }

  /** Connections with the same layout share an encoder, so that a broadcast message is encoded only once. */
  encoderFor(clusterVersion: number): MessageEncoder {
    const { since, createCodec } = messagesOf(clusterVersion);
    const encoder = this.#encoders.get(since) ?? new MessageEncoder(this.#wrap(createCodec(zlibChecksum)));
    this.#encoders.set(since, encoder);
    return encoder;
  }

  codecFor(clusterVersion: number): PeerCodec {
    return this.encoderFor(clusterVersion).codec;
  }

  /** Drops the cached encodings. Call this before a buffer with encoded messages is reused. */
  forget(): void {
    for (const encoder of this.#encoders.values()) encoder.forget();
  }
}
