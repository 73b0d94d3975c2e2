/** Servers that connect to each other with TLS. */

import { describe, expect, it } from 'vitest';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { TlsCredentials } from '../../../../runtime/node/tls/credentials.ts';
import { sendPeerQuery } from '../../../../runtime/node/transport/peer-query.ts';
import { openPeerQueryPort } from '../../../../runtime/node/transport/peer-query-port.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { OpenedNodes, proposeText, readText } from '../../../product/server/opened-nodes.ts';
import { n1, n2 } from '../transport/messages.ts';
import { LOOPBACK, nowhere, type ServerOptions, serve, type TestServer } from '../transport/tcp-cluster.ts';
import { certificateDirectory, certificateFrom, makeAuthority } from './test-certificates.ts';

const authority = makeAuthority();

/** Starts n2, and n1, which dials it. */
async function pair(
  one: ServerOptions['tls'],
  other: ServerOptions['tls'],
): Promise<[TestServer, TestServer]> {
  const second = await serve({ id: n2, peers: new Map([[n1, nowhere]]), ...(other && { tls: other }) });
  const peers = new Map([[n2, second.transport.address]]);
  return [await serve({ id: n1, peers, ...(one && { tls: one }) }), second];
}

describe('two servers reject each other, and both say why,', () => {
  it('if only the dialling one uses TLS', async () => {
    const [first, second] = await pair(certificateDirectory(authority), undefined);

    expect((await first.problem('tlsFailed')).detail).toContain('it does not use TLS, and this server does');
    expect((await second.problem('tlsFailed')).detail).toMatch(
      /^A server with TLS dialled .* to all servers of the cluster\.$/,
    );
  });

  it('if only the dialled one uses TLS', async () => {
    const [first, second] = await pair(undefined, certificateDirectory(authority));

    expect((await first.problem('tlsRequired')).detail).toContain('is a server, which requires TLS');
    expect((await second.problem('tlsRequired')).detail).toMatch(
      /^n1, .* refused: it does not use TLS\. Give /,
    );
  });

  it('if the certificate of the dialling one comes from another CA', async () => {
    const foreign = certificateFrom(makeAuthority('other authority'));
    const [first, second] = await pair(
      certificateDirectory(authority, foreign),
      certificateDirectory(authority),
    );

    const text = 'which does not trust the certificate of this server';
    expect((await first.problem('untrustedCertificate')).detail).toContain(text);
    expect((await second.problem('untrustedCertificate')).detail).toMatch(
      /^n1, .* an unknown authority\. Give /,
    );
  });
});

it('a server does not send to a peer whose certificate comes from another CA', async () => {
  const foreign = certificateFrom(makeAuthority('other authority'));
  const [first] = await pair(certificateDirectory(authority), certificateDirectory(authority, foreign));

  const { peer, detail } = await first.problem('tlsFailed');

  expect(peer).toBe(n2);
  expect(detail).toContain('its certificate is signed by an unknown authority');
});

describe('a peer query to a TLS server', () => {
  async function answerTo(tls: TlsCredentials | null, host = LOOPBACK): Promise<Uint8Array> {
    const port = await freePortRun(1);
    const address = { host, port };
    const options = {
      listen: { host: LOOPBACK, port },
      clusterId: 'test',
      onTransportQuery: async (query: Uint8Array) => query,
    };
    const close = await openPeerQueryPort({
      network: systemEnvironment.network,
      ...options,
      tls: credentials(),
    });
    try {
      return await sendPeerQuery(Uint8Array.of(7), {
        environment: systemEnvironment,
        address,
        clusterId: 'test',
        timeoutMs: HUNG_MS,
        tls,
        kind: 'transport',
      });
    } finally {
      await close();
    }
  }
  const credentials = () => new TlsCredentials(certificateDirectory(authority), () => undefined);

  it('is served if it presents a certificate', async () => {
    expect(await answerTo(credentials())).toEqual(Uint8Array.of(7));
  });

  it('is served if the server’s certificate contains its name', async () => {
    expect(await answerTo(credentials(), 'localhost')).toEqual(Uint8Array.of(7));
  });

  it('is rejected without TLS', async () => {
    await expect(answerTo(null)).rejects.toThrow('it requires TLS. Give this server a certificate');
  });
});

it('a cluster of three with mutual TLS commits, and continues with renewed certificates', async () => {
  const cluster = await OpenedNodes.prepare(['n1', 'n2', 'n3']);
  const files = certificateDirectory(authority);
  const nodes = await Promise.all(['n1', 'n2', 'n3'].map((id) => cluster.open(id, { tls: files })));
  await proposeText(nodes[0] as RaftNode, 'before');

  files.replace(certificateFrom(authority, 'renewed'));
  await nodes[0]?.stop();
  const again = await cluster.open('n1', { tls: files });

  await proposeText(again, 'after');
  expect(await readText(again)).toBe('before after');
});

it('servers commit with certificates from two trusted CAs that have one name', async () => {
  const cluster = await OpenedNodes.prepare(['n1', 'n2']);
  const successor = makeAuthority(authority.name);
  const both = { ...authority, cert: authority.cert + successor.cert };
  const [one, other] = await Promise.all([
    cluster.open('n1', { tls: certificateDirectory(both, certificateFrom(authority)) }),
    cluster.open('n2', { tls: certificateDirectory(both, certificateFrom(successor)) }),
  ]);

  await proposeText(one, 'rotated');

  expect(await readText(other)).toBe('rotated');
});
