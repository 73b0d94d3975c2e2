/** The reasons why other servers have not answered a query, for the log of a starting server. */

import type { Logger } from 'pino';
import { isTlsFailure } from '../../../node/tls/tls-failure.ts';
import { LookupFailedError } from '../../../node/transport/host-lookup.ts';
import { QueryRefusedError } from '../../../node/transport/peer-query.ts';
import { isError } from '../../../raft/value-kinds.ts';

/** Waiting does not help against these. */
const mistakes: readonly unknown[] = ['wrongCluster', 'wrongVersion', 'tlsRequired', 'untrustedCertificate'];

/** Returns how the other server has refused the query; undefined if it has not answered at all. */
export function refusalIn(thrown: unknown): QueryRefusedError['refusal'] | undefined {
  const cause = isError(thrown) ? thrown.cause : undefined;
  return cause instanceof QueryRefusedError ? cause.refusal : undefined;
}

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
    const refusal = refusalIn(thrown);
    const isTls = isError(cause) && isTlsFailure(cause);
    const isMistake = isTls || mistakes.includes(refusal);
    log[isMistake ? 'warn' : levelOfOthers]({ event: 'queryFailed', reason: refusal }, message);
  };
}
