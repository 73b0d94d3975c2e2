/** Clusters of the previous release are upgraded, grown and rolled back while a client writes. */

import { expect, it, onTestFinished } from 'vitest';
import * as current from '../../../runtime/entry-points/node.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { LibraryCluster } from '../backup/library-cluster.ts';
import { eventually, pollPause } from '../server/eventually.ts';
import { keysBelow, putKey } from '../server/gateway-client.ts';
import { reconfigureUntil } from '../server/opened-nodes.ts';
import { ProcessCluster } from '../server/process-cluster.ts';
import { PROGRAM } from '../server/server-process.ts';
import { type Build, loadRelease } from './released-source.ts';

interface Cluster {
  start(id: string, build: Build): Promise<void>;
  stop(id: string): Promise<unknown>;
  /** Adds d, with the current build. */
  add(): Promise<void>;
  /** Resolves with true if the write is acknowledged. */
  put(id: string, key: string): Promise<boolean>;
  keysAt(id: string): Promise<readonly string[]>;
  /** All that the members have reported. */
  reports(): string;
}

const FOUNDERS = ['a', 'b', 'c'];
const released = await loadRelease();

async function ofLibrary(kind: 'openNode' | 'openHost'): Promise<Cluster> {
  const addresses = await LibraryCluster.prepare(...FOUNDERS);
  const members = new Map<string, { member: current.RaftNode | current.RaftHost; library: typeof current }>();
  const reports: string[] = [];
  onTestFinished(
    async () => void (await Promise.all([...members.values()].map(({ member }) => member.close()))),
  );
  const mapAt = (id: string) => {
    const { member, library } = members.get(id) ?? expect.fail(`${id} does not run.`);
    return library.openMap<number>(member, 'load');
  };
  const start = async (id: string, build: Build) => {
    const library = build === 'current' ? current : released.library;
    const member = await library[kind]({
      id,
      dataDir: addresses.dataDirOf(id),
      clusterToken: 'shop',
      peers: Object.fromEntries([...FOUNDERS, id].map((each) => [each, addresses.addressOf(each)])),
      joinExisting: !FOUNDERS.includes(id),
      machineVersionDelayMs: 2 ** 30,
      onProblem: ({ kind: problem }) => void reports.push(problem),
      onFailure: ({ name }) => void reports.push(name),
    });
    members.set(id, { member, library });
  };
  return {
    start,
    async stop(id) {
      await members.get(id)?.member.close();
      members.delete(id);
    },
    async add() {
      const nodes = [...members.values()].map(({ member }) => member as current.RaftNode);
      const change = { kind: 'addFutureVoter', id: 'd', address: addresses.addressOf('d') } as const;
      if (kind === 'openNode')
        await reconfigureUntil(nodes, change, (configuration) => configuration.addresses.length === 4);
      await start('d', 'current');
    },
    put: async (id, key) =>
      await mapAt(id)
        .set(key, 1)
        .then(() => true),
    keysAt: async (id) => [...(await whenPossible(() => mapAt(id).entries())).keys()],
    reports: () => reports.join(),
  };
}

async function ofServers(): Promise<Cluster> {
  const names = [...FOUNDERS, 'd'];
  const cluster = await ProcessCluster.prepare(names);
  const outputs: (() => string)[] = [];
  const start = async (id: string, build: Build) => {
    cluster.program = build === 'current' ? PROGRAM : released.binary;
    const server = id === 'd' ? cluster.launch(id, 'existing', names) : cluster.launch(id, 'new', FOUNDERS);
    outputs.push(() => server.output);
    await server.listening();
  };
  return {
    start,
    stop: (id) => cluster.server(id).end('SIGTERM'),
    async add() {
      await cluster.add('d', 'a');
      await start('d', 'current');
    },
    put: async (id, key) => (await putKey(cluster.endpointOf(id), key, '1')).kind === 'ok',
    keysAt: async (id) => (await keysBelow(cluster.endpointOf(id), 'key')).map(({ key }) => key),
    reports: () => outputs.map((output) => output()).join(),
  };
}

it.each([
  ['nodes', () => ofLibrary('openNode')],
  ['hosts', () => ofLibrary('openHost')],
  ['servers', ofServers],
])('released %s are upgraded one by one, get a member, and are rolled back', async (_, prepare) => {
  const cluster = await prepare();
  const running = [...FOUNDERS];
  const acknowledged: (readonly [id: string, key: string])[] = [];
  let isLoaded = true;
  onTestFinished(() => {
    isLoaded = false;
  });
  const serves = (id: string) => {
    const { length } = acknowledged;
    return eventually(`${id} takes a write`, () => acknowledged.slice(length).some(([at]) => at === id));
  };
  const replace = async (id: string, build: Build) => {
    await cluster.stop(id);
    await cluster.start(id, build);
    for (const each of running) await serves(each);
  };
  await Promise.all(FOUNDERS.map((id) => cluster.start(id, 'released')));
  const load = (async () => {
    for (let count = 0; isLoaded; count += 1, await pollPause()) {
      const write = [running[count % running.length] as string, `key ${count}`] as const;
      if (await cluster.put(...write).catch(() => false)) acknowledged.push(write);
    }
  })();
  for (const id of running) await serves(id);

  for (const id of FOUNDERS) await replace(id, 'current');
  await cluster.add();
  running.push('d');
  await serves('d');
  for (const id of ['d', ...FOUNDERS]) await replace(id, 'released');

  isLoaded = false;
  await load;
  for (const id of running)
    expect(await cluster.keysAt(id)).toEqual(expect.arrayContaining(acknowledged.map(([, key]) => key)));
  expect(cluster.reports()).not.toMatch(/otherHistory|otherFounders|lostData|NodeStoppedError/);
});
