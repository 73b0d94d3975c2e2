import { pino } from 'pino';
import { expect, it, vi } from 'vitest';
import { settleIdentity } from '../../runtime/node/identity-file.ts';
import { openPeerQueryPort } from '../../runtime/node/transport/peer-query-port.ts';
import { membershipOf } from '../../runtime/server/command-line/serve/membership.ts';
import type { ServeSettings } from '../../runtime/server/command-line/settings/serve-settings.ts';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import { newDirectory } from '../new-directory.ts';

it.each([
  ['n1', []],
  ['renamed', []],
  ['n2', [expect.stringContaining('has the data of n1, but --name is n2')]],
])('the directory of n1 is used with --name %s', async (name, warnings) => {
  const dataDir = newDirectory();
  settleIdentity(dataDir, { id: 'n1', initialVoters: ['n1', 'n2'] });
  const lines: string[] = [];
  const log = pino({ level: 'warn' }, { write: (line: string) => void lines.push(line) });
  const ownAddress = { host: '127.0.0.1', port: 1 };
  const settings = { name, dataDir, cluster: new Map([[name, ownAddress]]), ownAddress };

  const { id } = await membershipOf(settings as unknown as ServeSettings, log);

  expect([id, lines]).toEqual(['n1', warnings]);
});

it('a server that joins with a wrong token learns that the others belong to another cluster', async () => {
  const member = { host: '127.0.0.1', port: await freePortRun(1) };
  const onPeerQuery = async () => new Uint8Array(0);
  const close = await openPeerQueryPort({ listen: member, clusterId: 'right', onPeerQuery });
  const lines: string[] = [];
  const log = pino({ level: 'info' }, { write: (line: string) => void lines.push(line) });
  const ownAddress = { host: '127.0.0.1', port: 1 };
  const cluster = new Map(Object.entries({ n1: member, n2: ownAddress }));
  const settings = {
    name: 'n2',
    dataDir: '/proc/none',
    token: 'wrong',
    isExisting: true,
    cluster,
    ownAddress,
  };
  // The deadline is computed from 1970, so the first attempt is also the last.
  vi.spyOn(Date, 'now').mockReturnValueOnce(0);

  const joining = membershipOf(settings as unknown as ServeSettings, log);

  await expect(joining).rejects.toThrow(
    `Cannot join the cluster "wrong": the servers at http://127.0.0.1:${member.port} belong to another cluster. ` +
      'Give --initial-cluster-token the value that they have, or correct --initial-cluster.',
  );
  expect(lines).toEqual([expect.stringContaining(`127.0.0.1:${member.port}: it belongs to another cluster`)]);
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([
    {
      level: 40,
      event: 'queryFailed',
      reason: 'wrongCluster',
    },
  ]);
  await close();
});
