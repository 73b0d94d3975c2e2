/** Data moves from a real etcd to raftchart and back, and damaged files of etcd are refused. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { create, toBinary } from '@bufbuild/protobuf';
import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { afterAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { zlibChecksum } from '../../../runtime/node/base/zlib-checksum.ts';
import { KeyValueSchema } from '../../../runtime/server/api/protocol/kv_pb.ts';
import { Lease } from '../../../runtime/server/api/protocol/lease_pb.ts';
import { Auth, KV } from '../../../runtime/server/api/protocol/rpc_pb.ts';
import { StoredRoleSchema } from '../../../runtime/server/api/protocol/storage_pb.ts';
import { CommandLineError } from '../../../runtime/server/command-line/command-errors.ts';
import {
  ELEMENT_BYTES,
  META,
  metaChecksum,
  PAGE,
  PAGE_KIND,
} from '../../../runtime/server/snapshot-files/bolt/bolt-format.ts';
import { writeBoltFile } from '../../../runtime/server/snapshot-files/bolt/bolt-writer.ts';
import {
  BUCKET,
  encodeChangeId,
  SCHEDULED_COMPACTION,
} from '../../../runtime/server/snapshot-files/etcd/etcd-schema.ts';
import { exportSnapshot } from '../../../runtime/server/snapshot-files/etcd/export-store.ts';
import { readSnapshotFile } from '../../../runtime/server/snapshot-files/snapshot-file.ts';
import { snapshotStatus } from '../../../runtime/server/snapshot-files/snapshot-status.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import { KeyValueSnapshot } from '../../../runtime/store/snapshot-source.ts';
import { wholeOf } from '../../runtime/contracts/snapshot-pieces.ts';
import { openWatch } from '../../runtime/server/api/watch-client.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { isInstalled, requireProgram } from '../../setup/programs.ts';
import { run } from '../command-line/raftchart-process.ts';
import { EtcdProcess, etcdctl, etcdutl } from './etcd-process.ts';
import { whenAvailable } from './eventually.ts';
import { ProcessCluster } from './process-cluster.ts';
import { type Choose, oneOf, printedSeed, seededRandom } from './seeded-random.ts';

const seed = printedSeed('Migration');
const directory = newDirectory(afterAll);
const ofEtcd = join(directory, 'etcd.db');
/** etcd 3.4, which has no etcdutl, forgets leases with a negative id whenever it starts. */
const LEASES = [7n, 2n ** 62n + 1n, isInstalled('etcdutl') ? -5n : 5n];
const REVOKED_LEASE = 9n;
const EVERY_KEY = { key: Buffer.of(0), rangeEnd: Buffer.of(0) };
const AS_ROOT = '--user=root:first';
const bytes = (text: string) => Buffer.from(text, 'latin1');

/** Clients that act as a user, or anonymously. */
async function connect(url: string, name?: string, password = '') {
  const transport = createGrpcTransport({ baseUrl: url });
  const auth = createClient(Auth, transport);
  const login =
    name === undefined ? undefined : await whenAvailable(() => auth.authenticate({ name, password }));
  const headers = login === undefined ? {} : { token: login.token };
  return {
    url,
    auth,
    kv: createClient(KV, transport),
    lease: createClient(Lease, transport),
    call: { headers },
  };
}
type Clients = Awaited<ReturnType<typeof connect>>;

/** Transactions that change keys in any order, some with values that span several pages. */
async function write({ kv, call }: Clients, count: number, leases: readonly bigint[], choose: Choose) {
  const operationOn = (name: string) => {
    const key = bytes(name);
    if (choose(5) === 0) return { request: { case: 'requestDeleteRange', value: { key } } } as const;
    const value = Buffer.alloc(choose(20) === 0 ? choose(20_000) : choose(200), choose(256));
    return {
      request: { case: 'requestPut', value: { key, value, lease: oneOf([0n, ...leases], choose) } },
    } as const;
  };
  for (let left = count; left > 0; left--) {
    const names = new Set(Array.from({ length: 1 + choose(8) }, () => `app/\xff\0${choose(60)}`));
    await kv.txn({ success: [...names].map(operationOn) }, call);
  }
}

