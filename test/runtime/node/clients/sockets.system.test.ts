/**
 * `connect` and the option `clients`, on real sockets. Each cluster has one member, so it has no elections.
 */

import { existsSync } from 'node:fs';
import type { TcpNetConnectOpts } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  type ConnectOptions,
  connect,
  openMachine,
  openMap,
  openTable,
} from '../../../../runtime/entry-points/client.ts';
import type { ClientPortOptions } from '../../../../runtime/node/client-port/open-client-port.ts';
import { askCluster } from '../../../../runtime/node/clients/admin-client.ts';
import { connectIn } from '../../../../runtime/node/clients/connect.ts';
import { nodeMetrics } from '../../../../runtime/node/metrics/node-metrics.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { systemClientEnvironment } from '../../../../runtime/node/system/system-client-environment.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { certificateDirectory, certificateFrom, makeAuthority } from '../tls/test-certificates.ts';
import { counter } from './client-cluster.ts';

async function member(clients: Partial<ClientPortOptions> = {}) {
  const port = await freePortRun(2);
  const listen = `127.0.0.1:${port + 1}`;
  const options = {
    id: 'n1',
    dataDir: join(newDirectory(), 'n1'),
    clusterToken: 'sockets',
    peers: { n1: `127.0.0.1:${port}` },
    machines: [counter],
    clients: { listen, ...clients },
  };
  const open = async (others: object = {}) => {
    const node = await openNode({ ...options, ...others });
    onTestFinished(() => node.stop());
    return node;
  };
  const client = (others: Partial<ConnectOptions> = {}) => {
    const connected = connect({
      endpoints: [listen],
      requestTimeoutMs: HUNG_MS,
      onProblem: () => {},
      ...others,
    });
    onTestFinished(() => connected.close());
    return connected;
  };
  return { options, open, client };
}

it('a client waits for its member, continues after a restart, and shows in the metrics', async () => {
  const { open, client } = await member({ secrets: ['secret'] });
  const connected = client({ secret: 'secret' });
  const { commands } = openMachine(connected, counter);
  const notes = openMap<string>(connected, 'notes');
  const long = 'x'.repeat(1_000_000);

  const adding = commands.add(1);
  const first = await open();
  await adding;
  await notes.set('long', long);
  await first.stop();
  const second = await open();

  expect(await commands.add(1)).toBe(2);
  expect(await notes.get('long')).toBe(long);
  expect(await nodeMetrics(second)).toMatch(/^raftchart_client_calls_total [1-9]/m);
  await expect(openTable(connected, 'orders')).rejects.toThrow('it is not a host');
});

describe('with TLS', () => {
  const authority = makeAuthority();
  const read = (client: ReturnType<typeof connect>) => openMap(client, 'prices').get('pear');

  it('and a CA, the port admits only clients with a certificate from it', async () => {
    const files = certificateDirectory(authority);
    const foreign = certificateDirectory(authority, certificateFrom(makeAuthority('other')));
    const { open, client } = await member({ tls: files });
    await open();

    expect(await read(client({ tls: files }))).toBeUndefined();
    await expect(read(client())).rejects.toThrow('it requires TLS');
    for (const tls of [foreign, { trustedCaFile: files.trustedCaFile }])
      await expect(read(client({ tls }))).rejects.toThrow("it does not accept the client's certificate");
  });

  it('and a secret, a client needs no certificate, and sends the secret only to a member that it trusts', async () => {
    const { certFile, keyFile, trustedCaFile } = certificateDirectory(authority);
    const { open, client } = await member({ tls: { certFile, keyFile }, secrets: ['secret'] });
    await open();
    const { trustedCaFile: otherCa } = certificateDirectory(makeAuthority('other'));

    expect(await read(client({ tls: { trustedCaFile }, secret: 'secret' }))).toBeUndefined();
    const distrusting = client({ tls: { trustedCaFile: otherCa }, secret: 'secret', requestTimeoutMs: 100 });
    await expect.poll(() => read(distrusting).catch(String)).toMatch(/MisconfigurationError.*certificate/);
  });
});

