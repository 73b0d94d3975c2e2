/**
 * The connections without an open call, in the order in which they became idle. A server may close an idle
 * HTTP/1.1 connection at any time, and the client opens another one for its next request.
 */
import type { Socket } from 'node:net';

/** A client that has just connected or received a response is likely to send a request soon. */
const MIN_IDLE_MS = 1000;

export class IdleConnections {
  /** The time since which each connection is idle. */
  readonly #idleSinceMs = new Map<Socket, number>();

  add(socket: Socket): void {
    this.#idleSinceMs.delete(socket);
    this.#idleSinceMs.set(socket, performance.now());
  }

  remove(socket: Socket): void {
    this.#idleSinceMs.delete(socket);
  }

  /**
   * Closes the connection that has been idle for the longest time. Returns false if none has been idle for a
   * second.
   */
  closeLongest(): boolean {
    const [socket, sinceMs] = this.#idleSinceMs.entries().next().value ?? [];
    if (socket === undefined || performance.now() - (sinceMs ?? 0) < MIN_IDLE_MS) return false;
    this.#idleSinceMs.delete(socket);
    socket.destroy();
    return true;
  }
}
