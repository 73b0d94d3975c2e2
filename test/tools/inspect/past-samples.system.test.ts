/** The view "Health" begins before it was opened, with what the members remember. */

import { expect, it } from 'vitest';
import type { PastValues } from '../../../runtime/server/api/pages/metrics/server-history.ts';
import { eventsIn } from '../../../tools/inspect/health/events.ts';
import { type PastOfServer, pastSamples } from '../../../tools/inspect/health/past-samples.ts';
import type { HealthSample } from '../../../tools/inspect/health/sample.ts';
import { samplesOf } from './health-samples.ts';

const NOW_MS = 100_000;
const first = { ...(samplesOf({ term: 2, leader: 'n2' })[0] as HealthSample), timeMs: NOW_MS };

/** Values every 5 seconds from one time to the other. */
function values(fromMs: number, toMs: number): readonly PastValues[] {
  const count = (toMs - fromMs) / 5000 + 1;
  return Array.from({ length: count }, (_, at) => ({
    timeMs: fromMs + at * 5000,
    doneWrites: 10,
    failedWrites: 1,
    answerMs: 4,
    diskMs: 2,
    processor: 0.1,
    isStoreFull: false,
  }));
}

it('finds the former leader, although it has restarted and remembers nothing', () => {
  const follower = (role: string): PastOfServer => ({
    values: values(0, NOW_MS),
    roles: [
      { timeMs: 0, role: 'follower', term: 1, leaderId: 'id-of-n1', unreachable: [] },
      { timeMs: 40_000, role, term: 2, leaderId: 'id-of-n2', unreachable: ['id-of-n1'] },
      { timeMs: 60_000, role, term: 2, leaderId: 'id-of-n2', unreachable: [] },
    ],
  });
  const restarted: PastOfServer = {
    values: values(65_000, NOW_MS),
    roles: [{ timeMs: 60_000, role: 'follower', term: 2, leaderId: 'id-of-n2', unreachable: [] }],
  };

  const samples = pastSamples(
    first,
    new Map([
      ['id-of-n1', restarted],
      ['id-of-n2', follower('leader')],
      ['id-of-n3', follower('follower')],
    ]),
  );

  expect(samples[0]).toMatchObject({ timeMs: 0, leader: 'n1', doneWrites: 20, failedWrites: 2, answerMs: 4 });
  expect(eventsIn([...samples, first]).map(({ timeMs, text }) => [timeMs, text])).toEqual([
    [60_000, 'n1 is back'],
    [40_000, 'n2 leads term 2'],
    [40_000, 'n1, the leader, stopped'],
  ]);
});

it('knows nothing about the time before the servers were started', () => {
  const past = { roles: [], values: [] };

  expect(pastSamples(first, new Map([['id-of-n1', past]]))).toEqual([]);
});
