/** Redraws lines in place on a terminal, and restores the terminal when it is closed. */

/** The subset of a terminal's `WriteStream` that is needed here. Its writes are synchronous. */
export interface TerminalOutput {
  readonly rows: number;
  write(text: string): unknown;
}

export interface TerminalInput {
  setRawMode(isRaw: boolean): unknown;
  setEncoding(encoding: 'utf8'): unknown;
  on(event: 'data', read: (keys: string) => void): unknown;
  off(event: 'data', read: (keys: string) => void): unknown;
  resume(): unknown;
  pause(): unknown;
}

/** Switch to the terminal's alternate screen and hide the cursor, and the reverse. */
const enter = '\x1b[?1049h\x1b[?25l';
const leave = '\x1b[?25h\x1b[?1049l';
const home = '\x1b[H';
const clearLine = '\x1b[K';
const clearBelow = '\x1b[J';

/** In raw mode, Ctrl-C is a character and sends no signal. */
const quitKeys = ['q', 'Q', '\x03'];

export class Screen {
  readonly #output: TerminalOutput;
  readonly #input: TerminalInput | null;
  readonly #onQuit: () => void;
  readonly #leave = () => this.close();
  readonly #read = (keys: string) => {
    if (quitKeys.some((key) => keys.includes(key))) this.#onQuit();
  };
  #isOpen = false;

  /** `input` is null if it is not a terminal. Then no key is read. */
  constructor(output: TerminalOutput, input: TerminalInput | null, onQuit: () => void) {
    this.#output = output;
    this.#input = input;
    this.#onQuit = onQuit;
  }

  open(): void {
    this.#isOpen = true;
    // Restore the terminal even if the process exits because of an error.
    process.on('exit', this.#leave);
    this.#output.write(enter);
    if (this.#input === null) return;
    this.#input.setRawMode(true);
    this.#input.setEncoding('utf8');
    this.#input.on('data', this.#read);
    this.#input.resume();
  }

  /** Draws the first lines that fit on the screen. */
  draw(lines: readonly string[]): void {
    const shown = lines.slice(0, Math.max(this.#output.rows - 1, 1));
    // Clear each row before writing it. Clearing afterwards would erase the last character of a full row.
    this.#output.write(`${home}${shown.map((line) => `${clearLine}${line}\n`).join('')}${clearBelow}`);
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    process.off('exit', this.#leave);
    this.#input?.off('data', this.#read);
    this.#input?.pause();
    this.#input?.setRawMode(false);
    this.#output.write(leave);
  }
}
