/** The rows of a comparison. Each is named `kind`, `kind:N` or `kind:N@RATE`. */

import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { defined } from '../../runtime/base/assert.ts';
import { KV, WatchRequestSchema } from '../../runtime/server/api/protocol/rpc_pb.ts';
import { Subprocess } from '../lib/subprocess.ts';
import { type ComparedCluster, withClusters } from './compared-cluster.ts';
import { measureGoClient } from './go-client.ts';
import { GrpcCaller, grpcMessage, putKeys } from './grpc-caller.ts';
import { GrpcLoad, KEY_RANGE, MAX_CONNECTIONS, type Operation, smallKeys, VALUE_BYTES } from './grpc-load.ts';
import { Collection, OBJECT_BYTES, PAGE_KEYS, pages, updates, Watchers } from './kubernetes-load.ts';
import { type LoadOptions, type MeasuredLoad, measureLoad, runLoad, type Send } from './load.ts';

/** The result of one round. A row has only the figures that make sense for it. */
export interface Measurement {
  /** The CPU time of all servers per operation. */
  readonly cpuMicroseconds?: number;
  /** The duration that the title of the row describes. */
  readonly timeMs?: number;
  /** The growth of the server's resident memory per operation. */
  readonly memoryKiB?: number;
  readonly perSecond?: number;
  readonly p99Ms?: number;
  /** The time from the last response to a write until the last watch event. */
  readonly lagMs?: number;
  /** The number of terms that began during the round. */
  readonly elections?: number;
  readonly failed?: number;
}

export interface Workload<Cluster = ComparedCluster> {
  readonly name: string;
  readonly title: string;
  /** What sends the requests. Undefined if the row has no client. */
  readonly client?: 'Go' | 'Node.js' | undefined;
  /** Default: the rounds of the comparison. */
  readonly rounds?: number;
  measure(cluster: Cluster, timing: Timing): Promise<Measurement>;
}

export type Timing = Pick<LoadOptions, 'warmupMs' | 'durationMs'>;

const WATCHERS = 1000;
/** What resuming watchers have missed, and the keys that most of it has changed. */
const MISSED_CHANGES = 100_000;
const STATUS_KEYS = 5000;
/** The load of a small control plane. */
const LOW_RATE = { clients: 8, perSecond: 200 };
const pods = new Collection('/registry/pods/', 2000);
const configMaps = new Collection('/registry/configmaps/', 10_000);

/** What the Go client sends for a row. */
interface GoLoad {
  readonly operation: Operation | 'txn' | 'list';
  /** Default: the keys of the small calls. */
  readonly objects?: Collection;
  readonly watchers?: number;
}

interface Kind {
  /** `count` is the N of the row's name. */
  title(count: number): string;
  measure(cluster: ComparedCluster, options: LoadOptions): Promise<Measurement>;
  /** The same requests as those of `measure`. Without it, the row never uses the Go client. */
  readonly goLoad?: GoLoad;
  readonly hasNoClient?: true;
  /** Each round starts a cluster of its own, whose code V8 has not optimized yet. */
  readonly hasNewServers?: true;
}

const clientsText = (count: number) => `${count} ${count === 1 ? 'client' : 'clients'}`;

const txn: Kind = {
  title: (count) => `Watched transactions of 2 KB, ${clientsText(count)}`,
  measure: measureUpdates,
  goLoad: { operation: 'txn', objects: pods, watchers: 1 },
};

