/** Recognizes local requests that do not come from a cross-origin web page. */

import type { IncomingHttpHeaders } from 'node:http';
import { isThisMachine } from '../../../node/transport/endpoint.ts';

/** Checks Host and Origin, to protect a loopback port from cross-origin requests and DNS rebinding. */
export function isLocalRequest({ headers }: { readonly headers: IncomingHttpHeaders }): boolean {
  return isLocalUrl(`http://${headers.host}`) && (headers.origin === undefined || isLocalUrl(headers.origin));
}

function isLocalUrl(url: string): boolean {
  return URL.canParse(url) && isThisMachine(new URL(url).hostname);
}
