/** With a majority running, everything serves, and has all keys that were acknowledged. */

import { type NodeWithStore, openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import type { DataSet, Group } from './data-set.ts';
import type { MemberMachine } from './member-machine.ts';
import type { MemberProgram } from './member-program.ts';
import { type Cluster, idsOf, without } from './operated-cluster.ts';

/** Large enough for a table with small shards to split during a run. */
const VALUE = 'v'.repeat(300);

interface Handle {
  add(key: string): Promise<unknown>;
  keys(): Promise<string[]>;
}

export async function checkData(cluster: Cluster): Promise<void> {
  const { random } = cluster.operator;
  const checks = cluster.data
    .filter((set) => cluster.serves(set))
    .flatMap((set) => random.sample(cluster.runnersOf(set), 3).map((each) => checkOn(cluster, each, set)));
  await Promise.all(checks);
}

export async function checkOn(cluster: Cluster, machine: MemberMachine, set: DataSet): Promise<void> {
  const { operator } = cluster;
  const where = `${set.label} on ${machine.id}, with [${idsOf(cluster.absent)}] down`;
  const key = `${operator.random.pick([...'akz'])}${++cluster.writeCount}`;
  const use = <Result>(verb: string, call: (handle: Handle) => Promise<Result>) =>
    operator.insist(`${verb} ${where}`, () => machine.call((program) => open(program, set).then(call)));

  await use('write to', (handle) => handle.add(key));
  set.keys.push(key);
  const due = [...set.keys];
  const lost = without(due, ...(await use('read', (handle) => handle.keys())));
  if (lost.length > 0) operator.fail('data', `${lost.length} of ${due.length} keys are gone from ${where}.`);
}

export async function open(program: MemberProgram, set: DataSet): Promise<Handle> {
  if (set.kind === 'table') {
    const table = await openTable(program.host, set.name, { splitBy: set.splitBy });
    return { add: (key) => table.set(key, VALUE), keys: () => keysOf(table.entries()) };
  }
  return set.kind === 'map' ? handleOfMap(program.host) : handleOf(await program.group(set.name), set);
}

export function handleOf(node: RaftNode, { hasStateMachine }: Group): Handle {
  if (!hasStateMachine) return handleOfMap(node);
  return {
    add: (key) => node.propose(Buffer.from(key)),
    keys: async () => JSON.parse(Buffer.from(await node.read(Buffer.from('keys'))).toString()),
  };
}

function handleOfMap(owner: NodeWithStore): Handle {
  const map = openMap(owner, 'map');
  return {
    add: (key) => map.set(key, VALUE),
    keys: async () => [...(await map.entries())].map(([key]) => key),
  };
}

async function keysOf(rows: AsyncIterable<{ readonly key: string }>): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of rows) keys.push(key);
  return keys;
}
