/** Backups of nodes, and new clusters from them. */

import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { openMachine } from '../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import { restoreBackup } from '../../../runtime/node/backup/restore-backup.ts';
import { SessionMachine } from '../../../runtime/raft/sessions/session-machine.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { skipIdleTime } from '../../runtime/node/system/quick-environment.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { bank, LibraryCluster, newCounter, newFile } from './library-cluster.ts';

skipIdleTime();

const withCounter = () => ({ stateMachine: newCounter() });
const countOf = async (node: RaftNode) =>
  Number(Buffer.from(await whenPossible(() => node.read(Buffer.of(0)))));
const colourOf = (node: RaftNode) => whenPossible(() => openMap(node, 'settings').get('colour'));

/** The tokens of a lock and of a job, in a cluster of one. */
async function tokensOf(node: RaftNode): Promise<number[]> {
  const lock = await whenPossible(() => node.locks.request('invoice', ({ token }) => token));
  return [lock, (await node.whileLeading(({ token }) => token)) as number];
}

async function singleNode(options = withCounter) {
  const [node] = await (await LibraryCluster.prepare('old')).nodes(options);
  await whenPossible(() => openMap(node, 'settings').set('colour', 'green'));
  return node;
}

async function backupOf(node: RaftNode): Promise<string> {
  const file = newFile();
  await whenPossible(() => backUp(node, file));
  return file;
}

describe('a restored cluster', () => {
  it('has the maps, typed machines and state machine on other members, also after a restart', async () => {
    const old = await singleNode();
    await openMachine(old, bank).commands.deposit({ name: 'ann', amount: 7 });
    await old.propose(Buffer.of(1));
    const cluster = await LibraryCluster.restored(await backupOf(old), 'a', 'b', 'c');

    const first = await cluster.nodes(withCounter);
    for (const node of first) expect([await colourOf(node), await countOf(node)]).toEqual(['green', 1]);
    await Promise.all(first.map((node) => node.stop()));
    const [, c] = await Promise.all([cluster.node('b', withCounter()), cluster.node('c', withCounter())]);

    const { commands, state } = openMachine(c, bank);
    expect(await whenPossible(() => state.balances.get('ann'))).toBe(7);
    await whenPossible(() => commands.deposit({ name: 'bob', amount: 1 }));
    expect(await state.balances.get('bob')).toBeGreaterThan(0);
    expect(readdirSync(cluster.dataDirOf('b')).filter((name) => name.startsWith('restore'))).toEqual([]);
  });

  it('gives higher tokens than any before it, even if the same file was restored earlier', async () => {
    const old = await singleNode();
    const file = await backupOf(old);
    let before = await tokensOf(old);

    for (const id of ['first', 'second']) {
      const [node] = await (await LibraryCluster.restored(file, id)).nodes(withCounter);
      const tokens = await tokensOf(node);
      expect(Math.min(...tokens)).toBeGreaterThan(Math.max(...before));
      before = tokens;
    }
  });

  it('has no lock of the old one', async () => {
    const old = await singleNode();
    const file = await old.locks.request('invoice', { ttlMs: 3_600_000 }, () => backupOf(old));

    const [node] = await (await LibraryCluster.restored(file, 'new')).nodes(withCounter);

    expect(await whenPossible(() => node.locks.query())).toEqual({ held: [], pending: [] });
  });

  it('rejects a member that was not restored', async () => {
    const cluster = await LibraryCluster.prepare('a', 'b');
    await restoreBackup(await backupOf(await singleNode()), cluster.dataDirOf('b'));

    await cluster.nodes(withCounter);

    await expect.poll(() => cluster.problems.join()).toContain('raftchart admin restore');
  });

  it('elects no leader without the member that has the data', async () => {
    const cluster = await LibraryCluster.restored(await backupOf(await singleNode()), 'a', 'b', 'c');
    const [b] = await Promise.all([cluster.node('b', withCounter()), cluster.node('c', withCounter())]);

    expect(b.status().configuration.voters).toEqual([]);
    await cluster.node('a', withCounter());
    expect(await colourOf(b)).toBe('green');
  });

  it('keeps its later writes if a crash has left the staged backup', async () => {
    const cluster = await LibraryCluster.restored(await backupOf(await singleNode()), 'new');
    const [staged, copy] = [join(cluster.dataDirOf('new'), 'restore'), newDirectory()];
    cpSync(staged, copy, { recursive: true });
    const node = await cluster.node('new', withCounter());
    await whenPossible(() => openMap(node, 'settings').set('colour', 'red'));
    await node.stop();
    cpSync(copy, staged, { recursive: true });

    expect(await colourOf(await cluster.node('new', withCounter()))).toBe('red');
  });

  it.each([
    [{}, 'it was written for a plain state machine'],
    [{ stateMachine: new SessionMachine(newCounter()) }, 'it was written for a plain state machine'],
    [{ joinExisting: true }, 'Omit joinExisting'],
  ])('does not start with the options %j, and keeps the backup', async (options, words) => {
    const cluster = await LibraryCluster.restored(await backupOf(await singleNode()), 'new');

    await expect(cluster.node('new', options)).rejects.toThrow(words);

    expect(await colourOf(await cluster.node('new', withCounter()))).toBe('green');
  });

  it('does not start with a clock that is behind the backup', async () => {
    const cluster = await LibraryCluster.restored(await backupOf(await singleNode()), 'new');
    const yesterday = Date.now() - 86_400_000;
    const clock = vi.spyOn(Date, 'now').mockReturnValue(yesterday);
    onTestFinished(() => clock.mockRestore());

    await expect(cluster.node('new', withCounter())).rejects.toThrow('correct the clock');
  });

  it('does not start, empty, after an interrupted restore', async () => {
    const cluster = await LibraryCluster.prepare('new');
    mkdirSync(join(cluster.dataDirOf('new'), 'restore.unfinished'), { recursive: true });

    await expect(cluster.node('new')).rejects.toThrow('a restore into it has not finished');
    await expect(cluster.host('new')).rejects.toThrow('a restore into it has not finished');
  });
});

