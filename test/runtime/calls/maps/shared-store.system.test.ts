/** The store behind locks and maps, on one server. */

import { describe, expect, it } from 'vitest';
import { OutcomeUnknownError } from '../../../../runtime/base/errors.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { revisionOf } from '../../../../runtime/calls/shared-store.ts';
import { prefixOf } from '../../../../runtime/calls/store-keys.ts';
import { forStore } from '../../../../runtime/calls/store-prefix.ts';
import { MemberStore } from '../../../../runtime/member/member-store.ts';
import { NodeMachine } from '../../../../runtime/member/node-machine.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { openSession } from '../../../../runtime/raft/sessions/client-session.ts';
import { encodeCommand } from '../../../../runtime/raft/sessions/envelope.ts';
import type { StateMachine } from '../../../../runtime/raft/state-machine.ts';
import { deletion, put } from '../../../../runtime/store/build-requests.ts';
import type { KvCommand } from '../../../../runtime/store/requests.ts';
import { bytesOf } from '../../raft/node-cluster.ts';

const silent: StateMachine = { apply: (command) => command, query: (request) => request };

function open() {
  const clock = new VirtualClock();
  const machine = new NodeMachine(silent, clock);
  const propose = async (command: Uint8Array) => machine.apply(command);
  const read = async (query: Uint8Array) => machine.query(query);
  const sharedStore = new MemberStore({ clock, machine, propose, read });
  const settle = async () => {
    for (let round = 0; round < 20; round += 1) {
      clock.runDeferred();
      await Promise.resolve();
    }
  };
  return { clock, machine, propose, sharedStore, settle };
}

const key = (name: string) => `${prefixOf('map', 'm')}${name}` as ReturnType<typeof prefixOf>;

const longKey = (turn: number) => key(`${turn}`.padEnd(200_000));

const manySmallPuts: KvCommand = {
  kind: 'txn',
  comparisons: [],
  success: Array.from({ length: 100 }, (_, at) => put(key(`${at}`), bytesOf('1'))),
  failure: [],
};

describe('a watcher of a map', () => {
  it('reads all entries again if changes were compacted before it could read them', async () => {
    const { sharedStore, settle } = open();
    const map = openMap<number>({ sharedStore }, 'm');
    for (const name of ['old', 'same', 'new']) await map.set(name, 1);
    await map.delete('new');
    const seen: unknown[] = [];
    void (async () => {
      for await (const { key, value } of map.watch()) seen.push([key, value]);
    })();
    await settle();
    seen.splice(0);

    // The watcher does not run between these commands.
    const commands: KvCommand[] = [
      deletion(key('old')),
      put(key('new'), bytesOf('2')),
      put(key('new'), bytesOf('3')),
      { kind: 'compact', revision: 8 },
    ];
    await Promise.all(commands.map((command) => sharedStore.attempt(command)));
    await settle();

    expect(seen.sort()).toEqual([
      ['new', 3],
      ['old', undefined],
    ]);
  });
});

describe('a change', () => {
  it('is applied even if the client session of the process has expired', async () => {
    const { propose, sharedStore } = open();
    const map = openMap<number>({ sharedStore }, 'm');
    await map.set('a', 1);
    const node = { propose: (command: Uint8Array) => propose(forStore(command)) };
    const { session: next } = await openSession(node);
    await node.propose(encodeCommand({ kind: 'close', session: next - 1 }));

    await map.set('a', 2);

    expect(await map.get('a')).toBe(2);
  });

  it('leaves a bounded number of earlier versions behind', async () => {
    const { clock, machine, sharedStore } = open();
    const map = openMap<number>({ sharedStore }, 'm');
    for (let turn = 0; turn < 5000; turn += 1) {
      await map.set('a', turn);
      clock.advance(1);
    }

    expect(machine.localStore.watchers.firstWatchable).toBeGreaterThan(3000);
  });

  it.each([
    ['overwritten values', (turn: number) => [put(key('a'), new Uint8Array(200_000 + turn))]],
    [
      'deleted values',
      (turn: number) => [put(key(`${turn}`), new Uint8Array(200_000)), deletion(key(`${turn}`))],
    ],
    ['versions of small values', () => new Array<KvCommand>(10).fill(manySmallPuts)],
    ['deleted keys', (turn: number) => [put(longKey(turn), bytesOf('1')), deletion(longKey(turn))]],
  ])('leaves a bounded size of %s behind, even after a burst', async (_, commandsOf) => {
    const { clock, sharedStore, settle } = open();
    const write = async (first: number) => {
      for (let turn = first; turn < first + 100; turn += 1)
        for (const command of commandsOf(turn)) await sharedStore.change(command);
    };

    await write(0);
    clock.advance(1);
    // These arrive during the pause after a compaction, and no command follows them.
    await write(100);
    for (let step = 0; step < 3; step += 1) {
      clock.advance(100);
      await settle();
    }

    expect(sharedStore.bytes).toBeLessThan(9 * 2 ** 20);
  });

  it('that the store refuses has the outcome "refused"', async () => {
    const { sharedStore } = open();
    const twice = [deletion(key('a')), put(key('a'), bytesOf('1'))];

    const answer = await sharedStore.change({ kind: 'txn', comparisons: [], success: twice, failure: [] });

    expect(() => revisionOf(answer)).toThrow(expect.objectContaining({ outcome: 'refused' }));
  });
});

it('reports a change as refused if it was never sent, because no session was confirmed', async () => {
  const { clock, machine } = open();
  const lost = () => Promise.reject(new OutcomeUnknownError('The leader has failed.'));
  const sharedStore = new MemberStore({ clock, machine, propose: lost, read: lost });

  await expect(openMap({ sharedStore }, 'm').set('a', 1)).rejects.toMatchObject({ outcome: 'refused' });
});

it('reopens its session if the leader fails before responding', async () => {
  const { machine, propose: succeed } = open();
  let lostAnswers = 1;
  const propose = async (command: Uint8Array) => {
    const answer = await succeed(command);
    if (lostAnswers === 0) return answer;
    lostAnswers -= 1;
    throw new OutcomeUnknownError('The leader has failed.');
  };
  const read = async (query: Uint8Array) => machine.query(query);
  const sharedStore = new MemberStore({
    clock: new VirtualClock(),
    machine,
    propose,
    read,
  });
  const map = openMap<number>({ sharedStore }, 'm');

  await map.set('a', 1);

  expect(await map.get('a')).toBe(1);
});
