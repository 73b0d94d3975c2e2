/** A client that sends arbitrary bytes, and returns the frames that it receives. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { Flag, FrameType, frame, PREFACE } from '../../../../runtime/server/http2/frames.ts';
import { encodeHeaders } from '../../../../runtime/server/http2/hpack/header-encoder.ts';

export interface ReceivedFrame {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  readonly payload: Buffer;
}

const NOTHING = Buffer.alloc(0);
export const settings = frame({ type: FrameType.settings }, NOTHING);
export const ping = frame({ type: FrameType.ping }, Buffer.from('12345678'));

export const requestFields = { ':method': 'POST', ':scheme': 'http', ':path': '/echo', ':authority': 'a' };

/** Returns a HEADERS frame with a complete header block. */
export function headers(streamId: number, fields: Record<string, string> = requestFields, flags = 0): Buffer {
  return frame({ type: FrameType.headers, flags: flags | Flag.endHeaders, streamId }, encodeHeaders(fields));
}

export function data(streamId: number, content: string | Buffer, flags = 0): Buffer {
  return frame({ type: FrameType.data, flags, streamId }, Buffer.from(content));
}

/** A complete request, whose body the server echoes. */
export const request = (streamId: number) =>
  Buffer.concat([headers(streamId), data(streamId, 'hello', Flag.endStream)]);

export class RawClient {
  readonly #socket: Socket;
  #held: Buffer = NOTHING;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('error', () => {});
  }

  /** Sends `start` first, which defaults to the connection preface. */
  static async connect(port: number, start = Buffer.concat([PREFACE, settings])): Promise<RawClient> {
    const socket = connect(port, '127.0.0.1').setNoDelay(true);
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
    socket.write(start);
    return new RawClient(socket);
  }

  send(...frames: readonly Buffer[]): void {
    this.#socket.write(Buffer.concat(frames));
  }

  /** Resolves when the kernel has accepted all bytes. */
  async sendSlowly(bytes: Buffer): Promise<void> {
    for (const byte of bytes) await new Promise((resolve) => this.#socket.write(Buffer.of(byte), resolve));
  }

  /** Returns the next frame, or undefined if the server has closed the connection. */
  async next(): Promise<ReceivedFrame | undefined> {
    while (this.#held.length < 9 || this.#held.length < 9 + this.#held.readUIntBE(0, 3)) {
      const chunk = this.#socket.read() as Buffer | null;
      if (chunk !== null) this.#held = Buffer.concat([this.#held, chunk]);
      else if (this.#socket.destroyed || this.#socket.readableEnded) return undefined;
      else await this.#untilReadable();
    }
    const length = 9 + this.#held.readUIntBE(0, 3);
    const bytes = this.#held.subarray(0, length);
    this.#held = this.#held.subarray(length);
    const [type = 0, flags = 0] = bytes.subarray(3);
    return { type, flags, streamId: bytes.readUInt32BE(5), payload: bytes.subarray(9) };
  }

  /** Returns the frames up to the first one that `isLast` accepts, or up to the end of the connection. */
  async until(isLast: (frame: ReceivedFrame) => boolean): Promise<ReceivedFrame[]> {
    const frames: ReceivedFrame[] = [];
    for (;;) {
      const received = await this.next();
      if (received === undefined) return frames;
      frames.push(received);
      if (isLast(received)) return frames;
    }
  }

  /**
   * Returns everything that the server has sent up to now. Node answers a PING before it sends other frames,
   * so a second one follows.
   */
  async untilAnswered(): Promise<ReceivedFrame[]> {
    const frames: ReceivedFrame[] = [];
    for (let pings = 0; pings < 2; pings++) {
      this.send(ping);
      frames.push(...(await this.until(({ type, flags }) => type === FrameType.ping && flags === 1)));
    }
    return frames;
  }

  #untilReadable(): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        for (const event of ['readable', 'end', 'close']) this.#socket.off(event, wake);
        resolve();
      };
      for (const event of ['readable', 'end', 'close']) this.#socket.on(event, wake);
    });
  }
}

/** The response data of a stream among the frames. */
export function dataOf(frames: readonly ReceivedFrame[], streamId = 1): string {
  const isData = (received: ReceivedFrame) =>
    received.type === FrameType.data && received.streamId === streamId;
  return Buffer.concat(frames.filter(isData).map(({ payload }) => payload)).toString();
}

export const endsStream =
  (streamId: number) =>
  (received: ReceivedFrame): boolean =>
    received.streamId === streamId &&
    (received.type === FrameType.data || received.type === FrameType.headers) &&
    (received.flags & Flag.endStream) !== 0;