/** Everything that a client can read from `first` on: each revision, the events, the leases and the users. */
async function contentsOf({ url, kv, lease, auth, call }: Clients, first: bigint) {
  const last = (await kv.range(EVERY_KEY, call)).header?.revision ?? 0n;
  const revisions: string[] = [];
  for (let revision = first; revision <= last; revision++) {
    const { kvs } = await kv.range({ ...EVERY_KEY, revision }, call);
    const hash = createHash('sha256');
    for (const { key, value, createRevision, modRevision, version, lease: id } of kvs)
      hash.update(key).update(value).update([createRevision, modRevision, version, id].join());
    revisions.push(`${revision}: ${kvs.length} keys, ${hash.digest('hex')}`);
  }
  const compacted = await kv.range({ ...EVERY_KEY, revision: first - 1n }, call).catch(String);
  const watch = openWatch(url, [{ key: '\0', rangeEnd: '\0', startRevision: first }], call.headers);
  const events: string[] = [];
  while (events.at(-1)?.endsWith(`@${last}`) !== true) {
    const response = await watch.next();
    expect(response.canceled).toBe(false);
    for (const { type, kv: pair } of response.events)
      events.push(`${type} ${pair?.key} @${pair?.modRevision}`);
  }
  watch.abort();
  const leases = [];
  for (const ID of [...LEASES, REVOKED_LEASE]) {
    const { grantedTTL, keys } = await lease.leaseTimeToLive({ ID, keys: true }, call);
    leases.push({ grantedTTL, keys: keys.map(String).sort() });
  }
  const users = [];
  for (const name of (await auth.userList({}, call)).users)
    users.push({ name, roles: (await auth.userGet({ name }, call)).roles });
  const { perm } = await auth.roleGet({ role: 'app' }, call);
  return { revisions, compacted, events, leases, users, perm };
}

/** Fills an etcd and saves its snapshot. Returns what its clients see. */
async function saveEtcd() {
  const etcd = await EtcdProcess.start();
  const clients = await connect(etcd.url);
  const { kv, lease, auth } = clients;
  const choose = seededRandom(seed);
  for (const [at, ID] of [...LEASES, REVOKED_LEASE].entries())
    await lease.leaseGrant({ ID, TTL: BigInt(100_000 + at) });
  await write(clients, 40, [...LEASES, REVOKED_LEASE], choose);
  const compacted = (await kv.put({ key: bytes('other') })).header?.revision ?? 0n;
  await kv.compact({ revision: compacted, physical: true });
  await write(clients, 40, [...LEASES, REVOKED_LEASE], choose);
  await lease.leaseRevoke({ ID: REVOKED_LEASE });
  await auth.roleAdd({ name: 'app' });
  await auth.roleGrantPermission({
    name: 'app',
    perm: { permType: 2, key: bytes('app/'), rangeEnd: bytes('app0') },
  });
  await auth.userAdd({ name: 'machine', options: { noPassword: true } });
  for (const [name, password, role] of [
    ['root', 'first', 'root'],
    ['änn', 'sécret', 'app'],
  ] as const) {
    await auth.userAdd({ name, password, options: { noPassword: false } });
    await auth.userGrantRole({ user: name, role });
  }
  await auth.authEnable({});
  await etcdctl(etcd.url, AS_ROOT, 'snapshot', 'save', ofEtcd);
  const contents = await contentsOf(await connect(etcd.url, 'root', 'first'), compacted);
  await etcd.end('SIGTERM');
  return { compacted, contents, database: readFileSync(join(etcd.dataDir, 'member/snap/db')) };
}

