/** Every public function refuses options that it does not have. */

import { expect, it, onTestFinished } from 'vitest';
import * as raftchart from '../../../runtime/entry-points/node.ts';
import { OpenedHosts } from '../../runtime/groups/opened-hosts.ts';
import { ThreadNodes } from '../../runtime/node/thread/thread-nodes.ts';
import { NodeCluster } from '../../runtime/raft/node-cluster.ts';
import { optionParameters } from './option-parameters.ts';

const machine = { apply: () => new Uint8Array(0), query: () => new Uint8Array(0) };
const job = () => 1;
let local: raftchart.RaftNode;
let threadNode: raftchart.HostedNode;
let host: raftchart.RaftHost;
let table: raftchart.Table<number>;

/** Calls a function with the given options; the other arguments are valid. */
type Call = (options: never) => unknown;

const calls: Readonly<Record<string, Call>> = {
  'ApiServer.start': (options) => raftchart.ApiServer.start(options),
  'HostedNode.close': (options) => threadNode.close(options),
  'HostedNode.reconfigure': (options) => threadNode.reconfigure([options]),
  'HostedNode.whileLeading': (options) => threadNode.whileLeading(job, options),
  'LiveTrace.watch': (options) => new raftchart.LiveTrace().watch({} as never, options),
  'MainLocks.request': (options) => threadNode.locks.request('a', options, job),
  'Locks.query': (options) => local.locks.query('a', options),
  'Locks.request': (options) => local.locks.request('a', options, job),
  'RaftHost.close': (options) => host.close(options),
  'RaftHost.openGroup': (options) => host.openGroup('a', options),
  'RaftHost.removeGroup': (options) => host.removeGroup('a', options),
  'RaftHost.whileLeading': (options: object) => host.whileLeading(job, { name: 'a', ...options }),
  'RaftNode.close': (options) => local.close(options),
  'RaftNode.reconfigure': (options) => local.reconfigure([options]),
  'RaftNode.whileLeading': (options) => local.whileLeading(job, options),
  'SharedMap.compareAndSet': (options) => raftchart.openMap(local, 'a').compareAndSet('a', 1, 2, options),
  'SharedMap.delete': (options) => raftchart.openMap(local, 'a').delete('a', options),
  'SharedMap.entries': (options) => raftchart.openMap(local, 'a').entries(options),
  'SharedMap.get': (options) => raftchart.openMap(local, 'a').get('a', options),
  'SharedMap.set': (options) => raftchart.openMap(local, 'a').set('a', 1, options),
  'SharedMap.update': (options) => raftchart.openMap(local, 'a').update('a', job, options),
  'SharedMap.watch': (options) => raftchart.openMap(local, 'a').watch(options).next(),
  'Table.changeAll': (options) => table.changeAll([options]),
  'Table.compareAndSet': (options) => table.compareAndSet('a', 1, 2, options),
  'Table.configure': (options) => table.configure(options),
  'Table.delete': (options) => table.delete('a', options),
  'Table.get': (options) => table.get('a', options),
  'Table.merge': (options) => table.merge('a', options),
  'Table.set': (options) => table.set('a', 1, options),
  'Table.split': (options) => table.split('a', options),
  'Table.move': (options) => table.move('a', ['h1'], options),
  'Table.entries': (options) => table.entries(options).next(),
  'TracingCore.join': (options) => new raftchart.TracingCore({} as never).join({} as never, options),
  backUp: (options) => raftchart.backUp(local, 'a', options),
  backUpTable: (options) => raftchart.backUpTable(table, 'a', options),
  defineMachine: (options) => raftchart.defineMachine(options),
  encodeSessionCommand: (options: object) => raftchart.encodeSessionCommand({ kind: 'open', ...options }),
  'new FileStorage': (options) => new raftchart.FileStorage(options),
  'new KeyValueMachine': (options) => new raftchart.KeyValueMachine(options),
  'new ManualServer': (options) => new raftchart.ManualServer(options),
  'new MemoryNetwork': (options) => new raftchart.MemoryNetwork(options),
  'new MemoryStorage': (options) => new raftchart.MemoryStorage(options),
  'new RaftNode': (options) => new raftchart.RaftNode(options),
  'new SessionMachine': (options) => new raftchart.SessionMachine(machine, options),
  'new TcpTransport': (options) => new raftchart.TcpTransport(options),
  'new TracingCore': (options) => new raftchart.TracingCore(options),
  hostMetrics: (options) => raftchart.hostMetrics(host, options),
  onDisk: (options) => raftchart.onDisk({} as never, options),
  openHost: (options) => raftchart.openHost(options),
  openNode: (options) => raftchart.openNode(options),
  openNodeInThread: (options) => raftchart.openNodeInThread(options),
  openTable: (options) => raftchart.openTable(host, 'a', options),
  openTrace: (options) => raftchart.openTrace('', options),
  removeHost: (options) => raftchart.removeHost(host, 'h2', options),
  restoreBackup: (options) => raftchart.restoreBackup('a', 'b', options),
  restoreTable: (options) => raftchart.restoreTable(host, 'b', ['a'], options),
  retireHost: (options) => raftchart.retireHost(host, 'h2', options),
};

/** Puts the options where the path says: `['timers']` makes `{ timers: options }`. */
const nested = (path: readonly string[], options: object): object =>
  path.reduceRight((inner, name) => {
    const isList = name.endsWith('[]');
    return { [isList ? name.slice(0, -2) : name]: isList ? [inner] : inner };
  }, options);

const outcomeOf = async (call: Call | undefined, options: object): Promise<unknown> => {
  try {
    return await call?.(options as never);
  } catch (thrown) {
    return thrown;
  }
};

it('an unknown option is refused by every public function that has options, and in every nested object', async () => {
  const cluster = new NodeCluster(1);
  onTestFinished(() => cluster.stop());
  await cluster.start();
  local = cluster.node('n1');
  threadNode = await (await ThreadNodes.prepare('n1')).open('n1');
  const hosts = await OpenedHosts.open();
  host = hosts.host('h1');
  [table] = await hosts.table<number>('a', { splitBy: 'range' });
  // Exported only as a property of HostedNode.
  const parameters = ['MainLocks.request', ...optionParameters()];

  const accepted: string[] = [];
  for (const parameter of parameters) {
    const [, call = '', rest = ''] = /^((?:new )?\S+) ?(.*)$/.exec(parameter) ?? [];
    const outcome = await outcomeOf(
      calls[call],
      nested(rest.split(' ').filter(Boolean), { noSuchOption: 1 }),
    );
    const isRefused = outcome instanceof raftchart.InvalidOptionsError;
    if (!isRefused || !outcome.message.includes('noSuchOption')) accepted.push(`${parameter}: ${outcome}`);
  }

  expect(accepted).toEqual([]);
  expect(parameters).toEqual(expect.arrayContaining([...Object.keys(calls), 'openNode timers']));
});
