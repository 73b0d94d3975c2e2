/** The tables of certificates that our ports follow say what etcd does. */

import { expect, it } from 'vitest';
import {
  admittedBy,
  expectedOf,
  filesFor,
  TABLES,
  VERSIONS,
} from '../../runtime/node/tls/certificate-tables.ts';
import { etcdApiAt } from '../../runtime/node/tls/tls-ports.ts';
import { requireEtcd35 } from '../../setup/programs.ts';
import { ETCD, System } from './system.ts';

it.for(TABLES)('etcd gives the answers in the table of $name', async (table, context) => {
  requireEtcd35(context);
  const system = new System(ETCD, context.onTestFinished);
  const [server] = await system.plan(1);
  const { url } = await system.server('unused', 'https');
  const { certFile, keyFile, trustedCaFile, crlFile } = filesFor(table, 'for etcd');
  server.flags = {
    ...server.flags,
    'listen-client-urls': `${server.url},${url}`,
    'cert-file': certFile,
    'key-file': keyFile,
    'trusted-ca-file': trustedCaFile,
    'client-crl-file': crlFile,
    'client-cert-auth': 'true',
  };
  await server.start().serves();

  for (const version of VERSIONS)
    expect(await admittedBy(etcdApiAt(Number(new URL(url).port)), table, version)).toEqual(
      expectedOf('etcd', table),
    );
});
