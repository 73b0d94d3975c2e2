/** The cluster version rises at once in a new cluster, and after the delay in one of commit 0d10d03f. */

import { mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { RaftError } from '../../../runtime/base/errors.ts';
import { defineMachine, map } from '../../../runtime/member/machines/define-machine.ts';
import { openMachine } from '../../../runtime/member/machines/open-machine.ts';
import {
  LATEST_CLUSTER_VERSION,
  WITH_CHANGES,
  WITH_TYPED_MACHINES,
} from '../../../runtime/node/cluster/cluster-version.ts';
import { openHost } from '../../../runtime/node/open/hosts/open-host.ts';
import { type OpenNodeOptions, openNode } from '../../../runtime/node/open/open-node.ts';
import { clusterVersionOf } from '../../../runtime/node/storage/format-version.ts';
import { buildReleasedProgram } from '../../../tools/verification/torture/released-program.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { pollPause } from '../server/eventually.ts';
import { OpenedNodes } from '../server/opened-nodes.ts';
import { releasedLibrarySource } from './released-source.ts';

const present = { openNode, openHost };
type Library = typeof present;
type Options = Pick<OpenNodeOptions, 'machines' | 'machineVersionDelayMs' | 'onFailure'>;

const NAMES = ['n1', 'n2', 'n3'];
const FOR_A_LONG_TIME = { machineVersionDelayMs: 2 ** 30 };

let released: Library | undefined;

async function releasedLibrary(): Promise<Library> {
  released ??= await import(await buildReleasedProgram(releasedLibrarySource, newDirectory(), 'library.ts'));
  return released as Library;
}

const ledgerWith = (step: number) =>
  defineMachine({
    name: 'ledger',
    state: { entries: map<number>() },
    commands: {
      append({ entries }, id: string) {
        entries.set(id, (entries.get(id) ?? 0) + entries.size + step);
        return entries.get(id);
      },
    },
  });
const ledger = ledgerWith(1);

async function prepare(kind: keyof Library) {
  const prepared = await OpenedNodes.prepare(NAMES);
  const members = new Map<string, Awaited<ReturnType<Library[typeof kind]>>>();
  const stop = (id: string) => members.get(id)?.close({ handOver: true });
  onTestFinished(async () => void (await Promise.all(NAMES.map(stop))));
  const start = async (id: string, library: Library, options: Options = {}) => {
    await stop(id);
    const where = { id, dataDir: prepared.directoryOf(id), clusterToken: 'shop', peers: prepared.peers };
    members.set(id, await library[kind]({ ...where, machines: [ledger], ...options }));
  };
  const machineOn = (id: string) => openMachine(members.get(id) as never, ledger);
  /** The fourth byte of a slot of the vote file is its format. */
  const versionOf = (id: string) =>
    clusterVersionOf(readFileSync(join(prepared.directoryOf(id), 'term-and-vote'))[3] as number);
  const replays = async (id: string) => {
    const member = members.get(id) as NonNullable<ReturnType<typeof members.get>>;
    return ('sharedNode' in member ? await member.sharedNode() : member).status().replaysCommands;
  };
  const delayStartOf = (id: string): number =>
    JSON.parse(readFileSync(join(prepared.directoryOf(id), 'version.json'), 'utf8')).clusterSinceMs;
  return {
    start,
    stop,
    machineOn,
    versionOf,
    replays,
    delayStartOf,
    directoryOf: (id: string) => prepared.directoryOf(id),
  };
}

type Cluster = Awaited<ReturnType<typeof prepare>>;

/** Appends through all members until `end` is called. */
function load({ machineOn }: Cluster) {
  const acknowledged = new Map<string, number | undefined>();
  let count = 0;
  let isOver = false;
  const run = async (id: string) => {
    while (!isOver) {
      count += 1;
      const key = `entry ${count}`;
      await machineOn(id)
        .commands.append(key)
        .then((result) => acknowledged.set(key, result), pollPause);
    }
  };
  const running = Promise.all(NAMES.map(run));
  const end = () => {
    isOver = true;
    return running;
  };
  onTestFinished(async () => void (await end()));
  const progress = () => expect.poll(() => acknowledged.size).toBeGreaterThan(acknowledged.size + 20);
  return { acknowledged, progress, end };
}

it.each(['openNode', 'openHost'] as const)(
  'a new cluster of %s does not wait for the delay',
  async (kind) => {
    const { start, versionOf } = await prepare(kind);

    for (const id of NAMES) await start(id, present, { ...FOR_A_LONG_TIME, machines: [] });

    await expect.poll(() => NAMES.map(versionOf)).toEqual(NAMES.map(() => LATEST_CLUSTER_VERSION));
  },
);

it('a founder that has not started keeps the version down, but not beyond the first typed command', async () => {
  const { start, machineOn, versionOf, replays } = await prepare('openNode');
  for (const id of ['n1', 'n2']) await start(id, present, FOR_A_LONG_TIME);
  await whenPossible(() => machineOn('n1').state.entries.get('first'));
  expect(versionOf('n1')).toBe(1);

  await whenPossible(() => machineOn('n1').commands.append('first'));

  expect([await replays('n1'), await replays('n2')]).toEqual([false, false]);
});

describe.each(['openNode', 'openHost'] as const)('the first typed command of %s', (kind) => {
  const read = ({ machineOn }: Cluster, id: string) =>
    whenPossible(() => machineOn(id).state.entries.get('any'));

  async function versionAfterCommand({ machineOn, versionOf }: Cluster, id: string) {
    await whenPossible(() => machineOn(id).commands.append('first'));
    return versionOf(id);
  }

  /** n1 and n2 run, and then n1 and n3, so that the three are never connected. */
  async function startInTurns(cluster: Cluster, library: Library, options: Options) {
    for (const id of ['n1', 'n2']) await cluster.start(id, library, options);
    await read(cluster, 'n2');
    await cluster.stop('n2');
    await cluster.start('n3', present, options);
  }

  it.each([{}, FOR_A_LONG_TIME])(
    'logs no call if the founders have run in turns, with %j',
    async (options) => {
      const cluster = await prepare(kind);

      await startInTurns(cluster, present, options);

      expect(await versionAfterCommand(cluster, 'n1')).toBe(LATEST_CLUSTER_VERSION);
    },
  );

  it('logs no call after an upgrade from commit fae4b2ef, if a founder has never started', async () => {
    const cluster = await prepare(kind);
    for (const id of ['n1', 'n2']) {
      await cluster.start(id, present);
      await cluster.stop(id);
      const path = join(cluster.directoryOf(id), 'version.json');
      const { foundedWith: _, ...ofRelease } = JSON.parse(readFileSync(path, 'utf8'));
      writeFileSync(path, JSON.stringify({ ...ofRelease, clusterVersion: WITH_CHANGES }));
    }

    for (const id of ['n1', 'n2']) await cluster.start(id, present, FOR_A_LONG_TIME);

    expect(await versionAfterCommand(cluster, 'n1')).toBe(WITH_CHANGES);
  });

  it('logs no call if the first start of a founder could not write version.json', async () => {
    const cluster = await prepare(kind);
    const obstacle = join(cluster.directoryOf('n1'), 'version.json');
    mkdirSync(obstacle, { recursive: true });
    await expect(cluster.start('n1', present)).rejects.toThrow(obstacle);
    rmdirSync(obstacle);

    await startInTurns(cluster, present, FOR_A_LONG_TIME);

    expect(await versionAfterCommand(cluster, 'n1')).toBe(LATEST_CLUSTER_VERSION);
  });

  it('keeps the rollback of an earlier cluster, also on a founder that has started late', async () => {
    const cluster = await prepare(kind);
    await startInTurns(cluster, await releasedLibrary(), FOR_A_LONG_TIME);

    await cluster.start('n1', present, FOR_A_LONG_TIME);

    expect(await versionAfterCommand(cluster, 'n3')).toBe(WITH_TYPED_MACHINES);
  });
});

it.each(['openNode', 'openHost'] as const)(
  'members of %s are upgraded under load, can go back during the delay, and then run no call again',
  async (kind) => {
    const earlier = await releasedLibrary();
    const cluster = await prepare(kind);
    const { start, machineOn, versionOf, replays } = cluster;
    for (const id of NAMES) await start(id, earlier);
    const { acknowledged, progress, end } = load(cluster);
    const roll = async (library: Library, options: Options) => {
      for (const id of NAMES) {
        await progress();
        await start(id, library, options);
        await whenPossible(() => machineOn(id).state.entries.get('any'));
      }
    };

    await roll(present, FOR_A_LONG_TIME);
    await roll(earlier, {});
    expect(NAMES.map(versionOf)).toEqual([4, 4, 4]);
    await roll(present, {});
    await expect.poll(() => Promise.all(NAMES.map(replays))).toEqual([false, false, false]);
    await roll(present, { machines: [ledgerWith(1000)] });
    await end();

    for (const id of NAMES) {
      const entries = await whenPossible(() => machineOn(id).state.entries.entries());
      expect([...acknowledged].filter(([key, result]) => entries.get(key) !== result)).toEqual([]);
    }
    await expect(start('n1', earlier)).rejects.toMatchObject({ name: 'OutdatedStorageError' });
  },
);

it.each(['openNode', 'openHost'] as const)(
  'the delay of %s continues after a restart, and starts anew after a rollback',
  async (kind) => {
    const earlier = await releasedLibrary();
    const { start, delayStartOf } = await prepare(kind);
    await start('n1', earlier);
    await start('n1', present);
    const firstMs = delayStartOf('n1');

    await start('n1', present);
    expect(delayStartOf('n1')).toBe(firstMs);
    await start('n1', earlier);
    await start('n1', present);

    expect(delayStartOf('n1')).toBeGreaterThan(firstMs);
  },
);

it('a host that lacks a logged command fails as a whole, and can still go back', async () => {
  const earlier = await releasedLibrary();
  const { start, machineOn } = await prepare('openHost');
  for (const id of NAMES) await start(id, earlier);
  await whenPossible(() => machineOn('n3').commands.append('first'));
  for (const id of ['n1', 'n2']) await start(id, present);

  const failure = await new Promise((onFailure) => void start('n3', present, { machines: [], onFailure }));

  expect(failure).toBeInstanceOf(RaftError);
  expect(String(failure)).toContain('lacks the command ledger.append');
  await start('n3', earlier);
  expect(await whenPossible(() => machineOn('n3').state.entries.get('first'))).toBe(1);
});
