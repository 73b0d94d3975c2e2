/**
 * A rollback stays possible: until the cluster version is raised, this build writes what the releases write.
 */

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import { zlibChecksum } from '../../../runtime/node/base/zlib-checksum.ts';
import {
  FIRST_CLUSTER_VERSION,
  LATEST_CLUSTER_VERSION,
} from '../../../runtime/node/cluster/cluster-version.ts';
import { FileStorage } from '../../../runtime/node/storage/file-storage.ts';
import { formatsOf } from '../../../runtime/node/storage/format-version.ts';
import { DISK_BLOCK_BYTES } from '../../../runtime/node/storage/sectors.ts';
import { GroupStorage } from '../../../runtime/node/storage/shared-log/group-storage.ts';
import { SharedLog } from '../../../runtime/node/storage/shared-log/shared-log.ts';
import { nodeFileSystem } from '../../../runtime/node/system/file-system.ts';
import { systemClock } from '../../../runtime/node/system/system-clock.ts';
import { sealedEntryCodec } from '../../../runtime/raft/storage/entry-codec.ts';
import type { Storage } from '../../../runtime/raft/storage/storage.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { AuthChange } from '../../../runtime/store/requests.ts';
import { wholeOf } from '../../runtime/contracts/snapshot-pieces.ts';
import {
  entries,
  entry,
  legible,
  mark,
  saving,
  snapshotData,
  starting,
  takeSnapshot,
  vote,
  voting,
  wholeSnapshot,
} from '../../runtime/node/storage/entries.ts';
import { ask, del, grant, key, put, txn } from '../../runtime/store/kv-driver.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { type Library, loadRelease } from './released-source.ts';

/**
 * Digests of what the releases write in these tests. Never change one.
 * With a release that has a new cluster version or store version, add a row. No directory is written below
 * FIRST_CLUSTER_VERSION, so those rows go.
 */
const RELEASED_DIRECTORIES = [
  { clusterVersion: 7, vote: 'e8dd195de2a88b4b', log: '2ebb368688195596', snapshot: 'af6d4fe36b113134' },
];
const RELEASED_STORE_SNAPSHOTS = [
  { storeVersion: 1, digest: 'f000f0d596c001f2' },
  { storeVersion: 2, digest: 'd8a8019103ac30e6' },
  { storeVersion: 3, digest: 'c31cff43c88b15f3' },
  { storeVersion: 4, digest: 'c31cff43c88b15f3' },
];

const hint =
  'A rollback could not read this. See "Introduce a disk format" in runtime/node/cluster/versions.md';

/** The format follows the three letters of a magic number. */
const FORMAT_AT = 3;

const identity = { clusterId: 'orchard', nodeId: 'n1' };
const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
const optionsFor = (directory: string) => ({ ...identity, directory, codec, segmentBytes: 16_384 });
const data = snapshotData(70_000);

/** Writes every kind of record: a vote, a log reset, a snapshot, each kind of entry, and an overwrite. */
async function writeEverything(storage: Storage): Promise<void> {
  const { configuration } = mark(5, 1);
  await storage.write(voting(vote(2, 'n3'), entries(1, 2)));
  await takeSnapshot(storage, mark(5, 1), data);
  await storage.write(starting(5, 1, { keepsRest: false, entries: [entry(6, 1, null)] }));
  await storage.write(saving([{ ...entry(7, 1, null), kind: 'configuration', configuration }]));
  await storage.write(saving(entries(8, 3, { bytes: 2000 })));
  await storage.write(saving(entries(10, 2, { term: 2 })));
}

/** Opens the directory at a cluster version, and again for `write`, as after a restart. */
async function writeAt(clusterVersion: number, directory: string, write: (storage: Storage) => unknown) {
  const storage = new FileStorage(optionsFor(directory));
  await storage.open();
  storage.raiseClusterVersion(clusterVersion);
  await storage.close();
  await storage.open();
  await write(storage);
  await storage.close();
}

async function contentOf(storage: Storage) {
  const content = { image: legible(await storage.open()), snapshot: digestOf([wholeSnapshot(storage)]) };
  await storage.close();
  return content;
}

/** The content of the files whose names end like this, in the order of their names. */
function filesIn(directory: string, ending: string): Buffer[] {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return names
    .filter((name) => name.endsWith(ending))
    .sort()
    .map((name) => readFileSync(join(directory, name)));
}

/** The bytes from the start of each batch in a segment on. */
function batchesIn(segment: Buffer): Buffer[] {
  const starts = Array.from(
    { length: segment.length / DISK_BLOCK_BYTES },
    (_, block) => block * DISK_BLOCK_BYTES,
  );
  return starts
    .map((start) => segment.subarray(start))
    .filter((block) => block.toString('latin1', 0, FORMAT_AT) === 'RCB');
}

function digestOf(parts: readonly Uint8Array[]): string {
  return createHash('sha256').update(Buffer.concat(parts)).digest('hex').slice(0, 16);
}

