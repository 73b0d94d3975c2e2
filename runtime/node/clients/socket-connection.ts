/** The `Connection` of the client protocol on a TCP or TLS socket. */

import type { Socket } from 'node:net';
import { codeOf } from '../../base/value-kinds.ts';
import { explainSecretFailure, type SharedSecrets, WRONG_SECRET } from '../tls/shared-secrets.ts';
import { isTlsFailure } from '../tls/tls-failure.ts';
import { dialFailure } from '../transport/dial.ts';
import type { Connection, ConnectionEvents, Fault } from './protocol.ts';

/**
 * `closedReason` is reported if the other side closes the connection without an error. `secrets` are those
 * with which the socket was dialled.
 */
export function socketConnection(
  socket: Socket,
  events: ConnectionEvents,
  closedReason: string,
  secrets: SharedSecrets | null = null,
): Connection {
  let reason = closedReason;
  let isDenied = false;
  let fault: Fault | undefined;
  socket.on('data', (chunk: Buffer) => events.onData(chunk));
  socket.on('error', (error) => {
    // The explanations are worded for peers.
    reason = dialFailure(error, secrets).replaceAll('this server', 'this client');
    fault = faultOf(error, socket, secrets);
    isDenied = secrets !== null && isTlsFailure(error);
  });
  socket.on('close', () => events.onClose(reason, isDenied, fault));
  return {
    write: (bytes, onWritten) => void socket.write(bytes, onWritten),
    setPaused: (isPaused) => void (isPaused ? socket.pause() : socket.resume()),
    close: () => void socket.destroy(),
  };
}

function faultOf(error: Error, socket: Socket, secrets: SharedSecrets | null): Fault | undefined {
  // A resolver that is down or slow gives other codes.
  if (codeOf(error) === 'ENOTFOUND') return 'lookupFailed';
  // `isTlsFailure` knows only the common reasons to reject a certificate.
  if (!isTlsFailure(error) && !Reflect.get(socket, 'authorizationError')) return undefined;
  return secrets !== null && explainSecretFailure(error) === WRONG_SECRET ? 'wrongSecret' : 'tlsFailed';
}
