/** etcd's Lock service over gRPC and JSON. */
import { type Client, createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { NoLeaderError, OutcomeUnknownError } from '../../../../runtime/base/errors.ts';
import { Lease } from '../../../../runtime/server/api/protocol/lease_pb.ts';
import { Lock } from '../../../../runtime/server/api/protocol/lock_pb.ts';
import { KV } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { key as keyOf } from '../../store/kv-driver.ts';
import { FakeNode } from './fake-node.ts';
import { base64, post, type Served, serve } from './served.ts';
import { openWatch, type WatchClient } from './watch-client.ts';

let served: Served;
let lock: Client<typeof Lock>;
let lease: Client<typeof Lease>;
let kv: Client<typeof KV>;
/** Watches the keys that the server puts and deletes. */
let keys: WatchClient;
beforeEach(async () => {
  served = await serve();
  const transport = createGrpcTransport({ baseUrl: served.url });
  [lock, lease, kv] = [
    createClient(Lock, transport),
    createClient(Lease, transport),
    createClient(KV, transport),
  ];
  for (const ID of [7n, 8n, 9n]) await lease.leaseGrant({ ID, TTL: 60n });
  keys = openWatch(served.url, [{ key: 'job/', rangeEnd: 'job0' }]);
  await keys.next();
});

const name = Buffer.from('job');
const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString();

/** Starts a call with lease 8, and waits until the node has that many watchers. Each call has two. */
async function waitingCall(client: Client<typeof Lock>, watchers: number): Promise<() => Promise<void>> {
  const cancelled = new AbortController();
  const waiting = client.lock({ name, lease: 8n }, { signal: cancelled.signal });
  await expect.poll(() => served.node.watchers.count, { interval: 1 }).toBe(watchers);
  return async () => {
    cancelled.abort();
    await expect(waiting).rejects.toMatchObject({ code: 1 });
  };
}

async function lockOfOtherServer(): Promise<Client<typeof Lock>> {
  const { url } = await serve({ node: served.node });
  return createClient(Lock, createGrpcTransport({ baseUrl: url }));
}

function delayNextProposal() {
  const { node } = served;
  const proposed = new Promise<() => Promise<void>>((onProposed) => {
    vi.spyOn(node, 'propose').mockImplementationOnce(
      (command) =>
        new Promise((resolve) =>
          onProposed(() => FakeNode.prototype.propose.call(node, command).then(resolve)),
        ),
    );
  });
  return { isProposed: proposed, apply: async () => (await proposed)() };
}

describe('a lock', () => {
  it('is held by one caller at a time, in the order of the calls', async () => {
    const first = await lock.lock({ name, lease: 7n });
    const second = lock.lock({ name, lease: 8n });
    await keys.events(2);
    const third = lock.lock({ name, lease: 9n });
    await keys.events(1);

    await lock.unlock({ key: first.key });
    const { key, header } = await second;
    const heldNow = await kv.range({ key: Buffer.from('job/'), rangeEnd: Buffer.from('job0') });
    await lock.unlock({ key });

    expect([textOf(first.key), textOf(key), textOf((await third).key)]).toEqual(['job/7', 'job/8', 'job/9']);
    expect(header?.revision).toBe(5n);
    expect(heldNow.kvs.map((pair) => textOf(pair.key))).toEqual(['job/8', 'job/9']);
  });

  it('can be taken again with the same lease', async () => {
    const first = await lock.lock({ name, lease: 7n });

    expect((await lock.lock({ name, lease: 7n })).key).toEqual(first.key);
  });

  it('gets a lease of 60 seconds from the server if the call has none', async () => {
    const { key } = await lock.lock({ name });

    const { kvs } = await kv.range({ key });
    expect(kvs).toMatchObject([{ value: new Uint8Array(0) }]);
    const ID = kvs[0]?.lease ?? 0n;
    expect(textOf(key)).toBe(`job/${ID.toString(16)}`);
    expect(await lease.leaseTimeToLive({ ID })).toMatchObject({ grantedTTL: 60n });
  });

  it('can be unlocked twice', async () => {
    const { key } = await lock.lock({ name, lease: 7n });

    await lock.unlock({ key });

    expect((await lock.unlock({ key })).header?.revision).toBe(3n);
    const rawMessage = 'etcdserver: key is not provided';
    await expect(lock.unlock({})).rejects.toMatchObject({ code: 2, rawMessage });
  });
});

describe('a call that waits for a lock', () => {
  const error = { code: 2, rawMessage: 'etcdserver: requested lease not found' };

  beforeEach(async () => {
    await lock.lock({ name, lease: 7n });
    await keys.events(1);
  });

  it('leaves no key if it is cancelled', async () => {
    const cancelled = new AbortController();
    const waiting = lock.lock({ name, lease: 8n }, { signal: cancelled.signal });
    expect(await keys.events(1)).toEqual(['put job/8= @3']);

    cancelled.abort();

    await expect(waiting).rejects.toMatchObject({ code: 1 });
    expect(await keys.events(1)).toEqual(['delete job/8 @4']);
  });

  /** Fires the server's timer once the key exists. A real deadline could pass before the key is created. */
  async function lockUntilDeadline(request: Parameters<typeof lock.lock>[0]): Promise<string[]> {
    const timers = vi.spyOn(globalThis, 'setTimeout');
    onTestFinished(() => timers.mockRestore());
    const waiting = lock.lock(request, { headers: { 'grpc-timeout': '7H' } });
    const created = await keys.events(1);

    for (const [expire, delayMs] of timers.mock.calls) if (delayMs === 7 * 3_600_000) expire();

    await expect(waiting).rejects.toMatchObject({ code: 4 });
    return [...created, ...(await keys.events(1))];
  }

  it('leaves no key if its deadline is exceeded', async () => {
    expect(await lockUntilDeadline({ name, lease: 8n })).toEqual(['put job/8= @3', 'delete job/8 @4']);
  });

  it('leaves no lease behind either, if the server granted one for it', async () => {
    await lockUntilDeadline({ name });

    expect((await lease.leaseLeases({})).leases.map(({ ID }) => ID)).toEqual([7n, 8n, 9n]);
  });

  it('removes its key later if there is no leader at the moment', async () => {
    const cancelled = new AbortController();
    const waiting = lock.lock({ name, lease: 8n }, { signal: cancelled.signal });
    await keys.events(1);

    served.node.failure = new NoLeaderError('n1');
    const isAskedAgain = served.node.nextRequests(2);
    cancelled.abort();
    await expect(waiting).rejects.toMatchObject({ code: 1 });
    await isAskedAgain;
    served.node.failure = undefined;

    expect(await keys.events(1)).toEqual(['delete job/8 @4']);
  });

  it('fails with etcd’s error when its lease is lost', async () => {
    const waiting = lock.lock({ name, lease: 8n });
    await keys.events(1);

    await lease.leaseRevoke({ ID: 8n });

    await expect(waiting).rejects.toMatchObject(error);
  });

  it('waits again at the end of the queue if only its key is lost', async () => {
    const second = lock.lock({ name, lease: 8n });
    await keys.events(1);
    const third = lock.lock({ name, lease: 9n });
    await keys.events(1);

    await lock.unlock({ key: Buffer.from('job/8') });
    expect(await keys.events(2)).toEqual(['delete job/8 @5', 'put job/8= @6']);

    await lock.unlock({ key: Buffer.from('job/7') });
    await lock.unlock({ key: (await third).key });
    expect((await second).header?.revision).toBe(8n);
  });

  it('ends when the server stops, so that the client can try another one', async () => {
    const waiting = lock.lock({ name, lease: 8n });
    await keys.events(1);

    keys.abort();
    const closed = served.server.close();

    await expect(waiting).rejects.toMatchObject({ code: 14, rawMessage: 'etcdserver: server stopped' });
    await closed;
  });

  it('leaves no key if the server stops, and its node right afterwards', async () => {
    const waiting = lock.lock({ name, lease: 8n }).catch(() => undefined);
    await keys.events(1);
    await expect.poll(() => served.node.watchers.count).toBe(3);
    vi.spyOn(served.node, 'propose').mockRejectedValueOnce(new NoLeaderError('n1'));

    await served.server.close(60_000);

    expect(served.node.store()?.latest(keyOf('job/8'))).toBeUndefined();
    await waiting;
  });

  it('keeps its position if another call with its lease is cancelled', async () => {
    const first = lock.lock({ name, lease: 8n });
    await keys.events(1);
    const cancel = await waitingCall(lock, 5);

    await cancel();
    await expect.poll(() => served.node.watchers.count).toBe(3);
    await lock.unlock({ key: Buffer.from('job/7') });

    expect((await kv.range({ key: (await first).key })).kvs).toMatchObject([{ createRevision: 3n }]);
  });

  it('leaves no key once all calls with its lease are cancelled', async () => {
    const cancels = [await waitingCall(lock, 3), await waitingCall(lock, 5)];

    for (const cancel of cancels.reverse()) await cancel();

    expect(await keys.events(3)).toEqual(['put job/8= @3', 'put job/8= @4', 'delete job/8 @5']);
  });

  it('does not lose the lock to the late removal by a call with its lease on another server', async () => {
    const first = lock.lock({ name, lease: 8n });
    await keys.events(1);
    const cancel = await waitingCall(await lockOfOtherServer(), 5);
    const removal = delayNextProposal();
    await cancel();
    await removal.isProposed;
    await lock.unlock({ key: Buffer.from('job/7') });
    const { key } = await first;

    await removal.apply();

    expect((await kv.range({ key })).kvs).toMatchObject([{ createRevision: 3n }]);
  });

  it('leaves no key if it takes over that of a failed call, and that put has an unknown outcome', async () => {
    const cancel = await waitingCall(await lockOfOtherServer(), 3);
    const removal = delayNextProposal();
    await cancel();
    await removal.isProposed;
    const propose = FakeNode.prototype.propose.bind(served.node);
    vi.spyOn(served.node, 'propose')
      .mockImplementationOnce(propose)
      .mockImplementationOnce((command) =>
        propose(command).then(() => Promise.reject(new OutcomeUnknownError('lost'))),
      );

    await expect(lock.lock({ name, lease: 8n })).rejects.toThrow('request timed out');
    await removal.apply();
    await served.server.close(60_000);

    expect(served.node.store()?.latest(keyOf('job/8'))).toBeUndefined();
  });

  it('fails immediately if its lease does not exist', async () => {
    await expect(lock.lock({ name, lease: 99n })).rejects.toMatchObject(error);
  });
});

describe('a call whose put has an unknown outcome', () => {
  /** Fails a call for lease 7. The server's next proposal, which starts the clean-up, waits for `resume`. */
  async function failedCall(isApplied: boolean) {
    const { node } = served;
    const propose = node.propose.bind(node);
    let release = () => {};
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    vi.spyOn(node, 'propose')
      .mockImplementationOnce(async (command) => {
        if (isApplied) await propose(command);
        throw new OutcomeUnknownError('lost');
      })
      .mockImplementationOnce((command) => released.then(() => propose(command)));
    await expect(lock.lock({ name, lease: 7n })).rejects.toThrow('request timed out');
    return async () => {
      release();
      await expect.poll(() => node.awaitedTxns.size).toBe(0);
    };
  }
  const holders = async () =>
    (await kv.range({ key: Buffer.from('job/'), rangeEnd: Buffer.from('job0') })).kvs.map(({ key }) =>
      textOf(key),
    );

  it('leaves no key', async () => {
    const resume = await failedCall(true);

    await resume();

    expect(await keys.events(2)).toEqual(['put job/7= @2', 'delete job/7 @3']);
  });

  it('leaves no key if its retry is cancelled as it reaches the head', async () => {
    const resume = await failedCall(true);
    const cancelled = new AbortController();
    const read = vi.spyOn(served.node, 'read').mockImplementationOnce(() => new Promise(() => {}));
    const retry = lock.lock({ name, lease: 7n }, { signal: cancelled.signal });
    await expect.poll(() => read.mock.calls.length, { interval: 1 }).toBe(1);

    cancelled.abort();
    await expect(retry).rejects.toMatchObject({ code: 1 });
    await resume();
    await served.server.close(60_000);

    expect(served.node.store()?.latest(keyOf('job/7'))).toBeUndefined();
  });

  it.each([true, false])(
    'does not take the lock from its retry, if the put was applied: %s',
    async (isApplied) => {
      const resume = await failedCall(isApplied);
      await lock.lock({ name, lease: 7n });

      await resume();

      expect(await holders()).toEqual(['job/7']);
    },
  );
});

it.each(['v3', 'v3beta', 'v3alpha'])('the gateway serves the calls under /%s/lock', async (version) => {
  const url = `${served.url}/${version}/lock`;

  const [status, text] = await post(`${url}/lock`, { name: base64('job'), lease: 7 });
  const unlocked = await post(`${url}/unlock`, { key: base64('job/7') });

  expect([status, JSON.parse(text)]).toEqual([200, { header: expect.anything(), key: base64('job/7') }]);
  expect(unlocked[0]).toBe(200);
  expect((await post(`${url}/lock`, { name: base64('job'), lease: 99 }))[0]).toBe(500);
});
