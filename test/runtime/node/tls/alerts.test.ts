/** TLS alerts as this version of Node and OpenSSL really reports them. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { connect } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { explainTlsFailure } from '../../../../runtime/node/tls/tls-failure.ts';
import { ClusterClient, reasonOf } from '../../../../runtime/server/command-line/client/cluster-client.ts';

const alert = (description: number) => Buffer.of(21, 3, 3, 0, 2, 2, description);
const PLAINTEXT = Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n');

async function portReplying(reply: Buffer): Promise<number> {
  const server = createServer((socket) => socket.on('error', () => {}).once('data', () => socket.end(reply)));
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

it.each([
  ['it does not accept our certificate', alert(42)],
  ['it reports that our certificate has expired', alert(45)],
  ['it does not trust the CA of our certificate', alert(48)],
  ['it requires a certificate', alert(116)],
])('a server says: %s', async (reason, reply) => {
  const [error] = await once(connect(await portReplying(reply), '127.0.0.1'), 'error');

  expect(explainTlsFailure(error).reason).toBe(reason);
});

it.each([
  ['it refuses the TLS handshake', alert(40)],
  ['it does not accept the certificate of --cert', alert(42)],
  ['it does not use TLS', PLAINTEXT],
])('a command says: %s', async (reason, reply) => {
  const url = `https://127.0.0.1:${await portReplying(reply)}`;

  const sent = new ClusterClient().send(url, { signal: new AbortController().signal });

  expect(await sent.catch(reasonOf)).toContain(reason);
});
