/**
 * The send queue of one connection. Raft messages are dropped when it is full, because the leader resends
 * them. Forwarded requests and their responses are never resent, so they wait in a backlog that is written
 * only as fast as the socket drains. Heartbeats thus never queue behind a burst.
 */

import type { Socket } from 'node:net';
import { ByteWriter } from '../../../generated/messages/byte-writer.ts';
import type { PeerMessage } from '../../../generated/vocabulary.ts';
import { FrameBuilder, type FrameTools } from '../../raft/transport/message-frame.ts';
import type { TcpTransportLimits } from './tcp-transport-options.ts';

/**
 * The backlog limit, as a multiple of `maxQueueBytes`. With the default limits, the backlog holds twice as
 * many bytes as a server accepts in pending requests.
 */
const BACKLOG_FACTOR = 8;
/** The backlog is written to the socket in chunks of about this size. */
const CHUNK_BYTES = 256 * 1024;

type Buffered = Pick<Socket, 'writableLength'>;
type Output = Buffered & Pick<Socket, 'write'>;

export class SendQueue {
  readonly encoder: FrameTools['encoder'];
  readonly #maxQueueBytes: number;
  readonly #frames: FrameBuilder;
  /** Oldest chunk first. */
  readonly #backlog: ByteWriter[] = [];
  #backlogBytes = 0;
  /** The newest chunk of the backlog, which is still being filled. */
  readonly #lastChunk: FrameBuilder;

  constructor(tools: FrameTools, limits: Pick<TcpTransportLimits, 'maxFrameBytes' | 'maxQueueBytes'>) {
    this.#maxQueueBytes = limits.maxQueueBytes;
    this.encoder = tools.encoder;
    this.#frames = new FrameBuilder(new ByteWriter(), tools, limits.maxFrameBytes);
    this.#lastChunk = new FrameBuilder(new ByteWriter(), tools, limits.maxFrameBytes);
  }

  add(message: PeerMessage, output: Buffered): 'added' | 'full' | 'tooLarge' {
    const isForwarded = message.type === 'ForwardRequest' || message.type === 'ForwardResponse';
    // A request must not overtake the backlog: the receiver would then discard the overtaken requests, whose
    // ids are lower, as duplicates.
    if (isForwarded && (this.#hasBacklog || this.#isForwardShareFull(output)))
      return this.#addToBacklog(message);
    if (this.#frames.byteLength + output.writableLength > this.#maxQueueBytes) return 'full';
    return this.#frames.add(message) ? 'added' : 'tooLarge';
  }

  /** Writes the new messages with a single write, and then as much of the backlog as fits. */
  flush(output: Output): void {
    if (this.#frames.byteLength > 0) this.#write(output, this.#frames.take());
    while (this.#hasBacklog && !this.#isForwardShareFull(output)) this.#writeChunk(output);
  }

  /** Like `flush`, but writes the whole backlog. For a connection that is about to end. */
  flushAll(output: Output): void {
    this.flush(output);
    while (this.#hasBacklog) this.#writeChunk(output);
  }

  #writeChunk(output: Output): void {
    if (this.#backlog.length === 0) this.#endChunk();
    const chunk = this.#backlog.shift() as ByteWriter;
    this.#backlogBytes -= chunk.length;
    this.#write(output, chunk);
  }

  get #hasBacklog(): boolean {
    return this.#backlog.length > 0 || this.#lastChunk.byteLength > 0;
  }

  /** Forwarded messages may fill only a quarter of the queue. The rest is reserved for Raft messages. */
  #isForwardShareFull(output: Buffered): boolean {
    return this.#frames.byteLength + output.writableLength > this.#maxQueueBytes / 4;
  }

  #addToBacklog(message: PeerMessage): 'added' | 'full' | 'tooLarge' {
    if (this.#backlogBytes + this.#lastChunk.byteLength > BACKLOG_FACTOR * this.#maxQueueBytes) return 'full';
    if (!this.#lastChunk.add(message)) return 'tooLarge';
    if (this.#lastChunk.byteLength >= CHUNK_BYTES) this.#endChunk();
    return 'added';
  }

  #endChunk(): void {
    const chunk = this.#lastChunk.take();
    this.#backlog.push(chunk);
    this.#backlogBytes += chunk.length;
  }

  #write(output: Output, buffer: ByteWriter): void {
    output.write(buffer.bytes(), (error) => {
      if (error !== null && error !== undefined) return;
      // The kernel has copied the bytes, so the buffer can be reused.
      this.encoder.forget();
      this.#frames.giveBack(buffer);
      if (this.#hasBacklog) this.flush(output);
    });
  }
}
