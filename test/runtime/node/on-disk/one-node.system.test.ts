/** A state machine on disk in a standalone node, with a real data directory. */

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  backUp,
  nodeMetrics,
  onDisk,
  openMap,
  openNode,
  type RaftNode,
  restoreBackup,
  SessionMachine,
  type StateMachine,
} from '../../../../runtime/entry-points/node.ts';
import { testCluster } from '../../../../runtime/entry-points/testing.ts';
import { openHost } from '../../../../runtime/node/open/hosts/open-host.ts';
import { filesOf } from '../../../../runtime/raft/disk-machine.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { ADD, countIn, SavedCounter } from './saved-counter.ts';

/** Only the test causes saves, however slowly its commands run. */
const limits = { maxUnsavedBytes: 2 ** 50 };
const open = (dataDir: string, counter: SavedCounter) =>
  openNode({ dataDir, stateMachine: onDisk(counter, limits), onFailure: () => undefined });

/** The command after the trigger waits for the save. */
async function addSaveAdd(node: RaftNode) {
  await node.propose(ADD);
  node.trigger({ type: 'CompactionRequested' });
  await node.propose(ADD);
}

async function savedDirectory(dataDir = newDirectory(), counter = new SavedCounter()) {
  await using node = await open(dataDir, counter);
  await openMap(node, 'notes').set('tea', 'green');
  await addSaveAdd(node);
  return { dataDir, file: counter.file };
}

function inMemory(counter = new SavedCounter()): StateMachine {
  const snapshot = (chunks = [counter.query()]) => ({ next: () => chunks.shift() ?? null, close() {} });
  return {
    apply: () => counter.apply(),
    query: () => counter.query(),
    restore: () => counter.restore(),
    snapshot,
  };
}

it('a start keeps the files, and replays only the log after the last save', async () => {
  const { dataDir, file } = await savedDirectory();
  const counter = new SavedCounter(file);

  await using node = await open(dataDir, counter);

  expect(countIn(await node.read(ADD))).toBe(2);
  expect(await openMap(node, 'notes').get('tea')).toBe('green');
  expect(counter).toMatchObject({ applied: 1, restores: 0, readBytes: 0 });
});

it('files that are missing, stale or of another node are refused, and nothing is deleted', async () => {
  const { dataDir, file: stale } = await savedDirectory();
  const { file } = await savedDirectory(dataDir, new SavedCounter({ ...stale }));
  const other = await savedDirectory();
  await savedDirectory(other.dataDir, new SavedCounter(other.file));
  const names = readdirSync(dataDir).filter((name) => !name.startsWith('lock-'));

  for (const wrong of [undefined, stale, other.file])
    await expect(open(dataDir, new SavedCounter(wrong))).rejects.toThrow(/Put the right files back/);
  await expect(open(newDirectory(), new SavedCounter(file))).rejects.toThrow(/this node has saved none/);
  await expect(openNode({ dataDir, stateMachine: inMemory() })).rejects.toThrow(/is on disk/);

  expect(readdirSync(dataDir)).toEqual(expect.arrayContaining(names));
  await using node = await open(dataDir, new SavedCounter(file));
  expect(countIn(await node.read(ADD))).toBe(4);
});

it.each(['before', 'after'])(
  'a save that fails %s its commit stops the node, and loses nothing',
  async (when) => {
    const { dataDir, file } = await savedDirectory();
    const counter = new SavedCounter(file);
    counter.save = (id) => {
      if (when === 'after') Object.assign(file, { id, count: counter.count });
      throw Object.assign(new Error('no space'), { code: 'ENOSPC' });
    };
    const failing = await open(dataDir, counter);
    await failing.propose(ADD);

    await expect(backUp(failing, join(newDirectory(), 'backup'))).rejects.toThrow(/save\(\) has thrown/);
    await failing.stop();

    await using node = await open(dataDir, new SavedCounter(file));
    expect(countIn(await node.read(ADD))).toBe(3);
  },
);

it('a backup has the unsaved commands, and its restore replaces no files that are left', async () => {
  const { dataDir, file } = await savedDirectory();
  const [backup, restoredDir] = [join(newDirectory(), 'backup'), newDirectory()];
  await using node = await open(dataDir, new SavedCounter(file, 1_000_000));
  await backUp(node, backup);
  await restoreBackup(backup, restoredDir);
  const counter = new SavedCounter();

  await expect(open(restoredDir, new SavedCounter(file))).rejects.toThrow(/move these files away/);
  await using restored = await open(restoredDir, counter);

  expect(countIn(await restored.read(ADD))).toBe(2);
  expect(await openMap(restored, 'notes').get('tea')).toBe('green');
  expect(counter.receivedBytes).toBe(1_000_000);
});

