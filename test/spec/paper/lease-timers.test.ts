// @module-tag safety

import { expect, test } from 'vitest';
import { electionStretch, timerStretch } from '../../../spec/timers.ts';
import { candidate, follower } from './server-fixture.ts';

const lengths = { electionTimeoutMs: 400, heartbeatIntervalMs: 50 };

test.each([0, 1, 39, 40, 41, 400, 1e9])(
  'a delay of %d ms shortens no election timeout (thesis §6.4.1)',
  (ms) => {
    const factors = [
      ...['electionTimeout', 'minimumElectionTimeout'].map((timer) => timerStretch(timer, lengths, ms)),
      ...[follower(), candidate()].map(({ server }) => electionStretch(server, lengths, ms)),
    ];

    expect(Math.min(...factors)).toBeGreaterThanOrEqual(1);
  },
);
