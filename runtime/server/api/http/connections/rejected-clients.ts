/** Warns the operator about clients whose TLS handshake fails. */

import { canonicalHost } from '../../../../node/endpoint.ts';
import type { TlsFailure } from '../../../../node/tls/tls-failure.ts';

/** At most one warning per hour for each cause, because clients keep retrying. */
const WARN_AGAIN_MS = 3_600_000;
/** Limits the distinct causes, so that a client cannot flood the log by varying them. */
const MAX_CAUSES = 50;

export const WITHOUT_TLS: TlsFailure = {
  cause: 'withoutTls',
  reason: 'it does not use TLS',
  next: 'Use https:// in its endpoints',
};

export const WITH_TLS: TlsFailure = {
  cause: 'withTls',
  reason: 'it uses TLS, but this port serves plaintext',
  next: 'Use http:// in its endpoints, or give this server a certificate',
};

interface Warned {
  readonly atMs: number;
  /** Refusals since then. */
  others: number;
}

/** Returns a handler for failed handshakes that calls `warn` at most once an hour for each cause. */
export function logRejectedClients(
  warn: (warning: string) => void,
): (failure: TlsFailure, address: string | undefined) => void {
  const warned = new Map<string, Warned>();
  return ({ cause, reason, next }, address) => {
    const nowMs = performance.now();
    const last = warned.get(cause);
    if (last !== undefined && nowMs - last.atMs < WARN_AGAIN_MS) {
      last.others += 1;
      return;
    }
    if (last === undefined && warned.size >= MAX_CAUSES) return;
    warned.set(cause, { atMs: nowMs, others: 0 });
    const origin = address === undefined ? '' : ` It connected from ${canonicalHost(address)}.`;
    const others = last?.others ?? 0;
    const count =
      others === 0 ? '' : ` ${others} others were refused for this reason since the last warning.`;
    warn(`A client was refused, because the TLS handshake failed: ${reason}. ${next}.${origin}${count}`);
  };
}
