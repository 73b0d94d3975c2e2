/** Writes the server log to stderr. A blocked or broken stderr never stops the server. */

import { constants, fstatSync, openSync, writeSync } from 'node:fs';
import { type Logger, pino } from 'pino';
import { visibleLines } from '../../../base/visible-text.ts';
import type { ServeSettings } from '../settings/serve-settings.ts';

/** The log of a server: one JSON line per event, on stderr. */
export function serverLog({ name, logLevel }: Pick<ServeSettings, 'name' | 'logLevel'>): Logger {
  const reportOf = (lines: number) => {
    const report = { level: 'warn', time: new Date().toISOString(), server: name, pid: process.pid };
    const noun = lines === 1 ? 'line' : 'lines';
    const text = `${lines} ${noun} of this log could not be written and were dropped`;
    return `${JSON.stringify({ ...report, event: 'logDropped', lines, msg: text })}\n`;
  };
  const output = new LogOutput({ fd: stderrWithoutBlocking(), reportOf });
  process.on('exit', () => output.flushSync());
  const options = {
    level: logLevel,
    base: { server: name, pid: process.pid },
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (level: string) => ({ level }) },
    // JSON leaves C1 controls and bidirectional marks as they are. Their escapes are valid JSON.
    hooks: { streamWrite: visibleLines },
  };
  const log = pino(options, output);
  logWarnings(log);
  return log;
}

/** Logs Node's warnings. Node itself would write them to stderr, and block while the log is not read. */
function logWarnings(log: Logger): void {
  process.removeAllListeners('warning');
  process.on('warning', (warning) => log.warn({ event: 'warning', err: warning }, warning.message));
}

/** The delay before a failed write is tried again. */
const RETRY_MS = 250;
/** How long to wait for a slow reader at exit. */
const END_MS = 200;
const PAUSE_MS = 5;

export interface LogOutputOptions {
  /** Must be non-blocking: a write that would block throws EAGAIN. */
  readonly fd: number;
  /** Returns the line that reports the number of lost lines, with its line break. */
  readonly reportOf: (droppedLines: number) => string;
}

/**
 * Writes each line synchronously, because the last line before a crash matters most. If a write fails, only
 * the newest line is kept and the others are counted. Once writing works again, the count is reported,
 * followed by the kept line.
 */
export class LogOutput {
  readonly #fd: number;
  readonly #reportOf: (droppedLines: number) => string;
  /** The remainder of a partly written line. */
  #rest: Buffer | null = null;
  #kept: Buffer | null = null;
  #droppedLines = 0;
  #retry: NodeJS.Timeout | null = null;

  constructor({ fd, reportOf }: LogOutputOptions) {
    this.#fd = fd;
    this.#reportOf = reportOf;
  }

  /** Never throws or blocks. */
  write(line: string): void {
    if (this.#kept !== null) this.#droppedLines += 1;
    this.#kept = Buffer.from(line);
    this.#writeWaiting();
  }

  /** Blocks briefly if the reader is slow. Use it only at exit. */
  flushSync(): void {
    const pause = new Int32Array(new SharedArrayBuffer(4));
    for (let waitedMs = 0; !this.#writeWaiting() && waitedMs < END_MS; waitedMs += PAUSE_MS)
      Atomics.wait(pause, 0, 0, PAUSE_MS);
  }

  /** Returns true if nothing is left to write. */
  #writeWaiting(): boolean {
    for (;;) {
      const isReport = this.#rest === null && this.#droppedLines > 0;
      const chunk = isReport ? Buffer.from(this.#reportOf(this.#droppedLines)) : (this.#rest ?? this.#kept);
      if (chunk === null) return true;
      const bytes = this.#writtenBytes(chunk);
      if (bytes === 0) {
        this.#retryLater();
        return false;
      }
      if (isReport) this.#droppedLines = 0;
      else if (this.#rest === null) this.#kept = null;
      this.#rest = bytes < chunk.length ? chunk.subarray(bytes) : null;
    }
  }

  /**
   * Returns 0 for every error, because each may be temporary: a full or closed pipe, a full disk, a closed
   * terminal.
   */
  #writtenBytes(chunk: Buffer): number {
    try {
      return writeSync(this.#fd, chunk);
    } catch {
      return 0;
    }
  }

  #retryLater(): void {
    if (this.#retry !== null) return;
    const retry = () => {
      this.#retry = null;
      this.#writeWaiting();
    };
    this.#retry = setTimeout(retry, RETRY_MS).unref();
  }
}

/**
 * Returns a non-blocking descriptor for stderr. Pipes and terminals are opened again where the system allows
 * it, because another process that shares the descriptor can make it blocking.
 */
export function stderrWithoutBlocking(): number {
  const STDERR = 2;
  const kind = fstatSync(STDERR);
  if (kind.isFile()) return STDERR;
  // Node makes a pipe or a socket non-blocking when it creates the stream.
  process.stderr.on('error', () => {});
  const { O_WRONLY, O_APPEND, O_NONBLOCK, O_NOCTTY } = constants;
  try {
    return openSync('/proc/self/fd/2', O_WRONLY | O_APPEND | O_NONBLOCK | O_NOCTTY);
  } catch {
    // This system has no /proc, or stderr cannot be reopened, as with a socket.
    return STDERR;
  }
}
