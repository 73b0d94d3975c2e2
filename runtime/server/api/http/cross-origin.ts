/**
 * Sets CORS headers, like etcd's `--cors`. They restrict who may read a response, not who may send a request.
 */
import type { CallRequest, CallResponse } from './call.ts';

/** As in etcd. */
export const ANY_ORIGIN: readonly string[] = ['*'];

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
