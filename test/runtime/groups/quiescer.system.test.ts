import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { OutcomeUnknownError } from '../../../runtime/base/errors.ts';
import { GroupClock } from '../../../runtime/groups/group-clock.ts';
import type { HostTransport } from '../../../runtime/groups/host-transport.ts';
import { Quiescer } from '../../../runtime/groups/quiescer.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { TimersOfChart } from '../../../runtime/raft/effects/timers-of-chart.ts';
import { eventually } from '../../product/server/eventually.ts';
import { Journal, proposeText } from '../../product/server/opened-nodes.ts';
import { settled } from '../../spec/paper/settled-leader.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';
import { OpenedHosts } from './opened-hosts.ts';

skipIdleTime();

describe('a quiesced clock', () => {
  it('keeps the remaining time of each timer, and wakes when it is used', () => {
    const clock = new VirtualClock();
    const resting = new GroupClock(clock);
    const fired: string[] = [];
    resting.startTimer(100, () => fired.push('first'));
    const canceled = resting.startTimer(50, () => fired.push('canceled'));
    clock.advance(40);

    resting.quiesce();
    canceled.cancel();
    clock.advance(1000);
    expect(fired).toEqual([]);
    resting.startTimer(10, () => fired.push('second'));
    clock.advance(10);
    expect([resting.isQuiesced, fired]).toEqual([false, ['second']]);
    clock.advance(50);
    expect(fired).toEqual(['second', 'first']);
  });

  it('keeps the remaining time of an election timeout that a heartbeat has restarted', () => {
    const time = new VirtualClock();
    const clock = new GroupClock(time);
    const expiredMs: number[] = [];
    const timers = new TimersOfChart(
      clock,
      { election: 400 },
      (ms) => ms,
      () => expiredMs.push(time.nowMs()),
    );
    timers.start('election');
    time.advance(390);
    timers.start('election');

    clock.quiesce();
    time.advance(5000);
    clock.wake();
    time.advance(1000);

    expect(expiredMs).toEqual([390 + 5000 + 400]);
  });
});

describe('the leader of a group', () => {
  /** Its host, and the calls that the host makes. Time passes only in `pass`. */
  function restingLeader(answer: () => Promise<Uint8Array>) {
    const time = new VirtualClock();
    const clock = new GroupClock(time);
    const node = {
      unusedState: settled().server,
      isStopped: false,
      status: () => ({ leaderId: 'n1' as string | null }),
    };
    const calls: string[] = [];
    const call = (to: string, kind: string) => {
      calls.push(`${kind} ${to}`);
      return answer();
    };
    const links = { calls: { call, handle: () => undefined }, isReachable: () => true };
    const groups = new Map([['orders', { node: node as unknown as RaftNode, clock }]]);
    new Quiescer(groups, links as unknown as HostTransport, time);
    const pass = async (seconds: number) => {
      for (let second = 0; second < seconds; second += 1) {
        time.advance(1000);
        await nextTurn();
      }
    };
    return { node, clock, calls, pass };
  }

  it.each([
    ['quiesces if all followers agree', 1, true],
    ['stays awake if a follower refuses to quiesce', 0, false],
  ])('%s', async (_, says, rests) => {
    const { clock, pass } = restingLeader(async () => Uint8Array.of(says));

    await pass(2);

    expect(clock.isQuiesced).toBe(rests);
  });

  it.each([
    ['refusal', async () => Uint8Array.of(0)],
    ['lost call', () => Promise.reject(new OutcomeUnknownError('No answer.'))],
  ])('wakes at the first %s, while another follower has not responded', async (_, respond) => {
    const { clock, calls, pass } = restingLeader(() =>
      calls.length === 1 ? new Promise(() => {}) : respond(),
    );

    await pass(2);

    expect([calls, clock.isQuiesced]).toEqual([['quiesce n2', 'quiesce n3'], false]);
  });

  it('that is closed while quiesced wakes the followers, and retries a call that is lost', async () => {
    const { node, calls, pass } = restingLeader(async () => {
      if (calls.length === 3) throw new OutcomeUnknownError('No answer.');
      return Uint8Array.of(1);
    });
    await pass(2);

    node.isStopped = true;
    await pass(4);

    expect(calls).toEqual(['quiesce n2', 'quiesce n3', 'wake n2', 'wake n3', 'wake n2']);
  });

  it('that has woken alone and knows no leader wakes the others, as a learner must', async () => {
    const { node, clock, calls, pass } = restingLeader(async () => Uint8Array.of(1));
    await pass(2);

    clock.wake();
    Object.assign(node, { unusedState: null, status: () => ({ leaderId: null }) });
    await pass(2);

    expect(calls).toEqual(['quiesce n2', 'quiesce n3', 'wake n2', 'wake n3']);
  });
});

