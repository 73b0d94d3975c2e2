/** Whether the certificate of a client names its user at the gateway and the pages. */
import type { Duplex } from 'node:stream';
import type { CallRequest } from './call.ts';

/**
 * A browser sends the certificate of its user for any web page. But a page cannot send this header, because
 * `access-control-allow-headers` does not list it.
 */
export const CERTIFICATE_USER_HEADER = 'raftchart-certificate-user';

/** The part of the credentials that has the certificate, if the client has asked for that. */
export function certificateOf({ headers, socket }: CallRequest): { readonly socket?: Duplex } {
  return headers[CERTIFICATE_USER_HEADER] === 'true' ? { socket } : {};
}