function digestsOf(directory: string) {
  return {
    vote: digestOf(filesIn(directory, 'term-and-vote')),
    log: digestOf(filesIn(directory, '.segment')),
    snapshot: digestOf(filesIn(directory, '.snapshot')),
  };
}

it.each(RELEASED_DIRECTORIES)(
  'at cluster version $clusterVersion, a server writes the same bytes as the release',
  async ({ clusterVersion, ...released }) => {
    const directory = newDirectory();

    await writeAt(clusterVersion, directory, writeEverything);

    expect(digestsOf(directory), hint).toEqual(released);
  },
);

it('a host writes the same bytes as the previous release', async () => {
  const written = async (build: Pick<Library, 'SharedLog' | 'GroupStorage'>) => {
    const [directory, files] = [newDirectory(), nodeFileSystem];
    const log = new build.SharedLog({ ...optionsFor(directory), files, clock: systemClock });
    const names = { name: 'orders', initialVoters: ['n1'] };
    const group = new build.GroupStorage({ directory, files, identity, log, ...names });
    await log.open();
    log.raiseClusterVersion(FIRST_CLUSTER_VERSION);
    await group.open();
    await writeEverything(group);
    await group.close();
    await log.close();
    return digestsOf(directory);
  };

  expect(await written({ SharedLog, GroupStorage }), hint).toEqual(
    await written((await loadRelease()).library),
  );
});

it.each(RELEASED_STORE_SNAPSHOTS)(
  'at store version $storeVersion, the store writes the same snapshot as the release',
  ({ storeVersion, digest }) => {
    const machine = new KeyValueMachine();
    machine.onVersion(storeVersion);
    const root = key('root');
    const changes: readonly AuthChange[] = [
      { action: 'addUser', user: root, password: Uint8Array.of(1, 2, 3) },
      { action: 'addRole', role: root },
      { action: 'grantPermission', role: root, permission: { type: 'read', key: root, rangeEnd: key('') } },
      { action: 'grantRole', user: root, role: root },
      { action: 'enable', secret: Uint8Array.of(9, 9) },
    ];

    for (const request of [grant(7n), put('a', '1'), put('b', '2', { lease: 7n }), del('a')])
      ask(machine, request);
    // The keys are out of order, so the snapshot lists this revision.
    if (storeVersion >= 3) ask(machine, txn([], [put('d', '3'), put('c', '4')]));
    // Version 1 rejects these.
    for (const change of changes) ask(machine, { kind: 'auth', change });

    expect(digestOf([wholeOf(machine.snapshot())]), hint).toBe(digest);
  },
);

it('the previous release reads a directory until its cluster version is raised, then rejects it', async () => {
  const { library: released } = await loadRelease();
  const directory = newDirectory();
  const rolledBack = () => new released.FileStorage(optionsFor(directory));
  await writeAt(FIRST_CLUSTER_VERSION, directory, writeEverything);
  const written = await contentOf(new FileStorage(optionsFor(directory)));

  expect(await contentOf(rolledBack()), hint).toEqual(written);

  const storage = new FileStorage(optionsFor(directory));
  await storage.open();
  storage.raiseClusterVersion(FIRST_CLUSTER_VERSION + 1);
  await storage.close();
  const before = digestsOf(directory);
  await expect(rolledBack().open()).rejects.toMatchObject({ name: 'OutdatedStorageError' });
  expect(digestsOf(directory)).toEqual(before);
});

it('a directory keeps its entries through every cluster version, and gets the formats of each', async () => {
  const directory = newDirectory();
  const log = entries(LATEST_CLUSTER_VERSION + 1, LATEST_CLUSTER_VERSION - FIRST_CLUSTER_VERSION + 1);
  await writeAt(FIRST_CLUSTER_VERSION, directory, (storage) =>
    storage.write(voting(vote(1, null), entries(1, LATEST_CLUSTER_VERSION))),
  );

  for (const [at, added] of log.entries()) {
    const clusterVersion = FIRST_CLUSTER_VERSION + at;
    await writeAt(clusterVersion, directory, async (storage) => {
      await storage.write(saving([added]));
      await takeSnapshot(storage, mark(clusterVersion, 1), data);
    });

    const batches = filesIn(directory, '.segment').flatMap(batchesIn);
    const formats = {
      vote: filesIn(directory, 'term-and-vote')[0]?.[FORMAT_AT],
      log: batches.at(-1)?.[FORMAT_AT],
      snapshot: filesIn(directory, '.snapshot')[0]?.[FORMAT_AT],
    };
    expect(formats).toEqual(formatsOf(clusterVersion));
  }

  const snapshot = { ...mark(LATEST_CLUSTER_VERSION, 1), bytes: data.length };
  expect(await contentOf(new FileStorage(optionsFor(directory)))).toEqual({
    image: legible({ ...vote(1, null), snapshot, log: [...entries(1, LATEST_CLUSTER_VERSION), ...log] }),
    snapshot: digestOf([data]),
  });
});