let saving: ReturnType<typeof saveEtcd> | undefined;
let saved: Awaited<ReturnType<typeof saveEtcd>>;
beforeEach(async (context) => {
  requireProgram(context, 'etcd');
  saving ??= saveEtcd();
  saved = await saving;
});

async function expectPermissions(url: string): Promise<void> {
  const { kv, call } = await connect(url, 'änn', 'sécret');
  await kv.range({ key: bytes('app/a') }, call);
  await expect(kv.range({ key: bytes('other') }, call)).rejects.toThrow('permission denied');
  await expect(kv.range({ key: bytes('app/a') })).rejects.toThrow('user name is empty');
  await expect(connect(url, 'änn', 'wrong')).rejects.toThrow('authentication failed');
}

test('keys, history, leases and users move from etcd to raftchart, and back after more changes', async () => {
  const cluster = await ProcessCluster.prepare(['n1']);
  await cluster.restore(ofEtcd);
  await cluster.start();
  const url = cluster.endpointOf('n1');
  const root = await connect(url, 'root', 'first');

  expect(await contentsOf(root, saved.compacted)).toEqual(saved.contents);
  await expectPermissions(url);

  await write(root, 20, LEASES, seededRandom(seed + 1));
  for (const name of ['named', 'unnamed']) await root.auth.userAdd({ name, password: 'a:b ü' }, root.call);
  const [backup = '', exported = '', passwords = ''] = ['backup', 'exported', 'passwords'].map((name) =>
    join(directory, name),
  );
  await etcdctl(url, AS_ROOT, 'snapshot', 'save', backup);
  writeFileSync(passwords, 'named:a:b ü\r\n');

  const { code, stderr } = await run('snapshot', 'export', backup, exported, '--password-file', passwords);

  expect([code, stderr.match(/The user "\w+" cannot log in/g)]).toEqual([
    0,
    ['The user "unnamed" cannot log in'],
  ]);
  // This command also runs bbolt's consistency check.
  await etcdutl('snapshot', 'status', exported);
  expect(snapshotStatus(exported).hash).toBe(snapshotStatus(backup).hash);
  const etcd = await EtcdProcess.start({ path: exported });
  const back = await connect(etcd.url, 'root', 'first');
  expect(await contentsOf(back, saved.compacted)).toEqual(await contentsOf(root, saved.compacted));
  await expectPermissions(etcd.url);
  await connect(etcd.url, 'named', 'a:b ü');
  await expect(connect(etcd.url, 'unnamed', 'a:b ü')).rejects.toThrow('authentication failed');
  // Deleting everything makes etcd rebalance and free the pages that the export has written.
  const { header } = await back.kv.deleteRange(EVERY_KEY, back.call);
  await back.kv.compact({ revision: header?.revision ?? 0n, physical: true }, back.call);
  expect((await back.kv.range(EVERY_KEY, back.call)).count).toBe(0n);

  await root.auth.userChangePassword({ name: 'root', password: 'second' }, root.call);
  await etcdctl(url, '--user=root:second', 'snapshot', 'save', backup);
  const locked = { from: backup, to: join(directory, 'locked'), passwordFile: passwords };
  await expect(exportSnapshot(locked)).rejects.toThrow('Write a line root:PASSWORD');
  writeFileSync(passwords, 'root:first');
  await expect(exportSnapshot(locked)).rejects.toThrow('it is not the one in the snapshot');
  expect(existsSync(locked.to)).toBe(false);
});

const file = join(directory, 'changed.db');

function read(content: Uint8Array, skipsHashCheck = true) {
  writeFileSync(file, content);
  return readSnapshotFile({ path: file, skipsHashCheck });
}

/** The snapshot that a restore writes. */
const snapshotOf = ({ state }: ReturnType<typeof read>) =>
  wholeOf(new KeyValueSnapshot({ ...state, checksum: zlibChecksum, onClose: () => undefined }));

