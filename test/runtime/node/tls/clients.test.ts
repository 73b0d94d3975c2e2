/** Clients that connect to the API server with TLS. */

import { rmSync, symlinkSync } from 'node:fs';
import { request } from 'node:https';
import { connect, type DetailedPeerCertificate } from 'node:tls';
import { Etcd3, type IOptions } from 'etcd3';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isWindows } from '../../../../runtime/node/system/windows.ts';
import { type IssuedCertificate, issueCertificate } from '../../../../runtime/node/tls/certificate.ts';
import { readTrustedAuthority } from '../../../../runtime/node/tls/certificate-files.ts';
import type { TlsOptions } from '../../../../runtime/node/tls/tls-options.ts';
import { ApiServer } from '../../../../runtime/server/api/api-server.ts';
import { FakeNode } from '../../server/api/fake-node.ts';
import { serve } from '../../server/api/served.ts';
import { certificateDirectory, certificateFrom, inDays, makeAuthority } from './test-certificates.ts';

interface ClientCertificate {
  readonly ca: string;
  readonly cert?: string;
  readonly key?: string;
}

const authority = makeAuthority();
const client = { ca: authority.cert, ...certificateFrom(authority, 'client') };

describe('npm’s etcd3', () => {
  it('reads and writes with a certificate from the trusted CA', async () => {
    const { server } = await serve({ tls: certificateDirectory(authority) });
    const etcd = etcdClient(server.address, client);

    await etcd.put('greeting').value('hello');

    expect(await etcd.get('greeting').string()).toBe('hello');
  });

  it.each([
    ['without a certificate', { ca: authority.cert }, 'it sent no certificate'],
    [
      'with a certificate of another authority',
      { ...client, ...certificateFrom(makeAuthority('other')) },
      'its certificate is signed by an unknown authority',
    ],
    [
      'with an expired certificate',
      { ...client, ...certificateFrom(authority, 'client', -1) },
      'its certificate has expired',
    ],
    [
      'with a certificate of tomorrow',
      { ...client, ...certificateFrom(authority, 'client', 2, 1) },
      'its certificate is not valid yet',
    ],
  ])('is rejected %s, and the operator is told why', async (_how, certificate, reason) => {
    const warnings: string[] = [];
    const tls = certificateDirectory(authority);
    const { node, server } = await serve({ tls, onWarning: (warning) => warnings.push(warning) });

    await expect(etcdClient(server.address, certificate).put('greeting').value('hello')).rejects.toThrow();

    expect(warnings).toEqual([expect.stringContaining(`the TLS handshake failed: ${reason}.`)]);
    expect(node.asked).toEqual([]);
  });

  it('needs no certificate if the server has no trusted CA', async () => {
    const { certFile, keyFile } = certificateDirectory(authority);
    const { server } = await serve({ tls: { certFile, keyFile } });

    const client = etcdClient(server.address, { ca: authority.cert });
    await client.put('greeting').value('hello');

    expect(await client.get('greeting').string()).toBe('hello');
  });
});

describe('with only an intermediate CA in the CA file', () => {
  const [ours, sibling] = ['ours', 'sibling'].map((name) =>
    issueCertificate({ name, hosts: [], notAfter: inDays(1), issuer: authority, isAuthority: true }),
  ) as [IssuedCertificate, IssuedCertificate];

  async function handshake({ cert, key }: IssuedCertificate, chain = '') {
    const warnings: string[] = [];
    const tls = certificateDirectory(ours);
    const { server } = await serve({ tls, onWarning: (warning) => warnings.push(warning) });
    const etcd = etcdClient(server.address, {
      ca: readTrustedAuthority(tls.trustedCaFile).ca,
      cert: cert + chain,
      key,
    });
    return await etcd
      .put('a')
      .value('b')
      .then(
        () => 'admitted',
        () => warnings.join(),
      );
  }

  it('both sides trust its certificates', async () => {
    expect(await handshake(certificateFrom(ours))).toBe('admitted');
  });

  it('a certificate of its sibling or of its root is refused', async () => {
    expect(await handshake(certificateFrom(sibling), sibling.cert + authority.cert)).toContain(
      'unknown authority',
    );
    expect(await handshake(certificateFrom(authority))).toContain('unknown authority');
  });

  it('an expired certificate is refused', async () => {
    expect(await handshake(certificateFrom(ours, 'client', -1))).toContain('has expired');
  });
});