const kinds: Readonly<Record<string, Kind>> = {
  put: {
    title: (count) => `Puts of 256 bytes, ${clientsText(count)}`,
    measure: (cluster, options) => measureSmallCalls(cluster, options, 'put'),
    goLoad: { operation: 'put' },
  },
  read: {
    title: (count) => `Linearizable reads of 256 bytes, ${clientsText(count)}`,
    measure: (cluster, options) => measureSmallCalls(cluster, options, 'read'),
    goLoad: { operation: 'read' },
  },
  txn,
  fresh: { ...txn, title: (count) => `${txn.title(count)}, new servers`, hasNewServers: true },
  list: {
    title: (count) => `Pages of ${PAGE_KEYS} values of 2 KB, ${clientsText(count)}`,
    measure: measurePages,
    goLoad: { operation: 'list', objects: configMaps },
  },
  fanout: {
    title: (count) => `Puts of 256 bytes to ${WATCHERS} watchers, ${clientsText(count)}`,
    measure: measureFanOut,
    goLoad: { operation: 'put', watchers: WATCHERS },
  },
  streams: {
    title: (count) => `Opening one of ${count} watch streams on a new single server`,
    measure: measureStreams,
  },
  resume: {
    title: (count) => `Resuming one of ${count} watchers across ${MISSED_CHANGES} changes`,
    measure: measureResumption,
  },
  idle: { title: () => 'One second without clients', measure: measureIdle, hasNoClient: true },
  start: {
    title: () => 'The start of a single server, until it leads',
    measure: measureStart,
    hasNoClient: true,
  },
  // This row counts the requests that fail in an election. The Go client would end at the first one.
  starved: {
    title: (count) => `${LOW_RATE.perSecond} watched transactions/s beside ${count} busy processes`,
    measure: measureStarved,
  },
};

/** `goClient` is the path of the built Go client. Throws an Error that lists the valid names. */
export function workloadNamed(name: string, goClient?: string): Workload {
  const [, kindName = '', count = '1', rate] = /^([a-z]+)(?::([1-9]\d*))?(?:@([1-9]\d*))?$/.exec(name) ?? [];
  const kind = Object.hasOwn(kinds, kindName) ? kinds[kindName] : undefined;
  if (kind === undefined)
    throw new Error(
      `--rows has no row "${name}". Write KIND, KIND:CLIENTS or KIND:CLIENTS@RATE, such as txn:8@200. ` +
        `The kinds are ${Object.keys(kinds).join(', ')}. tools/bench/README.md lists all rows.`,
    );
  const clients = Number(count);
  if (kind.measure === measureUpdates && clients > pods.size)
    throw new Error(`Cannot measure ${name}: each client needs a key. Use at most ${pods.size} clients.`);
  const pace = rate === undefined ? {} : { perSecond: Number(rate) };
  const { goLoad } = kind;
  const usesGo = goClient !== undefined && goLoad !== undefined;
  const measure: Workload['measure'] = (cluster, timing) => {
    const options = { ...timing, ...pace, clients };
    return usesGo ? measureWithGo(cluster, options, goLoad, goClient) : kind.measure(cluster, options);
  };
  const onNewServers: Workload['measure'] = ({ program }, timing) =>
    withClusters([program], ([cluster]) => measure(cluster as ComparedCluster, timing));
  return {
    name,
    title: kind.title(clients) + (rate === undefined ? '' : `, ${rate}/s`),
    ...(!kind.hasNoClient && { client: usesGo ? 'Go' : 'Node.js' }),
    measure: kind.hasNewServers ? onNewServers : measure,
  };
}

/** Converts the figures of a load on three servers. */
export function measurementOf(load: MeasuredLoad): Measurement {
  const { putsPerSecond: perSecond, p99Ms, failed, leaderMicroseconds, followerMicroseconds } = load;
  return { cpuMicroseconds: leaderMicroseconds + 2 * followerMicroseconds, perSecond, p99Ms, failed };
}

/** With `watchers`, each request is a write, and the CPU time includes the delivery of its events. */
async function measureRequests(
  cluster: ComparedCluster,
  options: LoadOptions,
  send: Send,
  watchers?: Watchers,
): Promise<Measurement> {
  let [writes, lagMs] = [0, 0];
  const counted: Send = (client, onResponse) =>
    send(client, (failure) => {
      if (failure === null) writes += 1;
      onResponse(failure);
    });
  const run = async (phase: LoadOptions) => {
    const figures = await runLoad(phase, watchers === undefined ? send : counted);
    const endMs = performance.now();
    await watchers?.untilDelivered(writes);
    lagMs = performance.now() - endMs;
    return figures;
  };
  await watchers?.untilCreated();
  const measurement = measurementOf(await measureLoad(options, run, () => cluster.cpuMicroseconds()));
  return watchers === undefined ? measurement : { ...measurement, lagMs };
}

