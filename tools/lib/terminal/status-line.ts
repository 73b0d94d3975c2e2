/** Shows progress on stderr: one line that is redrawn on a terminal, or an occasional new line otherwise. */

const TERMINAL_INTERVAL_MS = 200;
const FILE_INTERVAL_MS = 10_000;
const ERASE = '\r\u001B[2K';

export class StatusLine {
  readonly #stream: Pick<NodeJS.WriteStream, 'isTTY' | 'write'>;
  #nextMs = 0;
  #isShown = false;

  constructor(stream: Pick<NodeJS.WriteStream, 'isTTY' | 'write'> = process.stderr) {
    this.#stream = stream;
    if (!stream.isTTY) this.#nextMs = performance.now() + FILE_INTERVAL_MS;
  }

  show(text: string): void {
    const nowMs = performance.now();
    if (nowMs < this.#nextMs) return;
    const { isTTY } = this.#stream;
    this.#nextMs = nowMs + (isTTY ? TERMINAL_INTERVAL_MS : FILE_INTERVAL_MS);
    this.#stream.write(isTTY ? `${ERASE}${text}` : `${text}\n`);
    this.#isShown = isTTY;
  }

  /** Call this before writing other output. */
  clear(): void {
    if (!this.#isShown) return;
    this.#stream.write(ERASE);
    // The line is empty now, so the next text need not wait.
    this.#nextMs = 0;
    this.#isShown = false;
  }
}
