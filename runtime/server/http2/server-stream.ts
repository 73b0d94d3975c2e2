/** One request and its response (RFC 9113 §5.1). */
import type { Duplex } from 'node:stream';
import { ErrorCode, LARGEST_INTEGER } from './frames.ts';
import { ReceiveWindow } from './receive-window.ts';
import type { RequestHead } from './request-head.ts';
import type { ResponseSender, ShortResponse, WaitingData } from './response-sender.ts';

/** How much of a request body may be on its way. */
export const STREAM_WINDOW_BYTES = 1024 * 1024;

/** Gets the body of a request. */
export interface StreamReceiver {
  /** Call `release` of the stream when the chunk needs no memory any more. */
  onData(chunk: Buffer): void;
  /** The request is complete. */
  onEnd(): void;
  /** The response is complete, or one side has cancelled the call. Called once, as the last method. */
  onClose(): void;
}

/** What a stream needs from its connection. */
export interface StreamOwner {
  readonly socket: Duplex;
  readonly sender: ResponseSender;
  /** How many more bytes the open calls of the connection may hold; negative if they hold too many. */
  freeBytes: number;
  /** Allows the client to send so many bytes more, for all streams together, and for this one. */
  openWindows(streamId: number, bytes: number, streamBytes: number): void;
  /** Forgets the stream. If the client does not know that it is closed, `code` tells it why. */
  onClosed(stream: ServerStream, code: number | undefined): void;
}

interface Piece {
  bytes: Buffer;
  readonly onSent: (() => void) | undefined;
}

export class ServerStream implements WaitingData {
  readonly id: number;
  readonly head: RequestHead;
  /** Must be set when the connection announces the stream. */
  receiver: StreamReceiver | undefined;
  readonly #owner: StreamOwner;
  readonly #receiveWindow = new ReceiveWindow(STREAM_WINDOW_BYTES);
  #unreleasedBytes = 0;
  #heldBytes = 0;
  /** NaN without a `content-length`. */
  #missingBytes: number;
  #hasRequest = false;
  #sendWindow: number;
  readonly #pieces: Piece[] = [];
  /** Undefined until the response ends; null if it has no trailers. */
  #trailers: Buffer | null | undefined;
  #isClosed = false;

  constructor(id: number, head: RequestHead, owner: StreamOwner, sendWindow: number) {
    this.id = id;
    this.head = head;
    this.#owner = owner;
    this.#sendWindow = sendWindow;
    this.#missingBytes = head.common.contentBytes;
  }

  /** The connection of the client. */
  get socket(): Duplex {
    return this.#owner.socket;
  }

  get closed(): boolean {
    return this.#isClosed;
  }

  /** True if the client has sent the whole request. */
  get hasRequest(): boolean {
    return this.#hasRequest;
  }

