/**
 * Disconnects dead clients, for example after their machine lost power. Every HTTP/2 client acknowledges
 * PINGs automatically, so idle clients stay connected.
 */
import { atLeast, type TypesOf } from '../../../../base/option-checks.ts';
import type { ServerConnection } from '../../../http2/server-connection.ts';

export interface KeepAlive {
  /** How long a client may be silent before it gets a PING. */
  readonly intervalMs: number;
  /** How long a client may take to acknowledge the PING. */
  readonly timeoutMs: number;
}

export const keepAliveOptions: TypesOf<KeepAlive> = { intervalMs: atLeast(0), timeoutMs: atLeast(0) };

/** Detects a dead client within a minute. etcd has the same timeout, but an interval of two hours. */
export const DEFAULT_KEEP_ALIVE: KeepAlive = { intervalMs: 30_000, timeoutMs: 20_000 };

/** Sends PINGs until the connection closes. Returns a function that stops them. */
export function keepAlive(connection: ServerConnection, { intervalMs, timeoutMs }: KeepAlive): () => void {
  let timer: NodeJS.Timeout;
  const after = (ms: number, act: () => void) => {
    timer = setTimeout(act, ms).unref();
  };
  const pingIfSilent = () => {
    if (connection.closed) return;
    const silentMs = performance.now() - connection.lastReceivedMs;
    if (silentMs < intervalMs) return after(intervalMs - silentMs, pingIfSilent);
    const pingedAtMs = performance.now();
    // After a process pause, the timer fires before a pending ACK is read. `setImmediate` lets I/O run first.
    after(timeoutMs, () => setImmediate(checkAlive, pingedAtMs));
    connection.ping(() => {
      clearTimeout(timer);
      after(intervalMs, pingIfSilent);
    });
  };
  const checkAlive = (pingedAtMs: number) => {
    if (connection.lastReceivedMs >= pingedAtMs) pingIfSilent();
    else connection.destroy();
  };
  after(intervalMs, pingIfSilent);
  return () => clearTimeout(timer);
}
