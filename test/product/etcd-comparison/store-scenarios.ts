/** Keys, transactions, watches and maintenance on one server. */

import { create } from '@bufbuild/protobuf';
import {
  type Compare_CompareResult,
  type Compare_CompareTarget,
  RangeRequestSchema,
} from '../../../runtime/server/api/protocol/rpc_pb.ts';
import { WatchClient } from '../../runtime/server/api/watch-client.ts';
import { bytes, errorText, outcome, putOf, textOf, times, until } from './observations.ts';
import { type Scenario, transcript } from './scenario.ts';
import type { Server } from './server.ts';

const base64 = (text: string) => bytes(text).toString('base64');
/** A value that no enum of the API has. */
const UNKNOWN = 9 as never;

/** The number of events in the first response of a watch of the prefix, from the first revision on. */
async function firstEventCount({ url }: Server, prefix: string): Promise<number> {
  const watch = new WatchClient(url);
  watch.create({ key: `${prefix}/`, rangeEnd: `${prefix}0`, startRevision: 1n });
  await watch.next();
  const { events } = await watch.next();
  watch.abort();
  return events.length;
}

export const storeScenarios: readonly Scenario[] = [
  {
    title: 'etcdctl reads, writes and compacts keys, and manages leases',
    both: { 'get a --rev=2': 'a\n1', txn: 'SUCCESS\n\nOK\n\nb\n2\n' },
    async observe(system) {
      const server = await system.single();
      await server.api.lease.leaseGrant({ ID: 7n, TTL: 9000n });
      const commands = [
        'put a 1',
        'put b 2',
        'put a 3 --prev-kv',
        'put c 4 --lease=7',
        'put c --ignore-value --lease=7',
        'put d 5 --lease=8',
        'put d 5 --ignore-lease',
        'get a --rev=2',
        'get a --rev=99',
        'get a c',
        'get b --from-key --keys-only',
        'get a z --sort-by=MODIFY --order=DESCEND --limit=2',
        'get a --consistency=s',
        'del a --prev-kv',
        'del a',
        'compact 4',
        'compact 4',
        'compact 99',
        'get a --rev=3',
        'get a --rev=4',
        'watch a --rev=2',
        'lease list',
        'lease keep-alive --once 7',
        'lease revoke 7',
        'lease revoke 7',
        'lease timetolive 7',
        'lease keep-alive --once 7',
        'get c',
        'lock job echo locked',
        'defrag',
        'alarm list',
        'endpoint health',
      ];
      const outputs = await transcript(server, commands);
      return { ...outputs, txn: await server.etcdctl('txn', 'value("b") = "2"\n\nput e 6\nget b\n\n\n') };
    },
  },
  {
    title: 'the gateway and the HTTP endpoints respond alike',
    both: { put: { status: 200 }, '/readyz': '200 ok' },
    async observe(system) {
      const server = await system.single();
      const key = base64('k');
      const seen: Record<string, unknown> = {};
      for (const [label, path, request] of [
        ['put', 'kv/put', { key, value: key }],
        ['range', 'kv/range', { key }],
        ['no key', 'kv/range', {}],
        ['future revision', 'kv/range', { key, revision: 9 }],
        ['delete', 'kv/deleterange', { key, prev_kv: true }],
        ['grant', 'lease/grant', { ID: 7, TTL: 9000 }],
        ['second grant', 'lease/grant', { ID: 7, TTL: 9000 }],
        ['unknown lease', 'lease/revoke', { ID: 8 }],
        ['alarms', 'maintenance/alarm', {}],
        ['auth status', 'auth/status', {}],
      ] as const) {
        const { status, body } = await server.post(path, request);
        // The member `error` has a scenario of its own.
        seen[label] = { status, ...body, error: undefined, header: Object.keys(body.header ?? {}) };
      }
      for (const path of ['/health', '/livez', '/readyz', '/version']) seen[path] = await server.get(path);
      return seen;
    },
  },
  {
    title: 'a full store raises NOSPACE, and accepts writes again after compact, defrag and disarm',
    both: { refusal: 'ResourceExhausted: etcdserver: mvcc: database space exceeded', 'put k v+': 'OK' },
    async observe(system) {
      const server = await system.single({ 'quota-backend-bytes': String(4 << 20) });
      const { kv } = server.api;
      const refusal = await until('the store is full', async () => {
        const result = await outcome(kv.put({ key: bytes('large'), value: Buffer.alloc(200_000) }));
        return result !== 'ok' && result;
      });
      await until('the alarm is raised', async () => (await server.etcdctl('alarm list')) !== '');
      const alarms = (await server.etcdctl('alarm list')).replace(/\d+/, 'ID');
      const health = await server.get('/health');
      const whileFull = await transcript(server, ['put k v', 'lease grant 60', 'get large --keys-only']);
      const { header } = await kv.deleteRange({ key: bytes('large') });
      await server.etcdctl(`compact ${header?.revision} --physical`);
      await server.etcdctl('defrag');
      await server.etcdctl('alarm disarm');
      const after = {
        'put k v+': (await server.etcdctl('put k v')).trim(),
        left: await server.etcdctl('alarm list'),
      };
      return { refusal, alarms, health, ...whileFull, ...after };
    },
  },
  {
    title: '`dbSize` after a compaction',
    claims: {
      'Shrinks at once.': { isHalvedByCompaction: true },
      'Shrinks only with Defragment.': { isHalvedByCompaction: false },
    },
    both: { isHalvedByDefragment: true },
    async observe(system) {
      const { kv, maintenance } = (await system.single()).api;
      for (let left = 20; left > 0; left--) await kv.put({ key: bytes('k'), value: Buffer.alloc(200_000) });
      const isHalved = async () => (await maintenance.status({})).dbSize < 2_000_000n;
      await until('the size includes the writes', async () => !(await isHalved()));
      await kv.compact({ revision: 21n, physical: true });
      const isHalvedByCompaction = await isHalved();
      await maintenance.defragment({});
      return { isHalvedByCompaction, isHalvedByDefragment: await isHalved() };
    },
  },
  {
    title: 'Hash, HashKV',
    claims: {
      "Equal on servers with equal histories, but not comparable with etcd's.": { hash: 1_468_236_650 },
      'A checksum of the bbolt records.': { hash: 3_658_645_045 },
    },
    both: { isEqualOnAnother: true },
    async observe(system) {
      const hashOfNewServer = async () => {
        const { kv, maintenance } = (await system.single()).api;
        await kv.put({ key: bytes('k'), value: bytes('v') });
        return (await maintenance.hashKV({})).hash;
      };
      const [hash, other] = [await hashOfNewServer(), await hashOfNewServer()];
      return { hash, isEqualOnAnother: hash === other };
    },
  },
  {
    title: 'Transaction size',
    claims: {
      'Also limited in total, including nested operations.': {
        nested: 'InvalidArgument: etcdserver: too many operations in txn request',
      },
      'Limited per list.': { nested: 'ok' },
    },
    both: { fullList: 'ok', longerList: 'InvalidArgument: etcdserver: too many operations in txn request' },
    async observe(system) {
      const { kv } = (await system.shared()).api;
      const puts = (count: number, list = 0) => times(count, (at) => putOf(`size/${list}/${at}`));
      const lists = times(64, (list) => ({
        request: { case: 'requestTxn' as const, value: { success: puts(64, list) } },
      }));
      return {
        fullList: await outcome(kv.txn({ success: puts(128) })),
        longerList: await outcome(kv.txn({ success: puts(129) })),
        nested: await outcome(kv.txn({ success: lists })),
      };
    },
  },
  {
    title: 'Comparison with an unknown result or target',
    claims: {
      'Rejected.': { result: 'rejected', target: 'rejected', unequalTarget: 'rejected' },
      'An unknown result is true, and an unknown target is equal.': {
        result: true,
        target: true,
        unequalTarget: false,
      },
    },
    async observe(system) {
      const { kv } = (await system.shared()).api;
      const compare = (result: Compare_CompareResult, target: Compare_CompareTarget) =>
        kv.txn({ compare: [{ key: bytes('compared'), result, target }] }).then(
          ({ succeeded }) => succeeded,
          (thrown) => errorText(thrown).replace(/^InvalidArgument.*/, 'rejected'),
        );
      return {
        result: await compare(UNKNOWN, 0),
        target: await compare(0, UNKNOWN),
        unequalTarget: await compare(3, UNKNOWN),
      };
    },
  },
  {
    title: 'Error at the gateway',
    claims: {
      "Has `error` besides `message`, as in etcd's own builds.": { error: 'etcdserver: key is not provided' },
      "Debian's build has only `message`.": { error: undefined },
    },
    both: { message: 'etcdserver: key is not provided' },
    async observe(system) {
      const { error, message } = (await (await system.shared()).post('kv/range', {})).body;
      return { error, message };
    },
  },
  {
    title: 'Misspelled enum value in JSON',
    claims: {
      'Rejected.': { enumValue: 400 },
      "Ignored by newer gateways, as in Debian's build.": { enumValue: 200 },
    },
    both: { field: 200 },
    async observe(system) {
      const server = await system.shared();
      const range = async (more: object) =>
        (await server.post('kv/range', { key: base64('k'), ...more })).status;
      return { enumValue: await range({ sort_order: 'DESCENT' }), field: await range({ limmit: 1 }) };
    },
  },
  {
    title: '`range_end` present but empty (clients omit it)',
    claims: { 'Reads one key.': { keys: ['~1'] }, 'The range has no end.': { keys: ['~1', '~2'] } },
    async observe(system) {
      const { kv } = (await system.shared()).api;
      await kv.txn({ success: [putOf('~1'), putOf('~2')] });
      const request = create(RangeRequestSchema, { key: bytes('~1') });
      // The encoder omits an empty field that it knows.
      request.$unknown = [{ no: 2, wireType: 2, data: Uint8Array.of(0) }];
      return { keys: (await kv.range(request)).kvs.map(({ key }) => textOf(key)) };
    },
  },
  {
    title: 'Transaction that deletes up to `\\0`, then puts a key in that range with `ignore_value`',
    claims: { 'The key gets an empty value.': { value: '' }, 'The server crashes.': { value: 'crashed' } },
    async observe(system) {
      const server = await system.single();
      const { kv } = server.api;
      await kv.put({ key: bytes('b'), value: bytes('old') });
      const deletion = {
        case: 'requestDeleteRange',
        value: { key: bytes('a'), rangeEnd: bytes('\0') },
      } as const;
      await outcome(kv.txn({ success: [{ request: deletion }, putOf('b', { ignoreValue: true })] }));
      const read = () =>
        kv.range({ key: bytes('b') }).then(
          ({ kvs }) => kvs.map(({ value }) => textOf(value)),
          () => undefined,
        );
      const [value] = await until('the server responds or exits', async () =>
        server.process.isRunning ? read() : ['crashed'],
      );
      return { value };
    },
  },
  {
    title: 'Watch response size',
    claims: {
      'A response ends with the revision in which it reaches 512 KiB or 1,000 events.': {
        small: 1000,
        large: 3,
      },
      'Up to 1,000 revisions.': { small: 2000, large: 5 },
    },
    async observe(system) {
      const server = await system.shared();
      const { kv } = server.api;
      for (let round = 0; round < 11; round++)
        await Promise.all(times(100, () => kv.txn({ success: [putOf('small/a'), putOf('small/b')] })));
      await Promise.all(times(5, () => kv.put({ key: bytes('large/a'), value: Buffer.alloc(200_000) })));
      return { small: await firstEventCount(server, 'small'), large: await firstEventCount(server, 'large') };
    },
  },
  {
    title: 'Watch event whose `prev_kv` is compacted',
    claims: {
      'The watch is canceled as compacted.': { events: 0, compactRevision: 4 },
      'The event comes without it.': { events: 1, compactRevision: 0 },
    },
    async observe(system) {
      const server = await system.single();
      for (let count = 0; count < 2; count++) await server.api.kv.put({ key: bytes('a') });
      await server.api.kv.compact({ revision: 3n, physical: true });
      const watch = new WatchClient(server.url);
      watch.create({ key: 'a', startRevision: 3n, prevKv: true });
      await watch.next();
      const { events, compactRevision } = await watch.next();
      watch.abort();
      const previous = events.filter(({ prevKv }) => prevKv !== undefined);
      return { events: events.length, previous, compactRevision: Number(compactRevision) };
    },
  },
  {
    title: 'Status',
    claims: {
      'Has `dbSizeQuota`, as in etcd 3.6.': { hasQuota: true },
      'Lacks it.': { hasQuota: false },
    },
    async observe(system) {
      const { body } = await (await system.shared()).post('maintenance/status', {});
      const { dbSizeQuota, ...others } = body;
      return {
        hasQuota: dbSizeQuota !== undefined,
        fields: Object.keys(others).sort(),
        version: body.version,
      };
    },
  },
  {
    title: 'Downgrade',
    claims: { 'Not implemented.': { status: 501 }, 'Validates the target version.': { status: 200 } },
    async observe(system) {
      const server = await system.shared();
      return {
        status: (await server.post('maintenance/downgrade', { action: 'VALIDATE', version: '3.4.0' })).status,
      };
    },
  },
];
