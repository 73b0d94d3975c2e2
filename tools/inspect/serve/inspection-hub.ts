/**
 * Fans out messages from programs and servers to the connected browsers (pages). A page that connects late
 * first receives the buffered messages.
 */

import { InspectionSource } from './inspection-source.ts';
import type { BufferLimits } from './message-buffer.ts';
import { PageConnection, type PageSocket } from './page-connection.ts';

export interface HubOptions {
  readonly nowMs: () => number;
  /** The limits for each source. */
  readonly bounds?: BufferLimits;
}

const defaultBounds: BufferLimits = { messages: 20_000, characters: 16 * 1_048_576 };
/** The number of disconnected programs whose messages are kept for new pages. */
const MAX_CLOSED_SOURCES = 8;

export class InspectionHub {
  readonly #nowMs: () => number;
  readonly #bounds: BufferLimits;
  readonly #pages = new Set<PageConnection>();
  readonly #sources = new Set<InspectionSource>();
  readonly #gone: InspectionSource[] = [];
  #sequence = 0;

  constructor({ nowMs, bounds = defaultBounds }: HubOptions) {
    this.#nowMs = nowMs;
    this.#bounds = bounds;
  }

  /** `renew` asks the source to resend its whole state through `begin`. Omit it if the source cannot. */
  open(renew?: () => void): InspectionSource {
    const source = new InspectionSource({
      pages: this.#pages,
      nextSequence: () => (this.#sequence += 1),
      bounds: this.#bounds,
      ...(renew === undefined ? {} : { renew }),
    });
    this.#sources.add(source);
    return source;
  }

  /**
   * Marks a source as disconnected. Its messages are kept for new pages until `MAX_CLOSED_SOURCES` other
   * sources have closed.
   */
  close(source: InspectionSource): void {
    this.#gone.push(source);
    if (this.#gone.length <= MAX_CLOSED_SOURCES) return;
    this.#sources.delete(this.#gone.shift() as InspectionSource);
  }

  remove(source: InspectionSource): void {
    this.#sources.delete(source);
  }

  /** Sends the page the buffered messages of all sources in arrival order, and then every new one. */
  addPage(socket: PageSocket, wants: 'everything' | 'essentials' = 'everything'): PageConnection {
    const messages = [...this.#sources]
      .flatMap(({ buffer }) => (wants === 'everything' ? buffer.all : buffer.essentials()))
      .sort((one, other) => one.sequence - other.sequence);
    const allowance = messages.reduce((sum, { text }) => sum + text.length, 0);
    const page = new PageConnection(socket, this.#nowMs, allowance);
    for (const { text } of messages) socket.send(text);
    this.#pages.add(page);
    return page;
  }

  get pageCount(): number {
    return this.#pages.size;
  }

  removePage(page: PageConnection): void {
    this.#pages.delete(page);
  }
}
