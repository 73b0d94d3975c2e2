/** Admits the web pages whose origins are listed in `--cors`, and sets their CORS headers. */
import { isIP } from 'node:net';
import { TLSSocket } from 'node:tls';
import { isThisMachine } from '../../../node/transport/endpoint.ts';
import type { CallRequest, CallResponse } from './call.ts';

/**
 * Returns why a request from a web page is refused, or null if it may run. CORS headers alone are not enough:
 * a browser sends a plain POST without asking, and only hides the response. An origin that matches the Host
 * header is no exception, because this server has no pages, and DNS rebinding makes the two match.
 */
export function originRefusal(origins: readonly string[], { headers }: CallRequest): string | null {
  const { origin } = headers;
  if (origin === undefined || origins.includes('*') || origins.includes(origin)) return null;
  return (
    `cannot serve a web page of ${origin}: that origin is not allowed. If you trust it, add it to --cors, ` +
    'or to corsOrigins of ApiServer.start.'
  );
}

/**
 * Whether a web page may have sent this request. Browsers omit the Origin header from a GET to the page's own
 * host name, which DNS rebinding can point at this server. With TLS they would notice the wrong name.
 */
export function mayBeFromPage({ method, headers: { host, origin }, socket }: CallRequest): boolean {
  if (origin !== undefined) return true;
  if (method !== 'GET' || host === undefined || socket instanceof TLSSocket) return false;
  const name = host.replace(/:\d*$/, '');
  return !(name.startsWith('[') || isIP(name) !== 0 || isThisMachine(name));
}

/** Allows the requesting page to read the response if its origin is listed. */
export function allowOrigin(
  origins: readonly string[],
  { headers }: CallRequest,
  response: CallResponse,
): void {
  const allowed = origins.includes('*') ? '*' : origins.find((origin) => origin === headers.origin);
  if (allowed === undefined) return;
  response.setHeader('access-control-allow-methods', 'POST, GET, OPTIONS, PUT, DELETE');
  response.setHeader('access-control-allow-origin', allowed);
  response.setHeader('access-control-allow-headers', 'accept, content-type, authorization');
}
