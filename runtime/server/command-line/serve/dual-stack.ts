/** In Go, and so in etcd, a listener on 0.0.0.0 accepts IPv6 too. Node.js does that only on [::]. */

import { once } from 'node:events';
import { createServer, isIPv6 } from 'node:net';
import type { Endpoint } from '../../../node/transport/endpoint.ts';
import type { ServerAddresses } from '../settings/server-addresses.ts';

/** Returns the address to bind for one of the server's listen URLs. */
export async function bindAddress(endpoint: Endpoint, addresses: ServerAddresses): Promise<Endpoint> {
  if (endpoint.host !== '0.0.0.0') return endpoint;
  const { listenPeers, listenClients, listenMetrics, listenLibrary } = addresses;
  // A dual-stack socket would conflict with the listener of an IPv6 URL that has the same port.
  const hasIpv6Url = [listenPeers, ...listenClients, ...listenMetrics, ...listenLibrary].some(
    ({ host, port }) => port !== 0 && port === endpoint.port && isIPv6(host),
  );
  return !hasIpv6Url && (await hasDualStack()) ? { ...endpoint, host: '::' } : endpoint;
}

/** Whether an IPv6 socket can be opened, and can serve IPv4. Go probes in the same way. */
async function hasDualStack(): Promise<boolean> {
  const probe = createServer();
  try {
    await once(probe.listen({ host: '::ffff:127.0.0.1', port: 0 }), 'listening');
    return true;
  } catch {
    return false;
  } finally {
    probe.close();
  }
}
