/** A snapshot is read back while it is written, and replaces the log only if the parser accepts it. */
import { expect, it, onTestFinished, vi } from 'vitest';
import type { NodeProblem } from '../../../runtime/raft/node-problem.ts';
import { WITH_LISTED_REVISIONS } from '../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { KeyValueStore } from '../../../runtime/store/key-value-store.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import type { KvRequest } from '../../../runtime/store/requests.ts';
import { VirtualHosts } from '../groups/virtual-hosts.ts';
import { NodeCluster } from '../raft/node-cluster.ts';
import { omitKeysFromSnapshots } from './damaged-snapshots.ts';
import { ask, compact, del, grant, key, keysOf, put, range, txn } from './kv-driver.ts';

function machineAfter(...requests: KvRequest[]) {
  const machine = new KeyValueMachine();
  machine.onVersion(WITH_LISTED_REVISIONS);
  for (const request of requests) ask(machine, request);
  return { machine, store: machine.readable as KeyValueStore };
}

const deleteFromB = del('b', { rangeEnd: key('\0') });
const history = [put('b'), txn([], [put('c'), put('a'), deleteFromB])];

it.each<[string, KvRequest[], KvRequest[]]>([
  ['is empty', [], []],
  ['lacks a change', [], [put('c'), put('a'), del('b')]],
  ['has another key', [], [put('c'), put('A'), deleteFromB]],
  ['has the changes of one key in another order', [], [deleteFromB, put('c'), put('a')]],
  ['is empty at the compacted revision', [compact(3)], []],
  ['lacks a put of the compacted revision', [compact(3)], [deleteFromB]],
])('a snapshot fails for good, without its last section, if a list %s', (_, more, listed) => {
  const { machine, store } = machineAfter(...history, ...more);
  const other = machineAfter(txn([], [put('b'), put('c')]), txn([], listed as []));
  vi.spyOn(store, 'changesFrom').mockReturnValue(other.store.changesFrom(3));

  const source = machine.snapshot();

  for (const _call of [1, 2])
    expect(() => source.next()).toThrow(/verification: .* the changes of revision 3/);
});

it('a snapshot fails if it lacks the lease of a key', () => {
  const { machine, store } = machineAfter(grant(7n), put('a', '', { lease: 7n }));
  vi.spyOn(store.leases, 'namesFrom').mockReturnValue([]);

  expect(() => machine.snapshot().next()).toThrow(/verification: .* a lease that exists/);
});

it('a server keeps its log and reports it, restarts with all keys, and compacts later', async () => {
  const problems: NodeProblem[] = [];
  const compactionLimits = { maxEntries: 5, maxBytes: 1_000_000, keptEntries: 0, pieceBytes: 64 };
  const cluster = new NodeCluster(1, { compactionLimits, onProblem: (problem) => problems.push(problem) });
  onTestFinished(() => cluster.stop());
  const restartAndPut = async (names: string) => {
    await cluster.nodes.get('n1')?.stop();
    const stateMachine = new KeyValueMachine();
    await cluster.startNode('n1', { stateMachine });
    await cluster.elect('n1');
    await putAll(names);
    return keysOf(stateMachine, range('a', { rangeEnd: key('\0') })).join('');
  };
  const putAll = async (names: string) => {
    for (const name of names)
      await Promise.all([cluster.node('n1').propose(encodeRequest(put(name))), cluster.pass(20)]);
  };
  const repair = omitKeysFromSnapshots();

  await restartAndPut('abcdef');
  expect(problems).toMatchObject([
    {
      kind: 'snapshotRefused',
      detail: expect.stringMatching(
        /^Cannot compact .* keeps it .* 0 keys, but the store had 4\. This is a bug/,
      ),
    },
  ]);
  expect(await restartAndPut('g')).toBe('abcdefg');
  expect(cluster.node('n1').status()).toMatchObject({ snapshotIndex: 0, firstLogIndex: 1 });

  repair();
  await putAll('hijkl');
  expect(cluster.node('n1').status().firstLogIndex).toBeGreaterThan(7);
  expect(await restartAndPut('m')).toBe('abcdefghijklm');
});

it("a shard keeps its log, reports it to the host's onProblem, and compacts later", async () => {
  const problems: string[] = [];
  const hosts = new VirtualHosts(['h1'], { onProblem: ({ kind }) => problems.push(kind) });
  onTestFinished(() => hosts.host('h1').close());
  const table = await hosts.table<string>('pages', { splitBy: 'range', copies: 1 });
  const snapshotIndexes = () =>
    [...hosts.host('h1').openNodes.values()].map((node) => node.status().snapshotIndex);
  const repair = omitKeysFromSnapshots();

  for (let page = 0; page < 8; page++) await hosts.settle(table.set('page', 'x'.repeat(500_000)));
  await hosts.pass(3000);
  expect(new Set(problems)).toEqual(new Set(['snapshotRefused']));
  expect(Math.max(...snapshotIndexes())).toBe(0);

  repair();
  await hosts.pass(60_000);
  expect(Math.max(...snapshotIndexes())).toBeGreaterThan(0);
});
