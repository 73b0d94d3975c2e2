/** Measures how long each kind of request, and snapshots, block the event loop of a server with much data. */

import { availableParallelism } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import type { MessageInitShape } from '@bufbuild/protobuf';
import { Lease } from '../../runtime/server/api/protocol/lease_pb.ts';
import {
  KV,
  Maintenance,
  RangeRequest_SortOrder as Order,
  RangeRequest_SortTarget as Target,
  Watch,
} from '../../runtime/server/api/protocol/rpc_pb.ts';
import { type BenchCluster, withCluster } from './cluster-process.ts';
import { GrpcCaller, KEYS_PER_TRANSACTION, putKeys } from './grpc-caller.ts';
import { blockedMs, type LongestBlock } from './loop-monitor.ts';
import { progress } from './progress.ts';

/** Just below etcd's limit for a request. */
const largestValue = Buffer.alloc(1_500_000, 7);
const RANGES_PER_TRANSACTION = 127;

const all = { key: Buffer.from('key/'), rangeEnd: Buffer.from('key0') };
const nameOf = (key: number) => Buffer.from(`key/${String(key).padStart(9, '0')}`);

const AFTERWARDS_MS = 500;
const VALUE_BYTES = 100;
const LEASE = 1n;

const fill = (caller: GrpcCaller, keys: number, lease = 0n) =>
  putKeys(caller, keys, { nameOf, valueBytes: VALUE_BYTES, lease });

type Request = (caller: GrpcCaller) => Promise<unknown>;

function requests(keys: number): Readonly<Record<string, Request>> {
  const range = (more: MessageInitShape<typeof KV.method.range.input>) => (caller: GrpcCaller) =>
    caller.call(KV.method.range, { ...all, ...more });
  const json = { key: all.key.toString('base64'), range_end: all.rangeEnd.toString('base64') };
  const keysPerRange = Math.ceil(keys / RANGES_PER_TRANSACTION);
  const ranges = Array.from({ length: RANGES_PER_TRANSACTION }, (_, at) => ({
    key: nameOf(at * keysPerRange),
    rangeEnd: nameOf((at + 1) * keysPerRange),
  }));
  const write = { request: { case: 'requestPut', value: { key: Buffer.from('other') } } } as const;
  return {
    idle: async () => {},
    'range over gRPC': range({}),
    'range in JSON': (caller) => caller.post('kv/range', json),
    'range, sorted by value': range({ sortTarget: Target.VALUE, sortOrder: Order.DESCEND }),
    'range, filtered': range({ minModRevision: BigInt(keys) }),
    'range at an old revision': range({
      revision: BigInt(Math.ceil(keys / KEYS_PER_TRANSACTION / 2) + 1),
    }),
    'watch of all earlier changes': (caller) => {
      const createRequest = { ...all, startRevision: 1n };
      const requestUnion = { case: 'createRequest', value: createRequest } as const;
      return caller.call(Watch.method.watch, { requestUnion }, keys * VALUE_BYTES);
    },
    snapshot: (caller) => caller.call(Maintenance.method.snapshot, {}),
    'transaction that reads all keys': (caller) =>
      caller.call(KV.method.txn, {
        success: [write, ...ranges.map((value) => ({ request: { case: 'requestRange', value } }) as const)],
      }),
    'transaction that deletes all keys': (caller) =>
      caller.call(KV.method.txn, {
        success: [
          write,
          ...ranges.map((value) => ({ request: { case: 'requestDeleteRange', value } }) as const),
        ],
      }),
    'puts in transactions of 100': async (caller) => {
      await caller.call(Lease.method.leaseGrant, { ID: LEASE, TTL: 600n });
      await fill(caller, keys, LEASE);
    },
    'revoking a lease with all keys': (caller) => caller.call(Lease.method.leaseRevoke, { ID: LEASE }),
    'the same puts without a lease': (caller) => fill(caller, keys),
    'deletion of all keys': (caller) => caller.call(KV.method.deleteRange, { ...all, prevKv: true }),
    checksum: (caller) => caller.call(Maintenance.method.hashKV, {}),
    compaction: (caller) =>
      caller.call(KV.method.compact, {
        revision: BigInt(3 * Math.ceil(keys / KEYS_PER_TRANSACTION)),
        physical: true,
      }),
    'put of 1.5 MB over gRPC': (caller) =>
      caller.call(KV.method.put, { key: Buffer.from('large'), value: largestValue }),
    'put of 1.5 MB in JSON': (caller) =>
      caller.post('kv/put', { key: 'bGFyZ2U=', value: largestValue.toString('base64') }),
  };
}

