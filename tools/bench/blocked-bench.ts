/** Measures how long each kind of request blocks the event loop of a server that has many keys. */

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
import { withCluster } from './cluster-process.ts';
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
    const takeLongest = async () => {
      const reports = await Promise.all(
        cluster.processes.map((server) => server.request({ kind: 'longest block' }, 'longest block')),
      );
      return reports.map(({ longest }) => longest).reduce(worse);
    };
    progress(`writing ${keys} keys`);
    await fill(caller, keys);
    /** The longest event-loop stall on any server, by kind of request. */
    const longest: Record<string, LongestBlock> = {};
    for (const [name, request] of Object.entries(requests(keys))) {
      progress(name);
      await takeLongest();
      await request(caller);
      // Some of the work may happen after the response.
      await pause(AFTERWARDS_MS);
      longest[name] = await takeLongest();
    }
    caller.close();
    return { keys, servers, longest };
  });
}

const worse = (one: LongestBlock, other: LongestBlock) => (blockedMs(one) < blockedMs(other) ? other : one);
