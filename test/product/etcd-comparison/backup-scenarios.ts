/** Snapshots: save, check, restore, and the move from and to etcd. */

import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytes, outcome } from './observations.ts';
import { AS_ROOT, enableAuth, type Scenario, transcript } from './scenario.ts';
import type { Server } from './server.ts';
import { type System, startAll } from './system.ts';

const SHA_BYTES = 32;
const READS = [
  `${AS_ROOT} get app/ --prefix`,
  `${AS_ROOT} get app/a --rev=2`,
  `${AS_ROOT} lease list`,
  '--user=ann:secret get app/a',
  '--user=ann:secret get secret',
  '--user=ann:wrong get app/a',
  'get app/a',
];
const RESTORED = {
  [`${AS_ROOT} get app/a --rev=2`]: 'app/a\nold',
  '--user=ann:secret get app/a': 'app/a\nnew',
  '--user=ann:secret get secret': 'etcdserver: permission denied',
};

/** Writes keys with a history, a lease and users. Returns the path of a snapshot. */
async function fillAndSave(system: System, server: Server): Promise<string> {
  const { kv, lease } = server.api;
  await lease.leaseGrant({ ID: 7n, TTL: 9000n });
  for (const value of ['old', 'new']) await kv.put({ key: bytes('app/a'), value: bytes(value), lease: 7n });
  await enableAuth(server);
  const file = join(system.directory, 'backup.db');
  await server.etcdctl(`${AS_ROOT} snapshot save ${file}`);
  await server.stop();
  return file;
}

async function restored(system: System, file: string): Promise<Server> {
  const servers = await system.plan(1);
  await system.restore(file, servers);
  return servers[0].start().serves();
}

/**
 * Empties the key of a permission, which only etcd before 3.5.8 would store. The field gets an unknown
 * number, so that nothing moves in the file.
 */
function emptyPermissionKey(file: string, key: string): void {
  const content = readFileSync(file).subarray(0, -SHA_BYTES);
  const field = Buffer.concat([Buffer.of((2 << 3) | 2, key.length), bytes(key)]);
  if (!content.includes(field)) throw new Error(`The snapshot has no permission for ${key}.`);
  while (content.includes(field)) content[content.indexOf(field)] = (15 << 3) | 2;
  writeFileSync(file, Buffer.concat([content, createHash('sha256').update(content).digest()]));
}

export const backupScenarios: readonly Scenario[] = [
  {
    title: 'a snapshot is restored as a new cluster of three',
    both: { ...RESTORED, intoUsedDirectory: false },
    async observe(system) {
      const file = await fillAndSave(system, await system.single());
      const token = { 'initial-cluster-token': 'cmVzdG9yZWQ=' };
      const servers = await system.plan(3, token);
      await system.restore(file, servers, token);
      const intoUsedDirectory = (await outcome(system.restore(file, servers, token))) === 'ok';
      await startAll(servers);
      return { ...(await transcript(servers[2], READS)), intoUsedDirectory };
    },
  },
  {
    title: 'a restore takes all flags of etcdutl, and bumps the revision',
    both: { revision: 1002n, oldRead: 'OutOfRange: etcdserver: mvcc: required revision has been compacted' },
    async observe(system) {
      const [source, file] = [await system.single(), join(system.directory, 'backup.db')];
      await source.etcdctl('put k v');
      await source.etcdctl(`snapshot save ${file}`);
      const log = { 'wal-dir': join(system.directory, 'wal') };
      const [server] = await system.plan(1, log);
      const urls = [server.peerUrl, server.peerUrl.replace('127.0.0.1', 'localhost')];
      await system.restore(file, [server], {
        ...log,
        'initial-memory-map-size': '1000000',
        'bump-revision': '1000',
        'mark-compacted': 'true',
        'skip-hash-check': 'false',
        'initial-advertise-peer-urls': urls.join(),
        'initial-cluster': urls.map((url) => `n1=${url}`).join(),
      });
      const { kv } = (await server.start().serves()).api;
      const { header, kvs } = await kv.range({ key: bytes('k') });
      const oldRead = await outcome(kv.range({ key: bytes('k'), revision: 2n }));
      return {
        revision: header?.revision,
        modRevision: kvs[0]?.modRevision,
        oldRead,
      };
    },
  },
  {
    title: 'with the backup flag, etcdutl checks and restores a snapshot, and etcd serves it',
    both: { ...RESTORED, revision: 3 },
    async observe(system) {
      const file = await fillAndSave(system, await system.single(system.backupFlags));
      const etcd = system.etcd();
      const { revision } = JSON.parse(await etcd.utility('snapshot', 'status', file, '--write-out=json'));
      return { revision, ...(await transcript(await restored(etcd, file), READS)) };
    },
  },
  {
    title: "a restore of etcd's snapshot gives each user the permissions that etcd gives",
    both: { ...RESTORED, '--user=bob:secret put secret v': 'etcdserver: permission denied' },
    async observe(system) {
      const source = await system.etcd().single();
      await transcript(source, [
        'role add leftover',
        'role grant-permission leftover readwrite emptied --from-key',
        'role grant-permission leftover read b d',
        'role grant-permission leftover write c e',
        'user add bob:secret',
        'user grant-role bob leftover',
      ]);
      const file = await fillAndSave(system, source);
      emptyPermissionKey(file, 'emptied');
      const ofBob = ['get secret', 'put secret v', 'get a', 'get b d', 'get b e', 'put b v', 'put d v'];
      return transcript(await restored(system, file), [
        ...READS,
        ...ofBob.map((command) => `--user=bob:secret ${command}`),
      ]);
    },
  },
  {
    title: 'Snapshot format',
    claims: {
      'Its own by default, which `etcdutl` rejects.': { isAccepted: false },
      'A bbolt file.': { isAccepted: true },
    },
    async observe(system) {
      const file = join(system.directory, 'backup.db');
      await (await system.shared()).etcdctl(`snapshot save ${file}`);
      return { isAccepted: (await outcome(system.etcd().utility('snapshot', 'status', file))) === 'ok' };
    },
  },
  {
    title: 'Snapshot `remaining_bytes`',
    claims: {
      '1 until the last chunk, because the size is not known in advance.': { first: 1 },
      'The exact size.': { first: 'exact' },
    },
    async observe(system) {
      const { kv, maintenance } = (await system.shared()).api;
      for (const key of ['snapshot/a', 'snapshot/b'])
        await kv.put({ key: bytes(key), value: Buffer.alloc(1e6) });
      const chunks = [];
      for await (const chunk of maintenance.snapshot({})) chunks.push(chunk);
      const laterBytes = chunks.slice(1).reduce((sum, { blob }) => sum + blob.length, 0) - SHA_BYTES;
      const first = Number(chunks[0]?.remainingBytes);
      return { first: first === laterBytes ? 'exact' : first, last: chunks.at(-1)?.remainingBytes };
    },
  },
  {
    title: 'Data directory that etcd or `etcdutl snapshot restore` wrote',
    claims: {
      'The server refuses to start. Use `raftchart snapshot restore`, which takes the same flags.': {
        start: 'exits',
        namesRestore: true,
      },
      'Served.': { start: 'serves' },
    },
    async observe(system) {
      const etcd = system.etcd();
      const file = await fillAndSave(system, await etcd.single());
      const [server] = await system.plan(1);
      await etcd.restore(file, [server]);
      const start = await server.tryStart();
      return { start, namesRestore: server.process.output.includes('raftchart snapshot restore') };
    },
  },
];
