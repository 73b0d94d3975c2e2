/** The client port admits only clients with a secret, and limits each of them. */

import { describe, expect, it } from 'vitest';
import { joinCommand, requestKey } from '../../../../runtime/calls/locks/lock-commands.ts';
import { keysWith } from '../../../../runtime/calls/store-keys.ts';
import { forStore } from '../../../../runtime/calls/store-prefix.ts';
import { AccessDeniedError, openMap, QueueFullError } from '../../../../runtime/entry-points/client.ts';
import { fromJson } from '../../../../runtime/node/base/json.ts';
import { encodeHeader, ownerTagOf } from '../../../../runtime/node/clients/protocol.ts';
import { encodeCommand } from '../../../../runtime/raft/sessions/envelope.ts';
import { deletion, put, range, touch } from '../../../../runtime/store/build-requests.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvCommand } from '../../../../runtime/store/requests.ts';
import type { RangeResult } from '../../../../runtime/store/results.ts';
import { ClientCluster, collect, untilAborted } from './client-cluster.ts';

const plain = (command: KvCommand) =>
  forStore(encodeCommand({ kind: 'plain', payload: encodeRequest(command) }));
const allMaps = forStore(encodeRequest(range(keysWith('map/'))));
const ownKey = (name: string) => requestKey(name, 'exclusive', `1.1.${ownerTagOf('raw')}`);
const join = (name: string) => plain(joinCommand(ownKey(name), { ttlMs: 1000, server: 'raw' }, false));

describe('a port with secrets', () => {
  const secrets = ['old', 'new'];

  it.each(secrets)('admits a client with the secret "%s"', async (secret) => {
    const cluster = await ClientCluster.open({ secrets });

    expect(
      await cluster.until(openMap(cluster.connect('a', { secret }), 'prices').get('pear')),
    ).toBeUndefined();
  });

  it.each([
    [undefined, 'it requires a secret'],
    ['ol', 'the secret is wrong'],
  ])('fails the calls, watches and jobs of a client with the secret %j at once', async (secret, reason) => {
    const cluster = await ClientCluster.open({ secrets });
    const client = cluster.connect('a', { secret });
    const prices = openMap(client, 'prices');

    const calls = [
      prices.set('pear', 1),
      collect(prices.watch()).ended,
      client.whileLeading(() => {}, { name: 'job' }),
    ];
    const outcomes = await cluster.until(Promise.allSettled(calls));

    for (const outcome of outcomes)
      expect(outcome).toEqual({ status: 'rejected', reason: expect.any(AccessDeniedError) });
    await expect(calls[0]).rejects.toThrow(`n1: ${reason}`);
    expect(cluster.clock.nowMs()).toBeLessThan(1000);
  });

  it('reports a wrong secret to calls, watches and jobs even if an endpoint is down', async () => {
    const cluster = await ClientCluster.open({ secrets });
    await cluster.kill('n3');
    const client = cluster.connect('a', { secret: 'wrong', requestTimeoutMs: 500 });
    const prices = openMap(client, 'prices');

    const calls = [
      prices.set('pear', 1),
      collect(prices.watch()).ended,
      client.whileLeading(() => {}, { name: 'job' }),
    ];

    for (const outcome of await cluster.until(Promise.allSettled(calls)))
      expect(outcome).toEqual({ status: 'rejected', reason: expect.any(AccessDeniedError) });
  });

  it('does not give up an accepted secret because the only member that responds lacks it', async () => {
    const cluster = await ClientCluster.open({ secrets });
    cluster.openPort('n3', { secrets: ['old'] });
    const prices = openMap(cluster.connect('a', { secret: 'new', requestTimeoutMs: 500 }), 'prices');
    await cluster.until(prices.set('pear', 1));
    for (const id of ['n1', 'n2']) await cluster.kill(id);

    await expect(cluster.until(prices.get('pear'))).rejects.toMatchObject({ name: 'NoLeaderError' });
  });

  it('still serves a client whose secret only some members know', async () => {
    const cluster = await ClientCluster.open({ secrets: ['old'] });
    cluster.openPort('n2', { secrets });

    await cluster.until(openMap(cluster.connect('a', { secret: 'new' }), 'prices').set('pear', 1));

    expect(cluster.port('n1').status.disconnects.denied).toBeGreaterThan(0);
  });

  it('executes nothing before hello or after a wrong one, and allows one guess per connection', async () => {
    const cluster = await ClientCluster.open({ secrets });
    const [silent, wrong, guessing] = [null, { secret: 'guess' }, { secret: 'guess' }].map((hello) =>
      cluster.raw('n1', hello),
    );

    for (const raw of [silent, wrong]) raw?.stream.send('query', 1, allMaps);
    guessing?.stream.send('hello', 0, Buffer.from('{"protocol":1,"secret":"old","credential":"raw"}'));
    await cluster.wait(20);

    expect(cluster.port('n1').status).toMatchObject({ calls: 0, connections: 0 });
    expect(guessing?.frames.map(({ kind }) => kind)).not.toContain('greeting');
  });
});