describe('with a TLS secret', () => {
  const tls = { secret: 'the secret of the clients' };
  const read = (client: ReturnType<typeof connect>) => openMap(client, 'prices').get('pear');

  it('the port admits only clients that have it, even with trustNetwork', async () => {
    const { open, client } = await member({ tls });
    await open({ trustNetwork: true });

    expect(await read(client({ tls }))).toBeUndefined();
    await expect(read(client())).rejects.toThrow('it requires TLS');
    await expect(read(client({ tls: { secret: 'the secret of a stranger' } }))).rejects.toMatchObject({
      name: 'AccessDeniedError',
      message: expect.stringContaining('it does not have the same TLS secret'),
    });
  });

  it('the port refuses one that is also in `secrets`, which clients may have sent in the clear', async () => {
    const { open } = await member({ tls, secrets: ['secret', tls.secret] });

    await expect(open()).rejects.toThrow(/clients\.tls\.secret: .* clients\.secrets.* Make a new secret/);
  });

  it('a watch fails at a port without TLS, unless trustNetwork lets the client fall back', async () => {
    const { open, client } = await member();
    await open();

    const watching = openMap(client({ tls }), 'prices').watch()[Symbol.asyncIterator]().next();

    await expect(watching).rejects.toMatchObject({
      name: 'AccessDeniedError',
      message: expect.stringContaining('it does not use TLS'),
    });
    expect(await read(client({ tls, trustNetwork: true }))).toBeUndefined();
  });

  it('an operator is told of --trust-network at a port without TLS', async () => {
    const { open, options } = await member({ admin: { secrets: [tls.secret] } });
    await open();
    const operator = {
      environment: systemClientEnvironment,
      endpoints: [options.clients.listen],
      tls,
      ...tls,
    };

    const asking = askCluster(operator, { command: 'status', atLeader: false }, {}, 0);

    await expect(asking).rejects.toThrow('--trust-network');
  });

  it('clients that have only `secrets` are admitted until trustNetwork is removed', async () => {
    const { open, client, options } = await member({ tls, secrets: ['secret'] });
    const moving = await open({ trustNetwork: true });
    const moved = client({
      secret: 'secret',
      tls: { secret: ['a secret that no member has yet', tls.secret] },
    });

    expect(await read(client({ secret: 'secret' }))).toBeUndefined();
    expect(await read(moved)).toBeUndefined();
    await expect(read(client({ secret: 'wrong' }))).rejects.toThrow('the secret is wrong');
    await moving.stop();
    await open({ trustNetwork: true, clients: { ...options.clients, trustNetwork: false } });

    await expect(read(client({ secret: 'secret' }))).rejects.toThrow('it requires TLS');
    expect(await read(moved)).toBeUndefined();
  });
});

it.each([
  [false, /shop\.example:1: the secret would .* in the clear.*trustNetwork/],
  [true, /shop\.example:1: /],
])(
  'with trustNetwork: %s, a client names a learned address outside loopback',
  async (trustNetwork, problem) => {
    const { open, options } = await member({ secrets: ['secret'], advertise: 'shop.example:1' });
    const node = await open();
    const { network } = systemClientEnvironment;
    const dialled = new Set<unknown>();
    const connectLocally = (target: TcpNetConnectOpts) => {
      dialled.add(target.host);
      return network.connect({
        ...target,
        host: '127.0.0.1',
        port: Number(options.clients.listen.split(':')[1]),
      });
    };
    const client = connectIn(
      { ...systemClientEnvironment, network: { ...network, connect: connectLocally } },
      { endpoints: [options.clients.listen], secret: 'secret', trustNetwork, requestTimeoutMs: 100 },
    );
    onTestFinished(() => client.close());
    const read = () => openMap(client, 'prices').get('pear').catch(String);
    await expect.poll(read).toBeUndefined();

    await node.stop();

    await expect.poll(read).toMatch(problem);
    expect(dialled.has('shop.example')).toBe(trustNetwork);
  },
);

