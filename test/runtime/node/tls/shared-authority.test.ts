/** A member whose peer port would admit the certificates of its clients. */

import { once } from 'node:events';
import { appendFileSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { checkPeers } from '../../../../runtime/node/open/common-options.ts';
import { openHost } from '../../../../runtime/node/open/hosts/open-host.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { type IssuedCertificate, issueCertificate } from '../../../../runtime/node/tls/certificate.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { certificateDirectory, certificateFrom, inDays, makeAuthority } from './test-certificates.ts';

const root = makeAuthority();
const namesake = makeAuthority();
const intermediateOf = (issuer: IssuedCertificate, name: string) =>
  issueCertificate({ name, hosts: [], notAfter: inDays(1), issuer, isAuthority: true });
const [first, second] = [intermediateOf(root, 'first'), intermediateOf(root, 'second')];

function filesOf(authority: IssuedCertificate) {
  const { certFile, keyFile, trustedCaFile } = certificateDirectory(authority);
  return { certFile, keyFile, trustedCaFile };
}

const memberWith = (ofPeers: IssuedCertificate, ofClients: IssuedCertificate) => ({
  id: 'n1',
  dataDir: join(newDirectory(), 'n1'),
  clusterToken: 'shop',
  peers: { n1: '127.0.0.1:1' },
  listen: '0.0.0.0:1',
  tls: filesOf(ofPeers),
  clients: { listen: '127.0.0.1:2', tls: filesOf(ofClients) },
});

describe.each([
  ['openNode', openNode],
  ['openHost', openHost],
])('%s', (_, open) => {
  it.each([
    ['is that of the clients', root, root],
    ['has issued that of the clients', root, first],
    ['is the second one in the file of the clients', root, { ...namesake, cert: namesake.cert + root.cert }],
  ])("refuses to start if the peers' CA %s, before it opens anything", async (_, ofPeers, ofClients) => {
    const options = memberWith(ofPeers, ofClients);

    await expect(open(options)).rejects.toThrow('Set tls.allowedCommonNames');

    expect(existsSync(options.dataDir)).toBe(false);
  });
});

describe('a running member', () => {
  const newCa = makeAuthority('new');

  async function running() {
    const port = await freePortRun(2);
    const member = memberWith(root, namesake);
    const clients = { ...member.clients, listen: `127.0.0.1:${port + 1}` };
    const problems: string[] = [];
    const onProblem = ({ detail }: { readonly detail: string }) => void problems.push(detail);
    const node = await openNode({ ...member, listen: `0.0.0.0:${port}`, clients, onProblem });
    onTestFinished(() => node.stop());
    const renew = () => {
      const { cert, key } = certificateFrom(root, 'renewed');
      writeFileSync(member.tls.certFile, cert);
      writeFileSync(member.tls.keyFile, key);
    };
    /** The common name of the certificate on the peer port. */
    const servedName = async () => {
      const socket = connect({ host: '127.0.0.1', port, ca: root.cert }).on('error', () => {});
      await once(socket, 'secureConnect');
      const name = socket.getPeerCertificate().subject.CN;
      socket.destroy();
      return name;
    };
    const [peerCaFile, clientCaFile] = [member.tls.trustedCaFile, clients.tls.trustedCaFile];
    return { peerCaFile, clientCaFile, problems, renew, servedName };
  }

  it("keeps its files while the peers' CA file has the CA of the clients", async () => {
    const { peerCaFile, clientCaFile, problems, renew, servedName } = await running();

    appendFileSync(peerCaFile, namesake.cert);
    renew();
    const whileShared = await servedName();
    writeFileSync(clientCaFile, newCa.cert);

    expect([whileShared, await servedName()]).toEqual(['n1', 'renewed']);
    expect(problems.filter((text) => text.includes('a client could act as a member'))).toHaveLength(1);
  });

  it("renews its certificate for peers although the clients' CA file is missing", async () => {
    const { clientCaFile, renew, servedName } = await running();

    rmSync(clientCaFile);
    renew();

    expect(await servedName()).toBe('renewed');
  });
});

it('a standalone node starts with certificates for its clients', async () => {
  const clients = { listen: '127.0.0.1:0', tls: filesOf(root) };

  const node = await openNode({ dataDir: newDirectory(), clients });
  onTestFinished(() => node.stop());

  expect(node.isRunning).toBe(true);
});

it.each([
  ['have only their name in common', root, namesake],
  ['have one root', first, second],
  ["are the clients' root and its intermediate", first, root],
])('a member accepts CAs for peers and clients that %s', (_, ofPeers, ofClients) => {
  expect(() => checkPeers(memberWith(ofPeers, ofClients))).not.toThrow();
});

it('a list of hosts does not make up for one CA', () => {
  const member = memberWith(root, root);

  expect(() => checkPeers({ ...member, tls: { ...member.tls, allowedHosts: ['localhost'] } })).toThrow(
    'Set tls.allowedCommonNames',
  );
});

it('one CA is accepted with a list of common names, on loopback, and on a trusted network', () => {
  const member = memberWith(root, root);

  for (const change of [
    { tls: { ...member.tls, allowedCommonNames: ['n1'] } },
    { listen: '127.0.0.1:1' },
    { trustNetwork: true },
  ])
    expect(() => checkPeers({ ...member, ...change })).not.toThrow();
});