describe('before hello, the port', () => {
  it('closes a connection that announces a large frame, without waiting for it', async () => {
    const cluster = await ClientCluster.open();
    const raw = cluster.raw('n1', null);

    raw.write(encodeHeader({ kind: 'hello', id: 0, shard: 0, payload: new Uint8Array(4096) }));
    await cluster.wait(20);

    expect(raw.isClosed).toBe(true);
  });

  it('closes a connection after ten seconds, even if bytes trickle in', async () => {
    const cluster = await ClientCluster.open();
    const raw = cluster.raw('n1', null);
    raw.write(encodeHeader({ kind: 'hello', id: 0, shard: 0, payload: new Uint8Array(100) }));

    for (let second = 0; second < 10; second += 1) {
      raw.write(Uint8Array.of(32));
      await cluster.advance(1000);
      await cluster.wait(0);
    }

    expect(raw.isClosed).toBe(true);
  });

  it('evicts the oldest such connection for a new one, but never an admitted client', async () => {
    const cluster = await ClientCluster.open({ maxConnections: 2 });
    const open = async (hello: object | null) => {
      const raw = cluster.raw('n1', hello);
      await cluster.wait(20);
      return raw;
    };

    const connections = [await open(null), await open({}), await open({}), await open({})];

    expect(connections.map(({ isClosed }) => isClosed)).toEqual([true, false, false, true]);
    expect(cluster.port('n1').status.disconnects.full).toBe(2);
  });
});

