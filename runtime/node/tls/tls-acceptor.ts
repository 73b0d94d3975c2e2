/** Performs the TLS handshake on accepted connections. */

import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { codeOf } from '../../base/value-kinds.ts';
import type { Certificates } from './certificate-files.ts';
import type { TlsCredentials } from './credentials.ts';
import { ignoringStaleErrors, isTrusted } from './same-name-authorities.ts';
import { WRONG_SECRET } from './shared-secrets.ts';
import { explainTlsFailure, type TlsFailure } from './tls-failure.ts';

export interface TlsAcceptorOptions {
  readonly credentials: TlsCredentials;
  /** The names of the application protocols (ALPN). Default: none is negotiated. */
  readonly protocols?: readonly string[];
  /** The handshake timeout. */
  readonly handshakeMs: number;
  /** Called after the handshake, with the TLS socket and the underlying TCP socket. */
  readonly onSecure: (socket: TLSSocket, accepted: Socket) => void;
  /** Called if the client does not use TLS. The bytes that were peeked at can still be read. */
  readonly onPlain: (socket: Socket) => void;
  /** Called if the handshake has failed. The connection is closed. `address` may be unknown by then. */
  readonly onFailure?: (failure: TlsFailure, address: string | undefined) => void;
  /**
   * Called if the client has no acceptable certificate. The callback must close the connection.
   * Default: the handshake fails.
   */
  readonly onUntrusted?: (socket: TLSSocket, failure: TlsFailure, accepted: Socket) => void;
}

export class TlsAcceptor {
  readonly #options: TlsAcceptorOptions;
  #server: Server;
  #certificates: Certificates;
  /** The connections whose handshake is in progress, by address. */
  readonly #pending = new Map<string, Socket>();

  constructor(options: TlsAcceptorOptions) {
    this.#options = options;
    this.#certificates = options.credentials.certificates;
    this.#server = this.#serverFor(this.#certificates);
  }

  #serverFor(certificates: Certificates): Server {
    const { credentials, protocols, handshakeMs, onUntrusted, onFailure } = this.#options;
    const isMutual = certificates.ca !== undefined;
    const server = createServer({
      ...credentials.contextFor(certificates),
      ...credentials.secrets?.serverOptions,
      ...(protocols === undefined ? {} : { ALPNProtocols: [...protocols] }),
      handshakeTimeout: handshakeMs,
      requestCert: isMutual,
      rejectUnauthorized: isMutual && onUntrusted === undefined && certificates.sameNameCas === undefined,
    });
    server.on('secureConnection', (socket) => this.#finish(socket, isMutual));
    return server.on('tlsClientError', (error, socket) => {
      const { secrets } = credentials;
      if (!isLostConnection(error, socket) && !secrets?.dialsAgain(socket)) {
        const isWrongSecret = secrets !== null && codeOf(error).startsWith('ERR_SSL_');
        const failure = isWrongSecret ? WRONG_SECRET : explainTlsFailure(error, socket, certificates.cert);
        onFailure?.(failure, socket.remoteAddress);
      }
      socket.destroy();
    });
  }

  accept(socket: Socket): void {
    const { handshakeMs, onPlain } = this.#options;
    const key = addressesOf(socket);
    this.#pending.set(key, socket);
    // 'close' follows every error. Without a listener, a connection reset would crash the process.
    socket.on('error', () => undefined);
    socket.once('close', () => {
      if (this.#pending.get(key) === socket) this.#pending.delete(key);
    });
    peekStart(socket, handshakeMs, (start) => {
      if (isTlsStart(start)) return this.#begin(socket);
      this.#pending.delete(key);
      onPlain(socket);
    });
  }

  /** Closes the connections whose handshake is still in progress. */
  close(): void {
    for (const socket of this.#pending.values()) socket.destroy();
  }

  #begin(socket: Socket): void {
    const { certificates } = this.#options.credentials;
    if (certificates !== this.#certificates) this.#server = this.#serverFor(certificates);
    this.#certificates = certificates;
    if (certificates.sameNameCas === undefined) this.#server.emit('connection', socket);
    else ignoringStaleErrors(() => this.#server.emit('connection', socket));
  }

  #finish(socket: TLSSocket, isMutual: boolean): void {
    const key = addressesOf(socket);
    const accepted = this.#pending.get(key);
    // The lookup fails if the connection was closed meanwhile, because a closed socket has no addresses.
    if (accepted === undefined) return void socket.destroy();
    this.#pending.delete(key);
    const { credentials, onSecure, onUntrusted, onFailure } = this.#options;
    const { ciphers } = credentials.contextFor(this.#certificates);
    socket.authorized = isTrusted(socket, this.#certificates, 'client', ciphers);
    const failure =
      isMutual && !socket.authorized ? explainTlsFailure(null, socket) : credentials.check(socket);
    if (failure === null) return onSecure(socket, accepted);
    if (onUntrusted !== undefined) return onUntrusted(socket, failure, accepted);
    onFailure?.(failure, socket.remoteAddress);
    socket.destroy();
  }
}

/** True if the client just disconnected, as some health checks do, and no certificate was rejected. */
function isLostConnection(error: Error, { authorizationError }: TLSSocket): boolean {
  const isReset = codeOf(error) === 'ECONNRESET';
  return isReset && typeof (authorizationError as unknown) !== 'string';
}

/** A key that is unique among open connections. */
const addressesOf = ({ remoteAddress, remotePort, localAddress }: Socket) =>
  `${remoteAddress} ${remotePort} ${localAddress}`;

const TLS_START_BYTES = 3;

/** Calls `onStart` with the first three bytes, which can be read again. Disconnects a silent client. */
export function peekStart(socket: Socket, timeoutMs: number, onStart: (start: Buffer) => void): void {
  const onTimeout = () => socket.destroy();
  socket.setTimeout(timeoutMs, onTimeout);
  const peek = () => {
    const start: Buffer | null = socket.read(TLS_START_BYTES);
    if (start === null) return;
    socket.unshift(start);
    socket.off('readable', peek);
    socket.setTimeout(0);
    socket.off('timeout', onTimeout);
    onStart(start);
  };
  socket.on('readable', peek);
}

/**
 * A TLS connection begins with a handshake record (22) of version 3.x. The length prefix of a plaintext
 * raftchart frame can begin with the same two bytes, but its third byte is then 0.
 */
export function isTlsStart(bytes: Uint8Array): boolean {
  return bytes.length >= TLS_START_BYTES && bytes[0] === 0x16 && bytes[1] === 0x03 && bytes[2] !== 0;
}
