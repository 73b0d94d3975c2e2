/** The `Connection` of the client protocol on a TCP or TLS socket. */

import type { Socket } from 'node:net';
import type { SharedSecrets } from '../tls/shared-secrets.ts';
import { isTlsFailure } from '../tls/tls-failure.ts';
import { dialFailure } from '../transport/dial.ts';
import type { Connection, ConnectionEvents } from './protocol.ts';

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
  socket.on('data', (chunk: Buffer) => events.onData(chunk));
  socket.on('error', (error) => {
    reason = dialFailure(error, secrets);
    isDenied = secrets !== null && isTlsFailure(error);
  });
  socket.on('close', () => events.onClose(reason, isDenied));
  return {
    write: (bytes, onWritten) => void socket.write(bytes, onWritten),
    setPaused: (isPaused) => void (isPaused ? socket.pause() : socket.resume()),
    close: () => void socket.destroy(),
  };
}