test('the database of a stopped etcd gives the same data as its snapshot, but needs --skip-hash-check', () => {
  expect(() => read(saved.database, false)).toThrow('--skip-hash-check');
  expect(snapshotOf(read(saved.database))).toEqual(snapshotOf(read(readFileSync(ofEtcd), false)));
});

test('permissions that grant nothing in etcd are dropped, and their role is named', () => {
  const ranges = [
    ['', '\0'],
    ['', 'z'],
    ['b', 'a'],
    ['b', 'b'],
    ['a', 'b'],
  ] as const;
  const permissions = ranges.map(([key, rangeEnd]) => ({ key: bytes(key), rangeEnd: bytes(rangeEnd) }));
  const role = toBinary(StoredRoleSchema, create(StoredRoleSchema, { name: bytes('old'), permissions }));
  const content = Buffer.alloc(1 << 20);
  const length = writeBoltFile(
    { [BUCKET.changes]: [], [BUCKET.meta]: [], [BUCKET.roles]: [[bytes('old'), role]] },
    (position, page) => void page.copy(content, position),
  );

  const { state, warnings } = read(content.subarray(0, length));

  expect([...state.auth.roles.values()]).toEqual([[{ type: 'read', key: 'a', rangeEnd: 'b' }]]);
  expect(warnings).toEqual(Array(4).fill(expect.stringContaining('The role "old" loses')));
});

// etcdutl comes with etcd 3.5, which conda-forge lacks, so this writes what its --bump-revision leaves.
test('a bumped revision, which has an empty record and is marked as compacted, is kept', () => {
  const idOf = (revision: number) => encodeChangeId({ revision, index: 0, isDeletion: false });
  const pair = create(KeyValueSchema, {
    key: Buffer.from('k'),
    createRevision: 2n,
    modRevision: 2n,
    version: 1n,
  });
  const content = Buffer.alloc(1 << 20);
  const length = writeBoltFile(
    {
      [BUCKET.changes]: [
        [idOf(2), toBinary(KeyValueSchema, pair)],
        [idOf(1002), Buffer.alloc(0)],
      ],
      [BUCKET.meta]: [[Buffer.from(SCHEDULED_COMPACTION), idOf(1002)]],
    },
    (position, bytes) => void bytes.copy(content, position),
  );

  const { store } = read(content.subarray(0, length)).state;

  expect([store.revision, store.compactRevision]).toEqual([1002, 1002]);
  expect(store.keysFrom('' as ByteString, undefined)).toEqual(['k']);
});

test('a long import reports the progress of each step', () => {
  onTestFinished(() => void vi.restoreAllMocks());
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 2000));
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);

  snapshotStatus(ofEtcd);

  const steps = stderr.mock.calls.map(([line]) => /^raftchart: (.*): \d\d?%\n$/.exec(String(line))?.[1]);
  expect(new Set(steps)).toEqual(
    new Set(['Computing the SHA-256', 'Indexing the history of etcd', 'Reading the keys of etcd']),
  );
});

