/** A vote that arrives late shows that its voter is slow, so the next election waits longer. */

import { expect, it, vi } from 'vitest';
import type { Server } from '../../../generated/server/role.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { ChartTimers } from '../../../runtime/raft/effects/chart-timers.ts';

const lengths = { electionTimeoutMs: 100, heartbeatIntervalMs: 10 };

/** Its log ends in term 1, and it knows no leader. */
const serverIn = (currentTerm: number, role: string, commitIndex = 0) =>
  ({
    role,
    currentTerm,
    commitIndex,
    votedFor: 'n1',
    leaderId: null,
    log: [],
    logStart: { index: 1, term: 1 },
  }) as unknown as Server;

it.each([
  ['stretches the next election timeout', true, [2, 0], 0],
  ['stretches that of a later term too', true, [3, 0], 0],
  ['stretches nothing after a commit', true, [3, 1], 1],
  ['that was requested before a restart stretches nothing', false, [2, 0], 1],
] as const)('a late vote %s (§5.6)', (_, hasRequested, [term, commitIndex], timeouts) => {
  const [clock, expire] = [new VirtualClock(), vi.fn()];
  const timers = new ChartTimers(clock, () => 0, lengths, expire);
  const writeVote = () => {
    timers.noteVoteWrite(false);
    timers.noteVoteWrite(true);
  };
  timers.server = serverIn(1, 'follower.silent');
  if (hasRequested) writeVote();
  clock.advance(5000);
  timers.noteVoteResponse(1);

  timers.server = serverIn(term, 'candidate.volunteer', commitIndex);
  writeVote();
  timers.start('electionTimeout');
  clock.advance(4 * lengths.electionTimeoutMs);

  expect(expire).toHaveBeenCalledTimes(timeouts);
});
