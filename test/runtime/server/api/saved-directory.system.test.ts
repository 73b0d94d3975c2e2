/** `raftchart snapshot save --data-dir`: a snapshot of a stopped server. */

import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { openNodeIn } from '../../../../runtime/node/open/open-node.ts';
import type { StateMachine } from '../../../../runtime/raft/state-machine.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { saveDirectory } from '../../../../runtime/server/snapshot-files/saved-directory.ts';
import { snapshotStatus } from '../../../../runtime/server/snapshot-files/snapshot-status.ts';
import { byteString } from '../../../../runtime/store/byte-string.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { quickEnvironment, skipIdleTime } from '../../node/system/quick-environment.ts';

skipIdleTime();

let directory: string;
let dataDir: string;
let file: string;
beforeEach(() => {
  directory = newDirectory();
  dataDir = join(directory, 'n1');
  file = join(directory, 'saved.db');
});

async function open(stateMachine: StateMachine, voters = ['n1']): Promise<RaftNode> {
  const port = await freePortRun(voters.length);
  const peers = Object.fromEntries(voters.map((name, at) => [name, `127.0.0.1:${port + at}`]));
  const node = await openNodeIn(quickEnvironment, {
    id: 'n1',
    dataDir,
    clusterToken: 'saved',
    peers,
    stateMachine,
  });
  onTestFinished(() => node.stop());
  return node;
}

function putOf(key: string): Uint8Array {
  const options = { lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false };
  return encodeRequest({
    kind: 'put',
    key: byteString(Buffer.from(key)),
    value: Buffer.from(key),
    ...options,
  });
}

describe('the snapshot of a stopped server', () => {
  it('has the data of its last snapshot and of the log after it', async () => {
    const node = await open(new KeyValueMachine());
    for (const key of ['a', 'b']) await node.propose(putOf(key));
    node.trigger({ type: 'CompactionRequested' });
    await expect.poll(() => node.status().snapshotIndex).toBeGreaterThan(0);
    for (const key of ['c', 'a']) await node.propose(putOf(key));
    const { currentTerm: term, lastLogIndex: index } = node.status();
    await node.stop();

    const saved = await saveDirectory(dataDir, file);

    expect(saved).toEqual({ server: 'n1', revision: 5, last: { term, index } });
    expect(snapshotStatus(file)).toMatchObject({ revision: 5, totalKey: 3 });
    expect(readdirSync(directory).sort()).toEqual(['n1', 'saved.db']);
  });

  it('is rejected while the server runs, and leaves no file', async () => {
    const node = await open(new KeyValueMachine());
    await node.propose(putOf('a'));

    await expect(saveDirectory(dataDir, file)).rejects.toThrow(/is using it.*etcdctl snapshot save/);
    expect(existsSync(file)).toBe(false);
  });

  it('is rejected if the server has never received data, because the file would be empty', async () => {
    await (await open(new KeyValueMachine(), ['n1', 'n2', 'n3'])).stop();

    await expect(saveDirectory(dataDir, file)).rejects.toThrow('n1 has never received any');
    await expect(saveDirectory(join(directory, 'n9'), file)).rejects.toThrow('Correct --data-dir');
    expect(readdirSync(directory)).toEqual(['n1']);
  });

  it('is rejected if the directory belongs to an application with a different state machine', async () => {
    const node = await open({ apply: () => new Uint8Array(0), query: () => new Uint8Array(0) });
    await node.propose(Uint8Array.of(255, 1));
    await node.stop();

    await expect(saveDirectory(dataDir, file)).rejects.toThrow('not a key-value command');
  });

  it.each([
    ['RAFTKV\x01\0 and then nonsense', 'its snapshot is damaged: at byte 8'],
    ['the state of a program', 'its snapshot is not from the key-value store'],
    ['{}', 'its snapshot is not from the key-value store'],
  ])('is rejected with the reason if the last snapshot is %j', async (content, reason) => {
    const chunks = [Buffer.from(content)];
    const snapshot = () => ({ next: () => chunks.shift() ?? null, close: () => undefined });
    const node = await open(Object.assign(new KeyValueMachine(), { snapshot }));
    await node.propose(putOf('a'));
    node.trigger({ type: 'CompactionRequested' });
    await expect.poll(() => node.status().snapshotIndex).toBeGreaterThan(0);
    await node.stop();

    await expect(saveDirectory(dataDir, file)).rejects.toThrow(reason);
  });

  it('names the path that cannot be written', async () => {
    const node = await open(new KeyValueMachine());
    await node.propose(putOf('a'));
    await node.stop();

    await expect(saveDirectory(dataDir, join(directory, 'no', 'file'))).rejects.toThrow(
      /^Cannot write .*ENOENT/,
    );
    await expect(saveDirectory(dataDir, join(directory, 'x'.repeat(300)))).rejects.toThrow(/^Cannot write /);
  });
});

describe('an existing file', () => {
  /** Saves the server after these puts, and a compaction if a revision is given. */
  async function saveAfter(keys: string, revision?: number) {
    const node = await open(new KeyValueMachine());
    await expect.poll(() => node.isReady()).toBe(true);
    for (const key of keys) await node.propose(putOf(key));
    if (revision !== undefined) await node.propose(encodeRequest({ kind: 'compact', revision }));
    await node.stop();
    return await saveDirectory(dataDir, file);
  }

  it('is replaced if it is empty, or if the server continues its history', async () => {
    writeFileSync(file, '');
    await saveAfter('aab');
    await saveAfter('');

    await saveAfter('ac', 4);

    expect(snapshotStatus(file)).toMatchObject({ revision: 6, totalKey: 3 });
  });

  it.each([
    ['is empty', '', undefined, 'nothing shows'],
    ['has overtaken it', 'xyz', undefined, 'nothing shows'],
    ['has compacted its revision', 'xyz', 4, 'the server has compacted'],
  ])('stays if a cluster that has lost its data %s', async (_, keys, revision, why) => {
    await saveAfter('ab');
    const earlier = readFileSync(file);
    rmSync(dataDir, { recursive: true });

    await expect(saveAfter(keys, revision)).rejects.toThrow(`Cannot replace ${file}: ${why}`);
    expect(readFileSync(file)).toEqual(earlier);
  });

  it('stays if it is not a snapshot', async () => {
    writeFileSync(file, 'notes');

    await expect(saveAfter('a')).rejects.toThrow('Cannot replace');
  });
});