describe('a damaged snapshot of etcd', () => {
  const pageBytesOf = (content: Buffer) => content.readUInt32LE(META.pageBytesAt);

  /** The positions of what looks like a page of this kind. Some of them may be free. */
  function pagesOf(content: Buffer, kind: number): number[] {
    const size = pageBytesOf(content);
    const positions = Array.from({ length: Math.floor(content.length / size) }, (_, id) => id * size);
    return positions.filter(
      (at) => content.readUInt32LE(at) === at / size && content[at + PAGE.kindAt] === kind,
    );
  }

  const inEach = (kind: number, change: (page: Buffer) => void) => (content: Buffer) => {
    for (const at of pagesOf(content, kind)) change(content.subarray(at));
  };
  const inMeta = (change: (page: Buffer) => void) =>
    inEach(PAGE_KIND.meta, (page) => {
      change(page);
      page.writeBigUInt64LE(metaChecksum(page), META.checksumAt);
    });
  const { branch, leaf } = PAGE_KIND;

  /** A single child may hold just the last changes of a revision, whose loss only the hash shows. */
  function keepOnlyLastChild(page: Buffer): void {
    const count = page.readUInt16LE(PAGE.countAt);
    const last = PAGE.headerBytes + ELEMENT_BYTES * (count - 1);
    page.copyWithin(PAGE.headerBytes, last, last + ELEMENT_BYTES);
    page.writeUInt16LE(1, PAGE.countAt);
  }

  test('is refused by its hash', () => {
    const content = readFileSync(ofEtcd);

    expect(() => read(content.subarray(0, -100), false)).toThrow('may be truncated');
    expect(() => read(content.fill(1, 1000, 1001), false)).toThrow('its SHA-256 does not match');
  });

  test.each<[RegExp, (content: Buffer) => unknown]>([
    [/meta page 0 has a wrong checksum/, (content) => content.fill(9, META.rootAt, META.rootAt + 2)],
    [/meta page 1 is missing/, (content) => content.fill(0, pageBytesOf(content), 2 * pageBytesOf(content))],
    [/its page size is 0 bytes/, inMeta((page) => page.writeUInt32LE(0, META.pageBytesAt))],
    [/should have \d+ pages/, inMeta((page) => page.writeUInt32LE(2 ** 31, META.pageCountAt))],
    [/refers to page 1,/, inMeta((page) => page.writeUInt32LE(1, META.rootAt))],
    [/page \d+ is used twice/, inEach(branch, (page) => page.copy(page, 24, 0, 8))],
    [/a change of revision \d+ is missing/, inEach(branch, keepOnlyLastChild)],
    [/page \d+ has the id 0/, inEach(leaf, (page) => page.fill(0, 0, 8))],
    [/claims to span/, inEach(leaf, (page) => page.fill(255, PAGE.overflowAt, PAGE.headerBytes))],
    [/more elements than fit/, inEach(leaf, (page) => page.fill(255, PAGE.countAt, PAGE.overflowAt))],
    [/ends outside of it/, inEach(leaf, (page) => page.fill(255, 28, 32))],
  ])('is refused without the hash, too: %s', (reason, damage) => {
    const content = readFileSync(ofEtcd);

    damage(content);

    expect(() => read(content)).toThrow(reason);
  });

  test('is either refused with a reason, or gives a state that a server can load', () => {
    const original = readFileSync(ofEtcd);
    const choose = seededRandom(seed);
    const pages = [...pagesOf(original, branch), ...pagesOf(original, leaf)];
    const size = pageBytesOf(original);
    const somewhere = () => oneOf(pages, choose) + choose(oneOf([16, 128, 1024, size], choose) - 4);
    const damages: readonly ((content: Buffer) => unknown)[] = [
      (content) => content.writeUInt8(choose(256), somewhere()),
      (content) =>
        content.writeUInt32LE(oneOf([0, 1, choose(100), 2 ** 31, 2 ** 32 - 1], choose), somewhere()),
      (content) => original.copy(content, oneOf(pages, choose) + 8, oneOf(pages, choose) + 8),
    ];
    let refusals = 0;

    for (let round = 0; round < 300; round++) {
      const content = Buffer.from(original);
      for (let left = 1 + choose(3); left > 0; left--) oneOf(damages, choose)(content);
      try {
        const sink = new KeyValueMachine({ checksum: zlibChecksum }).restore();
        sink.write(snapshotOf(read(choose(20) === 0 ? content.subarray(0, somewhere()) : content)));
        sink.finish();
      } catch (thrown) {
        if (!(thrown instanceof CommandLineError)) throw thrown;
        expect(thrown.message).toMatch(/the file is damaged: |root could not log in/);
        refusals += 1;
      }
    }

    expect(refusals).toBeGreaterThan(0);
  });
});