describe('an idle group', () => {
  const sharedHosts = OpenedHosts.forFile();

  async function untilAllRest(hosts: OpenedHosts, groups: readonly string[]): Promise<void> {
    const names = ['h1', 'h2', 'h3'] as const;
    await eventually('all groups rest', () =>
      names.every((name) => groups.every((group) => hosts.host(name).isResting(group))),
    );
  }

  it('quiesces, and serves the next request', async () => {
    const hosts = sharedHosts();
    const [one, two] = (await hosts.group('orders')) as [RaftNode, RaftNode, RaftNode];
    await proposeText(one, 'before');
    await untilAllRest(hosts, ['orders']);

    expect(await proposeText(two, 'after')).toBe('2');
    expect(hosts.host('h1').isResting('orders')).toBe(false);
    await untilAllRest(hosts, ['orders']);
  });

  it('counts as ready, unlike a group without a leader or a closed host', async () => {
    const hosts = await OpenedHosts.open();
    const host = hosts.host('h1');
    await hosts.group('orders');
    await untilAllRest(hosts, ['orders']);
    expect([host.isReady(), host.isResting('orders')]).toEqual([true, true]);

    const lonely = await host.openGroup('opened only here');
    expect(host.isReady()).toBe(false);
    await lonely.close();
    await eventually('h1 is ready', () => host.isReady());

    await hosts.stop('h1');
    expect(host.isReady()).toBe(false);
  });

  it('catches up a returning host even without a request, as a voter and as a learner', async () => {
    const hosts = await OpenedHosts.open();
    const [one] = (await hosts.group('orders')) as [RaftNode, RaftNode, RaftNode];
    await hosts.stop('h3');
    const members = ['h1', 'h2'] as const;
    const two = await hosts.group('stock', { members });
    const leader = await eventually('a leader', () => two.find(({ id }) => two[0]?.status().leaderId === id));
    const address = hosts.host('h1').peers.h3 ?? '';
    // A new leader rejects membership changes until it has committed an entry.
    await proposeText(leader, 'first');
    await leader.reconfigure([{ kind: 'addLearner', id: 'h3', address }]);
    for (const node of [one, leader]) await proposeText(node, 'without h3');
    await eventually('the others rest', () =>
      members.every((name) => ['orders', 'stock'].every((group) => hosts.host(name).isResting(group))),
    );

    const back = await hosts.start('h3');
    const voter = await back.openGroup('orders', { stateMachine: new Journal() });
    const learner = await back.openGroup('stock', { stateMachine: new Journal(), joinExisting: true });

    const last = [one, leader].map((node) => node.status().lastLogIndex);
    await expect.poll(() => [voter, learner].map((node) => node.status().lastApplied)).toEqual(last);
  });

  it('does not quiesce while it has a job', async () => {
    const hosts = sharedHosts();
    const working = await hosts.group('working');
    await hosts.group('idle');
    const held: boolean[] = [];
    const job = ({ signal, isHeld }: { signal: AbortSignal; isHeld: () => boolean }) =>
      new Promise<void>((resolve) => {
        const timer = setInterval(() => held.push(isHeld()), 10);
        signal.addEventListener('abort', () => {
          clearInterval(timer);
          resolve();
        });
      });
    void Promise.all(working.map((node) => node.whileLeading(job)));
    await eventually('the job runs', () => held.length > 0);
    await untilAllRest(hosts, ['idle']);
    const before = held.length;
    await eventually('the job goes on', () => held.length > before + 100);

    expect(held).not.toContain(false);
  });
});
