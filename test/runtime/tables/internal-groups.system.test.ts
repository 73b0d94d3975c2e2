/** A host runs the directory, the shared group and its replicas, whatever its own program uses. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { openMachine } from '../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { DIRECTORY, type RaftHost, SHARED_GROUP } from '../../../runtime/groups/raft-host.ts';
import { GroupStorage } from '../../../runtime/node/storage/shared-log/group-storage.ts';
import {
  DamagedStorageError,
  DiskFullError,
  StorageFailedError,
} from '../../../runtime/raft/storage/storage-errors.ts';
import { removeHost } from '../../../runtime/tables/host-operations.ts';
import { HostRemovedError } from '../../../runtime/tables/host-record.ts';
import { HostTables, SHARD_GROUP_PREFIX } from '../../../runtime/tables/host-tables.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { OpenedHosts, whenPossible } from '../groups/opened-hosts.ts';
import { VirtualHosts } from '../groups/virtual-hosts.ts';
import { inventory } from '../member/machines/inventory.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';

skipIdleTime();

const FOUNDERS = ['h1', 'h2', 'h3'] as const;
const SHARD = `${SHARD_GROUP_PREFIX}1`;

const orders = (host: RaftHost) => openTable<number>(host, 'orders', { splitBy: 'range' });
const prices = (host: RaftHost) => openMap<number>(host, 'prices');

describe('a group that only one host uses', () => {
  it('has its table served by all hosts', async () => {
    const hosts = new VirtualHosts(FOUNDERS);

    await hosts.settle(orders(hosts.host('h1')));
    await hosts.pass(1000);

    for (const name of FOUNDERS) expect(hosts.host(name).nodeOf(SHARD)?.isReady()).toBe(true);
  });

  it('serves its first write to a map, and is then quiesced everywhere', async () => {
    const hosts = new VirtualHosts(FOUNDERS);

    await hosts.settle(prices(hosts.host('h1')).set('pear', 3));
    await hosts.pass(10_000);

    for (const name of FOUNDERS)
      expect([DIRECTORY, SHARED_GROUP].map((group) => hosts.host(name).isResting(group))).toEqual([
        true,
        true,
      ]);
  });

  it('is founded by the others if that host has joined them', async () => {
    const hosts = new VirtualHosts(FOUNDERS);

    const table = await hosts.settle(orders(hosts.join('h4', ['h1'])));

    await expect(hosts.settle(table.set('pear', 3))).resolves.toBeUndefined();
  });

  it('lets a deploy add a typed machine, and be rolled back', async () => {
    const onFailure = vi.fn();
    const hosts = await OpenedHosts.stopped({ onFailure });
    await hosts.reopen();
    const deploy = async (name: (typeof FOUNDERS)[number], options = {}) => {
      await hosts.stop(name);
      const host = await hosts.start(name, undefined, options);
      await expect.poll(() => host.isReady()).toBe(true);
    };

    await deploy('h1', { machines: [inventory] });
    await deploy('h1');
    for (const name of FOUNDERS) await deploy(name, { machines: [inventory] });

    await whenPossible(() => openMachine(hosts.host('h2'), inventory).commands.discard('pear'));
    expect(onFailure).not.toHaveBeenCalled();
  });
});

describe('a host that has only groups of the application', () => {
  it('does not become a member of the directory if it has joined', async () => {
    const hosts = new VirtualHosts(FOUNDERS);
    const joined = hosts.join('h4', ['h1']);

    await hosts.settle(orders(hosts.host('h1')));

    expect([joined.storedGroups, joined.isReady()]).toEqual([[], true]);
  });

  it('does not found a directory of its own at the invitation of a host that has joined', async () => {
    const hosts = new VirtualHosts(FOUNDERS);
    Object.assign(hosts.host('h3').peers, { h4: 'h4:2380' });
    await hosts.settle(orders(hosts.host('h1')));

    await hosts.settle(orders(hosts.join('h4', ['h1'])));
    await hosts.pass(5000);

    expect(hosts.host('h3').storedGroups).toEqual([]);
  });

  it('goes on if an earlier release has removed its shared group', async () => {
    const onFailure = vi.fn();
    const hosts = await OpenedHosts.stopped({ onFailure });
    const canary = await hosts.start('h3');
    await canary.openInternalGroup(SHARED_GROUP);
    await canary.removeReplica(SHARED_GROUP);
    await hosts.stop('h3');
    await hosts.reopen();

    await whenPossible(() => prices(hosts.host('h1')).set('pear', 3));

    await expect.poll(async () => (await tablesStatus(hosts.host('h1'))).problems.join()).toContain('h3');
    expect([hosts.host('h3').isReady(), onFailure.mock.calls]).toEqual([true, []]);
  });

  it('neither founds the directory nor gets a shard if its peers differ', async () => {
    const hosts = new VirtualHosts(FOUNDERS);
    Object.assign(hosts.host('h3').peers, { h4: 'h4:2380' });

    await hosts.settle(openTable(hosts.host('h1'), 'carts', { splitBy: 'hash', copies: 1 }));

    const { tables } = await hosts.settle(tablesStatus(hosts.host('h1')));
    expect(tables[0]?.parts.flatMap((shard) => shard.hosts)).not.toContain('h3');
    expect([hosts.host('h3').storedGroups, hosts.host('h3').isReady()]).toEqual([[], true]);
  });
});

it('a restarted host is ready only once it serves its shards, although it opens no table', async () => {
  const hosts = await OpenedHosts.open();
  await hosts.table('orders', { splitBy: 'range' });
  await hosts.stop('h3');

  const host = await hosts.start('h3');

  expect(host.isReady()).toBe(false);
  await expect.poll(() => host.isReady()).toBe(true);
  expect(host.nodeOf(SHARD)?.isReady()).toBe(true);
});

it('hosts stay ready while a shard is split', async () => {
  const hosts = new VirtualHosts(FOUNDERS);
  const table = await hosts.table('orders', { splitBy: 'range' });
  await hosts.pass(3000);
  const readiness = new Set<boolean>();

  const splitting = table.split('pear');
  for (let ms = 0; ms < 3000; ms += 10) {
    await hosts.pass(1);
    for (const name of FOUNDERS) readiness.add(hosts.host(name).isReady());
  }
  await hosts.settle(splitting);

  expect([...readiness]).toEqual([true]);
});

it('the internal groups are not listed, and cannot be removed', async () => {
  const hosts = new VirtualHosts(['h1']);
  const host = hosts.host('h1');
  await hosts.settle(Promise.all([orders(host), host.openGroup('ann'), prices(host).set('pear', 3)]));

  expect(host.groupNames).toEqual(['ann']);
  for (const name of [DIRECTORY, SHARED_GROUP, SHARD])
    await expect(hosts.settle(host.removeGroup(name))).rejects.toThrow('is reserved');
});

describe('an internal group that fails', () => {
  /** The group fails to open on h3 while `fault.error` is set. */
  function failOpening(hosts: OpenedHosts, group: string, error: Error) {
    const fault: { error: Error | null } = { error };
    const { open } = GroupStorage.prototype;
    const opening = vi.spyOn(GroupStorage.prototype, 'open').mockImplementation(function (
      this: GroupStorage,
    ) {
      const isFaulty = Object(hosts.host('h3').nodeOf(group)).settings?.storage === this;
      return isFaulty && fault.error !== null ? Promise.reject(fault.error) : open.call(this);
    });
    onTestFinished(() => opening.mockRestore());
    return fault;
  }

  async function started() {
    const onFailure = vi.fn();
    const hosts = await OpenedHosts.stopped({ onFailure });
    await hosts.reopen();
    const use = async () => {
      await whenPossible(() => prices(hosts.host('h1')).set('pear', 3));
      return await whenPossible(() => orders(hosts.host('h1')));
    };
    return { hosts, h3: hosts.host('h3'), onFailure, use };
  }

  it.each([DIRECTORY, SHARED_GROUP, SHARD])('to open is reported and retried: %s', async (group) => {
    const { hosts, h3, onFailure, use } = await started();
    const fault = failOpening(hosts, group, new DiskFullError('h3', 'a group', new Error('ENOSPC')));
    await use();
    await expect.poll(async () => (await tablesStatus(hosts.host('h1'))).problems.join()).toContain('h3');
    expect(h3.isReady()).toBe(false);

    fault.error = null;

    await expect.poll(() => h3.isReady() && h3.nodeOf(group)?.isReady()).toBe(true);
    expect(hosts.problems.filter((each) => each.startsWith('diskFull: h3 cannot open'))).toHaveLength(1);
    expect(onFailure).not.toHaveBeenCalled();
  });

  it('to open because it is damaged stops the host', async () => {
    const { hosts, onFailure, use } = await started();
    const cause = new DamagedStorageError({ path: 'log', offset: 0, expected: 'a record', actual: 'zeros' });
    failOpening(hosts, DIRECTORY, cause);

    await use();

    await expect.poll(() => onFailure.mock.calls).toMatchObject([[{ cause }]]);
  });

  it('stops the host if it is the directory', async () => {
    const { h3, onFailure, use } = await started();
    await use();
    const { directory } = await HostTables.of(h3);

    directory.node.stopWith(new StorageFailedError('The disk has failed.'));

    await expect.poll(() => onFailure).toHaveBeenCalledOnce();
  });

  it('is reopened if it is a replica, and stops the host if that does not help', async () => {
    const { h3, onFailure, use } = await started();
    await use();

    for (let stops = 0; stops < 3; stops += 1) {
      await expect.poll(() => h3.isReady() && h3.nodeOf(SHARD)?.isReady()).toBe(true);
      expect(onFailure).not.toHaveBeenCalled();
      h3.nodeOf(SHARD)?.stopWith(new StorageFailedError('The disk has failed.'));
      expect(h3.isReady()).toBe(false);
    }

    await expect.poll(() => onFailure).toHaveBeenCalledOnce();
  });
});

it('a removed host is told so although it has connected before the others knew', async () => {
  const onFailure = vi.fn();
  const hosts = await OpenedHosts.stopped({ onFailure });
  await hosts.reopen();
  await hosts.table('orders', { splitBy: 'range' });
  await hosts.stop('h3');
  await whenPossible(() => removeHost(hosts.host('h1'), 'h3'));
  await expect
    .poll(() => [hosts.host('h1'), hosts.host('h2')].flatMap(({ links }) => links.refused))
    .toHaveLength(2);
  await hosts.close();

  await hosts.reopen();

  await expect.poll(() => onFailure.mock.calls).toMatchObject([[{ cause: expect.any(HostRemovedError) }]]);
});
