/** The corruption check: servers compare their data, and identify the one that diverges. */

import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { expect, it, onTestFinished } from 'vitest';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { ApiServer } from '../../../../runtime/server/api/api-server.ts';
import { DataComparison } from '../../../../runtime/server/api/etcd/corruption/data-comparison.ts';
import type { EtcdBackend } from '../../../../runtime/server/api/etcd/etcd-backend.ts';
import { PeerQueryHandler } from '../../../../runtime/server/api/peers/peer-query-handler.ts';
import {
  AlarmRequest_AlarmAction as Action,
  AlarmType,
  KV,
  Maintenance,
} from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { corruptionCheck } from '../../../../runtime/server/backend/corrupt-members.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvCommand } from '../../../../runtime/store/requests.ts';
import { localBackend } from '../../../../tools/verification/fuzz/local-backend.ts';
import { put } from '../../store/kv-driver.ts';
import { FakeNode, memberOf } from '../api/fake-node.ts';

const ids = [1n, 2n, 3n];

/** Three servers without a network. Each applies the log when the test says so. */
class Replicas {
  readonly clock = new VirtualClock();
  readonly #queries: PeerQueryHandler[] = [];
  readonly machines = ids.map(() => new KeyValueMachine());
  readonly nodes = ids.map((id, at) => this.#node(id, at));
  readonly comparisons = this.nodes.map((node) => new DataComparison({ node, clock: this.clock }));
  readonly #log: Uint8Array[] = [];
  readonly #applied = ids.map(() => 0);
  /** Servers that currently apply no commands. */
  readonly behind = new Set<bigint>();
  leaderId = 1n;

  constructor() {
    onTestFinished(() => {
      for (const comparison of this.comparisons) comparison.stop();
    });
  }

  write(command: KvCommand): void {
    this.#log.push(encodeRequest(command));
    this.apply();
  }

  /** One server applies a different command. */
  writeDifferently(at: number, own: KvCommand, command: KvCommand): void {
    this.machines[at]?.apply(encodeRequest(own));
    this.#applied[at] = (this.#applied[at] ?? 0) + 1;
    this.write(command);
  }

  apply(): Uint8Array {
    let answer = new Uint8Array(0);
    for (const [at, machine] of this.machines.entries()) {
      if (this.behind.has(ids[at] as bigint)) continue;
      for (const command of this.#log.slice(this.#applied[at]))
        answer = machine.apply(command) as typeof answer;
      this.#applied[at] = this.#log.length;
    }
    return answer;
  }

  async pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      this.clock.advance(1000);
      for (let turn = 0; turn < 10; turn++) await new Promise((resolve) => setImmediate(resolve));
    }
  }

  #node(id: bigint, at: number): EtcdBackend {
    const machine = this.machines[at] as KeyValueMachine;
    const other = new FakeNode();
    const queries = new PeerQueryHandler();
    const node: EtcdBackend = {
      ...localBackend(machine),
      identity: () => node.status(),
      isCorrupt: corruptionCheck(machine, id),
      propose: async (command) => {
        this.#log.push(command);
        return this.apply();
      },
      transferLeadership: async (member) => {
        this.leaderId = member;
      },
      askMember: async (member, question) => this.#queries[ids.indexOf(member)]?.answer(question),
      status: () => ({
        ...other.status(),
        memberId: id,
        leaderId: this.leaderId,
        members: ids.map((each) => memberOf(each, `n${each}`)),
      }),
    };
    queries.open(node, { maxLearners: 1 });
    this.#queries.push(queries);
    return node;
  }
}

async function serve(replicas: Replicas, at: number) {
  const node = {
    ...(replicas.nodes[at] as EtcdBackend),
    comparison: replicas.comparisons[at] as DataComparison,
  };
  const server = await ApiServer.start({ node, host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close(0));
  const baseUrl = `http://${server.address}`;
  const transport = createGrpcTransport({ baseUrl });
  return { baseUrl, kv: createClient(KV, transport), maintenance: createClient(Maintenance, transport) };
}

const alarmsOf = async ({ maintenance }: Awaited<ReturnType<typeof serve>>) =>
  (await maintenance.alarm({ action: Action.GET })).alarms.map(({ memberID, alarm }) => [memberID, alarm]);

it('the diverging server is identified and serves no more reads; the others continue', async () => {
  const replicas = new Replicas();
  replicas.writeDifferently(2, put('a', 'wrong'), put('a', 'right'));

  await replicas.pass(10);

  const [first, third] = [await serve(replicas, 0), await serve(replicas, 2)];
  expect(await alarmsOf(first)).toEqual([[3n, AlarmType.CORRUPT]]);
  expect((await first.maintenance.status({})).errors).toEqual(['memberID:3 alarm:CORRUPT ']);
  const health = async ({ baseUrl }: typeof first) => (await fetch(`${baseUrl}/health`)).json();
  expect(await health(first)).toEqual({ health: 'true', reason: '' });
  expect(await health(third)).toEqual({ health: 'false', reason: 'ALARM CORRUPT' });
  expect(await (await fetch(`${third.baseUrl}/readyz`)).text()).toContain('[-]data_corruption failed');
  expect(await (await fetch(`${first.baseUrl}/metrics`)).text()).toContain(
    'raftchart_corrupt_member{member="3"} 1',
  );
  const key = Buffer.from('a');
  expect((await first.kv.range({ key })).count).toBe(1n);
  await expect(third.kv.range({ key })).rejects.toThrow('the data of this server differs');

  await first.maintenance.alarm({ action: Action.DEACTIVATE, memberID: 3n, alarm: AlarmType.CORRUPT });

  expect(await alarmsOf(first)).toEqual([]);
});

it('a leader whose data diverges gives up leadership', async () => {
  const replicas = new Replicas();
  replicas.writeDifferently(0, put('a', 'wrong'), put('a', 'right'));

  await replicas.pass(10);

  expect(replicas.comparisons.map(({ isCorrupt }) => isCorrupt)).toEqual([true, false, false]);
  expect(replicas.leaderId).toBe(2n);
});

it('no server is blamed if no majority agrees', async () => {
  const replicas = new Replicas();
  for (const [at, machine] of replicas.machines.entries()) machine.apply(encodeRequest(put('a', `${at}`)));

  await replicas.pass(10);

  const served = await serve(replicas, 1);
  expect(await alarmsOf(served)).toEqual([[0n, AlarmType.CORRUPT]]);
});

it('no alarm is raised while a server is behind, or has not applied a compaction', async () => {
  const replicas = new Replicas();
  for (const value of ['1', '2', '3']) replicas.write(put('a', value));
  await replicas.pass(10);
  expect(replicas.comparisons[0]?.comparedRevision).toBe(4);

  for (let revision = 2; revision < 10; revision++) {
    const behind = ids[revision % 3] as bigint;
    replicas.behind.add(behind);
    replicas.write(put('a', 'x'));
    replicas.write({ kind: 'compact', revision });
    await replicas.pass(61);
    replicas.behind.delete(behind);
    replicas.apply();
  }
  await replicas.pass(61);

  expect(await alarmsOf(await serve(replicas, 0))).toEqual([]);
  expect(replicas.comparisons[0]?.comparedRevision).toBe(12);
});