it('a machine in memory moves to disk through its snapshot, which is restored only once', async () => {
  const [dataDir, counter] = [newDirectory(), new SavedCounter()];
  const old = await openNode({ dataDir, stateMachine: inMemory() });
  await addSaveAdd(old);
  while (old.status().snapshotIndex === 0) await openMap(old, 'notes').set('tea', 'green');
  await old.close();
  await expect(open(dataDir, new SavedCounter({ id: 7, count: 7 }))).rejects.toThrow(/move these files away/);

  for (const count of [3, 4]) {
    await using node = await open(dataDir, counter);
    await node.read(ADD);
    expect(countIn(await node.propose(ADD))).toBe(count);
  }

  expect(counter.restores).toBe(1);
});

it('a migration that fails is reported with its version, not as a command', async () => {
  const counter = Object.assign(new SavedCounter(), {
    onVersion(version: number) {
      if (version === 2) throw new Error('no such table');
    },
  });

  const failure = await new Promise((onFailure) => {
    const options = { dataDir: newDirectory(), stateMachine: onDisk(counter), machineVersion: 2, onFailure };
    openNode(options).then((node) => onTestFinished(() => node.stop()), onFailure);
  });

  expect(String(failure)).toMatch(/switch to version 2 .* onVersion\(\) has thrown: .*no such table/);
});

it('a slow migration causes a save, so that no start repeats it', async () => {
  // The clock of the tests may count it as only 20 ms, and a save is due after 16.
  const onVersion = () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000);
  const stateMachine = onDisk(Object.assign(new SavedCounter(), { onVersion }), { maxUnsavedBytes: 2 ** 23 });

  await using node = await openNode({
    dataDir: newDirectory(),
    stateMachine,
    machineVersion: 2,
    onProblem() {},
  });

  await expect.poll(() => node.status()).toMatchObject({ machineVersion: 2, machineBytes: 100 });
});

it.each([
  ['alone', (machine: StateMachine) => machine],
  ['with sessions', (machine: StateMachine) => new SessionMachine(machine)],
])('a machine that has run %s is refused at the next start', async (_, wrap) => {
  const options = { dataDir: newDirectory(), stateMachine: wrap(onDisk(new SavedCounter())) };
  await (await openNode(options)).close();

  await expect(openNode(options)).rejects.toThrow(/Create a new one for each start/);
});

it('files that a new node cannot open get the advice to move them, not to replace the member', async () => {
  const dataDir = newDirectory();
  mkdirSync(join(dataDir, 'machine'));
  writeFileSync(join(dataDir, 'machine', 'state'), 'existing data');
  const counter = Object.assign(new SavedCounter(), { open: () => JSON.parse('{') });

  await expect(open(dataDir, counter)).rejects.toThrow(/Move them away, and import their data with commands/);
});

it('the status and the metrics have the size of the saved state', async () => {
  await using node = await open(newDirectory(), new SavedCounter(undefined, 12_345));
  expect(node.status().machineBytes).toBe(0);

  await addSaveAdd(node);

  expect(node.status().machineBytes).toBe(12_345);
  expect(await nodeMetrics(node)).toContain('raftchart_machine_bytes 12345');
});

it('an asynchronous read stops the node, instead of backing up zeros', async () => {
  const counter = Object.assign(new SavedCounter(), { read: async () => undefined });
  await using node = await open(newDirectory(), counter);

  await expect(backUp(node, join(newDirectory(), 'backup'))).rejects.toThrow(/Cannot finish the backup/);

  expect(() => node.status()).toThrow(/read\(\) has returned a promise/);
});

it('a second node, a host, a test cluster and a wrapper are refused by name', async () => {
  const stateMachine = onDisk(new SavedCounter());
  expect(stateMachine.snapshot).toThrow(/onDisk\(\) behind a wrapper/);
  await using _first = await openNode({ dataDir: newDirectory(), stateMachine });
  const peers = { h1: '127.0.0.1:0' };
  await using host = await openHost({ id: 'h1', clusterToken: 'shop', peers, dataDir: newDirectory() });

  await expect(openNode({ dataDir: newDirectory(), stateMachine })).rejects.toThrow(/Give each node its own/);
  await expect(host.openGroup('orders', { stateMachine })).rejects.toThrow(/onDisk\(\) in a group of a host/);
  await expect(testCluster({ stateMachine: () => stateMachine })).rejects.toThrow(/in a test cluster/);
});

it('a restore that a stop has abandoned never counts as verified', async () => {
  const machine = onDisk(new SavedCounter());
  await filesOf(machine)?.open(newDirectory());

  machine.restore?.().abandon();

  await expect(filesOf(machine)?.verify()).rejects.toThrow(/abandoned/);
});