async function withCallers<Result>(
  cluster: ComparedCluster,
  clients: number,
  use: (callers: readonly GrpcCaller[]) => Promise<Result>,
): Promise<Result> {
  const { endpoint } = await cluster.leader();
  const length = Math.min(clients, MAX_CONNECTIONS);
  const callers = Array.from({ length }, () => new GrpcCaller(endpoint, cluster.tls));
  const result = await use(callers);
  for (const caller of callers) caller.close();
  return result;
}

/** Writes are followed by a compaction, so that every round starts from the same amount of data. */
async function measureSmallCalls(
  cluster: ComparedCluster,
  options: LoadOptions,
  operation: Operation,
  watchers?: Watchers,
): Promise<Measurement> {
  const load = new GrpcLoad((await cluster.leader()).endpoint, options.clients, operation, cluster.tls);
  const measurement = await measureRequests(cluster, options, load.sendNext, watchers);
  load.close();
  if (operation === 'put') await cluster.compact();
  return measurement;
}

async function measureUpdates(cluster: ComparedCluster, options: LoadOptions): Promise<Measurement> {
  const measurement = await withCallers(cluster, options.clients, async (callers) => {
    const send = await updates(callers, pods, options.clients);
    return measureRequests(
      cluster,
      options,
      send,
      new Watchers(callers, 1, () => ({ ...pods.range, prevKv: true })),
    );
  });
  await cluster.compact();
  return measurement;
}

function measurePages(cluster: ComparedCluster, options: LoadOptions): Promise<Measurement> {
  return withCallers(cluster, 1, async ([caller]) =>
    measureRequests(cluster, options, await pages(caller as GrpcCaller, configMaps)),
  );
}

function measureFanOut(cluster: ComparedCluster, options: LoadOptions): Promise<Measurement> {
  return withCallers(cluster, MAX_CONNECTIONS, (callers) =>
    measureSmallCalls(cluster, options, 'put', new Watchers(callers, WATCHERS, () => KEY_RANGE)),
  );
}

/** The keys are created before, and the store is compacted after, exactly as for the Node.js client. */
async function measureWithGo(
  cluster: ComparedCluster,
  options: LoadOptions,
  { operation, objects, watchers = 0 }: GoLoad,
  goClient: string,
): Promise<Measurement> {
  const revisions =
    objects && (await withCallers(cluster, 1, ([caller]) => objects.fill(caller as GrpcCaller)));
  const keys = objects ? Array.from({ length: objects.size }, (_, at) => objects.keyOf(at)) : smallKeys;
  const setup = {
    endpoint: (await cluster.leader()).endpoint,
    ...cluster.tls,
    operation,
    connections: operation === 'list' ? 1 : Math.min(Math.max(options.clients, watchers), MAX_CONNECTIONS),
    prefix: String((objects?.range ?? KEY_RANGE).key),
    keys: keys.map(String),
    revisions: revisions?.map(Number),
    valueBytes: objects ? OBJECT_BYTES : VALUE_BYTES,
    pageKeys: PAGE_KEYS,
    watchers,
  };
  const { lagMs, ...load } = await measureGoClient([goClient], setup, options, () =>
    cluster.cpuMicroseconds(),
  );
  if (operation === 'put' || operation === 'txn') await cluster.compact();
  return { ...measurementOf(load), ...(watchers > 0 && { lagMs }) };
}

const totalOf = async (cluster: ComparedCluster) =>
  (await cluster.cpuMicroseconds()).reduce((sum, time) => sum + time, 0);

async function measureIdle(cluster: ComparedCluster, { warmupMs, durationMs }: Timing): Promise<Measurement> {
  await pause(warmupMs);
  const before = await totalOf(cluster);
  await pause(durationMs);
  return { cpuMicroseconds: (((await totalOf(cluster)) - before) * 1000) / durationMs };
}

