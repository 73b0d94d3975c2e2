/** All servers of a cluster restart with new addresses. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { urlOf } from '../../runtime/node/endpoint.ts';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import { type Member, membersFrom } from '../../runtime/server/command-line/start/members.ts';
import { pollPause } from './eventually.ts';
import { putKey, valueAt } from './gateway-client.ts';
import { ServerProcess } from './server-process.ts';

const names = ['a', 'b', 'c'];
let directory: string;
/** Each server has an old address (0) and a new one (1). */
let places: readonly (readonly Member[])[];
let servers: ServerProcess[];

const memberAt = (name: string, place: number) => places[place]?.[names.indexOf(name)] as Member;
const endpointOf = (name: string, place: number) => urlOf(memberAt(name, place).client);
const peerUrlOf = (name: string, place: number) => urlOf(memberAt(name, place).peer);

interface ListedMember {
  readonly ID: string;
  readonly name?: string;
  readonly isLearner?: boolean;
}

interface Start {
  readonly place: number;
  readonly listed: readonly string[];
  readonly clusterState?: 'new' | 'existing';
}

function launch(name: string, { place, listed, clusterState = 'existing' }: Start): ServerProcess {
  const server = new ServerProcess({
    member: memberAt(name, place),
    listed: listed.map((other) => memberAt(other, place)),
    directory,
    clusterState,
  });
  servers.push(server);
  return server;
}

async function call(name: string, place: number, path: string, body: unknown): Promise<Response> {
  return await fetch(`${endpointOf(name, place)}/v3/cluster/member/${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
  });
}

/** Polls until the check holds, even while the servers do not respond yet. */
async function until(holds: () => Promise<boolean>): Promise<void> {
  while (!(await holds().catch(() => false))) await pollPause();
}

const put = async (name: string, place: number, key: string) =>
  (await putKey(endpointOf(name, place), key, 'value')).kind === 'acknowledged';

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raftchart-moved-'));
  const firstPort = await freePortRun(4 * names.length);
  places = [0, 1].map((place) => membersFrom(firstPort + 2 * place * names.length, names));
  servers = [];
});
afterEach(async () => {
  await Promise.all(servers.map((server) => server.end('SIGKILL')));
  await rm(directory, { recursive: true, force: true });
});

async function members(): Promise<readonly ListedMember[]> {
  const response = await call('a', 0, 'list', { linearizable: true });
  return ((await response.json()) as { members?: ListedMember[] }).members ?? [];
}

async function growAtFirstPlace(): Promise<void> {
  await launch('a', { place: 0, listed: ['a'], clusterState: 'new' }).listening();
  for (const [position, name] of [...names.entries()].slice(1)) {
    // A request with an unknown outcome may have added the server, and then all later ones are rejected.
    await until(async () => {
      await call('a', 0, 'add', { peerURLs: [peerUrlOf(name, 0)] });
      return (await members()).length > position;
    });
    await launch(name, { place: 0, listed: names.slice(0, position + 1) }).listening();
    await until(async () =>
      (await members()).some((member) => member.name === name && member.isLearner !== true),
    );
  }
}

it('a cluster that has grown from one server finds its servers by --initial-cluster', async () => {
  await growAtFirstPlace();
  await until(() => put('a', 0, 'before'));
  await Promise.all(servers.map((server) => server.end('SIGTERM')));

  const moved = names.map((name) => launch(name, { place: 1, listed: names }));

  await Promise.all(moved.map((server) => server.listening()));
  for (const name of names) await until(() => put(name, 1, name));
  expect(await valueAt(endpointOf('c', 1), 'before')).toBe('value');
  for (const { output } of moved) expect(output).not.toContain('wrongPeer');
});
