/** The `Connection` of the client protocol on a TCP or TLS socket. */

import type { Socket } from 'node:net';
import { dialFailure } from '../transport/dial.ts';
import type { Connection, ConnectionEvents } from './protocol.ts';

/** `closedReason` is reported if the other side closes the connection without an error. */
export function socketConnection(socket: Socket, events: ConnectionEvents, closedReason: string): Connection {
  let reason = closedReason;
  socket.on('data', (chunk: Buffer) => events.onData(chunk));
  socket.on('error', (error) => {
    reason = dialFailure(error);
  });
  socket.on('close', () => events.onClose(reason));
  return {
    write: (bytes, onWritten) => void socket.write(bytes, onWritten),
    setPaused: (isPaused) => void (isPaused ? socket.pause() : socket.resume()),
    close: () => void socket.destroy(),
  };
}
