import { pino } from 'pino';
import { expect, it, onTestFinished, vi } from 'vitest';
import { settleIdentity } from '../../../runtime/node/data-directory/identity/identity-file.ts';
import { awaitsJoiner, openNode } from '../../../runtime/node/open/open-node.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import { type Endpoint, hostAndPort } from '../../../runtime/node/transport/endpoint.ts';
import { encodeMembers } from '../../../runtime/server/api/peers/peer-queries.ts';
import { membershipOf } from '../../../runtime/server/command-line/serve/membership.ts';
import type { ServeSettings } from '../../../runtime/server/command-line/settings/serve-settings.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { newDirectory } from '../../setup/new-directory.ts';

it.each([
  ['n1', []],
  ['renamed', []],
  ['n2', [expect.stringContaining('has the data of n1, but --name is n2')]],
])('the directory of n1 is used with --name %s', async (name, warnings) => {
  const dataDir = newDirectory();
  settleIdentity(systemEnvironment.files, dataDir, { id: 'n1', initialVoters: ['n1', 'n2'] });
  const lines: string[] = [];
  const log = pino({ level: 'warn' }, { write: (line: string) => void lines.push(line) });
  const ownAddress = { host: '127.0.0.1', port: 1 };
  const settings = { name, dataDir, cluster: new Map([[name, ownAddress]]), ownAddress };

  const { id } = await membershipOf(settings as unknown as ServeSettings, log);

  expect([id, lines]).toEqual(['n1', warnings]);
});

const silent = pino({ level: 'silent' });

/** A member of the cluster with this token, which has added a server at `addedUrl`. */
async function memberOf(clusterToken: string, addedUrl: string) {
  const address = { host: '127.0.0.1', port: await freePortRun(1) };
  const dataDir = newDirectory();
  const problems: unknown[] = [];
  const node = await openNode({
    id: 'n1',
    dataDir,
    clusterToken,
    peers: { n1: hostAndPort(address) },
    onPeerQuery: async () => encodeMembers([{ nodeId: 'added', peerUrls: [addedUrl], hasRun: false }]),
    ...{ [awaitsJoiner]: async (url: string) => url === addedUrl },
    onProblem: (problem) => problems.push(problem),
  });
  onTestFinished(() => node.stop());
  return { address, dataDir, problems };
}

function joiningWith(members: readonly Endpoint[]): ServeSettings {
  const ownAddress = { host: '127.0.0.1', port: 1 };
  const cluster = new Map([...members, ownAddress].map((address, at) => [`n${at}`, address]));
  const own = { name: `n${members.length}`, dataDir: '/proc/none', ownAddress };
  return { ...own, token: 'raftchart', isExisting: true, cluster } as unknown as ServeSettings;
}

it('a new member takes the token of the cluster that has added it, which reports no problem', async () => {
  const other = await memberOf('other', 'http://127.0.0.1:2');
  const own = await memberOf('own', 'http://127.0.0.1:1');

  const membership = await membershipOf(joiningWith([other.address, own.address]), silent);

  expect(membership).toMatchObject({ id: 'added', clusterToken: 'own' });
  expect(own.problems).toEqual([]);
});

it.each([
  ['raftchart', 'its members are at http://127.0.0.1:2, and none is at'],
  ['other', 'they respond only after etcdctl member add'],
])('a server does not join a cluster with the token %s that has not added it', async (token, words) => {
  const other = await memberOf(token, 'http://127.0.0.1:2');
  // The deadline is computed from 1970, so the first attempt is also the last.
  vi.spyOn(Date, 'now').mockReturnValueOnce(0);

  const joining = membershipOf(joiningWith([other.address]), silent);

  await expect(joining).rejects.toThrow(words);
});

it("a server does not take the token from the directory of a library's node", async () => {
  const { address, dataDir } = await memberOf('library', '');

  const { clusterToken } = await membershipOf({ ...joiningWith([address]), dataDir }, silent);

  expect(clusterToken).toBe('raftchart');
});
