/** A bounded queue of trace lines. */

import { defined } from '../../base/assert.ts';
import type { TraceOutput } from '../../raft/trace/tracing-core.ts';

/** Buffers lines up to a limit. A series is an iterator whose lines are generated lazily, on dequeue. */
export abstract class QueuedTrace implements TraceOutput {
  /** Once true, no more lines are accepted. */
  protected isClosed = false;
  readonly #maxCharacters: number;
  #queue: (string | Iterator<string>)[] = [];
  #queuedCharacters = 0;
  #seriesCount = 0;

  constructor(maxCharacters: number) {
    this.#maxCharacters = maxCharacters;
  }

  /** Schedules a write. Called whenever lines are queued. */
  protected abstract scheduleWrite(): void;

  get hasRoom(): boolean {
    return !this.isClosed && this.#seriesCount === 0 && this.#queuedCharacters * 2 <= this.#maxCharacters;
  }

  protected get isEmpty(): boolean {
    return this.#queue.length === 0;
  }

  /** True if at least this many characters are queued. A series always counts as enough. */
  protected holds(characters: number): boolean {
    return this.#queuedCharacters >= characters || this.#seriesCount > 0;
  }

  append(line: string): boolean {
    if (this.isClosed || this.#queuedCharacters + line.length > this.#maxCharacters) return false;
    this.#queue.push(line);
    this.#queuedCharacters += line.length + 1;
    this.scheduleWrite();
    return true;
  }

  appendSeries(lines: Iterator<string>): void {
    if (this.isClosed) return;
    this.#queue.push(lines);
    this.#seriesCount += 1;
    this.scheduleWrite();
  }

  protected clear(): void {
    this.#queue = [];
    this.#queuedCharacters = 0;
    this.#seriesCount = 0;
  }

  /** Dequeues about this many characters, or all if there are fewer, as UTF-8 with line breaks. */
  protected take(characters: number): Buffer {
    const lines: string[] = [];
    let length = 0;
    let position = 0;
    while (position < this.#queue.length && length < characters) {
      const line = this.#lineAt(position);
      if (line === null || typeof this.#queue[position] === 'string') position += 1;
      if (line === null) continue;
      lines.push(line);
      length += line.length + 1;
    }
    this.#queue.splice(0, position);
    return bytesOf(lines);
  }

  /** Returns null at the end of a series. */
  #lineAt(position: number): string | null {
    const next = defined(this.#queue[position]);
    if (typeof next === 'string') {
      this.#queuedCharacters -= next.length + 1;
      return next;
    }
    const { done, value } = next.next();
    if (done !== true) return value;
    this.#seriesCount -= 1;
    return null;
  }
}

/** Writes directly into one buffer, because joining the lines first would copy everything once more. */
function bytesOf(lines: readonly string[]): Buffer {
  let byteLength = lines.length;
  for (const line of lines) byteLength += Buffer.byteLength(line);
  const bytes = Buffer.allocUnsafe(byteLength);
  let end = 0;
  for (const line of lines) {
    end += bytes.write(line, end);
    bytes[end] = LINE_FEED;
    end += 1;
  }
  return bytes;
}

const LINE_FEED = 0x0a;
