/**
 * The server's end of an in-memory connection. The test controls which bytes arrive, and whether the client
 * reads the responses.
 */
import { Duplex } from 'node:stream';

export class MemorySocket extends Duplex {
  /** The bytes of each write of the server. */
  readonly writes: Buffer[] = [];
  /** If false, the client does not read. */
  isRead = true;

  override _read(): void {}

  override _write(chunk: Buffer, _encoding: BufferEncoding, onWritten: () => void): void {
    this.writes.push(Buffer.from(chunk));
    if (this.isRead) onWritten();
  }

  /** Passes bytes of the client to the server, and resolves when they are handled and answered. */
  async receive(...frames: readonly Buffer[]): Promise<void> {
    this.push(Buffer.concat(frames));
    for (let turns = 0; turns < 5; turns++) await new Promise(setImmediate);
  }
}