function measureStart({ program }: ComparedCluster): Promise<Measurement> {
  return withClusters(
    [program],
    async ([single]) => ({ cpuMicroseconds: await totalOf(single as ComparedCluster) }),
    { size: 1 },
  );
}

const STREAMS_AT_ONCE = 100;

/** Like etcd's Java client after a reconnect: one connection, and a stream for each watch. */
function measureStreams({ program }: ComparedCluster, { clients: count, warmupMs }: LoadOptions) {
  const measure = async (single: ComparedCluster, caller: GrpcCaller): Promise<Measurement> => {
    const open = (at: number) => {
      const requestUnion = { case: 'createRequest', value: { key: Buffer.from(`key${at}`) } } as const;
      const stream = caller.open('Watch/Watch', () => {});
      stream.write(grpcMessage(WatchRequestSchema, { requestUnion }));
      return once(stream, 'data');
    };
    const bytes = await single.leaderMemoryBytes();
    await pause(warmupMs);
    const microseconds = await totalOf(single);
    for (let at = 0; at < count; at += STREAMS_AT_ONCE)
      await Promise.all(
        Array.from({ length: Math.min(STREAMS_AT_ONCE, count - at) }, (_, more) => open(at + more)),
      );
    const cpuMicroseconds = ((await totalOf(single)) - microseconds) / count;
    return { cpuMicroseconds, memoryKiB: ((await single.leaderMemoryBytes()) - bytes) / 1024 / count };
  };
  const measureOn = (single: ComparedCluster) =>
    withCallers(single, 1, ([caller]) => measure(single, defined(caller)));
  return withClusters([program], ([single]) => measureOn(defined(single)), { size: 1 });
}

/** Like agents that reconnect: each watches a key or prefix that has changed once, among many others. */
async function measureResumption(cluster: ComparedCluster, options: LoadOptions): Promise<Measurement> {
  const { clients: count, warmupMs } = options;
  const keyOf = (agent: number) => Buffer.from(`/config/${agent}/version`);
  const prefixOf = (agent: number) => ({
    key: Buffer.from(`/config/${agent}/`),
    rangeEnd: Buffer.from(`/config/${agent}0`),
  });
  const statusOf = (change: number) => Buffer.from(`/status/${change % STATUS_KEYS}`);
  const measurement = await withCallers(cluster, MAX_CONNECTIONS, async (callers) => {
    const writer = defined(callers[0]);
    const { header } = await writer.request(KV.method.range, { key: keyOf(0) });
    const startRevision = defined(header).revision + 1n;
    await putKeys(writer, MISSED_CHANGES - count, { nameOf: statusOf, valueBytes: VALUE_BYTES });
    await putKeys(writer, count, { nameOf: keyOf, valueBytes: VALUE_BYTES });
    await pause(warmupMs);
    const microseconds = await totalOf(cluster);
    const rangeOf = (agent: number) => (agent % 2 === 0 ? { key: keyOf(agent) } : prefixOf(agent));
    await new Watchers(callers, count, (agent) => ({ ...rangeOf(agent), startRevision })).untilDelivered(1);
    return { cpuMicroseconds: ((await totalOf(cluster)) - microseconds) / count };
  });
  await cluster.compact();
  return measurement;
}

/** Each busy process also ends when this process does. */
const BUSY_LOOP = 'while kill -0 $PPID; do :; done';

async function measureStarved(cluster: ComparedCluster, options: LoadOptions): Promise<Measurement> {
  const { term } = await cluster.leader();
  const busy = Array.from(
    { length: options.clients },
    () => new Subprocess(['sh', '-c', BUSY_LOOP], { stdio: 'ignore' }),
  );
  // The scheduler's delays are long, so a short round would complete too few requests.
  const longer = { ...options, ...LOW_RATE, durationMs: 3 * options.durationMs };
  const measurement = await measureUpdates(cluster, longer).finally(() => {
    for (const loop of busy) loop.signal('SIGKILL');
  });
  return { ...measurement, elections: (await cluster.leader()).term - term };
}
