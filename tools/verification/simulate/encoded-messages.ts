/**
 * Passes messages through the real codec: all of them if the plan says so or the cluster version is an older
 * one, and otherwise a sample, to check that they round-trip.
 */

import { ByteWriter } from '../../../generated/messages/byte-writer.ts';
import { isMessageRefusal } from '../../../generated/messages/message-refusal.ts';
import { createPeerCodec, MESSAGE_LAYOUTS, type PeerCodec } from '../../../generated/messages/peer-codec.ts';
import type { NodeId, PeerMessage } from '../../../generated/vocabulary.ts';
import { crc32 } from '../../../runtime/base/checksum.ts';
import type { World } from './world.ts';

/** One in this many messages is checked for a lossless round trip. */
const sampled = 16;

/** A message in transit. */
export interface MessageInTransit {
  readonly message: PeerMessage;
  /** Null if the receiver gets the message itself, without the codec. */
  readonly bytes: Uint8Array | null;
  readonly isSample: boolean;
  /** True if its sender did not know the latest cluster version yet. */
  readonly isOlder?: true;
}

export class EncodedMessages {
  readonly #world: World;
  readonly #codec = createPeerCodec(crc32);
  /** Null if the cluster starts at the latest version. */
  readonly #olderCodec: PeerCodec | null;
  /** The servers that have learned of the latest version. */
  readonly #raised = new Set<NodeId>();
  readonly #writer = new ByteWriter();
  #count = 0;

  constructor(world: World) {
    this.#world = world;
    const layout = MESSAGE_LAYOUTS.find(({ since }) => since === world.plan.upgrade?.from);
    this.#olderCodec = layout?.createCodec(crc32) ?? null;
  }

  /** Encodes the message when it is sent, because its sender may change it or crash later. */
  encode(message: PeerMessage): MessageInTransit {
    const older = this.#olderCodecOf(message.from);
    if (older !== null)
      return { message, bytes: this.#bytesOf(message, older), isSample: false, isOlder: true };
    this.#count += 1;
    const isSample = this.#count % sampled === 0;
    if (this.#world.plan.encoded) return { message, bytes: this.#bytesOf(message), isSample };
    if (isSample) this.#compare(message, this.#decoded(this.#bytesOf(message), message));
    return { message, bytes: null, isSample };
  }

  /** Returns the message as its receiver decodes it. Null if the sender's version has no such message. */
  decode({ message, bytes, isSample, isOlder }: MessageInTransit, to: NodeId): PeerMessage | null {
    if (!isOlder) this.#raised.add(to);
    if (bytes === null) return message;
    if (bytes.length === 0) return null;
    if (isOlder) return this.#decoded(bytes, message, this.#olderCodec as PeerCodec);
    const decoded = this.#decoded(bytes, message);
    if (isSample) this.#compare(message, decoded);
    return decoded;
  }

  /** Null if the sender knows the latest version. */
  #olderCodecOf(sender: NodeId): PeerCodec | null {
    const { plan, timeline } = this.#world;
    if (this.#raised.size === 0 && timeline.tick >= (plan.upgrade?.atTick ?? 0)) this.#raised.add(sender);
    return this.#raised.has(sender) ? null : this.#olderCodec;
  }

  #bytesOf(message: PeerMessage, codec = this.#codec): Uint8Array {
    this.#writer.reset();
    codec.encodePeerMessage(message, this.#writer);
    return this.#writer.bytes().slice();
  }

  #decoded(bytes: Uint8Array, message: PeerMessage, codec = this.#codec): PeerMessage {
    const decoded = codec.decodePeerMessage(bytes, 0, bytes.length);
    if (!isMessageRefusal(decoded)) return decoded;
    this.#world.fail('codec', message.from, `${message.type}: ${decoded.reason} at ${decoded.field}.`);
    return message;
  }

  #compare(message: PeerMessage, decoded: PeerMessage): void {
    if (isSame(decoded, message)) return;
    this.#world.fail('codec', message.from, `${message.type} differs after encoding and decoding.`);
  }
}

/**
 * Compares two messages. This is faster than a general comparison, because messages have only objects, lists,
 * bytes and scalars.
 */
function isSame(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return false;
  if (Object.getPrototypeOf(one) !== Object.getPrototypeOf(other)) return false;
  if (Array.isArray(one) || one instanceof Uint8Array) return haveSameItems(one, other as ArrayLike<unknown>);
  const fields = Object.keys(one) as (keyof typeof one)[];
  return (
    fields.length === Object.keys(other).length &&
    fields.every((field) => Object.hasOwn(other, field) && isSame(one[field], other[field]))
  );
}

function haveSameItems(one: ArrayLike<unknown>, other: ArrayLike<unknown>): boolean {
  if (one.length !== other.length) return false;
  for (let index = 0; index < one.length; index += 1) if (!isSame(one[index], other[index])) return false;
  return true;
}