export function benchBlocked(keys: number) {
  // With more servers than CPUs, the result would include the time that they wait for each other.
  const servers = Math.min(3, Math.max(1, availableParallelism() - 1));
  return withCluster({ servers }, async (cluster) => {
    const caller = new GrpcCaller(cluster.endpoints[await cluster.leader()] as string);
    progress(`writing ${keys} keys`);
    await fill(caller, keys);
    /** The longest event-loop stall on any server, by kind of request. */
    const longest: Record<string, LongestBlock> = {};
    for (const [name, request] of Object.entries(requests(keys))) {
      progress(name);
      await takeLongest(cluster);
      await request(caller);
      // Some of the work may happen after the response.
      await pause(AFTERWARDS_MS);
      longest[name] = await takeLongest(cluster);
    }
    caller.close();
    return { keys, servers, longest };
  });
}

/** A transaction then has 1 MB. */
const LARGE_VALUE_BYTES = 10_000;
/** Each replaces an older one, except perhaps the first. */
const SNAPSHOTS = 3;
/** The store is compacted after this many keys have been overwritten, so that it keeps its size. */
const KEYS_PER_ROUND = 2000;
/** The last snapshot's predecessor and the log before it are deleted in this time. */
const DELETION_MS = 3000;

/** Three servers take snapshots, while one client overwrites large values and another sends small puts. */
export function benchSnapshots(megabytes: number) {
  return withCluster({ servers: 3 }, async (cluster) => {
    const caller = new GrpcCaller(cluster.endpoints[await cluster.leader()] as string);
    const statuses = () =>
      Promise.all(cluster.processes.map((server) => server.request({ kind: 'status' }, 'status')));
    const term = async () => Math.max(...(await statuses()).map(({ currentTerm }) => currentTerm));
    const write = (keys: number) => putKeys(caller, keys, { nameOf, valueBytes: LARGE_VALUE_BYTES });
    const smallPut = () => caller.request(KV.method.put, { key: Buffer.from('small') });
    const keys = (megabytes * 1e6) / LARGE_VALUE_BYTES;
    const overwrite = async () => {
      await write(Math.min(keys, KEYS_PER_ROUND));
      await caller.call(KV.method.compact, { revision: (await smallPut()).header?.revision ?? 0n });
    };
    let failed = 0;
    const countFailure = () => {
      failed += 1;
    };
    const firstTerm = await term();
    progress(`writing ${megabytes} MB`);
    await write(keys);

    progress(`overwriting until each server has taken ${SNAPSHOTS} snapshots`);
    await takeLongest(cluster);
    let isLoading = true;
    const smallPuts = (async () => {
      while (isLoading) await smallPut().catch(countFailure);
    })();
    /** By server. The first is from before the load. */
    const snapshotIndexes = cluster.processes.map(() => new Set<number>());
    while (snapshotIndexes.some(({ size }) => size <= SNAPSHOTS)) {
      for (const [at, { snapshotIndex }] of (await statuses()).entries())
        snapshotIndexes[at]?.add(snapshotIndex);
      await overwrite().catch(countFailure);
    }
    await pause(DELETION_MS);
    isLoading = false;
    await smallPuts;
    caller.close();
    const longest = { [`snapshots of ${megabytes} MB under load`]: await takeLongest(cluster) };
    return { megabytes, longest, elections: (await term()) - firstTerm, failed };
  });
}

/** The longest stall on any server since the last call. */
async function takeLongest({ processes }: BenchCluster): Promise<LongestBlock> {
  const reports = await Promise.all(
    processes.map((server) => server.request({ kind: 'longest block' }, 'longest block')),
  );
  return reports.map(({ longest }) => longest).reduce(worse);
}

const worse = (one: LongestBlock, other: LongestBlock) => (blockedMs(one) < blockedMs(other) ? other : one);
