/**
 * A minimal HTTP/2 client for many calls of one gRPC method. It writes once per event-loop turn. A full gRPC
 * client would use more CPU time than the server, and distort the results.
 */

import { connect, type Socket } from 'node:net';
import { connect as connectWithTls } from 'node:tls';
import { ConnectionError } from '../../runtime/server/http2/connection-error.ts';
import { FrameReader } from '../../runtime/server/http2/frame-reader.ts';
import {
  DEFAULT_TABLE_BYTES,
  DEFAULT_WINDOW_BYTES,
  ErrorCode,
  Flag,
  FRAME_HEADER_BYTES,
  FrameType,
  frame,
  numberFrame,
  PREFACE,
  writeFrameHeader,
} from '../../runtime/server/http2/frames.ts';
import { HeaderDecoder } from '../../runtime/server/http2/hpack/header-decoder.ts';
import { RepeatedBlock } from '../../runtime/server/http2/hpack/repeated-block.ts';
import { Output } from '../../runtime/server/http2/output.ts';
import { ReceiveWindow } from '../../runtime/server/http2/receive-window.ts';
import type { ClientTls } from './grpc-caller.ts';

/** The flow-control window must be large enough for the responses to all calls in flight. */
const RECEIVE_WINDOW_BYTES = 1024 * 1024;
const ADDED_FIELD = 0x40;
const INDEXED_FIELD = 0x80;
const [METHOD_POST, SCHEME_HTTP] = [INDEXED_FIELD | 3, INDEXED_FIELD | 6];
/** The index of the newest field in the dynamic table of HPACK. */
const NEWEST_FIELD = 62;

/** Called once. `failure` is null if the status of the response is OK. */
export type OnResponse = (failure: Error | null) => void;

interface Call {
  readonly message: Buffer;
  readonly onResponse: OnResponse;
}

/**
 * The header block of the first call adds its fields to the dynamic table. Later blocks refer to them, as
 * those of other gRPC clients do (RFC 7541 §6). Names and values must have less than 127 characters.
 */
function headerBlocks(fields: readonly (readonly [string, string])[]): { first: Buffer; later: Buffer } {
  const text = (content: string) =>
    Buffer.concat([Buffer.of(content.length), Buffer.from(content, 'latin1')]);
  const added = fields.map(([name, value]) =>
    Buffer.concat([Buffer.of(ADDED_FIELD), text(name), text(value)]),
  );
  const indexes = fields.map((_, at) => INDEXED_FIELD | (NEWEST_FIELD + fields.length - 1 - at));
  return {
    first: Buffer.concat([Buffer.of(METHOD_POST, SCHEME_HTTP), ...added]),
    later: Buffer.of(METHOD_POST, SCHEME_HTTP, ...indexes),
  };
}

export class GrpcConnection {
  readonly #socket: Socket;
  readonly #output: Output;
  readonly #reader = new FrameReader();
  readonly #decoder = new HeaderDecoder(DEFAULT_TABLE_BYTES);
  /**
   * Cache the `grpc-status` (null if absent) of the latest header block and the latest trailer block, so that
   * a repeated block need not be decoded again.
   */
  readonly #header = new RepeatedBlock<string | null>(this.#decoder);
  readonly #trailers = new RepeatedBlock<string | null>(this.#decoder);
  readonly #receiveWindow = new ReceiveWindow(RECEIVE_WINDOW_BYTES);
  readonly #blocks: { readonly first: Buffer; readonly later: Buffer };
  /** The calls in flight, by stream id. */
  readonly #calls = new Map<number, OnResponse>();
  /** Calls that are blocked by the connection's flow-control window. */
  #waiting: Call[] = [];
  #sendWindowBytes = DEFAULT_WINDOW_BYTES;
  #nextStreamId = 1;
  /** Why the connection was closed. Null while it is open. */
  #failure: Error | null = null;

