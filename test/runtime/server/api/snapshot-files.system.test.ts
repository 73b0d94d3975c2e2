/** Files from `etcdctl snapshot save`: reading them, and restoring them as the data of a new cluster. */

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { readIdentity } from '../../../../runtime/node/data-directory/identity/identity-file.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { ApiServer } from '../../../../runtime/server/api/api-server.ts';
import { snapshotBlobs } from '../../../../runtime/server/api/etcd/services/snapshot-blobs.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { raftBackend } from '../../../../runtime/server/raft-backend.ts';
import { addSnapshotCommands } from '../../../../runtime/server/snapshot-files/snapshot-commands.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { COMMAND_LINE } from '../../../../tools/build/built-program.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { base64, post, serve } from './served.ts';

let directory: string;
let file: string;
let printed: string;
beforeEach(async () => {
  directory = newDirectory();
  file = join(directory, 'saved.db');
  printed = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    printed += text;
    return true;
  });
  // When run as root, `restore` prints a hint about file ownership.
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const { node, url } = await serve();
  for (const key of ['a', 'b', 'a']) await post(`${url}/v3/kv/put`, { key: base64(key), value: base64('x') });
  await post(`${url}/v3/kv/deleterange`, { key: base64('b') });
  const blobs: Uint8Array[] = [];
  for await (const { blob } of snapshotBlobs(node.snapshot())) blobs.push(blob);
  writeFileSync(file, Buffer.concat(blobs));
  return () => vi.restoreAllMocks();
});

async function run(...words: string[]): Promise<string> {
  const program = new Command().exitOverride();
  addSnapshotCommands(program, COMMAND_LINE);
  printed = '';
  await program.parseAsync(['snapshot', ...words], { from: 'user' });
  return printed;
}

describe('snapshot status', () => {
  it('describes the file in etcdctl’s output formats', async () => {
    const json = JSON.parse(await run('status', file, '-w', 'json'));

    expect(json).toEqual({ hash: expect.any(Number), revision: 5, totalKey: 1, totalSize: 544 });
    expect(await run('status', file)).toBe(`${json.hash.toString(16)}, 5, 1, 544 B\n`);
    expect((await run('status', file, '--write-out=table')).split('\n')[1]).toMatch(
      /^\| +HASH +\| REVISION \| TOTAL KEYS \| TOTAL SIZE \|$/,
    );
  });

  it.each([
    ['cut off', (bytes: Buffer) => bytes.subarray(0, 300), /do not end with a checksum/],
    ['cut off by a sector', (bytes: Buffer) => Buffer.concat([bytes, bytes]).subarray(0, 1056), /SHA-256/],
    ['changed', (bytes: Buffer) => Buffer.from(bytes).fill(1, 40, 41), /damaged: at byte 8 .*checksum/],
    ['changed behind the data', (bytes: Buffer) => Buffer.from(bytes).fill(1, 511, 512), /SHA-256/],
    ['of etcd, without a hash', () => Buffer.alloc(4096).fill('edda0ced', 16, 20, 'hex'), /member\/snap\/db/],
    ['something else', () => Buffer.from('a text'), /not a raftchart snapshot/],
    ['empty', () => Buffer.alloc(0), /not a raftchart snapshot/],
  ])('rejects a file that is %s', async (_, change, message) => {
    writeFileSync(file, change(readFileSync(file)));

    await expect(run('status', file)).rejects.toThrow(message);
    await expect(run('restore', file, '--data-dir', join(directory, 'new'))).rejects.toThrow(message);
    expect(readdirSync(directory)).toEqual(['saved.db']);
  });
});

