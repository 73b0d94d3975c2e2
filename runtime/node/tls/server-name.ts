import { isIPv4 } from 'node:net';

/** The `servername` for `node:tls`, or '' for none: SNI has no IP address or trailing dot (RFC 6066 §3). */
export function serverNameOf(host: string): string {
  const name = host.replace(/\.$/, '');
  return isIPv4(name) || name.includes(':') ? '' : name;
}