describe('a TLS port', () => {
  it('also serves HTTP/1.1', async () => {
    const { server } = await serve({ tls: certificateDirectory(authority) });

    const status = await new Promise((resolve, reject) => {
      const call = request(`https://${server.address}/version`, { ...client, agent: false }, (answer) => {
        answer.resume();
        resolve(answer.statusCode);
      });
      call.on('error', reject).end();
    });

    expect(status).toBe(200);
  });

  it('tells a plaintext client to use https, and warns the operator', async () => {
    const warnings: string[] = [];
    const tls = certificateDirectory(authority);
    const { url } = await serve({ tls, onWarning: (warning) => warnings.push(warning) });

    const answer = await fetch(`${url}/version`);

    expect(answer.status).toBe(400);
    expect(await answer.text()).toContain('This port requires TLS. Use https://');
    expect(warnings).toEqual([
      expect.stringMatching(/: it does not use TLS\. Use https:.* from 127\.0\.0\.1\.$/),
    ]);
  });

  it('reports each cause of a failed handshake', async () => {
    const warnings: string[] = [];
    const tls = certificateDirectory(authority);
    const { server, url } = await serve({ tls, onWarning: (warning) => warnings.push(warning) });
    const put = (certificate: ClientCertificate) =>
      etcdClient(server.address, certificate).put('a').value('b');

    await fetch(url);
    for (const certificate of [
      { ca: authority.cert },
      { ...client, ...certificateFrom(makeAuthority('other')) },
    ])
      for (let times = 0; times < 2; times++) await expect(put(certificate)).rejects.toThrow();

    expect(warnings).toEqual([
      expect.stringContaining('it does not use TLS'),
      expect.stringContaining('it sent no certificate'),
      expect.stringContaining('its certificate is signed by an unknown authority'),
    ]);
  });

  it('generates a self-signed certificate if needed', async () => {
    const { server } = await serve({ tls: { selfSigned: true } });

    const certificate = await certificateAt(server.address);

    expect(certificate.subject.CN).toBe('raftchart');
    expect(certificate.subjectaltname).toContain('IP Address:127.0.0.1');
  });

  it('uses a new certificate from the next connection on', async () => {
    const files = certificateDirectory(authority);
    const { server } = await serve({ tls: { certFile: files.certFile, keyFile: files.keyFile } });
    const before = await certificateAt(server.address);

    files.replace(certificateFrom(authority, 'renewed'));

    expect(before.subject.CN).toBe('n1');
    expect((await certificateAt(server.address)).subject.CN).toBe('renewed');
  });

  it('keeps its certificate if the new file is broken, and reports that once', async () => {
    const files = certificateDirectory(authority);
    const warnings: string[] = [];
    const tls = { certFile: files.certFile, keyFile: files.keyFile };
    const { server } = await serve({ tls, onWarning: (warning) => warnings.push(warning) });

    files.replace({ cert: 'half of a certifi', key: '' });
    const names = [await certificateAt(server.address), await certificateAt(server.address)];

    expect(names.map(({ subject }) => subject.CN)).toEqual(['n1', 'n1']);
    expect(warnings).toEqual([expect.stringMatching(/^Cannot use the .* the previous certificate stays/)]);
  });

  it('keeps its certificate while the rest of a new chain is being written', async () => {
    const files = certificateDirectory(authority);
    const warnings: string[] = [];
    const tls = { certFile: files.certFile, keyFile: files.keyFile };
    const { server } = await serve({ tls, onWarning: (warning) => warnings.push(warning) });

    const { cert, key } = certificateFrom(authority, 'renewed');
    files.replace({ cert: cert + authority.cert.slice(0, 200), key });

    expect((await certificateAt(server.address)).subject.CN).toBe('n1');
    expect(warnings).toEqual([expect.stringMatching(/^Cannot use the .* the previous certificate stays/)]);
    await expect(serve({ tls })).rejects.toMatchObject({ name: 'InvalidOptionsError' });
  });

  // Windows lets few users create symbolic links.
  it.skipIf(isWindows())(
    'keeps its certificate if the path can no longer be followed, and reports that once',
    async () => {
      const { certFile, keyFile } = certificateDirectory(authority);
      const warnings: string[] = [];
      const tls = { certFile, keyFile };
      const { server } = await serve({ tls, onWarning: (warning) => warnings.push(warning) });

      // Like a directory without permissions, which a test that runs as root could still enter.
      rmSync(certFile);
      symlinkSync(certFile, certFile);
      const names = [await certificateAt(server.address), await certificateAt(server.address)];

      expect(names.map(({ subject }) => subject.CN)).toEqual(['n1', 'n1']);
      expect(warnings).toEqual([expect.stringMatching(/^Cannot read the certificate .*ELOOP/)]);
      await expect(serve({ tls })).rejects.toMatchObject({ name: 'InvalidOptionsError' });
    },
  );
});

