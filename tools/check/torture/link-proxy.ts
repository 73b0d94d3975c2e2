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
  readonly pumps: Readonly<Record<Direction, BytePump>>;
}

export class LinkProxy {
  readonly #listenerPort: number;
  readonly #server: Server;
  readonly #connections = new Set<Connection>();
  readonly #isHeld = { outbound: false, inbound: false };
  #delayMs = 0;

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
    this.#isHeld[direction] = true;
    for (const { pumps } of this.#connections) pumps[direction].hold(true);
  }

  /** Delays every byte that is sent from now on, in both directions. */
  delay(delayMs: number): void {
    this.#delayMs = delayMs;
    for (const { pumps } of this.#connections) {
      pumps.outbound.delay(delayMs);
      pumps.inbound.delay(delayMs);
    }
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
    for (const direction of ['outbound', 'inbound'] as const) {
      this.#isHeld[direction] = false;
      for (const { pumps } of this.#connections) pumps[direction].hold(false);
    }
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
    const link = (direction: Direction) => ({ isHeld: this.#isHeld[direction], delayMs: this.#delayMs });
    const pumps = {
      outbound: new BytePump(dialer, listener, link('outbound')),
      inbound: new BytePump(listener, dialer, link('inbound')),
    };
    const connection = { dialer, listener, pumps };
    this.#connections.add(connection);
    for (const socket of [dialer, listener]) {
      socket.on('close', () => {
        if (dialer.destroyed && listener.destroyed) this.#forget(connection);
      });
    }
  }

  #forget(connection: Connection): void {
    connection.pumps.outbound.stop();
    connection.pumps.inbound.stop();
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