  /** @param path The method, such as `/etcdserverpb.KV/Put`. */
  constructor(endpoint: string, path: string, tls?: ClientTls) {
    const { hostname, port, host } = new URL(endpoint);
    this.#blocks = headerBlocks([
      [':path', path],
      [':authority', host],
      ['content-type', 'application/grpc'],
      ['te', 'trailers'],
    ]);
    const address = { host: hostname, port: Number(port) };
    this.#socket =
      tls === undefined ? connect(address) : connectWithTls({ ...address, ...tls, ALPNProtocols: ['h2'] });
    this.#socket.setNoDelay(true);
    this.#output = new Output(this.#socket, () => {});
    this.#output.send(PREFACE);
    this.#output.send(frame({ type: FrameType.settings }, Buffer.alloc(0)));
    this.#output.send(
      numberFrame({ type: FrameType.windowUpdate }, RECEIVE_WINDOW_BYTES - DEFAULT_WINDOW_BYTES),
    );
    // FrameReader is the server's parser and expects the client preface first, so feed it one.
    this.#reader.add(PREFACE);
    this.#socket.on('data', (chunk) => this.#read(chunk));
    this.#socket.on('error', (cause) => this.#fail(cause));
    this.#socket.on('close', () => this.#fail(new Error(`${host} has closed the connection.`)));
  }

  /** Sends a request of at most 16 KiB. `message` must already have gRPC's length prefix. */
  send(message: Buffer, onResponse: OnResponse): void {
    // Fail asynchronously. Otherwise clients that retry immediately would block the event loop.
    if (this.#failure !== null) return void setImmediate(onResponse, this.#failure);
    if (this.#waiting.length === 0 && message.length <= this.#sendWindowBytes)
      return this.#write(message, onResponse);
    this.#waiting.push({ message, onResponse });
  }

  close(): void {
    this.#socket.destroy();
  }

  #writeWaiting(): void {
    let written = 0;
    for (const { message, onResponse } of this.#waiting) {
      if (message.length > this.#sendWindowBytes) break;
      this.#write(message, onResponse);
      written += 1;
    }
    this.#waiting.splice(0, written);
  }

  #write(message: Buffer, onResponse: OnResponse): void {
    const streamId = this.#nextStreamId;
    this.#nextStreamId += 2;
    this.#sendWindowBytes -= message.length;
    this.#calls.set(streamId, onResponse);
    const block = streamId === 1 ? this.#blocks.first : this.#blocks.later;
    const target = this.#output.reserve(2 * FRAME_HEADER_BYTES + block.length + message.length);
    const start = this.#output.position;
    const { headers, data } = FrameType;
    writeFrameHeader(target, start, {
      type: headers,
      flags: Flag.endHeaders,
      streamId,
      length: block.length,
    });
    target.set(block, start + FRAME_HEADER_BYTES);
    const dataAt = start + FRAME_HEADER_BYTES + block.length;
    writeFrameHeader(target, dataAt, { type: data, flags: Flag.endStream, streamId, length: message.length });
    target.set(message, dataAt + FRAME_HEADER_BYTES);
    this.#output.position = dataAt + FRAME_HEADER_BYTES + message.length;
  }

  #read(chunk: Buffer): void {
    this.#reader.add(chunk);
    try {
      while (this.#reader.next()) {
        this.#handleFrame();
        this.#reader.skip();
      }
    } catch (cause) {
      this.#fail(cause as Error);
    }
  }

  #handleFrame(): void {
    const { type } = this.#reader;
    if (type === FrameType.headers) this.#readHeaders();
    else if (type === FrameType.data) {
      const increment = this.#receiveWindow.release(this.#reader.payloadBytes);
      if (increment > 0) this.#output.send(numberFrame({ type: FrameType.windowUpdate }, increment));
    } else this.#handleOther();
  }

  #handleOther(): void {
    const { type, flags, streamId, payload } = this.#reader;
    if (type === FrameType.windowUpdate && streamId === 0) {
      this.#sendWindowBytes += payload.readUInt32BE();
      this.#writeWaiting();
    } else if (type === FrameType.settings || type === FrameType.ping) {
      if ((flags & Flag.acknowledgement) !== 0) return;
      const reply = type === FrameType.ping ? payload : Buffer.alloc(0);
      this.#output.send(frame({ type, flags: Flag.acknowledgement }, reply));
    } else if (type === FrameType.resetStream) {
      this.#finish(streamId, `reset with HTTP/2 error ${payload.readUInt32BE()}`);
    } else if (type === FrameType.goAway)
      throw new ConnectionError(payload.readUInt32BE(4), 'the server ends the connection');
  }

  /** A response has headers, a message and trailers, or only trailers if it has no message. */
  #readHeaders(): void {
    const { flags, streamId, payload } = this.#reader;
    if ((flags & Flag.endHeaders) === 0)
      throw new ConnectionError(ErrorCode.enhanceYourCalm, 'the headers of a response are too large');
    const isLast = (flags & Flag.endStream) !== 0;
    const status = this.#statusIn(payload, isLast ? this.#trailers : this.#header);
    if (isLast) this.#finish(streamId, status === '0' ? null : `grpc-status ${status}`);
  }

  #statusIn(block: Buffer, repeated: RepeatedBlock<string | null>): string | null {
    const known = repeated.find(block);
    if (known !== undefined) return known;
    const { tableChanges } = this.#decoder;
    const status = this.#decoder.decode(block)?.find(({ name }) => name === 'grpc-status')?.value ?? null;
    repeated.remember(block, tableChanges, status);
    return status;
  }

  #finish(streamId: number, failure: string | null): void {
    const onResponse = this.#calls.get(streamId);
    this.#calls.delete(streamId);
    onResponse?.(failure === null ? null : new Error(`The call has failed: ${failure}.`));
  }

  #fail(reason: Error): void {
    if (this.#failure !== null) return;
    this.#failure = reason;
    this.#socket.destroy();
    const open = [...this.#calls.values(), ...this.#waiting.map(({ onResponse }) => onResponse)];
    this.#calls.clear();
    this.#waiting = [];
    for (const onResponse of open) onResponse(reason);
  }
}
