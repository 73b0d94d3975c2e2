/** A connection's streams by id. Clients use ascending odd ids (RFC 9113 §5.1.1). */
import { ConnectionError } from './connection-error.ts';
import { ErrorCode } from './frames.ts';
import type { ServerStream } from './server-stream.ts';

/** How many reset streams to remember, because the client may still have frames in flight for them. */
const MAX_CUT_OFF = 4000;
/** Clients rarely skip ids. */
const MAX_SKIPPED = 100;

export class StreamTable {
  readonly #open = new Map<number, ServerStream>();
  /** Streams that this server has closed before their request was complete. Their frames are ignored. */
  readonly #cutOff = new Set<number>();
  /** The highest id that `#cutOff` has forgotten. Frames of all closed streams up to it are ignored too. */
  #lastForgottenId = 0;
  /** Ranges of ids that the client has skipped, which implicitly closes those streams. */
  readonly #skipped: { readonly first: number; readonly end: number }[] = [];
  /** The lowest id that the client may use next. */
  #nextId = 1;

  /** The highest id that the client has used. */
  get lastId(): number {
    return Math.max(0, this.#nextId - 2);
  }

  get openCount(): number {
    return this.#open.size;
  }

  get open(): Iterable<ServerStream> {
    return this.#open.values();
  }

  /** Throws a ConnectionError if a client may not open a stream with this id. */
  begin(id: number): void {
    if (id % 2 === 0) throw new ConnectionError(ErrorCode.protocolError, `stream ${id} has an even number`);
    if (id > this.#nextId) this.#skipped.push({ first: this.#nextId, end: id });
    if (this.#skipped.length > MAX_SKIPPED) this.#skipped.shift();
    this.#nextId = id + 2;
  }

  /** The error for a frame on a stream that the client has closed or skipped. */
  closedError(id: number): ConnectionError {
    if (this.#skipped.some(({ first, end }) => first <= id && id < end))
      return new ConnectionError(
        ErrorCode.protocolError,
        `stream ${id} must begin before stream ${this.lastId}`,
      );
    return new ConnectionError(ErrorCode.streamClosed, `stream ${id} is closed`);
  }

  add(stream: ServerStream): void {
    this.#open.set(stream.id, stream);
  }

  isCutOff(id: number): boolean {
    return this.#cutOff.has(id) || id <= this.#lastForgottenId;
  }

  /** Call it when the server resets a stream whose request is not complete. */
  cutOff(id: number): void {
    this.#cutOff.add(id);
    if (this.#cutOff.size <= MAX_CUT_OFF) return;
    const [oldest = 0] = this.#cutOff;
    this.#cutOff.delete(oldest);
    this.#lastForgottenId = Math.max(this.#lastForgottenId, oldest);
  }

  remove(id: number): void {
    this.#open.delete(id);
  }

  /** Returns the stream, or undefined if it is closed. Throws a ConnectionError if it was never opened. */
  find(id: number): ServerStream | undefined {
    const stream = this.#open.get(id);
    if (stream === undefined && (id >= this.#nextId || id % 2 === 0))
      throw new ConnectionError(ErrorCode.protocolError, `stream ${id} has not begun`);
    return stream;
  }
}
