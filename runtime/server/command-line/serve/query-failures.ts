/** Logs why the peer queries of a starting server fail. */

import type { Logger } from 'pino';
import { isError } from '../../../base/value-kinds.ts';
import { isTlsFailure } from '../../../node/tls/tls-failure.ts';
import { LookupFailedError } from '../../../node/transport/host-lookup.ts';
import { rejectionOf } from '../../../node/transport/peer-query.ts';

/** Configuration errors, which waiting does not fix. */
const configurationErrors: readonly unknown[] = [
  'wrongCluster',
  'wrongVersion',
  'tlsRequired',
  'untrustedCertificate',
];

/**
 * Returns a function that logs the rejections of `sendPeerQuery`, each reason once per address. Failed
 * lookups, refused certificates, and servers of another cluster or version are warnings, because waiting does
 * not help. Servers that are not running yet are logged at `levelOfOthers`.
 */
export function logQueryFailures(log: Logger, levelOfOthers: 'debug' | 'info'): (thrown: unknown) => void {
  const logged = new Set<string>();
  return (thrown) => {
    const { message, cause } = thrown as Error;
    const key = cause instanceof LookupFailedError ? cause.host : message;
    if (logged.has(key)) return;
    logged.add(key);
    if (cause instanceof LookupFailedError) {
      const text = `Cannot find ${cause.host} yet: ${cause.message}`;
      log.warn({ event: 'lookupFailed', host: cause.host }, text);
      return;
    }
    const rejection = rejectionOf(thrown);
    const isTls = isError(cause) && isTlsFailure(cause);
    const isMisconfigured = isTls || configurationErrors.includes(rejection);
    log[isMisconfigured ? 'warn' : levelOfOthers]({ event: 'queryFailed', reason: rejection }, message);
  };
}
