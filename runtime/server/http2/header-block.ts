/** Joins the header block of a HEADERS frame with those of its CONTINUATION frames (RFC 9113 §6.10). */
import { ConnectionError } from './connection-error.ts';
import { ErrorCode } from './frames.ts';

export class HeaderBlock {
  readonly streamId: number;
  readonly endsStream: boolean;
  readonly #fragments: Buffer[];
  #bytes: number;

  constructor(streamId: number, endsStream: boolean, first: Buffer) {
    this.streamId = streamId;
    this.endsStream = endsStream;
    this.#fragments = [first];
    this.#bytes = first.length;
  }

  /**
   * Throws a ConnectionError if the block is too large. Rejecting only the stream is not possible, because
   * every block must be decoded to keep the dynamic table in sync.
   */
  add(fragment: Buffer, limits: { readonly continuations: number; readonly headerListBytes: number }): void {
    this.#fragments.push(fragment);
    this.#bytes += fragment.length;
    if (this.#fragments.length - 1 > limits.continuations || this.#bytes > limits.headerListBytes)
      throw new ConnectionError(ErrorCode.enhanceYourCalm, 'the header of a request is too large');
  }

  get bytes(): Buffer {
    return this.#fragments.length === 1 ? (this.#fragments[0] as Buffer) : Buffer.concat(this.#fragments);
  }
}
