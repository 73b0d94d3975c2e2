/** Coordination through popular etcd clients: leases, locks, elections and watches. */
import { once } from 'node:events';
import { type Campaign, Etcd3, EtcdLeaseInvalidError, EtcdLockFailedError } from 'etcd3';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../../product/server/eventually.ts';
import { type Served, serve } from './served.ts';

let served: Served;
beforeEach(async () => {
  served = await serve();
});

describe('the etcd3 client library', () => {
  const connect = () => {
    const client = new Etcd3({ hosts: served.url });
    onTestFinished(() => client.close());
    return client;
  };
  let client: Etcd3;
  beforeEach(() => {
    client = connect();
  });

  it('notices that its lease was revoked', async () => {
    const lease = client.lease(60);
    const ID = await lease.grant();
    const lost = once(lease, 'lost');

    await client.leaseClient.leaseRevoke({ ID });

    await expect(lease.keepaliveOnce()).rejects.toBeInstanceOf(EtcdLeaseInvalidError);
    expect((await lost)[0]).toBeInstanceOf(EtcdLeaseInvalidError);
  });

  it('holds a lock exclusively', async () => {
    const lock = await client.lock('job').acquire();
    await expect(connect().lock('job').acquire()).rejects.toBeInstanceOf(EtcdLockFailedError);

    await lock.release();

    await connect().lock('job').acquire();
  });

  it('elects the next candidate when the leader resigns, and observes each leader', async () => {
    const election = client.election('boss');
    const first = await election.campaign('one').wait();
    const observer = await election.observe();
    const seen = [observer.leader()];
    observer.on('change', (leader) => seen.push(leader));

    await first.proclaim('one more');
    const second = connect().election('boss').campaign('two');
    await isCandidate(second);
    await first.resign();
    await second.wait();
    await eventually('the observer has seen the second leader', () => seen.at(-1) === 'two');
    await second.resign();

    await eventually('the observer has seen the end', () => seen.at(-1) === undefined);
    expect(seen).toEqual(['one', 'one more', 'two', undefined]);
    await observer.cancel();
  });

  const isCandidate = async (campaign: Campaign) => {
    const key = await campaign.getCampaignKey();
    while (!(await client.get(key).exists())) await new Promise(setImmediate);
  };

  it('keeps keys, locks, leases and watches in a namespace', async () => {
    const tenant = client.namespace('tenant/');
    const watcher = await tenant.watch().prefix('').create();
    const seen: string[] = [];
    watcher.on('put', ({ key }) => seen.push(`${key}`));

    await client.put('outside').value('1');
    await tenant.put('key').value('2');
    const lock = await tenant.lock('lock').acquire();
    await tenant.lease(60).put('leased').value('3');

    await eventually('the watcher has seen the last put', () => seen.length === 3);
    expect(seen).toEqual(['key', 'lock', 'leased']);
    expect(await client.getAll().keys()).toEqual(['outside', 'tenant/key', 'tenant/leased', 'tenant/lock']);
    await lock.release();
    await tenant.delete().all();
    expect(await client.getAll().keys()).toEqual(['outside']);
  });
});
