/** A snapshot that an earlier release has damaged opens as a backup, a data directory and a transfer. */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { BoltReader } from '../../../runtime/server/snapshot-files/bolt/bolt-reader.ts';
import { BUCKET } from '../../../runtime/server/snapshot-files/etcd/etcd-schema.ts';
import { FileReader } from '../../../runtime/server/snapshot-files/file-reader.ts';
import { KeyValueSnapshot } from '../../../runtime/store/snapshot-source.ts';
import { damagedSnapshots, pairsOfDamaged } from '../../runtime/store/damaged-snapshots.ts';
import { whenAvailable } from '../server/eventually.ts';
import { valueAt } from '../server/gateway-client.ts';
import { ProcessCluster } from '../server/process-cluster.ts';
import { PROGRAM } from '../server/server-process.ts';

const WARNING = 'lacks events of the compacted revision 1024';

function writeBackup(path: string, snapshot: Buffer): void {
  const padded = Buffer.concat([snapshot], 512);
  writeFileSync(path, Buffer.concat([padded, createHash('sha256').update(padded).digest()]));
}

function run(...words: string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [PROGRAM, 'snapshot', ...words]);
  expect(status, `${stderr}`).toBe(0);
  return `${stderr}${stdout}`;
}

/** Reads a watch of all keys until it has events or is canceled. */
async function watchFrom(endpoint: string, revision: number): Promise<string> {
  const request = { create_request: { key: btoa('\0'), range_end: btoa('\0'), start_revision: revision } };
  const { body } = await fetch(`${endpoint}/v3/watch`, { method: 'POST', body: JSON.stringify(request) });
  let text = '';
  for await (const chunk of body ?? []) {
    text += Buffer.from(chunk);
    if (/events|canceled/.test(text)) break;
  }
  return text;
}

it.each(damagedSnapshots)('servers warn and have all keys if the list $list', async ({ bytes }) => {
  const cluster = await ProcessCluster.prepare(['a', 'b']);
  const file = `${cluster.dataDirOf('a')}.db`;
  writeBackup(file, bytes);
  // The directory gets the released bytes.
  const next = vi.spyOn(KeyValueSnapshot.prototype, 'next').mockReturnValueOnce(bytes).mockReturnValue(null);
  await cluster.restore(file, ['a']).finally(() => next.mockRestore());
  expect(run('save', `${file}.saved`, '--data-dir', cluster.dataDirOf('a'))).toContain(WARNING);

  const hasReleasedBytes = (directory: string) =>
    readdirSync(directory).some(
      (name) => /^snapshot/.test(name) && readFileSync(join(directory, name)).includes(bytes),
    );
  expect(hasReleasedBytes(cluster.dataDirOf('a'))).toBe(true);

  await cluster.launch('a', 'new', ['a']).listening();
  await cluster.grow('b', 'a', ['a', 'b']);

  for (const name of ['a', 'b']) {
    const endpoint = cluster.endpointOf(name);
    for (const { key, value } of pairsOfDamaged)
      expect(await whenAvailable(() => valueAt(endpoint, key))).toBe(value);
    expect(await watchFrom(endpoint, 1024)).toContain('"compact_revision":"1025"');
    expect(await watchFrom(endpoint, 1025)).toContain('"events"');
    await expect.poll(() => cluster.server(name).output).toContain(WARNING);
  }
});

it.each(damagedSnapshots)('commands warn and keep all keys if the list $list', async ({ bytes }) => {
  const dataDir = (await ProcessCluster.prepare(['a'])).dataDirOf('a');
  const [file, saved, exported] = [`${dataDir}.db`, `${dataDir}.saved`, `${dataDir}.etcd`];
  writeBackup(file, bytes);

  expect(run('restore', file, '--data-dir', dataDir)).toContain(WARNING);
  expect(run('save', saved, '--data-dir', dataDir)).toContain(WARNING);
  expect(run('export', saved, exported)).toContain(WARNING);

  expect(run('status', file)).toContain(WARNING);
  for (const each of [file, saved, exported]) expect(run('status', each)).toContain(', 1025, 4, ');
  // The marker would be a record without a key, which etcd never writes.
  const handle = await open(exported);
  onTestFinished(() => handle.close());
  const records = new BoltReader(new FileReader(handle.fd, (await handle.stat()).size)).entries(
    BUCKET.changes,
  );
  expect([...records].filter(({ value }) => value.length === 0)).toEqual([]);
});