describe('backUp', () => {
  it('takes the store and the state machine at one point of the log, on a follower under load', async () => {
    const nodes = await (await LibraryCluster.prepare('a', 'b', 'c')).nodes(withCounter);
    await whenPossible(() => openMap(nodes[0], 'filler').set('0', 0));
    const follower = nodes.find((node) => node.status().leaderId !== node.id) as RaftNode;
    for (let at = 0; at < 20; at += 1)
      await whenPossible(() => openMap(follower, 'filler').set(`${at}`, 'x'.repeat(500_000)));
    let [acknowledged, isWriting] = [0, true];
    const step = async () => {
      const count = Number(Buffer.from(await whenPossible(() => follower.propose(Buffer.of(1)))));
      await whenPossible(() => openMap(follower, 'settings').set('count', count));
      acknowledged = count;
    };
    await step();
    const writing = (async () => {
      while (isWriting) await step();
    })();

    const before = acknowledged;
    const file = await backupOf(follower);
    isWriting = false;
    await writing;

    const [node] = await (await LibraryCluster.restored(file, 'new')).nodes(withCounter);
    const [count, stored] = [
      await countOf(node),
      (await openMap<number>(node, 'settings').get('count')) ?? 0,
    ];
    expect(stored).toBeGreaterThanOrEqual(before);
    expect([stored, stored + 1]).toContain(count);
  });

  it('leaves the previous file if it is aborted', async () => {
    const node = await singleNode();
    const file = await backupOf(node);
    const [before, aborter] = [readFileSync(file), new AbortController()];

    const backup = backUp(node, file, { signal: aborter.signal, onProgress: () => aborter.abort('enough') });

    await expect(backup).rejects.toBe('enough');
    expect(readFileSync(file).equals(before)).toBe(true);
    expect(readdirSync(dirname(file))).toHaveLength(1);
  });

  it('does not let a cluster that has lost its data replace the last backup', async () => {
    const node = await singleNode();
    for (let at = 0; at < 20; at += 1) await openMap(node, 'filler').set('key', at);
    const file = await backupOf(node);
    await backUp(node, file);

    await expect(backUp(await singleNode(), file)).rejects.toThrow('Cannot replace the backup');
  });

  it('refuses a state machine that it would have to leave out', async () => {
    const { apply, query } = newCounter();
    const node = await singleNode(() => ({ stateMachine: { apply, query } }));

    await expect(backUp(node, newFile())).rejects.toThrow('lacks snapshot() or restore()');
  });
});

describe('restoreBackup', () => {
  it('refuses a file with any changed byte, or any other end, and copies nothing', async () => {
    const file = await backupOf(await singleNode());
    const [bytes, dataDir] = [readFileSync(file), join(newDirectory(), 'new')];

    for (let at = 0; at < bytes.length; at += 1)
      for (const damaged of [bytes.subarray(0, at), bytes.map((byte, i) => (i === at ? byte ^ 16 : byte))]) {
        writeFileSync(file, damaged);
        await expect(restoreBackup(file, dataDir)).rejects.toMatchObject({ name: 'BackupFileError' });
      }

    expect(readdirSync(dataDir, { recursive: true })).toEqual(['restore.unfinished']);
  });

  it('that has failed keeps members from founding an empty cluster, until it is repeated', async () => {
    const [file, cluster] = [await backupOf(await singleNode()), await LibraryCluster.prepare('new')];

    await expect(restoreBackup(`${file}.typo`, cluster.dataDirOf('new'))).rejects.toThrow('ENOENT');

    await expect(cluster.node('new')).rejects.toThrow('restore the backup again');
    await expect(cluster.host('new')).rejects.toThrow('restore the backup again');
    await restoreBackup(file, cluster.dataDirOf('new'));
    await cluster.node('new', { stateMachine: newCounter() });
  });

  it('that has failed leaves the directory of a member as it is', async () => {
    const cluster = await LibraryCluster.prepare('old');
    await (await cluster.node('old')).stop();
    const before = readdirSync(cluster.dataDirOf('old'));

    await expect(restoreBackup(newFile(), cluster.dataDirOf('old'))).rejects.toThrow();

    expect(readdirSync(cluster.dataDirOf('old'))).toEqual(before);
  });

  it('refuses a directory with data or with another backup, and two backups of nodes', async () => {
    const cluster = await LibraryCluster.prepare('old');
    const file = await backupOf((await cluster.nodes())[0]);
    await restoreBackup(file, cluster.dataDirOf('new'));

    for (const id of ['old', 'new'])
      await expect(restoreBackup(file, cluster.dataDirOf(id))).rejects.toThrow('it has the data of a member');
    await expect(restoreBackup([file, file], newDirectory())).rejects.toThrow('Pass a single backup');
  });
});

it('a backup has no value that was overwritten or deleted before it', async () => {
  const node = await singleNode();
  const secrets = openMap<string>(node, 'secrets');
  for (const key of ['changed', 'deleted']) await secrets.set(key, 'old password');
  await secrets.set('changed', 'new password');
  await secrets.delete('deleted');

  const file = await backupOf(node);

  expect(readFileSync(file, 'latin1').match(/\w{3} password/g)).toEqual(['new password']);
  const [restored] = await (await LibraryCluster.restored(file, 'a')).nodes(withCounter);
  const entries = await whenPossible(() => openMap(restored, 'secrets').entries());
  expect([...entries]).toEqual([['changed', 'new password']]);
});
