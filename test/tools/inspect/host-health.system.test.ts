/** `npm run inspect -- --hosts` asks real hosts. */

import { describe, expect, it } from 'vitest';
import { type HostHealth, hostHealth } from '../../../runtime/node/metrics/host-health.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { checkHosts, HostPoller } from '../../../tools/inspect/health/hosts/host-poller.ts';
import { readCommandLine } from '../../../tools/inspect/serve/command-line.ts';
import { eventually } from '../../product/server/eventually.ts';
import { OpenedHosts } from '../../runtime/groups/opened-hosts.ts';
import { serveHealth } from './served-hosts.ts';

const hosts = OpenedHosts.forFile();
const textOf = (name: 'h1' | 'h2') => hostHealth(hosts().host(name));
const changed = (changes: object) =>
  serveHealth(async () => JSON.stringify({ ...JSON.parse(await textOf('h2')), ...changes }));

describe('the health of a host', () => {
  it('has its groups, and does not wake them', async () => {
    const host = await OpenedHosts.alone();
    await host.openGroup('alone');
    const urls = [await serveHealth(() => hostHealth(host))];
    await eventually('the rest', () => host.isResting('alone') && host.isResting('raftchart/tables'));

    const [sample] = await new HostPoller(urls).poll();

    expect(host.isResting('alone')).toBe(true);
    expect(sample?.groups?.details?.rows).toMatchObject([
      { hosts: ['h1'], names: expect.arrayContaining(['alone']) },
    ]);
    expect(sample?.members[0]).toMatchObject({ name: 'h1', leads: { led: 2, of: 2 } });
    expect(sample?.resources).toMatchObject([{ kind: 'disk', member: 'h1' }]);
  });

  it('has the keys of each part of a table', async () => {
    const [orders] = await hosts().table('orders', { splitBy: 'range' });
    await orders.split('müller');
    await hosts().table('carts', { splitBy: 'hash' });

    const { parts }: HostHealth = JSON.parse(await textOf('h1'));

    const keysOf = (name: string) => parts.filter(({ table }) => table === name).map(({ keys }) => keys);
    expect(keysOf('orders').slice(0, 2)).toEqual([
      { from: '', to: 'müller' },
      { from: 'müller', to: null },
    ]);
    expect(keysOf('carts').slice(0, 9)).toEqual(Array(9).fill(expect.closeTo(1 / 9, 3)));
  });
});

describe('the addresses of hosts', () => {
  it('have a default path, and exclude servers', () => {
    expect(readCommandLine(['--hosts', 'h1:9090, https://h2/raft'])).toMatchObject({
      hosts: ['http://h1:9090/health', 'https://h2/raft'],
      endpoints: [],
    });
    expect(() => readCommandLine(['--hosts', 'h1:9090,'])).toThrow('--hosts: "" is not an HTTP URL.');
    expect(() => readCommandLine(['--hosts', 'h1:1', '--endpoints', 'n1:2'])).toThrow(
      'an inspector shows one cluster',
    );
  });

  it('may be of a host that is down, if another one answers', async () => {
    const down = `http://127.0.0.1:${await freePortRun(1)}/health`;
    const note = `${down} does not respond (connection refused).`;

    expect(await checkHosts([await serveHealth(() => textOf('h1')), down])).toEqual([note]);
    await expect(checkHosts([down])).rejects.toThrow(
      `Cannot show any host: ${note} Check that they are running.`,
    );
  });

  it('are refused if they are of no host, of another cluster, or of the same host', async () => {
    const first = await serveHealth(() => textOf('h1'));
    const refused = (other: string) => expect(checkHosts([first, other])).rejects;

    await refused(`${first}z`).toThrow(`Cannot show ${first}z: it answers with status 404. Pass the URLs`);
    await refused(await serveHealth(async () => '{"health":"true"}')).toThrow('not the text of hostHealth');
    await refused(await changed({ version: 2 })).toThrow('has version 2 of the format');
    await refused(await changed({ history: 'another' })).toThrow('h1 and h2 belong to different clusters');
    await refused(await changed({ id: 'h1' })).toThrow('both are the host h1');
  });
});
