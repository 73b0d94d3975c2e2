/** Limits the number of connected clients. */

import type { Socket } from 'node:net';
import { type OpenFiles, openFiles } from '../../../../node/system/open-files.ts';

/** One warning per hour is enough for an operator. */
const WARN_AGAIN_MS = 3_600_000;

interface ClientLimitOptions {
  readonly maxConnections: number;
  readonly idle: IdleConnections;
  readonly onFull: (warning: string) => void;
  /** Called for each client that connects at the limit. It is refused or replaces an idle one. */
  readonly onClientAtLimit?: () => void;
  /** Default: the open files of this process. */
  readonly files?: OpenFiles;
}

export class ClientLimit {
  readonly #options: ClientLimitOptions;
  readonly #files: OpenFiles;
  #connections = 0;
  #warnedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: ClientLimitOptions) {
    this.#options = options;
    this.#files = options.files ?? openFiles();
  }

  /**
   * Returns whether a new client may stay connected. At the limit, the longest-idle connection is evicted in
   * its favor, because the new client is about to send a request.
   */
  admits(socket: Socket): boolean {
    this.#connections += 1;
    socket.once('close', () => {
      this.#connections -= 1;
      this.#files.closed();
    });
    const hasFiles = this.#files.opened();
    if (hasFiles && this.#connections <= this.#options.maxConnections) return true;
    this.#options.onClientAtLimit?.();
    this.#warn(hasFiles);
    return this.#options.idle.closeLongest();
  }

  #warn(hasFiles: boolean): void {
    if (performance.now() - this.#warnedAtMs < WARN_AGAIN_MS) return;
    this.#warnedAtMs = performance.now();
    const { limit, reserved } = this.#files;
    const connected = this.#connections - 1;
    const hint = hasFiles
      ? connectionLimitHint(this.#options.maxConnections)
      : fileLimitHint(limit, reserved);
    this.#options.onFull(
      `${connected} clients are connected, which is the limit. ` +
        `New clients replace idle HTTP/1.1 connections or are refused. ${hint}`,
    );
  }
}

const connectionLimitHint = (limit: number) =>
  `The server accepts ${limit}. Close unused connections, or use other servers of the cluster.`;

const fileLimitHint = (limit: number, reserved: number) =>
  `This process may open ${limit} files, and ${reserved} are reserved for the log and the other servers. ` +
  'Start it with a higher limit: ulimit -n, or LimitNOFILE= in the systemd unit.';

/** A client that has just connected or received a response is likely to send a request soon. */
const MIN_IDLE_MS = 1000;

/**
 * The connections without an open call, in the order in which they became idle. A server may close an idle
 * HTTP/1.1 connection at any time, and the client opens another one for its next request.
 */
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
