/** Splits the body of a watch stream into its messages, and charges the memory of the incomplete one. */

import { Code, ConnectError } from '@connectrpc/connect';
import type { CallMemory } from '../../../http2/call-memory.ts';
import { PREFIX_BYTES } from '../../etcd/kv-responses/protobuf-fields.ts';
import { chargeStreamed } from '../call.ts';

export class MessageReader {
  readonly #memory: CallMemory | undefined;
  readonly #maxBytes: number;
  /** The message that is arriving, at its full size; at first only its prefix. Null between messages. */
  #message: Buffer | null = null;
  #filledBytes = 0;

  constructor(memory: CallMemory | undefined, maxBytes: number) {
    this.#memory = memory;
    this.#maxBytes = maxBytes;
  }

  /** Yields the messages that end in this chunk, with their prefixes. Throws if there is no room for one. */
  *add(chunk: Buffer): Generator<Buffer> {
    for (let at = 0; at < chunk.length; ) {
      this.#message ??= Buffer.allocUnsafe(PREFIX_BYTES);
      const copiedBytes = chunk.copy(this.#message, this.#filledBytes, at);
      at += copiedBytes;
      this.#filledBytes += copiedBytes;
      if (this.#filledBytes === PREFIX_BYTES) this.#message = this.#allocate(this.#message);
      const message = this.#message;
      if (this.#filledBytes < message.length) continue;
      [this.#message, this.#filledBytes] = [null, 0];
      yield message;
      this.#memory?.charge(PREFIX_BYTES - message.length);
    }
  }

  /** Call at the end of the body. Throws if that is in the middle of a message. */
  end(): void {
    if (this.#message !== null)
      throw new ConnectError('protocol error: incomplete envelope', Code.InvalidArgument);
  }

  #allocate(prefix: Buffer): Buffer {
    const bytes = prefix.readUInt32BE(1);
    if (bytes > this.#maxBytes)
      throw new ConnectError(
        `raftchart: the watch request has ${bytes} bytes, and the limit is ${this.#maxBytes}; use a shorter key`,
        Code.ResourceExhausted,
      );
    chargeStreamed(this.#memory, bytes, bytes);
    const message = Buffer.allocUnsafe(PREFIX_BYTES + bytes);
    message.set(prefix);
    return message;
  }
}
