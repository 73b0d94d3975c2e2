/** The storage quota, as etcd clients see it. */

import { type Client, createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { spaceLimits } from '../../../../runtime/node/system/space-limits.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { ApiServer } from '../../../../runtime/server/api/api-server.ts';
import {
  type AutoCompaction,
  AutoCompactor,
} from '../../../../runtime/server/api/etcd/background/auto-compactor.ts';
import { SpaceAlarm } from '../../../../runtime/server/api/etcd/background/space-alarm.ts';
import type { EtcdBackend } from '../../../../runtime/server/api/etcd/etcd-backend.ts';
import {
  AlarmRequest_AlarmAction as Action,
  AlarmType,
  KV,
  Maintenance,
} from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvCommand } from '../../../../runtime/store/requests.ts';
import { localBackend } from '../../../../tools/verification/fuzz/local-backend.ts';
import { put } from '../../store/kv-driver.ts';
import { FakeNode, n1 } from './fake-node.ts';
import { post } from './served.ts';

const quota = 1_000_000;
const noSpace = { rawMessage: 'etcdserver: mvcc: database space exceeded', code: 8 };
const key = Buffer.from('key');
const value = new Uint8Array(100_000);

/** A single-node cluster, which applies proposals immediately. */
function nodeOn(machine: KeyValueMachine): EtcdBackend & { readonly proposed: Uint8Array[] } {
  const other = new FakeNode();
  const proposed: Uint8Array[] = [];
  return {
    ...localBackend(machine),
    proposed,
    propose: async (command) => {
      proposed.push(command);
      return machine.apply(command);
    },
    identity: () => other.status(),
    status: () => other.status(),
  };
}

describe('a store with a quota', () => {
  let machine: KeyValueMachine;
  let node: ReturnType<typeof nodeOn>;
  let url: string;
  let kv: Client<typeof KV>;
  let maintenance: Client<typeof Maintenance>;
  beforeEach(async () => {
    machine = new KeyValueMachine({ space: { bytes: quota, indexBytes: quota } });
    node = nodeOn(machine);
    const served = { ...node, space: new SpaceAlarm({ node, machine }) };
    const server = await ApiServer.start({ node: served, host: '127.0.0.1', port: 0 });
    onTestFinished(() => server.close(0));
    url = `http://${server.address}`;
    const transport = createGrpcTransport({ baseUrl: url });
    kv = createClient(KV, transport);
    maintenance = createClient(Maintenance, transport);
  });

  const fill = async () => {
    for (let count = 1; ; count++) {
      const refusal = await kv.put({ key, value }).then(
        () => null,
        (error: unknown) => error,
      );
      if (refusal !== null) return { count, refusal };
    }
  };

  it('rejects a put that does not fit before proposing it, and raises the alarm', async () => {
    const { count, refusal } = await fill();

    expect(refusal).toMatchObject(noSpace);
    expect(count).toBe(10);
    expect(node.proposed.length).toBe(count);
    const alarms = [{ memberID: n1, alarm: AlarmType.NOSPACE }];
    expect((await maintenance.alarm({ action: Action.GET })).alarms).toMatchObject(alarms);
    expect((await maintenance.status({})).errors).toEqual([`memberID:${n1} alarm:NOSPACE `]);
    expect(await (await fetch(`${url}/health`)).json()).toEqual({ health: 'false', reason: 'ALARM NOSPACE' });
    expect((await fetch(`${url}/health?exclude=NOSPACE`)).status).toBe(200);
    expect((await post(`${url}/v3/maintenance/alarm`, {}))[1]).toContain(
      `"alarms":[{"memberID":"${n1}","alarm":"NOSPACE"}]`,
    );
  });

  it('exports the quota to Prometheus, for the etcd alert that compares it with the size', async () => {
    const metrics = await (await fetch(`${url}/metrics`)).text();

    expect(metrics).toMatch(/^etcd_server_quota_backend_bytes \d+$/m);
  });

  it('accepts puts again after compaction, defragmentation and disarming, in that order', async () => {
    await fill();
    const { header } = await kv.deleteRange({ key });

    await kv.compact({ revision: header?.revision ?? 0n });
    await maintenance.defragment({});
    await expect(kv.put({ key })).rejects.toMatchObject(noSpace);
    const ended = await maintenance.alarm({
      action: Action.DEACTIVATE,
      memberID: n1,
      alarm: AlarmType.NOSPACE,
    });

    expect(ended.alarms).toMatchObject([{ memberID: n1 }]);
    expect((await kv.put({ key, value })).header).toBeDefined();
    expect((await maintenance.alarm({ action: Action.GET })).alarms).toEqual([]);
  });

  it('also raises the alarm for puts that arrive through another server', async () => {
    for (let count = 0; machine.hasSpaceFor(0); count++)
      await node.propose(encodeRequest(put(`${count}`, 'x'.repeat(5000))));

    await expect
      .poll(async () => (await maintenance.alarm({ action: Action.GET })).alarms)
      .toMatchObject([{ memberID: n1 }]);
  });

  it('respects an alarm that another server or an operator has raised', async () => {
    await maintenance.alarm({ action: Action.ACTIVATE, memberID: 5n, alarm: AlarmType.NOSPACE });

    await expect(kv.put({ key })).rejects.toMatchObject(noSpace);
    await expect(
      kv.txn({ success: [{ request: { case: 'requestPut', value: { key } } }] }),
    ).rejects.toMatchObject(noSpace);
    expect(
      (await kv.txn({ success: [{ request: { case: 'requestDeleteRange', value: { key } } }] })).succeeded,
    ).toBe(true);
  });
});

