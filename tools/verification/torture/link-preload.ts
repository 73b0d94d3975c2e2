/** Loaded into a server with `node --import`. It makes the server dial the proxies of its links. */

import { syncBuiltinESMExports } from 'node:module';
import net, { type NetConnectOpts } from 'node:net';
import tls from 'node:tls';
import { readProxyPorts } from './proxy-ports.ts';

const proxyPorts = readProxyPorts();
const { connect } = net;
const { connect: connectWithTls } = tls;

function connectToProxy(...given: Parameters<typeof connect>): net.Socket {
  const [options, ...rest] = given as unknown as [NetConnectOpts, ...[() => void]];
  if (typeof options !== 'object' || !('port' in options)) return connect(...given);
  return connect({ ...options, port: proxyPorts[options.port] ?? options.port }, ...rest);
}

/** `tls.connect` does not go through `net.connect`. */
function connectToProxyWithTls(options: tls.ConnectionOptions, ...rest: [() => void]): tls.TLSSocket {
  const { port = 0 } = options;
  return connectWithTls({ ...options, port: proxyPorts[port] ?? port }, ...rest);
}

Object.assign(net, { connect: connectToProxy });
Object.assign(tls, { connect: connectToProxyWithTls });
syncBuiltinESMExports();
