/** Performs the TLS handshake on the connections that a port has accepted. */

import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { codeOf } from '../../raft/value-kinds.ts';
import type { Certificates } from './certificate-files.ts';
import type { TlsCredentials } from './credentials.ts';
import { explainTlsFailure, type TlsFailure } from './tls-failure.ts';

export interface TlsAcceptorOptions {
  readonly credentials: TlsCredentials;
  /** The names of the application protocols (ALPN). Default: none is negotiated. */
  readonly protocols?: readonly string[];
  /** How long the other side may take for the handshake. */
  readonly handshakeMs: number;
  /** Called after the handshake, with the accepted connection below the one with TLS. */
  readonly onSecure: (socket: TLSSocket, accepted: Socket) => void;
  /** Called if the other side does not use TLS. Its first bytes stay readable. */
  readonly onPlain: (socket: Socket) => void;
  /** Called if the handshake has failed. The connection is closed. `address` may be unknown by then. */
  readonly onFailure?: (failure: TlsFailure, address: string | undefined) => void;
  /**
   * Called if the other side has no certificate of a trusted authority. It must end the connection. Default:
   * the handshake fails.
   */
  readonly onUntrusted?: (socket: TLSSocket, failure: TlsFailure) => void;
}

export class TlsAcceptor {
  readonly #options: TlsAcceptorOptions;
  readonly #server: Server;
  #certificates: Certificates;
  /** The connections before the end of their handshake, by their addresses. */
  readonly #pending = new Map<string, Socket>();

  constructor(options: TlsAcceptorOptions) {
    const { credentials, protocols, handshakeMs, onUntrusted } = options;
    this.#options = options;
    this.#certificates = credentials.certificates;
    const isMutual = this.#certificates.ca !== undefined;
    this.#server = createServer({
      ...this.#certificates,
      ...(protocols === undefined ? {} : { ALPNProtocols: [...protocols] }),
      handshakeTimeout: handshakeMs,
      requestCert: isMutual,
      rejectUnauthorized: isMutual && onUntrusted === undefined,
    });
    this.#server.on('secureConnection', (socket) => this.#finish(socket, isMutual));
    this.#server.on('tlsClientError', (error, socket) => {
      if (!isLostConnection(error, socket))
        options.onFailure?.(explainTlsFailure(error, socket, this.#certificates.cert), socket.remoteAddress);
      socket.destroy();
    });
  }

  accept(socket: Socket): void {
    const { handshakeMs, onPlain } = this.#options;
    const key = addressesOf(socket);
    this.#pending.set(key, socket);
    // 'close' follows. Without a listener, a connection that is reset now would end the process.
    socket.on('error', () => undefined);
    socket.once('close', () => {
      if (this.#pending.get(key) === socket) this.#pending.delete(key);
    });
    const silence = () => socket.destroy();
    socket.setTimeout(handshakeMs, silence);
    const look = () => {
      const start = socket.read(TLS_START_BYTES) as Buffer | null;
      if (start === null) return;
      socket.unshift(start);
      socket.off('readable', look);
      socket.setTimeout(0);
      socket.off('timeout', silence);
      if (isTlsStart(start)) return this.#begin(socket);
      this.#pending.delete(key);
      onPlain(socket);
    };
    socket.on('readable', look);
  }

  /** Closes the connections whose handshake is not done. */
  close(): void {
    for (const socket of this.#pending.values()) socket.destroy();
  }

  #begin(socket: Socket): void {
    const { certificates } = this.#options.credentials;
    if (certificates !== this.#certificates) this.#server.setSecureContext(certificates);
    this.#certificates = certificates;
    this.#server.emit('connection', socket);
  }

  #finish(socket: TLSSocket, isMutual: boolean): void {
    const key = addressesOf(socket);
    const accepted = this.#pending.get(key);
    // A closed connection no longer has addresses.
    if (accepted === undefined) return void socket.destroy();
    this.#pending.delete(key);
    if (!isMutual || socket.authorized) this.#options.onSecure(socket, accepted);
    else this.#options.onUntrusted?.(socket, explainTlsFailure(null, socket));
  }
}

/** True if the other side has gone away, as some health checks do, and no certificate was refused. */
function isLostConnection(error: Error, { authorizationError }: TLSSocket): boolean {
  const isReset = codeOf(error) === 'ECONNRESET';
  return isReset && typeof (authorizationError as unknown) !== 'string';
}

/** Different for any two open connections. */
const addressesOf = ({ remoteAddress, remotePort, localAddress }: Socket) =>
  `${remoteAddress} ${remotePort} ${localAddress}`;

export const TLS_START_BYTES = 3;

/**
 * A connection with TLS begins with a handshake record (22) of version 3.x. A frame between servers of
 * raftchart can begin with the same two bytes, which are a part of its length; then the third one is 0.
 */
export function isTlsStart(bytes: Uint8Array): boolean {
  return bytes.length >= TLS_START_BYTES && bytes[0] === 0x16 && bytes[1] === 0x03 && bytes[2] !== 0;
}
