/** Counts the bytes sent and received on a set of sockets, including closed ones. */

import type { Socket } from 'node:net';

export class SocketTraffic {
  readonly #open = new Set<Socket>();
  #closedSent = 0;
  #closedReceived = 0;

  /** Adds a socket, including the bytes that it has already transferred. */
  add(socket: Socket): void {
    this.#open.add(socket);
    socket.once('close', () => {
      this.#open.delete(socket);
      this.#closedSent += socket.bytesWritten;
      this.#closedReceived += socket.bytesRead;
    });
  }

  get sentBytes(): number {
    return [...this.#open].reduce((sum, { bytesWritten }) => sum + bytesWritten, this.#closedSent);
  }

  get receivedBytes(): number {
    return [...this.#open].reduce((sum, { bytesRead }) => sum + bytesRead, this.#closedReceived);
  }
}
