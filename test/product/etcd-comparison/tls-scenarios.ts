/** TLS for clients and peers, with certificates as a company's PKI issues them. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isInstalled } from '../../setup/programs.ts';
import { outcome, retried, until } from './observations.ts';
import { enableAuth, type Scenario } from './scenario.ts';
import { ETCDCTL, run, type Server } from './server.ts';
import { type System, startAll } from './system.ts';

const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];
const AUTHORITY = 'basicConstraints=critical,CA:true\nkeyUsage=keyCertSign\n';
const LEAF = 'subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth,clientAuth\n';

const lacks = () => (isInstalled('openssl') ? undefined : 'openssl');

/** Certificates in a directory, each named by its common name. */
class Certificates {
  readonly #directory: string;

  constructor({ directory }: System) {
    this.#directory = directory;
  }

  cert(name: string): string {
    return join(this.#directory, `${name}.crt`);
  }

  key(name: string): string {
    return join(this.#directory, `${name}.key`);
  }

  /** Without an issuer, the certificate is self-signed. */
  async issue(name: string, extensions: string, issuer?: string): Promise<void> {
    const file = join(this.#directory, 'extensions');
    writeFileSync(file, extensions);
    const request = await run([
      'openssl',
      'req',
      ...NEW_KEY,
      '-subj',
      `/CN=${name}`,
      '-keyout',
      this.key(name),
    ]);
    const signer = issuer
      ? ['-CA', this.cert(issuer), '-CAkey', this.key(issuer), '-CAcreateserial']
      : ['-signkey', this.key(name)];
    await run(
      ['openssl', 'x509', '-req', ...signer, '-days', '2', '-extfile', file, '-out', this.cert(name)],
      request,
    );
  }

  /** Appends the issuer's certificate to the file. */
  chain(name: string, issuer: string): void {
    writeFileSync(this.cert(name), readFileSync(this.cert(issuer)), { flag: 'a' });
  }

  clientPortFlags(name: string, authority: string) {
    return {
      'cert-file': this.cert(name),
      'key-file': this.key(name),
      'trusted-ca-file': this.cert(authority),
      'client-cert-auth': 'true',
    };
  }

  serverFlags(name: string, authority: string) {
    const flags = this.clientPortFlags(name, authority);
    return {
      ...flags,
      ...Object.fromEntries(Object.entries(flags).map(([flag, value]) => [`peer-${flag}`, value])),
    };
  }

  /** The options of a client that does not verify the server. */
  presenting(name: string) {
    return {
      cert: readFileSync(this.cert(name)),
      key: readFileSync(this.key(name)),
      rejectUnauthorized: false,
    };
  }

  etcdctlFlags(name: string, authority: string): string {
    return `--cacert=${this.cert(authority)} --cert=${this.cert(name)} --key=${this.key(name)}`;
  }
}

/** Two of three members trust only the CA `cluster`. The third, and one client, are from the CA `sibling`. */
async function observeTrust(system: System, root?: string) {
  const files = new Certificates(system);
  if (root !== undefined) await files.issue(root, AUTHORITY);
  for (const name of ['cluster', 'sibling']) await files.issue(name, AUTHORITY, root);
  for (const name of ['server', 'client']) await files.issue(name, LEAF, 'cluster');
  await files.issue('stranger', LEAF, 'sibling');
  files.chain('stranger', 'sibling');
  const servers = await system.plan(3, files.serverFlags('server', 'cluster'), 'https');
  const [first, second, stranger] = servers;
  for (const server of servers) server.tls = files.presenting('client');
  await startAll(servers);
  const asClient = files.etcdctlFlags('client', 'cluster');
  await retried(() => first.etcdctl(`${asClient} put k v`));
  const isServed = async (tls: Server['tls']) =>
    (await first.get('/version', tls).catch(String)).startsWith('200');

  await stranger.stop();
  stranger.flags = { ...stranger.flags, ...files.serverFlags('stranger', 'cluster') };
  first.process.output = '';
  stranger.start();
  await until(
    'the third member is refused',
    async () => /certificate/.test(first.process.output) || !stranger.process.isRunning,
  );
  return {
    value: await retried(() => second.etcdctl(`${asClient} get k --print-value-only`)),
    servesPeerOfSibling: !/certificate/.test(first.process.output),
    servesClientOfSibling: await isServed(files.presenting('stranger')),
    servesClientWithoutCertificate: await isServed({ rejectUnauthorized: false }),
  };
}

const TRUST = {
  value: 'v\n',
  servesPeerOfSibling: false,
  servesClientOfSibling: false,
  servesClientWithoutCertificate: false,
};

export const tlsScenarios: readonly Scenario[] = [
  {
    title: 'clients and peers need a certificate from the trusted root CA',
    both: TRUST,
    lacks,
    observe: (system) => observeTrust(system),
  },
  {
    title: 'an intermediate CA alone is trusted for clients and peers, and its sibling is not',
    both: TRUST,
    lacks,
    observe: (system) => observeTrust(system, 'company'),
  },
  {
    title: 'servers with automatic certificates form a cluster',
    both: { put: 'OK\n' },
    async observe(system) {
      const servers = await system.plan(2, { 'auto-tls': 'true', 'peer-auto-tls': 'true' }, 'https');
      for (const server of servers) server.tls = { rejectUnauthorized: false };
      await startAll(servers);
      return {
        put: await retried(() =>
          servers[1].etcdctl('--insecure-transport=false --insecure-skip-tls-verify put k v'),
        ),
      };
    },
  },
  {
    title: 'TLS files for a port whose URLs are all `http://`',
    claims: {
      'The server does not start.': { start: 'exits' },
      'Ignored with a warning.': { start: 'serves' },
    },
    lacks,
    async observe(system) {
      const files = new Certificates(system);
      await files.issue('server', LEAF);
      const [server] = await system.plan(1, files.serverFlags('server', 'server'));
      return { start: await server.tryStart() };
    },
  },
  {
    title: "the common name of a client's certificate is its user",
    both: { permitted: 'ok', forbidden: 'etcdserver: permission denied' },
    lacks,
    async observe(system) {
      const files = new Certificates(system);
      await files.issue('cluster', AUTHORITY);
      for (const name of ['server', 'ann']) await files.issue(name, LEAF, 'cluster');
      const [server] = await system.plan(1);
      const secureUrl = (await system.server('unused', 'https')).url;
      server.flags = {
        ...server.flags,
        ...files.clientPortFlags('server', 'cluster'),
        'listen-client-urls': `${server.url},${secureUrl}`,
      };
      await enableAuth(await server.start().serves());
      const put = (name: string, key: string) =>
        outcome(
          run([
            ...ETCDCTL,
            `--endpoints=${secureUrl}`,
            ...files.etcdctlFlags(name, 'cluster').split(' '),
            'put',
            key,
            'v',
          ]),
        );
      return {
        permitted: await put('ann', 'app/a'),
        forbidden: await put('ann', 'b'),
        unknownUser: await put('server', 'app/a'),
      };
    },
  },
];
