/** Client certificate authentication for the JSON gateway and the HTTP endpoints. */
import type { Duplex } from 'node:stream';
import type { CallRequest } from './call.ts';

/**
 * Protects against cross-site request forgery. A browser sends its user's certificate for any web page, but a
 * page cannot set this header, because `access-control-allow-headers` does not list it.
 */
export const CERTIFICATE_USER_HEADER = 'raftchart-certificate-user';

/** Returns the socket as a credential, if the client opted in with the header. */
export function certificateOf({ headers, socket }: CallRequest): { readonly socket?: Duplex } {
  return headers[CERTIFICATE_USER_HEADER] === 'true' ? { socket } : {};
}
