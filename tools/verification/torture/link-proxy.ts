/**
 * A TCP proxy between a server that dials and one that listens. It can delay, hold or reset the connections.
 */

import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { BytePump } from './byte-pump.ts';

/** Relative to the dialing server: what it sends is outbound. */
export type Direction = 'outbound' | 'inbound';

interface Connection {
  /** The connection from the server that dials. */
  readonly dialer: Socket;
  /** The connection to the server that listens. */
  readonly listener: Socket;
  readonly pumps: readonly BytePump[];
}

export class LinkProxy {
  readonly #listenerPort: number;
  readonly #server: Server;
  readonly #connections = new Set<Connection>();
  readonly #faults = { outbound: { isHeld: false, delayMs: 0 }, inbound: { isHeld: false, delayMs: 0 } };

  /** `listenerPort` is the port of the server that listens, on this machine. */
  constructor(listenerPort: number) {
    this.#listenerPort = listenerPort;
    this.#server = createServer((dialer) => this.#accept(dialer));
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  /** Resolves when the proxy accepts connections. */
  async listen(port: number): Promise<void> {
    this.#server.listen(port, '127.0.0.1');
    await once(this.#server, 'listening');
  }

  /** Holds all bytes in this direction until `restore`. Connections stay open. */
  cut(direction: Direction): void {
    this.#faults[direction].isHeld = true;
  }

  /** Delays every byte that is sent from now on, in both directions. */
  delay(delayMs: number): void {
    for (const faults of Object.values(this.#faults)) faults.delayMs = delayMs;
  }

  /** Sends a TCP reset to both ends of every connection. New connections are accepted. */
  reset(): void {
    for (const connection of [...this.#connections]) {
      resetSocket(connection.dialer);
      resetSocket(connection.listener);
      this.#forget(connection);
    }
  }

  restore(): void {
    this.delay(0);
    for (const faults of Object.values(this.#faults)) faults.isHeld = false;
    for (const { pumps } of this.#connections) for (const pump of pumps) pump.deliver();
  }

  async close(): Promise<void> {
    const closed = once(this.#server, 'close');
    this.#server.close();
    for (const connection of [...this.#connections]) {
      connection.dialer.destroy();
      connection.listener.destroy();
      this.#forget(connection);
    }
    await closed;
  }

  #accept(dialer: Socket): void {
    const listener = connect({ port: this.#listenerPort, host: '127.0.0.1', noDelay: true });
    dialer.setNoDelay(true);
    const { outbound, inbound } = this.#faults;
    const pumps = [new BytePump(dialer, listener, outbound), new BytePump(listener, dialer, inbound)];
    const connection = { dialer, listener, pumps };
    this.#connections.add(connection);
    for (const socket of [dialer, listener]) {
      socket.on('close', () => {
        if (dialer.destroyed && listener.destroyed) this.#forget(connection);
      });
    }
  }

  #forget(connection: Connection): void {
    for (const pump of connection.pumps) pump.stop();
    this.#connections.delete(connection);
  }
}

/**
 * Resets a socket if it is connected and not ending, and destroys it otherwise. libuv refuses to reset a
 * socket that is shutting down (EINVAL), but Node 20 then treats its handle as closed: the descriptor stays
 * open, and the process never exits. A socket that is still connecting would be reset only after it has
 * connected.
 */
function resetSocket(socket: Socket): void {
  if (socket.connecting || socket.writableEnded) socket.destroy();
  else socket.resetAndDestroy();
}
