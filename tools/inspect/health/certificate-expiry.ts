/** Reads the expiry dates of the members' certificates from TLS handshakes. */

import { connect } from 'node:tls';
import { serverNameOf } from '../../../runtime/node/tls/server-name.ts';
import { endpointOf } from '../../../runtime/node/transport/endpoint.ts';

/** A renewed certificate is noticed within this interval. */
const REFRESH_INTERVAL_MS = 30_000;
const HANDSHAKE_TIMEOUT_MS = 5000;

export class Certificates {
  /** In milliseconds since 1970, by endpoint. */
  readonly endsMs = new Map<string, number>();
  readonly #checkedMs = new Map<string, number>();

  /** Starts the handshakes without waiting for them. Skips endpoints without TLS. */
  fetch(endpoints: readonly string[]): void {
    const nowMs = performance.now();
    for (const endpoint of endpoints) {
      const checkedMs = this.#checkedMs.get(endpoint) ?? Number.NEGATIVE_INFINITY;
      if (!endpoint.startsWith('https:') || nowMs - checkedMs < REFRESH_INTERVAL_MS) continue;
      this.#checkedMs.set(endpoint, nowMs);
      this.#readFrom(endpoint);
    }
  }

  /** Does not validate the certificate, so that an expired one is reported too. */
  #readFrom(endpoint: string): void {
    const { host, port } = endpointOf(endpoint);
    const target = { host, port, servername: serverNameOf(host) };
    const socket = connect({ ...target, rejectUnauthorized: false, timeout: HANDSHAKE_TIMEOUT_MS });
    socket.once('secureConnect', () => {
      this.endsMs.set(endpoint, Date.parse(socket.getPeerCertificate().valid_to));
      socket.destroy();
    });
    const tryAgain = () => {
      this.#checkedMs.delete(endpoint);
      socket.destroy();
    };
    socket.once('timeout', tryAgain);
    socket.once('error', tryAgain);
  }
}