describe('the space limits are derived from the memory of the process', () => {
  const gibibyte = 1024 ** 3;
  const large = { bytes: 64 * gibibyte, heapBytes: 4 * gibibyte };

  it.each([
    ['the default', 0, large, 2 * gibibyte],
    ['the default in a small container', 0, { ...large, bytes: gibibyte }, 0.25 * gibibyte],
    ['the default in the smallest', 0, { ...large, bytes: gibibyte / 2 }, 0.05 * gibibyte],
    ['a quota', 8 * gibibyte, large, 8 * gibibyte],
    ['a quota beyond the memory', 80 * gibibyte, large, 0.4 * 64 * gibibyte],
    ['no quota', -1, large, 0.4 * 64 * gibibyte],
    ['none at all', null, large, 0.4 * 64 * gibibyte],
  ])('%s', (_, given, memory, bytes) => {
    expect(spaceLimits(given, memory)).toEqual({
      bytes: Math.floor(bytes),
      indexBytes: Math.floor(0.35 * 4 * gibibyte),
      answerBytes: Math.min(gibibyte, memory.bytes / 8),
    });
  });
});

describe('history is compacted automatically', () => {
  const hourMs = 3_600_000;

  /** Makes one put per minute, and returns the compactions as [minute, revision]. */
  async function compactions(compaction: AutoCompaction, minutes: number, isLeader = true) {
    const clock = new VirtualClock();
    const machine = new KeyValueMachine();
    const node = nodeOn(machine);
    const done: [number, number][] = [];
    const status = () => ({ ...node.status(), leaderId: isLeader ? n1 : 2n });
    const onCompacted = (revision: number) => done.push([Math.round(clock.nowMs() / 60_000), revision]);
    const compactor = new AutoCompactor({ node: { ...node, status }, compaction, clock, onCompacted });
    for (let minute = 1; minute <= minutes; minute++) {
      await settle();
      machine.apply(encodeRequest(put('key') satisfies KvCommand));
      clock.advance(60_000);
    }
    await settle();
    compactor.stop();
    return done;
  }

  const settle = () => new Promise((resolve) => setImmediate(resolve));

  it('periodic: after one period, then each period or hour, retaining one period', async () => {
    const halfHour = await compactions({ mode: 'periodic', retentionMs: hourMs / 2 }, 95);
    const twoHours = await compactions({ mode: 'periodic', retentionMs: 2 * hourMs }, 245);

    const first = [
      [30, 1],
      [60, 28],
      [90, 58],
    ];
    const second = [
      [120, 1],
      [180, 55],
      [240, 115],
    ];
    expect([halfHour, twoHours]).toEqual([first, second]);
  });

  it('by revision: every five minutes, retaining the latest revisions', async () => {
    const done = await compactions({ mode: 'revision', retainedRevisions: 10 }, 21);

    expect(done).toEqual([
      [10, 1],
      [15, 6],
      [20, 11],
    ]);
  });

  it('only by the leader', async () => {
    expect(await compactions({ mode: 'revision', retainedRevisions: 1 }, 20, false)).toEqual([]);
  });
});
