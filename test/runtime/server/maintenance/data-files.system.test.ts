/** The modes and owners of the files that commands create, and commands that must not write. */

import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import { openHost } from '../../../../runtime/node/open/hosts/open-host.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { readDirectory } from '../../../../runtime/node/storage/read-directory.ts';
import { sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import { StorageLockedError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { ServerProcess } from '../../../../runtime/server/command-line/start/server-process.ts';
import { restoreDirectory } from '../../../../runtime/server/snapshot-files/restored-directory.ts';
import { saveDirectory } from '../../../../runtime/server/snapshot-files/saved-directory.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { put } from '../../store/kv-driver.ts';

const SERVICE = 65_534;
const isRoot = process.geteuid?.() === 0;

let work: string;
let dataDir: string;
let backup: string;
beforeEach(() => {
  work = newDirectory();
  dataDir = join(work, 'servers/n1');
  backup = join(work, 'saved.db');
});

/** Runs a server that writes a log and a snapshot. */
async function runServer(directory: string, forceNewCluster = false): Promise<void> {
  const peers = { n1: `127.0.0.1:${await freePortRun(1)}` };
  const options = { id: 'n1', dataDir: directory, clusterToken: 'files', peers, forceNewCluster };
  await using node = await openNode({ ...options, stateMachine: new KeyValueMachine() });
  await node.propose(encodeRequest(put('a', 'x')));
  node.trigger({ type: 'CompactionRequested' });
  await expect.poll(() => node.status().snapshotIndex).toBeGreaterThan(0);
  await node.propose(encodeRequest(put('b', 'x')));
}

async function runHost(directory: string): Promise<void> {
  const peers = { h1: `127.0.0.1:${await freePortRun(1)}` };
  await using host = await openHost({ id: 'h1', dataDir: directory, clusterToken: 'files', peers });
  await host.openGroup('orders');
}

function restore(directory: string): Promise<number> {
  const members = new Map([['n1', '127.0.0.1:1']]);
  const order = { name: 'n1', members, token: 'files', skipsHashCheck: false, skippedRevisions: 0 };
  return restoreDirectory({ ...order, path: backup, dataDir: directory });
}

/** Everything below the directory, by its relative path. */
function walk(directory: string): (readonly [string, fs.Stats])[] {
  const names = fs.readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort();
  return names.map((name) => [name, fs.statSync(join(directory, name))]);
}

function giveToService(directory: string): void {
  for (const name of ['', ...walk(directory).map(([each]) => each)])
    fs.chownSync(join(directory, name), SERVICE, SERVICE);
}

const ownersIn = (directory: string) => new Set(walk(directory).map(([, { uid, gid }]) => `${uid}:${gid}`));

it.each([0o000, 0o277])('with umask %i all files have mode 600, and all directories 700', async (umask) => {
  fs.writeFileSync(`${backup}.part`, 'a leftover', { mode: 0o644 });
  const before = process.umask(umask);
  onTestFinished(() => void process.umask(before));

  await runServer(dataDir);
  await runServer(dataDir, true);
  await runHost(join(work, 'hosts/h1'));
  await saveDirectory(dataDir, backup);
  await restore(join(work, 'restored/n1'));
  await new ServerProcess({ entryPoint: join(work, 'missing.js'), flags: [], logPath: `${dataDir}.log` })
    .ended;

  const open = walk(work).filter(([, stats]) => (stats.mode & 0o777) !== (stats.isFile() ? 0o600 : 0o700));
  expect(open.map(([name]) => name)).toEqual([]);
});

describe('saving the directory of a stopped server', () => {
  it('changes nothing there, not even the leftovers of a crash', async () => {
    await runServer(dataDir);
    for (const name of ['spare-7', 'log-000000000000.segment']) fs.writeFileSync(join(dataDir, name), 'old');
    fs.rmSync(join(dataDir, 'synced'));
    const describeAll = () =>
      walk(dirname(dataDir)).map(([name, { size, ctimeMs }]) => [name, size, ctimeMs]);
    const before = describeAll();

    expect(await saveDirectory(dataDir, backup)).toMatchObject({ revision: 3 });

    expect(describeAll()).toEqual(before);
  });

  it('needs no permission to write there', async () => {
    await runServer(dataDir);
    for (const [name, stats] of walk(work)) fs.chmodSync(join(work, name), stats.isFile() ? 0o400 : 0o500);
    if (isRoot) giveToService(work);

    if (isRoot) process.seteuid?.(SERVICE);
    const saved = await saveDirectory(dataDir, backup).finally(() => {
      if (isRoot) process.seteuid?.(0);
      for (const directory of [dirname(dataDir), dataDir]) fs.chmodSync(directory, 0o700);
    });

    expect(saved).toMatchObject({ revision: 3 });
  });

  it('is rejected if a server runs meanwhile', async () => {
    await runServer(dataDir);

    const reading = readDirectory(dataDir, sealedEntryCodec(createPeerCodec(zlibChecksum)), () =>
      runServer(dataDir),
    );

    await expect(reading).rejects.toBeInstanceOf(StorageLockedError);
  });
});

describe.runIf(isRoot)(
  'files that root writes into a service’s data directory are owned by the service',
  () => {
    it.each([SERVICE, 0])('after a forced start in a directory of user %i', async (owner) => {
      await runServer(dataDir);
      giveToService(dataDir);
      fs.chownSync(dataDir, owner, owner);

      await runServer(dataDir, true);

      expect(ownersIn(dataDir)).toEqual(new Set([`${SERVICE}:${SERVICE}`]));
    });

    it.each(['.', 'new/data'])('after a restore to %s in its empty directory', async (path) => {
      await runServer(dataDir);
      await saveDirectory(dataDir, backup);
      const state = join(work, 'service/state');
      fs.mkdirSync(state, { recursive: true });
      giveToService(state);

      await restore(join(state, path));

      expect(ownersIn(dirname(state))).toEqual(new Set([`${SERVICE}:${SERVICE}`]));
    });
  },
);

it('a volume that contains file system entries can be restored into, served and saved', async () => {
  await runServer(dataDir);
  await saveDirectory(dataDir, backup);
  const volume = join(work, 'volume');
  const foreign = ['.snapshot', '@eaDir', 'lost+found'];
  for (const name of [...foreign, 'restore.unfinished'])
    fs.mkdirSync(join(volume, name), { recursive: true });
  const { ino } = fs.statSync(volume);

  await restore(volume);
  await runServer(volume);

  expect(await saveDirectory(volume, backup)).toMatchObject({ revision: 5 });
  expect(walk(volume).flatMap(([name, stats]) => (stats.isDirectory() ? name : []))).toEqual(foreign);
  expect(fs.statSync(volume).ino).toBe(ino);
  await expect(restore(volume)).rejects.toThrow(/it exists and is not empty/);
});
