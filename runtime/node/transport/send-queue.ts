/**
 * The messages that wait for one connection. Raft's own messages are dropped if too many bytes wait, because
 * the leader sends them again. No server resends a forwarded request or its response, so these wait in a
 * backlog, and enter the socket only as fast as it drains: heartbeats do not wait behind a burst.
 */

import type { Socket } from 'node:net';
import { ByteWriter } from '../../../generated/messages/byte-writer.ts';
import type { PeerMessage } from '../../../generated/vocabulary.ts';
import { FrameBuilder, type FrameTools } from '../../raft/transport/message-frame.ts';
import type { TcpTransportLimits } from './tcp-transport-options.ts';

/** As a multiple of `maxQueueBytes`. By default, this is twice the size of all open requests of a server. */
const BACKLOG_FACTOR = 8;
/** The backlog enters the socket in pieces of about this size. */
const PIECE_BYTES = 256 * 1024;

type Output = Pick<Socket, 'write' | 'writableLength'>;

export class SendQueue {
  readonly #maxQueueBytes: number;
  readonly #encoder: FrameTools['encoder'];
  readonly #frames: FrameBuilder;
  /** The oldest piece is the first. */
  readonly #backlog: ByteWriter[] = [];
  #backlogBytes = 0;
  /** The end of the backlog. */
  readonly #lastPiece: FrameBuilder;

  constructor(tools: FrameTools, limits: Pick<TcpTransportLimits, 'maxFrameBytes' | 'maxQueueBytes'>) {
    this.#maxQueueBytes = limits.maxQueueBytes;
    this.#encoder = tools.encoder;
    this.#frames = new FrameBuilder(new ByteWriter(), tools, limits.maxFrameBytes);
    this.#lastPiece = new FrameBuilder(new ByteWriter(), tools, limits.maxFrameBytes);
  }

  add(message: PeerMessage, output: Output): 'added' | 'full' | 'tooLarge' {
    const isForwarded = message.type === 'ForwardRequest' || message.type === 'ForwardResponse';
    // A request must not overtake the backlog: the receiver takes one with a lower id for a duplicate.
    if (isForwarded && (this.#hasBacklog || this.#isCrowded(output))) return this.#addToBacklog(message);
    if (this.#frames.byteLength + output.writableLength > this.#maxQueueBytes) return 'full';
    return this.#frames.add(message) ? 'added' : 'tooLarge';
  }

  /** Writes the new messages in one piece, and as much of the backlog as there is room for. */
  flush(output: Output): void {
    if (this.#frames.byteLength > 0) this.#write(output, this.#frames.take());
    while (this.#hasBacklog && !this.#isCrowded(output)) {
      if (this.#backlog.length === 0) this.#endPiece();
      const piece = this.#backlog.shift() as ByteWriter;
      this.#backlogBytes -= piece.length;
      this.#write(output, piece);
    }
  }

  get #hasBacklog(): boolean {
    return this.#backlog.length > 0 || this.#lastPiece.byteLength > 0;
  }

  /** The rest of the queue is for Raft's messages. */
  #isCrowded(output: Output): boolean {
    return this.#frames.byteLength + output.writableLength > this.#maxQueueBytes / 4;
  }

  #addToBacklog(message: PeerMessage): 'added' | 'full' | 'tooLarge' {
    if (this.#backlogBytes + this.#lastPiece.byteLength > BACKLOG_FACTOR * this.#maxQueueBytes) return 'full';
    if (!this.#lastPiece.add(message)) return 'tooLarge';
    if (this.#lastPiece.byteLength >= PIECE_BYTES) this.#endPiece();
    return 'added';
  }

  #endPiece(): void {
    const piece = this.#lastPiece.take();
    this.#backlog.push(piece);
    this.#backlogBytes += piece.length;
  }

  #write(output: Output, buffer: ByteWriter): void {
    output.write(buffer.bytes(), (error) => {
      if (error !== null && error !== undefined) return;
      // The system has taken the bytes, so the buffer can be used again.
      this.#encoder.forget();
      this.#frames.giveBack(buffer);
      if (this.#hasBacklog) this.flush(output);
    });
  }
}
