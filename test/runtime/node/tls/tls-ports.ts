/** The three kinds of ports that accept TLS, for tests that put the same question to each. */

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect, createServer, type SecureContextOptions } from 'node:tls';
import { onTestFinished } from 'vitest';
import { encodeHeader, NO_CALL, PROTOCOL_VERSION } from '../../../../runtime/node/clients/protocol.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { systemClientEnvironment } from '../../../../runtime/node/system/system-client-environment.ts';
import { TlsCredentials } from '../../../../runtime/node/tls/credentials.ts';
import type { TlsFiles } from '../../../../runtime/node/tls/tls-options.ts';
import { dial } from '../../../../runtime/node/transport/dial.ts';
import { decodeReply } from '../../../../runtime/node/transport/handshake.ts';
import { LENGTH_BYTES } from '../../../../runtime/raft/transport/message-frame.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { serve } from '../../server/api/served.ts';
import { n1, n2 } from '../transport/messages.ts';
import { hello, LOOPBACK, nowhere, serve as servePeer } from '../transport/tcp-cluster.ts';

export interface OpenPort {
  readonly port: number;
  /** Whether the port serves a client with these options. */
  admits(client: SecureContextOptions): Promise<boolean>;
}

/** `isServed` is given the first response to `request`. */
function portAt(port: number, request: Uint8Array, isServed: (response: Buffer) => boolean): OpenPort {
  const admits = (client: SecureContextOptions) =>
    new Promise<boolean>((resolve) => {
      const socket = connect({ ...client, host: LOOPBACK, port, rejectUnauthorized: false });
      socket.on('error', () => {}).once('close', () => resolve(false));
      socket.once('data', (response: Buffer) => {
        resolve(isServed(response));
        socket.destroy();
      });
      socket.write(request);
    });
  return { port, admits };
}

/** Also for a port of etcd itself. */
export const etcdApiAt = (port: number): OpenPort =>
  portAt(port, Buffer.from('GET /version HTTP/1.1\r\nhost: a\r\n\r\n'), (response) =>
    response.includes('200 OK'),
  );

async function openEtcdApi(tls: TlsFiles): Promise<OpenPort> {
  return etcdApiAt(Number(new URL((await serve({ tls })).url).port));
}

async function openPeerPort(tls: TlsFiles): Promise<OpenPort> {
  const { transport } = await servePeer({ id: n1, peers: new Map([[n2, nowhere]]), tls });
  return portAt(transport.address.port, hello, (response) => {
    const reply = decodeReply(response, LENGTH_BYTES, LENGTH_BYTES + response.readUInt32LE(0));
    return Object(reply).refusal === null;
  });
}

async function openLibraryPort({ certFile, keyFile, trustedCaFile, crlFile }: TlsFiles): Promise<OpenPort> {
  const port = await freePortRun(2);
  const node = await openNode({
    id: 'n1',
    dataDir: join(newDirectory(), 'n1'),
    clusterToken: 'orders',
    peers: { n1: `${LOOPBACK}:${port + 1}` },
    clients: { listen: `${LOOPBACK}:${port}`, tls: { certFile, keyFile, trustedCaFile, crlFile } },
  });
  onTestFinished(() => node.stop());
  const payload = Buffer.from(JSON.stringify({ protocol: PROTOCOL_VERSION, credential: 'credential' }));
  const request = Buffer.concat([encodeHeader({ kind: 'hello', id: NO_CALL, shard: 0, payload }), payload]);
  return portAt(port, request, (response) => response.includes('"role"'));
}

export const PORTS = [
  { name: "the port of etcd's API", open: openEtcdApi },
  { name: 'the peer port', open: openPeerPort },
  { name: "the library's client port", open: openLibraryPort },
] as const;

/** The other direction: whether a member with these files accepts a server that has the given options. */
export function diallerWith(files: TlsFiles): Pick<OpenPort, 'admits'> {
  const tls = new TlsCredentials(files, () => {});
  const { network } = systemClientEnvironment;
  return {
    async admits(remote) {
      const server = createServer(remote, (socket) => socket.on('error', () => {}).end()).listen(0, LOOPBACK);
      await once(server, 'listening');
      const address = { host: LOOPBACK, port: (server.address() as AddressInfo).port };
      let isConnected = false;
      const onConnected = () => {
        isConnected = true;
      };
      const attempt = { network, tls, timeoutMs: 0, failures: 0, onConnecting: () => {}, onConnected };
      const socket = dial(address, attempt).on('error', () => {});
      await new Promise((resolve) => socket.resume().once('close', resolve));
      server.close();
      return isConnected;
    },
  };
}
