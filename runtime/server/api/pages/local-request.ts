/** Recognizes local requests that do not come from a cross-origin web page. */

import type { IncomingHttpHeaders } from 'node:http';

/** Checks Host and Origin, to protect a loopback port from cross-origin requests and DNS rebinding. */
export function isLocalRequest({ headers }: { readonly headers: IncomingHttpHeaders }): boolean {
  return isLocalUrl(`http://${headers.host}`) && (headers.origin === undefined || isLocalUrl(headers.origin));
}

function isLocalUrl(url: string): boolean {
  return URL.canParse(url) && isThisMachine(new URL(url).hostname);
}

/** True for names and addresses of the loopback interface. IPv6 addresses may have brackets. */
export function isThisMachine(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|\[::1\]|::1)$/i.test(host);
}