describe('snapshot restore', () => {
  it('makes directories from which a new cluster starts with the same data', async () => {
    const port = await freePortRun(3);
    const names = ['n1', 'n2', 'n3'];
    const peers = Object.fromEntries(names.map((name, at) => [name, `127.0.0.1:${port + at}`]));
    const cluster = names.map((name) => `${name}=http://${peers[name]}`).join(',');
    for (const name of names) {
      const flags = ['--name', name, '--initial-cluster', cluster, '--initial-cluster-token', 'restored'];
      await run('restore', file, '--data-dir', join(directory, name), ...flags);
    }

    const urls = await Promise.all(names.map((name) => started(name, peers)));

    for (const url of urls) {
      const range = () => post(`${url}/v3/kv/range`, { key: base64('a') });
      await expect.poll(async () => (await range())[0]).toBe(200);
      const { header, kvs } = JSON.parse((await range())[1]);
      expect([header.revision, kvs[0].version, kvs[0].mod_revision]).toEqual(['5', '2', '4']);
    }
  });

  it('can bump the revision past all earlier ones, and tells their watchers to read again', async () => {
    const port = await freePortRun(1);
    const skipping = ['--bump-revision', '1000000', '--mark-compacted'];
    const flags = [
      '--data-dir',
      join(directory, 'n1'),
      '--name',
      'n1',
      '--initial-cluster-token',
      'restored',
    ];

    expect(await run('restore', file, ...flags, ...skipping)).toContain('Restored revision 1000005');

    const url = await started('n1', { n1: `127.0.0.1:${port}` });
    const range = () => post(`${url}/v3/kv/range`, { key: base64('a') });
    await expect.poll(async () => (await range())[0]).toBe(200);
    const { header, kvs } = JSON.parse((await range())[1]);
    expect([header.revision, kvs[0].version, kvs[0].mod_revision]).toEqual(['1000005', '2', '4']);
    expect(await firstWatched(url, 6)).toMatchObject({
      canceled: true,
      compact_revision: expect.stringMatching(/^100000[56]$/),
    });
    const [, put] = await post(`${url}/v3/kv/put`, { key: base64('a') });
    expect(JSON.parse(put).header.revision).toBe('1000006');
    expect(await firstWatched(url, 1000006)).toMatchObject({ events: [{ kv: { version: '3' } }] });
  });

  it('prevents servers restored to different revisions from forming a cluster', async () => {
    const votersAfter = async (dataDir: string, ...flags: string[]) => {
      await run('restore', file, '--data-dir', join(directory, dataDir), ...flags);
      return readIdentity(systemEnvironment.files, join(directory, dataDir))?.initialVoters;
    };

    const one = await votersAfter('one', '--bump-revision=1', '--mark-compacted');

    expect(one).not.toEqual(await votersAfter('two', '--bump-revision=2', '--mark-compacted'));
    expect(one).toEqual(await votersAfter('three', '--bump-revision=1', '--mark-compacted'));
  });

  it('keeps servers of the old cluster, or restored from another file, out of the new cluster', async () => {
    await run('restore', file, '--data-dir', join(directory, 'default'));

    const { id, initialVoters } = readIdentity(systemEnvironment.files, join(directory, 'default')) ?? {};

    expect([id, initialVoters]).toEqual([
      'default',
      ['default', expect.stringMatching(/^snapshot-[\da-f]{32}$/)],
    ]);
  });

  it('rejects an existing directory, and does not change it', async () => {
    await expect(run('restore', file, '--data-dir', directory)).rejects.toThrow(/it exists and is not empty/);

    expect(readdirSync(directory)).toEqual(['saved.db']);
  });

  it('names the file to use instead of a directory', async () => {
    await expect(run('status', directory)).rejects.toThrow(/it is a directory.*member\/snap\/db/);
  });

  it('never exports to an existing file', async () => {
    const before = readFileSync(file);

    await expect(run('export', file, file)).rejects.toThrow(/it exists\. Name another file/);

    expect(readFileSync(file)).toEqual(before);
  });

  it('accepts an empty directory, and prints a shell command that starts the server', async () => {
    const dataDir = join(directory, "the server's data");
    mkdirSync(dataDir);

    const said = await run('restore', file, '--data-dir', dataDir);

    expect(said).toContain(
      `--data-dir '${directory}/the server'\\''s data' --initial-cluster default=http://`,
    );
    expect(readdirSync(dataDir)).toEqual(expect.arrayContaining(['identity.json', 'member']));
  });

  it.each([
    ['saved.db/new', /^Cannot use the data directory .*ENOTDIR.* A component of this path is a file/],
    ['n'.repeat(250), /^Cannot use the data directory .*ENAMETOOLONG.* The path is too long/],
  ])('names the problem with the path %s', async (path, message) => {
    await expect(run('restore', file, '--data-dir', join(directory, path))).rejects.toThrow(message);
  });

  it('accepts a file without a checksum on request, and cleans up after an interrupted run', async () => {
    writeFileSync(file, readFileSync(file).subarray(0, -32));
    const dataDir = join(directory, 'new');
    writeFileSync(`${dataDir}.unfinished`, 'half of something');

    await run('status', file, '--skip-hash-check');
    await run('restore', file, '--data-dir', dataDir, '--skip-hash-check');

    expect(readdirSync(directory).sort()).toEqual(['new', 'saved.db']);
  });

  it.each([
    [['--name', 'n9', '--initial-cluster', 'n1=http://a:1'], /lists n1. Correct --name/],
    [['--initial-cluster', 'default=a:1'], /--initial-cluster/],
    [
      ['--initial-cluster', 'default=http://a:1', '--initial-advertise-peer-urls', 'http://b:1'],
      /Make them the same/,
    ],
    [['--bump-revision', '1000'], /without --mark-compacted/],
    [['--mark-compacted'], /without --bump-revision/],
    [['--bump-revision', '0', '--mark-compacted'], /without --bump-revision/],
    [['--bump-revision=-1', '--mark-compacted'], /"-1" is not a whole number/],
    [['--bump-revision', '1e9', '--mark-compacted'], /"1e9" is not a whole number/],
    [['--bump-revision', '', '--mark-compacted'], /"" is not a whole number/],
  ])('rejects %j', async (flags, message) => {
    const dataDir = join(directory, 'new');

    await expect(run('restore', file, '--data-dir', dataDir, ...flags)).rejects.toThrow(message);
    expect(existsSync(dataDir)).toBe(false);
  });
});

/** Watches key `a`, and returns the first response that has events or cancels the watcher. */
async function firstWatched(url: string, startRevision: number): Promise<unknown> {
  const body = JSON.stringify({
    create_request: { key: base64('a'), start_revision: String(startRevision) },
  });
  const response = await fetch(`${url}/v3/watch`, { method: 'POST', body });
  let text = '';
  for await (const piece of response.body as AsyncIterable<Uint8Array>) {
    text += Buffer.from(piece).toString();
    const answers = text.split('\n').filter(Boolean);
    const found = answers.map((line) => JSON.parse(line).result).find((one) => one.canceled || one.events);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Starts a server on the restored directory, and returns its client URL. */
async function started(name: string, peers: Record<string, string>): Promise<string> {
  const machine = new KeyValueMachine();
  const dataDir = join(directory, name);
  const node = await openNode({ id: name, dataDir, clusterToken: 'restored', peers, stateMachine: machine });
  const served = raftBackend(node, machine, 'restored');
  const server = await ApiServer.start({ node: served, host: '127.0.0.1', port: 0 });
  onTestFinished(async () => {
    await server.close(0);
    await node.stop();
  });
  return `http://${server.address}`;
}