describe('the port', () => {
  it('closes a connection that is silent for a minute, but not that of an idle client', async () => {
    const cluster = await ClientCluster.open();
    const raw = cluster.raw('n1');
    cluster.connect();

    for (let second = 0; second <= 60; second += 1) {
      await cluster.wait(0);
      await cluster.advance(1000);
    }

    expect(raw.isClosed).toBe(true);
    expect(cluster.port('n1').status).toMatchObject({ connections: 1, disconnects: { silent: 1 } });
  });

  it.each([
    ['a command for the state machine', Uint8Array.of(1, 2, 3)],
    ['a compaction', plain({ kind: 'compact', revision: 1 })],
    ['a lock request that is not JSON', plain(put(ownKey('job'), Uint8Array.of(0)))],
  ])('keeps %s out of the log', async (_, command) => {
    const cluster = await ClientCluster.open();
    await cluster.wait(100);
    const { lastLogIndex } = cluster.node('n1').status();
    const raw = cluster.raw('n1');

    raw.stream.send('command', 1, command);
    await cluster.wait(100);

    expect(raw.frames.at(-1)?.kind).toBe('error');
    expect(fromJson(raw.frames.at(-1)?.payload as Uint8Array)).not.toHaveProperty('stack');
    expect(cluster.node('n1').status().lastLogIndex).toBe(lastLogIndex);
  });

  it.each(['client', 'member'])(
    'lets no client release, renew or replace the lock of another %s',
    async (kind) => {
      const cluster = await ClientCluster.open();
      const { locks } = kind === 'client' ? cluster.connect() : cluster.node('n2');
      locks.request('job', untilAborted).catch(() => undefined);
      await cluster.wait(100);
      const requests = () =>
        (cluster.node('n1').sharedStore.readLocal(range(keysWith('lock/'))) as RangeResult).kvs;
      const before = requests();
      const value = { ttlMs: 1, server: 'raw' };
      const commands = before.flatMap(({ key }) => [
        deletion(key),
        touch(key),
        joinCommand(key, value, false),
      ]);
      // The tag is public, and must be of no use as a credential.
      const raw = cluster.raw('n1', { credential: ownerTagOf('client') });

      for (const [at, command] of commands.entries()) raw.stream.send('command', at + 1, plain(command));
      await cluster.wait(100);

      expect(raw.frames.filter(({ id }) => id > 0).map(({ payload }) => fromJson(payload))).toMatchObject(
        Array(3).fill({ message: expect.stringContaining('it belongs to another process') }),
      );
      expect(requests()).toEqual(before);
    },
  );

  it.each([
    [{ maxOpenRequests: 2 }, ['fulfilled', 'fulfilled', 'QueueFullError']],
    [{ maxOpenBytes: 2500 }, ['fulfilled', 'fulfilled', 'QueueFullError']],
    [{ maxRequestBytes: 1000 }, Array(3).fill('RequestTooLargeError')],
  ])('with %j refuses the calls beyond that, for each client separately', async (limits, expected) => {
    const cluster = await ClientCluster.open({ limits });
    const maps = ['a', 'b'].map((id) => openMap<string>(cluster.connect(id), 'notes'));
    for (const notes of maps) await cluster.until(notes.set('first', ''));

    const calls = maps.flatMap((notes) => ['x', 'y', 'z'].map((key) => notes.set(key, key.repeat(1000))));
    const outcomes = await cluster.until(Promise.allSettled(calls));

    expect(outcomes.map((each) => ('reason' in each ? each.reason.name : each.status))).toEqual([
      ...expected,
      ...expected,
    ]);
  });

  it('limits the watches of a client', async () => {
    const cluster = await ClientCluster.open({ limits: { maxWatches: 1 } });
    const prices = openMap(cluster.connect(), 'prices');
    collect(prices.watch());

    await expect(cluster.until(collect(prices.watch()).ended)).rejects.toBeInstanceOf(QueueFullError);
  });

  it('limits the locks that a client holds, and counts a release at once', async () => {
    const cluster = await ClientCluster.open({ limits: { maxLockRequests: 2 } });
    const { locks } = cluster.connect();
    void locks.request('first', untilAborted);
    const third = () => locks.request('third', () => 'granted');

    await expect(cluster.until(locks.request('second', third))).rejects.toBeInstanceOf(QueueFullError);
    await cluster.wait(20);

    expect(await cluster.until(third())).toBe('granted');
  });

  it('limits the lock requests of a client that never waits for them, until they expire', async () => {
    const cluster = await ClientCluster.open({ limits: { maxLockRequests: 2 } });
    const raw = cluster.raw('n1');

    for (const id of [1, 2, 3]) raw.stream.send('command', id, join(`lock ${id}`));
    await cluster.wait(2000);
    raw.stream.send('command', 4, join('lock 4'));
    await cluster.wait(20);

    const responses = raw.frames.filter(({ id }) => id > 0).sort((one, other) => one.id - other.id);
    expect(responses.map(({ kind }) => kind)).toEqual(['result', 'result', 'error', 'result']);
  });

  it('stops running the queries of a client that does not read its responses', async () => {
    const cluster = await ClientCluster.open();
    await cluster.until(openMap(cluster.node('n1'), 'notes').set('long', 'x'.repeat(100_000)));
    const raw = cluster.raw('n1');
    cluster.isHeld = ({ direction }) => direction === 'response';

    for (let id = 1; id <= 300; id += 1) raw.stream.send('query', id, allMaps);
    await cluster.wait(200);
    const { unsentBytes } = cluster.port('n1').status;
    cluster.isHeld = () => false;
    await cluster.wait(200);

    expect(unsentBytes).toBeLessThan(8 * 2 ** 20 + 65 * 100_000);
    expect(raw.frames.filter(({ kind }) => kind === 'result')).toHaveLength(300);
  });
});
