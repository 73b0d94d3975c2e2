/** `Locks` without a replica, as in a client: a member relays its commands and reports its turns. */

import { expect, it } from 'vitest';
import { QueueFullError } from '../../../../runtime/base/errors.ts';
import { joinCommand, requestKey } from '../../../../runtime/calls/locks/lock-commands.ts';
import { Locks, type LockTurns } from '../../../../runtime/calls/locks/locks.ts';
import { deletion } from '../../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import { electedCluster } from '../../raft/started-cluster.ts';

async function started() {
  const cluster = await electedCluster(1);
  const member = cluster.node('n1');
  const pass = async (milliseconds = 100) => {
    for (let passed = 0; passed < milliseconds; passed += 10) await cluster.advance(10);
  };
  const client = (turns: LockTurns) =>
    new Locks({
      clock: cluster.clock,
      id: 'worker',
      store: member.sharedStore,
      turns,
      clockDrift: 0.05,
      electionTimeoutMs: 100,
      leaderTimeoutMs: 5000,
      reachesLeader: () => true,
    });
  return { member, pass, client };
}

it('a member reports a turn once to each wait that is not cancelled, also if it has come already', async () => {
  const { member, pass } = await started();
  const key = requestKey('a', 'exclusive', '9.9');
  const reported: string[] = [];
  const wait = (label: string) => member.locks.waitForTurn(key, () => reported.push(label));
  const cancelFirst = wait('first');
  wait('cancelled')();
  wait('second');

  void member.sharedStore.attempt(joinCommand(key, { ttlMs: 2000, server: 'worker' }, false));
  await pass();
  cancelFirst();
  wait('late');

  expect(reported).toEqual(['first', 'second', 'late']);
});

it('a request cancels its wait, however it ends', async () => {
  const { member, pass, client } = await started();
  const waits = new Set<ByteString>();
  const locks = client({
    waitForTurn(key, onTurn) {
      waits.add(key);
      const cancel = member.locks.waitForTurn(key, onTurn);
      return () => {
        waits.delete(key);
        cancel();
      };
    },
  });
  const withdrawal = new AbortController();
  const requests = Promise.allSettled([
    locks.request('a', () => new Promise((end) => withdrawal.signal.addEventListener('abort', end))),
    locks.request('a', { ifAvailable: true }, (lock) => lock),
    locks.request('a', { signal: withdrawal.signal }, () => {}),
  ]);

  await pass();
  const open = waits.size;
  withdrawal.abort();
  await pass();

  expect((await requests).map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected']);
  expect([open, waits.size]).toEqual([2, 0]);
});

it('a request is withdrawn if the member refuses to report its turn', async () => {
  const { member, pass, client } = await started();
  const error = new QueueFullError('This client has too many open calls.');
  const locks = client({
    waitForTurn(_key, _onTurn, onError) {
      queueMicrotask(() => onError(error));
      return () => {};
    },
  });

  const outcome = locks.request('a', () => 'ran').catch((cause: unknown) => cause);
  await pass();
  const snapshot = member.locks.query();
  await pass();

  expect(await outcome).toBe(error);
  expect(await snapshot).toEqual({ held: [], pending: [] });
});

it('a request that joins the queue again does not use the turn of its expired key', async () => {
  const { member, pass, client } = await started();
  const waits: { key: ByteString; onTurn: () => void }[] = [];
  const locks = client({
    waitForTurn(key, onTurn) {
      waits.push({ key, onTurn });
      return () => {};
    },
  });
  let hasRun = false;
  const job = () => {
    hasRun = true;
  };
  // The response to the write is late, so the first turn finds the request too old to start its job.
  const change = member.sharedStore.change.bind(member.sharedStore);
  let respond = () => {};
  member.sharedStore.change = async (command) => {
    member.sharedStore.change = change;
    const response = await change(command);
    await new Promise<void>((resolve) => {
      respond = resolve;
    });
    return response;
  };
  void locks.request('a', { ttlMs: 400 }, job);
  await pass();
  waits[0]?.onTurn();
  void member.sharedStore.attempt(deletion(waits[0]?.key as ByteString));
  await pass(400);

  respond();
  await pass(400);
  const hasRunEarly = hasRun;
  waits[1]?.onTurn();
  await pass();

  expect([waits.length, hasRunEarly, hasRun]).toEqual([2, false, true]);
});
