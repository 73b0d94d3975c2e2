/** The first line of the view "Health": the worst problem of a cluster, in words. */

import { describe, expect, it } from 'vitest';
import { eventsIn } from '../../../tools/inspect/health/events.ts';
import { otherProblems, verdictOn } from '../../../tools/inspect/health/health-summary.ts';
import type { HealthSample } from '../../../tools/inspect/health/sample.ts';
import { type Moment, samplesOf, times } from './health-samples.ts';

const DAY_MS = 86_400_000;

function judge(...moments: readonly Moment[]) {
  const samples = samplesOf(...moments);
  const verdict = verdictOn(samples, samples.at(-1)?.timeMs ?? 0);
  return { ...verdict, others: otherProblems(samples) };
}

describe('the verdict on a cluster', () => {
  it('is good if a leader has all members', () => {
    expect(judge(...times(3))).toMatchObject({
      severity: 'well',
      headline: 'The cluster is healthy.',
      more: 'n1 leads. The cluster tolerates 1 failure.',
    });
  });

  it('does not say that writes fail during an election, which takes less than a second', () => {
    expect(judge({}, { leader: null })).toMatchObject({
      severity: 'risk',
      headline: 'No leader: writes wait for an election.',
    });
  });

  it('says how many members to start if there is no majority, as one problem', () => {
    const verdict = judge({}, ...times(4, { leader: null, down: ['n1', 'n3'] }));

    expect(verdict).toMatchObject({
      severity: 'bad',
      headline: 'No leader for 6 s: all writes fail.',
      others: [],
    });
    expect(verdict.help?.toDo).toContain('Restart n1 or n3 with its data: one is enough.');
  });

  it('does not call writes slow that time out without a leader', () => {
    expect(judge({}, ...times(17, { leader: null, answerMs: 9900, down: ['n1', 'n3'] })).others).toEqual([]);
  });

  it('names the network if a majority runs without a leader', () => {
    expect(judge({}, ...times(4, { leader: null })).help?.toDo).toContain('Check the network');
  });

  it('does not say that writes fail if the inspector itself may be cut off', () => {
    const silent = (reason: string) =>
      times(4, { leader: null, down: ['n1', 'n2', 'n3'], changes: { reason } });

    expect(judge({}, ...silent('no answer within 1.5 s'))).toMatchObject({
      severity: 'unknown',
      headline: 'No member has responded for 6 s.',
    });
    expect(judge({}, ...silent('connection refused')).severity).toBe('bad');
  });

  it('says what clients saw when the leader changed', () => {
    const stopped = { term: 2, down: ['n1'] };

    const { headline, help } = judge(
      {},
      { ...stopped, leader: null, failedWrites: 6 },
      { ...stopped, leader: 'n2' },
      { leader: 'n2', term: 2 },
    );

    expect(headline).toBe('The cluster is healthy again.');
    expect(help?.clientsSee).toContain('(up to 4 s without a leader), and 12 failed');
    expect(help?.toDo).toContain('The log of n1 may say why it stopped.');
  });

  it('gives the commands for a full store, with its revision', () => {
    expect(judge({ isStoreFull: true, revision: 812 }).help?.command).toBe(
      'etcdctl --endpoints=n1:2379 compact 812\netcdctl --endpoints=n1:2379 alarm disarm',
    );
  });

  it('does not blame a disk that takes a small part of the time of a write', () => {
    expect(judge(...times(17, { answerMs: 350, changes: { diskMs: 14 } }))).toMatchObject({
      headline: 'Writes are slow: p99 latency is 350 ms.',
      more: '',
    });
  });

  it('warns of a member that is down, because no other may fail', () => {
    const verdict = judge({}, ...times(2, { down: ['n2'] }));

    expect(verdict).toMatchObject({ severity: 'risk', more: 'If another member fails, all writes fail.' });
    expect(verdict.headline).toBe('n2 has been down for 2 s.');
  });

  it('puts refused writes before a member that is down', () => {
    const verdict = judge({}, ...times(3, { isStoreFull: true, down: ['n2'] }));

    expect(verdict.headline).toBe('The store has been full for 4 s: every put is rejected.');
    expect(verdict.others).toEqual(['n2 has been down for 4 s. If another member fails, all writes fail.']);
  });

  it('finds the slow disk of the leader, and a member that can lead instead', () => {
    const slow = { answerMs: 490, changes: { diskMs: 480 } };
    const samples = samplesOf(...times(50), ...times(17, slow)).map((sample) => ({
      ...sample,
      members: sample.members.map((member) => (member.name === 'n3' ? { ...member, diskMs: 1 } : member)),
    }));

    const verdict = verdictOn(samples, samples.at(-1)?.timeMs ?? 0);

    expect(verdict).toMatchObject({
      severity: 'risk',
      headline: 'Writes are slow: p99 latency is 490 ms.',
      more: 'The disk of n1, the leader, is slow.',
    });
    expect(verdict.help?.command).toBe('etcdctl --endpoints=n1:2379 move-leader id-of-n3');
  });

  it('warns of the slow disk of a follower, although clients notice nothing', () => {
    const slowOn = (name: string, samples: readonly HealthSample[]) =>
      samples.map((sample) => ({
        ...sample,
        members: sample.members.map((member) => (member.name === name ? { ...member, diskMs: 400 } : member)),
      }));

    const samples = slowOn('n2', samplesOf(...times(20)));

    expect(verdictOn(samples, samples.at(-1)?.timeMs ?? 0)).toMatchObject({
      severity: 'risk',
      headline: 'The disk of n2 is slow.',
      sinceMs: 0,
    });
  });

  it('says when certificates expire, and that none is accepted afterwards', () => {
    const ending = (certificateEndsMs: number) => judge({ changes: { certificateEndsMs } });

    expect(ending(5.5 * DAY_MS)).toMatchObject({
      severity: 'risk',
      headline: 'All certificates expire in 5 days.',
    });
    expect(ending(-1)).toMatchObject({ severity: 'bad', headline: 'All certificates have expired.' });
    expect(ending(8 * DAY_MS).severity).toBe('well');
  });

  it('names the member whose disk or files run out', () => {
    const resources = [{ kind: 'files', member: 'n3', used: 95, limit: 100 }] as const;

    expect(judge({ resources }).headline).toBe('n3 uses 95 % of its file descriptors.');
    expect(judge({ changes: { isDiskFull: true } }).headline).toBe('The disk of n1, n2 and n3 is full.');
  });

  it('says how much a learner has, how long the rest takes, and how it gets a vote', () => {
    const learner = (learned: number) => (sample: HealthSample) => ({
      ...sample,
      members: sample.members.map((member) =>
        member.name === 'n3' ? { ...member, role: 'learner' as const, isLearner: true, learned } : member,
      ),
    });
    const [before, after] = samplesOf({}, {}) as [HealthSample, HealthSample];
    const samples = [learner(0.4)(before), learner(0.6)(after)];

    const { more, help } = verdictOn(samples, after.timeMs);

    expect(more).toBe('n3 is catching up: 60 %, about 4 s left.');
    expect(help?.command).toBe('etcdctl --endpoints=n1:2379 member promote id-of-n3');
  });

  it('does not say that all is well if its values are old', () => {
    expect(verdictOn(samplesOf({}), 27_000)).toMatchObject({
      severity: 'unknown',
      headline: 'This data is 27 s old.',
      help: { clientsSee: expect.stringMatching(/^Unknown/) },
    });
  });
});

describe('what happened to a cluster', () => {
  it('counts an election between two polls as a time without a leader', () => {
    const samples = samplesOf({}, { leader: 'n2', term: 2, down: ['n1'] });

    expect(eventsIn(samples).map(({ effect }) => effect)).toEqual(
      Array(2).fill('up to 2 s without a leader'),
    );
  });

  it('says who stopped and who led next, with the time without a leader', () => {
    const silent = { down: ['n1'] };
    const samples = samplesOf(
      {},
      { leader: null, term: 2, ...silent },
      { leader: 'n2', term: 2, ...silent },
      { leader: 'n2', term: 2 },
    );

    expect(eventsIn(samples).map(({ timeMs, text, effect }) => [timeMs, text, effect])).toEqual([
      [6000, 'n1 is back', ''],
      [4000, 'n2 leads term 2', 'up to 4 s without a leader'],
      [2000, 'n1, the leader, stopped', 'up to 4 s without a leader'],
    ]);
  });
});
