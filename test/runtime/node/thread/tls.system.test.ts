/** Nodes in threads that connect to each other with TLS. */

import { expect, it } from 'vitest';
import { InvalidOptionsError } from '../../../../runtime/base/errors.ts';
import { clusterIdOf } from '../../../../runtime/node/cluster/cluster-id.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { TlsCredentials } from '../../../../runtime/node/tls/credentials.ts';
import { addressOf } from '../../../../runtime/node/transport/endpoint.ts';
import { sendPeerQuery } from '../../../../runtime/node/transport/peer-query.ts';
import { certificateDirectory, makeAuthority } from '../tls/test-certificates.ts';
import { proposeText, readText, ThreadNodes } from './thread-nodes.ts';

const authority = makeAuthority();

it('nodes in threads accept commands over TLS connections, and reject other connections', async () => {
  const cluster = await ThreadNodes.prepare('n1', 'n2');
  const { certFile, keyFile, trustedCaFile } = certificateDirectory(authority);
  const tls = { certFile, keyFile, trustedCaFile };
  const onPeerQuery = async (query: Uint8Array) => query;
  const options = { tls, onPeerQuery };
  const [first, second] = await Promise.all([cluster.open('n1', options), cluster.open('n2', options)]);

  expect(await proposeText(first, 'a')).toBe('1');
  expect(await proposeText(second, 'b')).toBe('2');
  expect(await readText(first)).toBe('a b');

  const address = addressOf('n1', cluster.peers.n1 as string);
  const query = (credentials: TlsCredentials | null) =>
    sendPeerQuery(Uint8Array.of(7), {
      environment: systemEnvironment,
      address,
      clusterId: clusterIdOf('thread nodes'),
      timeoutMs: 30_000,
      tls: credentials,
    });
  expect(await query(new TlsCredentials(tls, () => {}))).toEqual(Uint8Array.of(7));
  await expect(query(null)).rejects.toThrow(/TLS/);
});

it('a node in a thread rejects a certificate that it cannot read', async () => {
  const cluster = await ThreadNodes.prepare('n1');
  const missing = { certFile: 'missing.crt', keyFile: 'missing.key' };

  const opening = cluster.open('n1', { tls: missing });

  await expect(opening).rejects.toThrow(InvalidOptionsError);
  await expect(opening).rejects.toThrow(/Cannot read the certificate missing\.crt/);
});
