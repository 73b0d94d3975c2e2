/** The connection to one browser. If it is too slow, messages are dropped, and a note says how many. */

import type { ClusterNote } from '../protocol/inspection.ts';

/** The part of a WebSocket that is used here. */
export interface PageSocket {
  send(text: string): void;
  /** The number of bytes queued for sending. */
  readonly bufferedAmount: number;
  /** Called when messages are dropped. */
  onDropped?(): void;
}

interface MessageSource {
  /** Asks the source to resend its whole state to a page that has missed messages. */
  catchUp(page: PageConnection): void;
}

/** Messages are dropped while more than this is queued. */
const MAX_BUFFERED_BYTES = 16 * 1_048_576;

export class PageConnection {
  readonly #socket: PageSocket;
  readonly #nowMs: () => number;
  /** Sources with dropped messages. The page gets nothing more from them until they resend their state. */
  readonly #missed = new Set<MessageSource>();
  #dropped = 0;
  /** The size of the initial backlog, which does not count towards the limit. */
  #allowance: number;

  constructor(socket: PageSocket, nowMs: () => number, allowance = 0) {
    this.#socket = socket;
    this.#nowMs = nowMs;
    this.#allowance = allowance;
  }

  send(source: MessageSource, text: string): void {
    const { bufferedAmount } = this.#socket;
    if (bufferedAmount < MAX_BUFFERED_BYTES / 4) this.#allowance = 0;
    if (!this.#missed.has(source) && bufferedAmount <= MAX_BUFFERED_BYTES + this.#allowance)
      return this.#socket.send(text);
    this.#missed.add(source);
    this.#dropped += 1;
    this.#socket.onDropped?.();
    if (bufferedAmount < MAX_BUFFERED_BYTES / 4) source.catchUp(this);
  }

  hasMissed(source: MessageSource): boolean {
    return this.#missed.has(source);
  }

  /** Sends the whole state of a source, after which skipped messages no longer matter. */
  begin(source: MessageSource, texts: readonly string[]): void {
    if (this.#missed.delete(source)) this.#sendDropped();
    for (const text of texts) this.#socket.send(text);
  }

  #sendDropped(): void {
    if (this.#dropped === 0) return;
    const note: ClusterNote = {
      type: '@raftchart.note',
      timeMs: this.#nowMs(),
      note: { kind: 'dropped', server: null, count: this.#dropped },
    };
    this.#dropped = 0;
    this.#socket.send(JSON.stringify(note));
  }
}
