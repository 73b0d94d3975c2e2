/**
 * Writes lines to a stream. It waits for a slow reader, and ends the process without an error if the reader
 * closes the pipe.
 */

import { once } from 'node:events';
import type { Writable } from 'node:stream';

const flushCharacters = 65_536;

export class Output {
  readonly #stream: Writable;
  #buffered: string[] = [];
  #bufferedCharacters = 0;

  /** A reader such as `head` closes the pipe early, which ends the process with code 0. */
  constructor(stream: Writable) {
    this.#stream = stream;
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') throw error;
      process.exit(0);
    });
  }

  /** Returns a promise if the caller must wait before it writes more. */
  writeLine(line: string): Promise<void> | undefined {
    this.#buffered.push(line, '\n');
    this.#bufferedCharacters += line.length + 1;
    return this.#bufferedCharacters < flushCharacters ? undefined : this.flush();
  }

  async flush(): Promise<void> {
    const text = this.#buffered.join('');
    this.#buffered = [];
    this.#bufferedCharacters = 0;
    if (text !== '' && !this.#stream.write(text)) await once(this.#stream, 'drain');
  }
}