  /** Sends an encoded header block. It may be informational. */
  sendHeaders(block: Buffer): void {
    if (!this.#isClosed) this.#owner.sender.sendHeaders(this.id, block, false);
  }

  /**
   * `onSent` is called when the client has allowed to send all bytes. It is not called if the stream closes.
   */
  write(bytes: Buffer, onSent?: () => void): void {
    if (this.#isClosed) return;
    if (bytes.length === 0) return onSent?.();
    this.#pieces.push({ bytes, onSent });
    if (!this.#owner.sender.countWaiting(bytes.length)) return this.close(ErrorCode.enhanceYourCalm);
    if (this.#pieces.length === 1) this.#owner.sender.sendData(this);
  }

  /** Ends the response when all data is sent, with an encoded block of trailers if there are any. */
  end(trailers: Buffer | null = null): void {
    if (this.#trailers !== undefined) return;
    this.#trailers = trailers;
    this.#endIfSent();
  }

  /**
   * Sends a whole response, with its header. Returns false, and sends nothing, if the client does not accept
   * it at once.
   */
  respond(response: ShortResponse): boolean {
    if (this.#isClosed || this.#trailers !== undefined || this.hasData) return false;
    if (response.message.mostBytes > this.#sendWindow) return false;
    if (!this.#owner.sender.sendShort(this.id, response)) return false;
    this.#trailers = response.trailers;
    this.#close(this.#hasRequest ? undefined : ErrorCode.noError);
    return true;
  }

  /** Cancels the call, and tells the client the error code. Does nothing if the call has ended. */
  close(code: number): void {
    this.#close(code);
  }

  /**
   * Counts memory that the call needs until it ends. Returns false, and cancels the call, if the other calls
   * of the connection have used up the limit.
   */
  hold(bytes: number): boolean {
    if (this.#isClosed) return false;
    if (this.#owner.freeBytes + this.#heldBytes <= 0) {
      this.close(ErrorCode.enhanceYourCalm);
      return false;
    }
    this.#heldBytes += bytes;
    this.#owner.freeBytes -= bytes;
    return true;
  }

  /** Call it for each chunk of the body, when it needs no memory any more. */
  release(bytes: number): void {
    if (this.#isClosed) return;
    this.#unreleasedBytes -= bytes;
    this.#owner.openWindows(this.id, bytes, this.#hasRequest ? 0 : this.#receiveWindow.release(bytes));
  }

  /**
   * Handles a DATA frame, whose padding counts for the window, too. Returns the code of an error of the
   * client, or undefined.
   */
  receiveData(chunk: Buffer, paddingBytes: number, isLast: boolean): number | undefined {
    this.#unreleasedBytes += chunk.length + paddingBytes;
    if (this.#hasRequest) return ErrorCode.streamClosed;
    if (!this.#receiveWindow.take(chunk.length + paddingBytes)) return ErrorCode.flowControlError;
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes < 0) return ErrorCode.protocolError;
    const error = isLast ? this.completeRequest() : undefined;
    if (error !== undefined) return error;
    if (paddingBytes > 0) this.release(paddingBytes);
    if (chunk.length > 0) this.receiver?.onData(chunk);
    if (isLast) this.announceEnd();
    return undefined;
  }

  /**
   * Call it when a frame ends the request, before its content is passed on: the receiver may answer at once,
   * and a complete request must not be cancelled. Returns the same as `receiveData`.
   */
  completeRequest(): number | undefined {
    if (this.#hasRequest) return ErrorCode.streamClosed;
    if (this.#missingBytes > 0) return ErrorCode.protocolError;
    this.#hasRequest = true;
    return undefined;
  }

  /** Tells the receiver that the request is complete. */
  announceEnd(): void {
    if (!this.#isClosed) this.receiver?.onEnd();
  }

  /** Handles the cancellation of the call by the client. */
  receiveReset(): void {
    this.#close(undefined);
  }

  /** Changes the window for the response. Returns false if it becomes larger than HTTP/2 allows. */
  openSendWindow(bytes: number): boolean {
    this.#sendWindow += bytes;
    if (this.#sendWindow > LARGEST_INTEGER) return false;
    if (this.hasData) this.#owner.sender.sendData(this);
    return true;
  }

  get sendWindow(): number {
    return this.#sendWindow;
  }

  get hasData(): boolean {
    return this.#pieces.length > 0;
  }

  take(most: number): Buffer {
    const piece = this.#pieces[0] as Piece;
    const bytes = piece.bytes.subarray(0, most);
    piece.bytes = piece.bytes.subarray(bytes.length);
    this.#sendWindow -= bytes.length;
    this.#owner.sender.countWaiting(-bytes.length);
    return bytes;
  }

  onTaken(): void {
    if ((this.#pieces[0] as Piece).bytes.length > 0) return;
    this.#pieces.shift()?.onSent?.();
    this.#endIfSent();
  }

  #endIfSent(): void {
    if (this.#trailers === undefined || this.hasData || this.#isClosed) return;
    if (this.#trailers === null) this.#owner.sender.sendEnd(this.id);
    else this.#owner.sender.sendHeaders(this.id, this.#trailers, true);
    // The rest of the request is not needed any more (§8.1).
    this.#close(this.#hasRequest ? undefined : ErrorCode.noError);
  }

  #close(code: number | undefined): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.hasData) this.#dropData();
    this.#owner.freeBytes += this.#heldBytes;
    this.#owner.sender.remove(this);
    this.#owner.openWindows(this.id, this.#unreleasedBytes, 0);
    this.#owner.onClosed(this, code);
    this.receiver?.onClose();
  }

  #dropData(): void {
    let waitingBytes = 0;
    for (const { bytes } of this.#pieces.splice(0)) waitingBytes += bytes.length;
    this.#owner.sender.countWaiting(-waitingBytes);
  }
}