it('a plaintext port rejects a TLS client, and the operator is told why', async () => {
  const warnings: string[] = [];
  const { server } = await serve({ onWarning: (warning) => warnings.push(warning) });

  await expect(certificateAt(server.address)).rejects.toThrow(/wrong version number/);

  expect(warnings).toEqual([
    expect.stringContaining(
      'it uses TLS, but this port serves plaintext. Use http:// in its endpoints, or give this server',
    ),
  ]);
});

describe('an API server does not start', () => {
  const start = (tls: TlsOptions) =>
    ApiServer.start({ node: new FakeNode(), host: '127.0.0.1', port: 0, tls });

  it('without its certificate file', async () => {
    const files = certificateDirectory(authority);

    await expect(start({ ...files, certFile: '/missing.pem' })).rejects.toThrow(
      /^Cannot read the certificate \/missing\.pem: ENOENT.* Correct the path, or let this user read the file\.$/,
    );
  });

  it('with the key of another certificate', async () => {
    const files = certificateDirectory(authority);
    files.replace({ cert: certificateFrom(authority).cert, key: certificateFrom(authority).key });

    await expect(start(files)).rejects.toThrow(
      /the private key .* belongs to another certificate\. Specify the key/,
    );
  });

  it('with an expired certificate', async () => {
    const files = certificateDirectory(authority, certificateFrom(authority, 'n1', -1));

    await expect(start(files)).rejects.toThrow(/it expired on .* GMT\. Renew it/);
  });
});

function etcdClient(address: string, { ca, cert, key }: ClientCertificate): Etcd3 {
  const buffers = [ca, key, cert].map((pem) => (pem === undefined ? undefined : Buffer.from(pem)));
  const [rootCertificate, privateKey, certChain] = buffers;
  const credentials = { rootCertificate, privateKey, certChain } as Required<IOptions>['credentials'];
  // Node warns about an IP address as the server name.
  const grpcOptions = { 'grpc.ssl_target_name_override': 'localhost' };
  const etcd = new Etcd3({ hosts: `https://${address}`, credentials, grpcOptions });
  onTestFinished(() => etcd.close());
  return etcd;
}

function certificateAt(address: string): Promise<DetailedPeerCertificate> {
  const [host = '', port] = address.split(':');
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port: Number(port), rejectUnauthorized: false }, () => {
      resolve(socket.getPeerCertificate(true));
      socket.destroy();
    });
    socket.on('error', reject);
  });
}
