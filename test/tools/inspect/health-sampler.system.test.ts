/** The samples of the view "Health" are differences between two polls of the members. */

import { expect, it } from 'vitest';
import { gapsIn, periodOf } from '../../../tools/inspect/health/health-timelines.ts';
import { Sampler } from '../../../tools/inspect/health/sampler.ts';
import type { ListedMember, MemberResponse } from '../../../tools/lib/members/ask-server.ts';
import type { MemberStatus } from '../../../tools/lib/members/cluster-status.ts';
import { metricsIn } from '../../../tools/lib/members/metrics-text.ts';
import { samplesOf, times } from './health-samples.ts';

const member = (name: string, lag: number | null): MemberStatus => ({
  id: name,
  name,
  endpoint: `http://${name}:2379`,
  isLearner: false,
  own: {
    role: name === 'n1' ? 'leader' : 'follower',
    state: null,
    term: 3,
    firstLogIndex: 1,
    lastLogIndex: 1,
    commitIndex: 1,
    lastApplied: 1,
    diskIsFull: false,
    build: null,
    version: null,
  },
  silence: null,
  lag,
  followed: null,
});

function poll(timeMs: number, [lastIndex, lag]: readonly [number, number], writes: readonly string[]) {
  const metrics = metricsIn([`raftchart_last_log_index ${lastIndex}`, ...writes].join('\n'));
  return {
    status: {
      timeMs,
      clusterId: 'c1',
      term: 3,
      leader: 'n1',
      members: [member('n1', null), member('n2', lag)],
      notes: [],
    },
    responses: new Map([['n1', { metrics, members: [] as readonly ListedMember[] } as MemberResponse]]),
    isStoreFull: false,
    certificates: new Map<string, number>(),
  };
}

const puts = (code: string, count: number) =>
  `grpc_server_handled_total{grpc_code="${code}",grpc_method="Put"} ${count}`;

it('counts the writes of a second, and tells how old the last entry of a follower is', () => {
  const sampler = new Sampler();
  sampler.take(poll(10_000, [1000, 0], [puts('OK', 500), puts('Unavailable', 7)]));

  const sample = sampler.take(poll(12_000, [1100, 25], [puts('OK', 540), puts('Unavailable', 17)]));

  expect([sample.doneWrites, sample.failedWrites]).toEqual([20, 5]);
  expect(sample.members.map(({ behindMs }) => behindMs)).toEqual([null, 500]);
});

it.each([
  ['gets no response', new Map()],
  ['gets no metrics', new Map([['n1', { metrics: new Map(), members: [] }]])],
])('counts the writes across a poll that %s', (_, responses) => {
  const sampler = new Sampler();
  sampler.take(poll(10_000, [1000, 0], [puts('OK', 500)]));
  sampler.take({ ...poll(12_000, [1000, 0], []), responses });

  const sample = sampler.take(poll(14_000, [1100, 0], [puts('OK', 540)]));

  expect(sample.doneWrites).toBe(10);
});

it('says that a member is down only after three polls without an answer', () => {
  const sampler = new Sampler();
  const silence = { silentMs: 9000, hasAnswered: true, reason: 'no answer within 1.5 s' };
  const silent = (timeMs: number) => {
    const { status, ...rest } = poll(timeMs, [1, 0], []);
    return { ...rest, status: { ...status, members: [{ ...member('n2', null), own: null, silence }] } };
  };

  const roles = [9000, 18_000, 27_000].map((timeMs) => sampler.take(silent(timeMs)).members[0]?.role);

  expect(roles).toEqual(['follower', 'follower', 'down']);
});

it('marks the time since the last sample if it is old', () => {
  const samples = samplesOf(...times(3));
  const [lastMs, nowMs] = [4000, 17_000];

  expect(gapsIn(samples, periodOf(samples, lastMs + 2000))).toEqual([]);
  expect(gapsIn(samples, periodOf(samples, nowMs))).toEqual([{ fromMs: lastMs, toMs: nowMs }]);
});

it('a new learner without an address for clients is not down while the leader reaches it', () => {
  const silence = { silentMs: 60_000, hasAnswered: false, reason: 'its address is unknown' };
  const learner = { ...member('n2', 36), isLearner: true, endpoint: null, own: null, silence };
  const sampler = new Sampler();

  const roles = [1, 1, 1, 0].map((isReached, at) => {
    const polled = poll(2000 * (at + 1), [100, 0], [`raftchart_peer_reachable{member="n2"} ${isReached}`]);
    const status = { ...polled.status, members: [member('n1', null), learner] };
    return sampler.take({ ...polled, status }).members[1]?.role;
  });

  expect(roles).toEqual(['learner', 'learner', 'learner', 'down']);
});