it('a client verifies the certificate at a learned address for the host of that address', async () => {
  const { certFile, keyFile, trustedCaFile } = certificateDirectory(makeAuthority());
  const { open, client, options } = await member({ tls: { certFile, keyFile } });
  // The certificate is valid for 127.0.0.1 only.
  const advertise = options.clients.listen.replace('127.0.0.1', '127.0.0.2');
  const first = await open({ clients: { ...options.clients, advertise } });
  const published = `clients/addresses/n1/${options.peers.n1}` as ByteString;
  await expect.poll(() => first.sharedStore.mayHave(published)).toBe(true);
  const prices = openMap(client({ tls: { trustedCaFile }, requestTimeoutMs: 100 }), 'prices');
  await expect.poll(() => prices.get('pear').catch(String)).toBeUndefined();

  await first.stop();
  await open({ clients: { ...options.clients, listen: advertise } });

  await expect.poll(() => prices.get('pear').catch(String)).toMatch(/127\.0\.0\.2:\d+: .*certificate/);
});

describe('openNode', () => {
  it.each([
    [{ listen: '0.0.0.0:1' }, 'without authentication'],
    [{ listen: '0.0.0.0:1', tls: { selfSigned: true } }, 'without authentication'],
    [{ listen: '0.0.0.0:1', secrets: ['secret'] }, 'could read clients.secrets'],
    [{ listen: '0.0.0.0:1', secrets: ['secret'], tls: { selfSigned: true } }, 'could read clients.secrets'],
    [{ tls: { secret: undefined } }, 'check that the variable is set'],
    [
      { tls: { secret: 'x'.repeat(16) }, admin: { secrets: ['x'.repeat(16)] } },
      'clients have one of its secrets',
    ],
    [{ tls: { secret: 'x'.repeat(16) }, admin: { secrets: ['short'] } }, 'its secrets are TLS secrets too'],
    [{ listen: undefined }, 'that is not an address'],
    [{ advertise: 'shop.example' }, 'clients.advertise'],
    [{ secrets: [] }, 'at least one secret'],
    [{ secrets: 'secret' }, 'at least one secret'],
    [{ secrets: [undefined] }, 'check that the variable is set'],
    [{ secret: 'secret' }, 'Did you mean clients.tls.secret?'],
    [{ limitsPerClient: { maxLockRequests: 0 } }, 'clients.limitsPerClient.maxLockRequests'],
  ])('refuses the option clients %j before it opens anything', async (clients, words) => {
    const { open, options } = await member(clients as never);

    await expect(open()).rejects.toThrow(words);

    expect(existsSync(options.dataDir)).toBe(false);
  });

  const peerSecret = 'the secret of the peers';

  it.each([
    ['clients.tls.secret', { tls: { secret: peerSecret } }],
    ['clients.secrets', { secrets: ['another', `${peerSecret}\n`] }],
    ['clients.admin.secrets', { admin: { secrets: [peerSecret] } }],
  ])('refuses a secret of the peers in %s', async (option, clients) => {
    const { open, options } = await member(clients);

    const opened = open({ tls: { secret: ['the next secret of the peers', peerSecret] } });

    await expect(opened).rejects.toThrow(`Cannot use ${option}: it has a secret of the peers`);
    expect(existsSync(options.dataDir)).toBe(false);
  });

  it('leaves nothing open if the client port is in use', async () => {
    const { open, options } = await member();

    await expect(open({ clients: { listen: options.peers.n1 } })).rejects.toThrow(
      'Cannot listen for clients on',
    );

    await open();
  });
});

it.each([
  [{}, 'connect without endpoints'],
  [{ endpoints: [] }, 'endpoints must list'],
  [{ endpoints: '127.0.0.1:1' }, 'endpoints must list'],
  [{ endpoints: ['127.0.0.1'] }, 'that is not an address'],
  [{ endpoints: ['127.0.0.1:1'], secret: '' }, 'a secret must be'],
  [{ endpoints: ['0.0.0.0:1'], secret: 'secret' }, 'Cannot send the secret to 0.0.0.0:1'],
  [{ endpoints: ['0.0.0.0:1'], secret: 'secret', tls: { selfSigned: true } }, 'Cannot send the secret'],
  [{ endpoints: ['127.0.0.1:1'], tls: { secret: undefined } }, 'check that the variable is set'],
  [{ endpoints: ['127.0.0.1:1'], id: '' }, 'the id of a client'],
  [{ endpoints: ['127.0.0.1:1'], tls: { certFile: 'cert.pem' } }, 'both tls.certFile and tls.keyFile'],
])('connect refuses the options %j', (options, words) => {
  expect(() => connect(options as never)).toThrow(words);
});
