/**
 * Reads a stream of concatenated JSON requests. Each is yielded as soon as it arrives, so a client can wait
 * for a response before it sends the next request.
 */
import { StringDecoder } from 'node:string_decoder';
import type { DescMessage, MessageShape } from '@bufbuild/protobuf';
import { etcdError } from '../../etcd/etcd-errors.ts';
import { type CallRequest, chargeStreamed, memoryOf } from '../call.ts';
import { readRequest } from '../json-request.ts';

/** Throws a ConnectError at the first object that is not valid. */
export async function* requestsIn<Request extends DescMessage>(
  schema: Request,
  objects: AsyncIterable<string>,
): AsyncGenerator<MessageShape<Request>> {
  for await (const object of objects) yield await readRequest(schema, object);
}

/** Yields the source of each top-level object, then any trailing text. */
export async function* objectsIn(request: CallRequest, maxBytes: number): AsyncGenerator<string> {
  const decoder = new StringDecoder('utf8');
  const splitter = new ObjectSplitter();
  // Without `destroyOnReturn: false`, the iterator would close the connection if the response ends before the
  // request.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    const before = splitter.rest.length;
    yield* splitter.add(decoder.write(chunk));
    if (splitter.rest.length > maxBytes) throw etcdError('requestTooLarge');
    chargeStreamed(memoryOf(request), splitter.rest.length - before, splitter.rest.length);
  }
  if (splitter.rest.trim() !== '') yield splitter.rest;
}

class ObjectSplitter {
  /** The beginning of the next object. */
  rest = '';
  #at = 0;
  #depth = 0;
  #isInString = false;

  *add(text: string): Generator<string> {
    this.rest += text;
    for (; this.#at < this.rest.length; this.#at++) {
      if (!this.#endsObject()) continue;
      yield this.rest.slice(0, this.#at + 1);
      this.rest = this.rest.slice(this.#at + 1);
      this.#at = -1;
    }
  }

  #endsObject(): boolean {
    const character = this.rest[this.#at];
    // Skip the escaped character by position, which works even if it has not arrived yet.
    if (this.#isInString && character === '\\') this.#at += 1;
    else if (character === '"') this.#isInString = !this.#isInString;
    else if (!this.#isInString && character === '{') this.#depth += 1;
    else if (!this.#isInString && character === '}') this.#depth -= 1;
    return !this.#isInString && character === '}' && this.#depth === 0;
  }
}
