/** Closes open connections whose certificates are revoked after their handshake. */

import type { TLSSocket } from 'node:tls';
import type { RevocationList } from './revocation-list.ts';

const POLL_MS = 1000;

type Lists = readonly RevocationList[];

export class RevocationWatch {
  /** Returns the same object until a file changes. */
  readonly #currentLists: () => Lists | undefined;
  /** For each open connection, whether the given lists revoke its certificate or one of its CAs. */
  readonly #sockets = new Map<TLSSocket, (lists: Lists) => boolean>();
  #checkedLists: Lists | undefined;
  /** Runs while a connection is open, because no new handshake may come to notice a changed file. */
  #timer: NodeJS.Timeout | undefined;

  constructor(currentLists: () => Lists | undefined) {
    this.#currentLists = currentLists;
  }

  add(socket: TLSSocket, isRevokedBy: (lists: Lists) => boolean): void {
    if (socket.destroyed) return;
    if (this.#sockets.size === 0) this.#timer = setInterval(() => this.#check(), POLL_MS).unref();
    this.#sockets.set(socket, isRevokedBy);
    socket.once('close', () => {
      this.#sockets.delete(socket);
      if (this.#sockets.size === 0) clearInterval(this.#timer);
    });
  }

  #check(): void {
    const lists = this.#currentLists();
    if (lists === undefined || lists === this.#checkedLists) return;
    this.#checkedLists = lists;
    for (const [socket, isRevokedBy] of this.#sockets) if (isRevokedBy(lists)) socket.destroy();
  }
}
