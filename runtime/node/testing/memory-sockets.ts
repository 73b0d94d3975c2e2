/** TCP in memory: ordered byte streams with flow control. The owner decides when each packet arrives. */

import { EventEmitter } from 'node:events';
import type { Server, Socket } from 'node:net';
import type { Network } from '../system/environment.ts';
import { failure } from './memory-files.ts';

/** One direction of a connection. It calls `arrive` later, in the order of the packets, or never. */
export type Pipe = (byteCount: number, arrive: () => void) => void;

export interface SocketOwner {
  /** An IP address. */
  readonly host: string;
  /** Runs the task when the process can. */
  defer(task: () => void): void;
  /** Called before each effect. False once the process has crashed. */
  survives(): boolean;
}

/** The bytes that may be on their way or unread. Further writes wait, as they do for a kernel's buffers. */
const WINDOW_BYTES = 1024 * 1024;
const PACKET_BYTES = 64 * 1024;

export class MemorySockets {
  readonly #route: (from: string, to: string) => Pipe;
  /** By 'host:port'. */
  readonly #servers = new Map<string, MemoryServer>();
  readonly #open = new Set<MemorySocket>();

  constructor(route: (from: string, to: string) => Pipe) {
    this.#route = route;
  }

  /** The sockets and servers have only the members that the library uses. */
  networkOf(owner: SocketOwner): Network {
    return {
      connect: ({ host = '', port }) => this.#connect(owner, host, port) as unknown as Socket,
      createServer: (onSocket) => new MemoryServer(owner, this.#servers, onSocket) as unknown as Server,
    };
  }

  /** Resets the established connections between such hosts. Unread data is lost. */
  reset(isBetween: (host: string, other: string) => boolean): void {
    for (const socket of this.#open)
      if (socket.peer !== null && isBetween(socket.owner.host, socket.remoteAddress))
        socket.fail('ECONNRESET');
  }

  /** Closes what a process has left open. Without power, the other ends learn of it only when they send. */
  end(owner: SocketOwner, hasPower: boolean): void {
    for (const [address, server] of this.#servers) if (server.owner === owner) this.#servers.delete(address);
    for (const socket of this.#open) if (socket.owner === owner) socket.close(hasPower);
  }

  #connect(owner: SocketOwner, host: string, port: number): MemorySocket {
    const [there, back] = [this.#route(owner.host, host), this.#route(host, owner.host)];
    const socket = new MemorySocket(owner, host, there, this.#open);
    if (!owner.survives()) return socket.close(false);
    there(0, () => {
      const server = this.#servers.get(`${host}:${port}`);
      if (socket.destroyed) return;
      if (server === undefined) return back(0, () => socket.fail('ECONNREFUSED'));
      const accepted = new MemorySocket(server.owner, owner.host, back, this.#open);
      [socket.peer, accepted.peer] = [accepted, socket];
      accepted.enqueue(() => server.onSocket(accepted as unknown as Socket));
      back(0, () => socket.enqueue(() => socket.destroyed || socket.emit('connect')));
    });
    return socket;
  }
}

class MemoryServer extends EventEmitter {
  readonly owner: SocketOwner;
  readonly onSocket: (socket: Socket) => void;
  readonly #servers: Map<string, MemoryServer>;
  #address = '';

  constructor(owner: SocketOwner, servers: Map<string, MemoryServer>, onSocket: (socket: Socket) => void) {
    super();
    this.owner = owner;
    this.onSocket = onSocket;
    this.#servers = servers;
  }

  listen({ port }: { readonly port: number }): this {
    this.#address = `${this.owner.host}:${port}`;
    const error = this.#servers.has(this.#address) && failure('EADDRINUSE', this.#address);
    if (!error && this.owner.survives()) this.#servers.set(this.#address, this);
    this.owner.defer(() => (error ? this.emit('error', error) : this.emit('listening')));
    return this;
  }

  close(onClosed: () => void): void {
    if (this.#servers.get(this.#address) === this) this.#servers.delete(this.#address);
    this.owner.defer(onClosed);
  }
}

class MemorySocket extends EventEmitter {
  readonly owner: SocketOwner;
  readonly remoteAddress: string;
  readonly remotePort = 0;
  /** Null until the other side has accepted the connection. */
  peer: MemorySocket | null = null;
  bytesRead = 0;
  bytesWritten = 0;
  writableLength = 0;
  writableEnded = false;
  destroyed = false;
  closed = false;
  readonly #pipe: Pipe;
  readonly #open: Set<MemorySocket>;
  /** The packets that wait for the window. Null ends the stream. */
  readonly #unsent: { readonly bytes: Buffer | null; readonly onSent?: (() => void) | undefined }[] = [];
  #unreadBytes = 0;
  /** The events that the process has not handled yet. */
  readonly #events: (() => void)[] = [];
  #isPaused = false;
  #isGivenUp = false;
  /** How many of the two directions have ended. */
  #endCount = 0;

  constructor(owner: SocketOwner, remoteAddress: string, pipe: Pipe, open: Set<MemorySocket>) {
    super();
    this.owner = owner;
    this.remoteAddress = remoteAddress;
    this.#pipe = pipe;
    this.#open = open.add(this);
  }

  setNoDelay(): void {}

  write(bytes: Uint8Array, onSent?: () => void): void {
    if (this.destroyed || this.writableEnded || !this.owner.survives()) return;
    this.bytesWritten += bytes.length;
    this.writableLength += bytes.length;
    for (let at = 0; at === 0 || at < bytes.length; at += PACKET_BYTES)
      this.#unsent.push({
        bytes: Buffer.from(bytes.subarray(at, at + PACKET_BYTES)),
        onSent: at + PACKET_BYTES < bytes.length ? undefined : onSent,
      });
    this.#send();
  }

  end(bytes?: Uint8Array): void {
    if (bytes !== undefined) this.write(bytes);
    if (this.destroyed || this.writableEnded) return;
    this.writableEnded = true;
    this.#unsent.push({ bytes: null });
    this.#send();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.enqueue(() => undefined);
  }

  /** A process that has not yet noticed a reset never will. */
  destroy(): void {
    this.#isGivenUp = true;
    this.close(true);
  }

  fail(code: string): void {
    this.close(false, failure(code, this.remoteAddress));
  }

  /** What is on its way still arrives. What waits for the window is dropped. */
  close(tellsPeer: boolean, error?: Error): this {
    if (this.destroyed) return this;
    this.destroyed = true;
    this.#open.delete(this);
    if (tellsPeer) this.#transmit(null);
    this.#isPaused = false;
    this.enqueue(() => {
      if (error !== undefined && !this.#isGivenUp) this.emit('error', error);
      this.closed = true;
      this.emit('close', error !== undefined);
    });
    // A writer that waits for the window would otherwise never learn that this end is gone.
    if (tellsPeer && (this.peer?.writableLength ?? 0) > 0) this.#reset();
    return this;
  }

  enqueue(event: () => void): void {
    this.#events.push(event);
    this.owner.defer(() => {
      while (this.#events.length > 0 && !this.#isPaused) this.#events.shift()?.();
    });
  }

  #send(): void {
    while (!this.destroyed && this.#unreadBytes < WINDOW_BYTES) {
      const { bytes, onSent } = this.#unsent.shift() ?? {};
      if (bytes === undefined) return;
      this.#transmit(bytes);
      if (bytes === null) return this.#endDirection();
      this.writableLength -= bytes.length;
      this.#unreadBytes += bytes.length;
      if (onSent !== undefined) this.owner.defer(onSent);
    }
  }

  #transmit(bytes: Buffer | null): void {
    const { peer } = this;
    if (peer !== null) this.#pipe(bytes?.length ?? 0, () => peer.#receive(bytes, this));
  }

  #receive(bytes: Buffer | null, sender: MemorySocket): void {
    if (this.destroyed && bytes !== null) return this.#reset();
    this.enqueue(() => {
      if (this.destroyed) return;
      if (bytes === null) {
        this.emit('end');
        this.end();
        return this.#endDirection();
      }
      this.bytesRead += bytes.length;
      sender.#unreadBytes -= bytes.length;
      sender.#send();
      this.emit('data', bytes);
    });
  }

  #reset(): void {
    this.#pipe(0, () => this.peer?.fail('ECONNRESET'));
  }

  #endDirection(): void {
    this.#endCount += 1;
    if (this.#endCount === 2) this.close(false);
  }
}
