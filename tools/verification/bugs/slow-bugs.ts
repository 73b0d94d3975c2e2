/**
 * Each removes a rule for slow links or disks. Random seeds of `npm run simulate -- --slow` must detect it.
 */

import type { KnownBug } from './known-bug.ts';

const REQUESTS = 'runtime/raft/requests/client-requests.ts';
const FORWARDER = 'runtime/raft/requests/request-forwarder.ts';
const FIXED_WINDOW = {
  path: 'runtime/calls/flight-limit.ts',
  from: 'const MIN_BYTES = 64 * 1024;',
  to: 'const MIN_BYTES = 4 * 1024 * 1024;',
};

export const slowBugs: readonly KnownBug[] = [
  {
    id: 'heartbeats-wait-behind-data',
    name: 'no message uses the express connection',
    why: 'On a narrow link, a heartbeat behind a large entry arrives after the election timeout.',
    simulation: { mode: 'slow', check: 'deposed', firstSeed: 4 },
    path: 'spec/rules/express.ts',
    from: 'switch (message.type) {',
    to: 'if (message.from) return false;\n  switch (message.type) {',
  },
  {
    id: 'responses-wait-for-all-writes',
    name: 'a response waits for writes that it does not claim',
    why: 'Followers with slow disks seem dead to their leader.',
    simulation: { mode: 'slow', check: 'deposed', firstSeed: 15 },
    path: 'runtime/raft/effects/ordered-effects.ts',
    from: 'const index = awaitedIndex(message);',
    to: 'const index = Number.POSITIVE_INFINITY;',
  },
  {
    id: 'yields-to-equally-slow',
    name: 'a leader yields whenever its disk is late',
    why: 'If all disks are slow, so does each successor.',
    simulation: { mode: 'slow', check: 'deposed', firstSeed: 18 },
    path: 'spec/rules/check-quorum.ts',
    from: 'state.stalledPeriods > state.excusedPeriods',
    to: 'true',
  },
  {
    id: 'elections-ignore-syncs',
    name: 'the election timeout does not allow for writing the votes',
    why: 'With slow disks, each candidate gives up before its votes arrive.',
    simulation: { mode: 'slow', check: 'takeover', firstSeed: 12 },
    path: 'spec/timers.ts',
    from: 'if (termsWithoutEntry === 0 ||',
    to: 'if (termsWithoutEntry >= 0 ||',
  },
  {
    id: 'timeouts-resend-writes',
    name: 'a command times out while the log advances, and its copy is appended too',
    why: 'The copies fill the link, so that all other commands time out as well.',
    simulation: { mode: 'slow', check: 'resent', firstSeed: 30 },
    changes: [
      { path: REQUESTS, from: 'if (!waits) return', to: 'if (true) return' },
      { path: REQUESTS, from: 'if (callId === undefined) return true;', to: 'return true;' },
      FIXED_WINDOW,
    ],
  },
  {
    id: 'window-ignores-the-link',
    name: 'each window has 4 MiB in flight',
    why: 'On a narrow link, the renewal of a lock waits behind the windows of all writers.',
    simulation: { mode: 'slow', check: 'lock', firstSeed: 44 },
    ...FIXED_WINDOW,
  },
  {
    id: 'renewal-waits-for-replica',
    name: "a holder's renewal counts only once its own member has applied it",
    why: 'A member with a slower link or disk lags without a bound, and loses its locks.',
    simulation: { mode: 'slow', check: 'lock', firstSeed: 14 },
    path: FORWARDER,
    from: "if (isUrgent && outcome === 'done')",
    to: 'if (false)',
  },
  {
    id: 'renewal-waits-behind-writes',
    name: 'a renewal is forwarded in order with the other commands',
    why: 'On a narrow link, the uploads of a member cost it its locks.',
    simulation: { mode: 'slow', check: 'lock', firstSeed: 28 },
    path: FORWARDER,
    from: 'const isExpress = isUrgent &&',
    to: 'const isExpress = false &&',
  },
  {
    id: 'hung-member-renews',
    name: "the leader's response confirms a renewal however long its member has stalled",
    why: 'A member whose disk hangs keeps its locks for ever.',
    simulation: { mode: 'slow', check: 'hung', firstSeed: 6 },
    path: 'runtime/raft/requests/stall.ts',
    from: 'return requests.stalledTimeouts >=',
    to: 'return 0 >=',
  },
];
