/** What a client that is not a member may send to the shared store. */

import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { RaftError } from '../../../../runtime/base/errors.ts';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { SharedStore } from '../../../../runtime/calls/shared-store.ts';
import { bytesOfText, keyOfText, keysWith, statePrefix } from '../../../../runtime/calls/store-keys.ts';
import { forStore } from '../../../../runtime/calls/store-prefix.ts';
import { checkSharedRequest } from '../../../../runtime/member/untrusted-requests.ts';
import { testCluster } from '../../../../runtime/node/testing/test-cluster.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { encodeCommand } from '../../../../runtime/raft/sessions/envelope.ts';
import { call, deletion, ifAbsent, onlyKey, put, range } from '../../../../runtime/store/build-requests.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvRequest } from '../../../../runtime/store/requests.ts';
import { inventory } from './inventory.ts';

const key = keyOfText('map/1/m/k');
const one = bytesOfText('1');
const inEnvelope = (request: KvRequest, sequence = 1) =>
  forStore(
    encodeCommand({ kind: 'call', session: 1, sequence, acknowledged: 0, payload: encodeRequest(request) }),
  );

const check = (kind: 'command' | 'query', bytes: Uint8Array) => () =>
  checkSharedRequest(kind, bytes, 'owner');
const INVALID = 'no lock, map, typed machine or table sends it';

/** A client of a cluster with one member. `sent` collects its commands. */
async function connect() {
  const cluster = await testCluster({ size: 1, machines: [inventory] });
  onTestFinished(() => cluster.close());
  const member = cluster.node('n1').sharedStore;
  const sent: Uint8Array[] = [];
  const relay = async (kind: 'command' | 'query', bytes: Uint8Array) => {
    check(kind, bytes)();
    return await member.relay(kind, bytes);
  };
  const sharedStore = new SharedStore({
    clock: new VirtualClock(),
    propose: (command) => relay('command', sent[sent.push(command) - 1] as Uint8Array),
    read: (query) => relay('query', query),
  });
  return {
    cluster,
    relay,
    sent,
    sharedStore: Object.assign(sharedStore, { follow: member.follow.bind(member) }),
  };
}

it.each<[string, KvRequest]>([
  ['a value that is not JSON', put(key, bytesOfText('{'))],
  ['a key that is not UTF-8', put(`${key}\xff` as never, one)],
  ['an empty key', put(keyOfText('map/1/m/'), one)],
  ['a write to the state of a machine', put(`${statePrefix('inventory', 'stock')}k` as never, one)],
  ['an announcement of commands', put(keyOfText('machines/members/n1'), bytesOfText('[]'))],
  ['an invalid lock', put(keyOfText('lock/1/l/1.1'), one)],
  ['the deletion of a range', { ...deletion(key), ...keysWith('map/') }],
  ['a previous value', { ...put(key, one), prevKv: true }],
  ['a read in a transaction', ifAbsent(onlyKey(key), range(keysWith('map/')))],
  ['a comparison of a range', ifAbsent(keysWith('map/'), put(key, one))],
  ['a compaction', { kind: 'compact', revision: 1 }],
  ['an alarm', { kind: 'alarm', action: 'activate', member: 0n }],
])('a command is rejected: %s', (_, request) => {
  expect(check('command', inEnvelope(request))).toThrow(INVALID);
});

it('a session cannot pile up responses, and maintenance queries are rejected', () => {
  expect(check('command', inEnvelope(put(key, one), 1))).not.toThrow();
  expect(check('command', inEnvelope(put(key, one), 2 ** 19))).toThrow(INVALID);
  expect(check('query', forStore(encodeRequest({ kind: 'defragment' })))).toThrow(INVALID);
  expect(check('command', one)).toThrow(INVALID);
});

it('a client cannot choose the time of a command', async () => {
  const client = await connect();

  await client.sharedStore.change({
    ...call(keyOfText('inventory.time'), new Uint8Array(0)),
    nowMs: 2 ** 50,
  });

  expect(await openMachine(client, inventory).commands.time()).toBeLessThan(2 ** 50);
});

it.each([
  ['skip the schema by claiming that its call was retried', 'inventory.restock', -2],
  ['send a change', 'raftchart/5', 0],
  ['send a change as a retry', 'raftchart/5', -2],
])('a client cannot %s', async (_, name, seenCount) => {
  const client = await connect();
  const forged = { ...call(keyOfText(name), bytesOfText('{"sku":"pear","count":-5}')), seenCount };

  const response = await client.sharedStore
    .attempt(forged)
    .catch(({ name }) => ({ isRefused: name === 'CommandRefusedError' }));

  expect(response).toMatchObject({ isRefused: true });
  expect(await openMachine(client, inventory).state.stock.get('pear')).toBeUndefined();
});

it('the commands of maps and machines are accepted, and no mutation of them stops a member or a reader', async () => {
  const client = await connect();
  const { cluster, relay, sent } = client;
  const prices = openMap<number>(client, 'prices');
  const { commands, state } = openMachine(client, inventory);
  await prices.set('pear', 1);
  await prices.update('pear', () => 2);
  await prices.compareAndSet('pear', 2, undefined);
  await prices.delete('pear');
  await commands.restock({ sku: 'pear', count: 2 });
  await commands.reserve({ id: 'a', sku: 'pear', count: 1 });
  // Without its session, a command is not mistaken for a retry.
  const envelopeBytes = inEnvelope({ kind: 'size' }).length - 1;
  const payloads = sent.slice(1).map((command) => command.subarray(envelopeBytes));

  const mutation = fc.tuple(fc.nat(200), fc.nat(255));
  await fc.assert(
    fc.asyncProperty(
      fc.constantFrom(...payloads),
      fc.array(mutation, { maxLength: 2 }),
      async (valid, changes) => {
        const payload = valid.slice();
        for (const [position, byte] of changes) payload[position % payload.length] = byte;
        const command = forStore(encodeCommand({ kind: 'plain', payload }));

        await relay('command', command).catch((cause) => expect(cause).toBeInstanceOf(RaftError));

        await Promise.all([prices.entries(), state.stock.entries()]);
        expect(cluster.nodes).toHaveLength(1);
      },
    ),
    { numRuns: 400 },
  );
});
