/** Responses to calls of KV, which are written directly from the bytes of the store. */

import { setImmediate as turn } from 'node:timers/promises';
import { toBinary } from '@bufbuild/protobuf';
import { type ResponseHeader, ResponseHeaderSchema } from '../../protocol/rpc_pb.ts';
import { etcdError } from '../etcd-errors.ts';
import { walkAnswer } from './answer-walk.ts';
import { type JsonNames, JsonWriter } from './json-writer.ts';
import { PieceBuffer } from './piece-buffer.ts';
import { ProtobufSizes } from './protobuf-sizes.ts';
import { ProtobufWriter } from './protobuf-writer.ts';

/** The size of about a thousand small pairs. */
const LARGE_BYTES = 64 * 1024;
/** An estimate, to which the buffer is not limited. */
const JSON_HEADER_BYTES = 256;

/** A message whose length is known before its first byte is written. */
export interface MessagePieces {
  readonly length: number;
  readonly pieces: AsyncIterable<Uint8Array>;
}

export class KvResponse {
  readonly #answer: Uint8Array;
  readonly #header: ResponseHeader;

  /** @param answer The answer to an operation, in the encoding of the store. */
  constructor(answer: Uint8Array, header: ResponseHeader) {
    this.#answer = answer;
    this.#header = header;
  }

  /**
   * A large response must be written in pieces as the client reads it. The event loop can do other work
   * between two pieces.
   */
  get isLarge(): boolean {
    return this.#answer.length > LARGE_BYTES;
  }

  /** The memory that it takes until it is sent. */
  get bytes(): number {
    return this.#answer.length;
  }

  /** Writes a response that is not large. Throws etcd's error if the answer is not one of the store. */
  protobuf(): Uint8Array {
    const header = toBinary(ResponseHeaderSchema, this.#header);
    const sizes = new ProtobufSizes(header.length);
    writeAtOnce(walkAnswer(this.#answer, sizes));
    const output = new PieceBuffer(sizes.whole);
    writeAtOnce(walkAnswer(this.#answer, new ProtobufWriter(this.#answer, header, sizes, output)));
    return output.take();
  }

  async protobufPieces(): Promise<MessagePieces> {
    const header = toBinary(ResponseHeaderSchema, this.#header);
    const sizes = new ProtobufSizes(header.length);
    for (const _ of walkAnswer(this.#answer, sizes)) await turn();
    const output = new PieceBuffer();
    const writer = new ProtobufWriter(this.#answer, header, sizes, output);
    return { length: sizes.whole, pieces: inPieces(walkAnswer(this.#answer, writer), output) };
  }

  /** As {@link protobuf}. The text is ASCII. */
  json(names: JsonNames): Uint8Array {
    const output = new PieceBuffer(2 * this.#answer.length + JSON_HEADER_BYTES);
    writeAtOnce(walkAnswer(this.#answer, new JsonWriter(this.#answer, this.#header, names, output)));
    return output.take();
  }

  jsonPieces(names: JsonNames): AsyncIterable<Uint8Array> {
    const output = new PieceBuffer();
    const writer = new JsonWriter(this.#answer, this.#header, names, output);
    return inPieces(walkAnswer(this.#answer, writer), output);
  }
}

/** Reads the revision from the answer to an operation. */
export function revisionOf(answer: Uint8Array): number {
  return new DataView(answer.buffer, answer.byteOffset).getFloat64(1, true);
}

function writeAtOnce(walk: Generator<void, void>): void {
  try {
    while (walk.next().done !== true);
  } catch (cause) {
    throw etcdError('malformed', cause);
  }
}

async function* inPieces(walk: Generator<void, void>, output: PieceBuffer): AsyncGenerator<Uint8Array> {
  while (walk.next().done !== true) {
    yield output.take();
    await turn();
  }
  yield output.take();
}
