/** A queue that producers have filled up to the quota. */

import { describe, expect, it } from 'vitest';
import { StoreFullError } from '../../../../runtime/base/errors.ts';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { MachineCluster } from './machine-cluster.ts';

const QUOTA_BYTES = 64 * 1024;
const WORKER = 'a worker with a long name';

const queue = defineMachine({
  name: 'queue',
  state: { jobs: map<string>(), running: map<string>() },
  commands: {
    add: ({ jobs }, id: string) => jobs.set(id, ''),
    append: ({ jobs }, [id, text]: [string, string]) => jobs.set(id, jobs.get(id) + text),
    replace: ({ jobs }, [id, text]: [string, string]) => jobs.set(id, text),
    mark: ({ jobs }, id: string) => jobs.set(id, WORKER),
    record: ({ running }, id: string) => running.set(id, WORKER),
    move({ jobs, running }, id: string) {
      jobs.delete(id);
      running.set(id, WORKER);
    },
    finish: ({ jobs, running }, id: string) => [jobs.delete(id), running.delete(id)],
  },
});

const ids = (count: number, prefix = '') => Array.from({ length: count }, (_, at) => `${prefix}${at}`);

async function start(clusterVersion: 4 | 5 = 5) {
  const cluster = await MachineCluster.open({ machines: [queue], quotaBytes: QUOTA_BYTES }, clusterVersion);
  const node = cluster.node('n2');
  /** Calls `write` for all keys at once, and returns those for which the store had room. */
  const burst = async (keys: string[], write: (key: string) => Promise<unknown>) => {
    const isRefused = (error: unknown) => (error instanceof StoreFullError ? [] : Promise.reject(error));
    const writes = keys.map((key) => write(key).then(() => [key], isRefused));
    return (await cluster.until(Promise.all(writes))).flat();
  };
  return { cluster, node, burst, ...openMachine(node, queue) };
}

describe('after a burst of tiny jobs has filled the store', () => {
  it.each(['mark', 'record', 'move'] as const)(
    'many workers can %s and finish them at once',
    async (claim) => {
      const { burst, commands } = await start();
      const jobs = await burst(ids(400), commands.add);
      expect(await burst(ids(10, 'late'), commands.add)).toEqual([]);

      expect(await burst(jobs.slice(0, 50), commands[claim])).toHaveLength(50);

      expect(await burst(jobs, commands.finish)).toEqual(jobs);
      expect(await burst(['next'], commands.add)).toEqual(['next']);
    },
  );

  it('workers can claim the jobs of a map, in place or in another map', async () => {
    const { node, burst } = await start();
    const [jobs, claims] = [openMap<string>(node, 'jobs'), openMap<string>(node, 'claims')];
    const some = (await burst(ids(400), (id) => jobs.set(id, ''))).slice(0, 30);
    expect(await burst(ids(10, 'late'), (id) => jobs.compareAndSet(id, undefined, ''))).toEqual([]);
    expect(await burst(some, (id) => claims.set(id, WORKER))).toEqual([]);

    expect(await burst(some, (id) => jobs.update(id, () => WORKER))).toEqual(some);
    expect(await burst(some, (id) => claims.compareAndSet(id, undefined, WORKER))).toEqual(some);
  });

  it('each kind of write leaves room for the next, and the store stays bounded', async () => {
    const { cluster, burst, commands, state } = await start();
    const jobs = await burst(ids(400), commands.add);
    expect(await burst(['0'], (id) => commands.append([id, 'x'.repeat(5000)]))).toEqual([]);

    const recorded = await burst(jobs, commands.record);
    const appended = await burst(jobs, (id) => commands.append([id, 'x'.repeat(100)]));
    const moved = await burst(jobs.slice(-100), commands.move);

    // Three eighths of the 32 KiB reserve at 235 bytes each, and then a quarter at 100 bytes each.
    expect([recorded.length, appended.length, moved.length]).toEqual([53, 83, 100]);
    expect((await cluster.until(state.running.entries())).size).toBe(153);
  });

  it('logged calls get no reserve, because they had none when they were written', async () => {
    const { burst, commands } = await start(4);
    await burst(ids(400), commands.add);

    expect(await burst(['0'], commands.mark)).toEqual([]);
  });
});

describe('only live data fills the store', () => {
  const quotaBytes = 2 ** 20;
  const value = 'x'.repeat(2000);
  /** Nine tenths of the quota. */
  const keys = ids(430);

  it.each(['map', 'typed machine'])('the gaps that overwrites leave in a %s do not', async (kind) => {
    const cluster = await MachineCluster.open({ machines: [queue], quotaBytes });
    const node = cluster.node('n2');
    const [jobs, { commands }] = [openMap<string>(node, 'jobs'), openMachine(node, queue)];
    const write = (id: string) => (kind === 'map' ? jobs.set(id, value) : commands.replace([id, value]));
    const writeAll = (some: string[]) => cluster.until(Promise.all(some.map(write)));
    await writeAll(keys);
    // Almost half of each chunk of memory becomes unused, which is too little to free it.
    await writeAll(keys.filter((_, at) => at % 16 < 7));
    const { sharedStore } = node;
    await cluster.until(sharedStore.attempt({ kind: 'compact', revision: sharedStore.revision }));

    await writeAll(['new']);

    await cluster.wait(100);
    for (const member of cluster.nodes.values()) {
      expect(member.isStoreFull).toBe(false);
      expect(member.sharedStore.bytes).toBeLessThan(1.1 * quotaBytes);
    }
  });

  it('the deleted keys in a snapshot do not', async () => {
    const { cluster, node, burst, commands } = await start();
    const jobs = await burst(ids(400), commands.add);
    await burst(jobs, commands.finish);
    const before = node.sharedStore.local.dataBytes;
    node.trigger({ type: 'CompactionRequested' });
    await cluster.wait(100);

    await cluster.restart('n2');

    expect(cluster.node('n2').sharedStore.local.dataBytes).toBe(before);
    const again = openMachine(cluster.node('n2'), queue).commands;
    expect(await burst(jobs.slice(0, 200), (id) => again.add(`${id}b`))).toHaveLength(200);
  });
});

it('a quota that is too small for any write is refused at the start', async () => {
  await expect(MachineCluster.open({ quotaBytes: 32_768 })).rejects.toThrow(
    'Cannot use 32768 as quotaBytes: it must be a number of at least 40960',
  );
});
