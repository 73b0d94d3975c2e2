/** Values of flags that etcd accepts have the same meaning in `raftchart serve`. */

import { once } from 'node:events';
import { connect } from 'node:http2';
import { Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { logRejectedClients, WITH_TLS } from '../../../runtime/server/api/http/connections/shared-port.ts';
import { bindAddress } from '../../../runtime/server/command-line/serve/dual-stack.ts';
import {
  type Flags,
  gatherSettings,
} from '../../../runtime/server/command-line/settings/gathered-settings.ts';
import { serveSettings } from '../../../runtime/server/command-line/settings/serve-settings.ts';
import { aloneFlags, RaftchartProcess } from './raftchart-process.ts';

const settingsFrom = (flags: Flags) => serveSettings(gatherSettings(flags, {}));

it.each([
  ['auth-token-ttl', '0'],
  ['snapshot-count', '0'],
  ['max-txn-ops', '0'],
  ['watch-progress-notify-interval', '0s'],
  ['auto-compaction-mode', ''],
  ['auto-compaction-retention', ''],
  ['client-cert-auth', '0'],
  ['peer-auto-tls', 'F'],
])('--%s=%s selects the default', (flag, value) => {
  expect(settingsFrom({ [flag]: value })).toEqual(settingsFrom({}));
});

it.each<[Flags, object]>([
  [{ watchable: '1' }, { isWatchable: true }],
  [{ watchable: 'T' }, { isWatchable: true }],
  [{ 'max-request-bytes': '33554432' }, { maxRequestBytes: 10_485_760, notes: [{ level: 'warn' }] }],
  [{ 'max-txn-ops': '100000' }, { maxTxnOps: 16_384, notes: [{ level: 'warn' }] }],
  [{ 'max-learners': '0' }, { maxLearners: 0 }],
  [{ 'snapshot-count': '18446744073709551615' }, { compactionLimits: { maxEntries: 1e9 } }],
  [{ 'initial-cluster-token': 'a=b, c' }, { token: 'a=b, c' }],
  [{ 'initial-cluster-token': 'x'.repeat(64) }, { token: 'x'.repeat(64) }],
  [{ 'initial-cluster-token': 'x'.repeat(65) }, { token: expect.stringMatching(/^[\da-f]{64}$/) }],
])('%j is accepted', (flags, settings) => {
  expect(settingsFrom(flags)).toMatchObject(settings);
});

it.each([
  ['http://127.0.0.1:1', 'http://b:1', 'http://a:1'],
  ['http://a:1', 'http://127.0.0.1:1', 'http://b:1'],
])('of the peer URLs %s, %s and %s, the same one is used in every flag', (...urls) => {
  const { cluster, ownAddress, listenPeers, notes } = settingsFrom({
    name: 'n1',
    'listen-peer-urls': urls.join(),
    'initial-advertise-peer-urls': urls.join(),
    'initial-cluster': urls.map((url) => `n1=${url}`).join(),
  });

  expect([...cluster.values(), ownAddress, listenPeers]).toEqual(Array(3).fill({ host: 'a', port: 1 }));
  expect(notes.map(({ level }) => level)).toEqual(Array(4).fill('warn'));
});

it('a server announces --max-concurrent-streams to its clients', async () => {
  const { words, clientPort } = await aloneFlags();
  const server = new RaftchartProcess([...words, '--max-concurrent-streams', '7']);
  await server.until(() => server.reports.length >= 2);

  const session = connect(`http://127.0.0.1:${clientPort}`);
  const [settings] = await once(session, 'remoteSettings');
  session.destroy();

  expect(settings.maxConcurrentStreams).toBe(7);
});

it('a member restarts with another cluster token, or none, and keeps its cluster id', async () => {
  const { words, clientPort } = await aloneFlags();
  const headerWith = async (...flags: string[]) => {
    const server = new RaftchartProcess([...words, ...flags]);
    await server.until(() => server.reports.length >= 2);
    const status = await fetch(`http://127.0.0.1:${clientPort}/v3/maintenance/status`, { method: 'POST' });
    const { header } = (await status.json()) as { header: { cluster_id: string; member_id: string } };
    await server.end('SIGTERM');
    return [header.cluster_id, header.member_id];
  };

  const first = await headerWith('--initial-cluster-token', `a=b, ${'c'.repeat(70)}`);

  expect([await headerWith('--initial-cluster-token', 'other'), await headerWith()]).toEqual([first, first]);
});

describe('0.0.0.0', () => {
  const hasIpv6 = Object.values(networkInterfaces()).some((of) =>
    of?.some(({ address }) => address === '::1'),
  );
  const hostFor = async (urls: string) => {
    const settings = settingsFrom({ 'listen-client-urls': urls });
    return (await bindAddress({ host: '0.0.0.0', port: 1 }, settings)).host;
  };

  it.skipIf(!hasIpv6)('serves IPv6 too, unless another URL does so on the same port', async () => {
    expect(await hostFor('http://0.0.0.0:1,http://[::1]:2')).toBe('::');
    expect(await hostFor('http://0.0.0.0:1,http://[::1]:1')).toBe('0.0.0.0');
  });

  it('serves only IPv4 on a machine without IPv6', async () => {
    const listen = vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
      process.nextTick(() => this.emit('error', new Error('EAFNOSUPPORT')));
      return this;
    });
    onTestFinished(() => listen.mockRestore());

    expect(await hostFor('http://0.0.0.0:1')).toBe('0.0.0.0');
  });

  it('logs an IPv4 client with its IPv4 address', () => {
    const warn = vi.fn();

    logRejectedClients(warn)(WITH_TLS, '::ffff:10.0.0.7');

    expect(warn).toHaveBeenCalledWith(expect.stringContaining('It connected from 10.0.0.7.'));
  });
});
