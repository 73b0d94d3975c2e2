/** The lock request chart: every transition, and the invariants of every path. */

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { branches } from '../../generated/lock-request/branches.ts';
import type { StepEffects } from '../../generated/lock-request/role.ts';
import { start, step } from '../../generated/lock-request/step.ts';
import type { LockRequestEvent, LockRequestState } from '../../spec/locks.ts';
import { lockRequestMachine } from '../../spec/machines/lock-request.machine.ts';
import { BranchTable } from '../../tools/lib/chart/branch-table.ts';
import type { EffectCall } from '../../tools/lib/chart/effect-call.ts';
import { type Edge, Lockstep } from '../../tools/paths/lockstep.ts';
import { explore, type Model } from '../../tools/paths/state-graph.ts';
import { transitionsOf } from '../../tools/paths/transitions.ts';
import { reportCoverage } from '../model/chart-coverage.ts';
import { compareEdges } from '../model/compare-steps.ts';
import { walkOf } from '../model/random-walk.ts';
import { replayPaths } from '../model/replay-paths.ts';

const TTL_MS = 1000;

const events: readonly LockRequestEvent[] = [
  { type: 'RequestQueued', token: 7, sentMs: 100 },
  { type: 'RequestRefused' },
  { type: 'QueueUnanswered' },
  { type: 'TurnReached', atMs: 200 },
  { type: 'TurnReached', atMs: 100 + TTL_MS },
  { type: 'RequestRenewed', sentMs: 50 },
  { type: 'RequestRenewed', sentMs: 900 },
  { type: 'RequestExpired' },
  { type: 'LockTimeEnded' },
  { type: 'LeaderLost' },
  { type: 'LeaderFound' },
  { type: 'RequestWithdrawn' },
  { type: 'JobEnded' },
];

const table = new BranchTable(lockRequestMachine, branches);

const model: Model<LockRequestState, LockRequestState> = {
  machine: lockRequestMachine,
  table,
  images: [{ ttlMs: TTL_MS, clockDrift: 0.05, token: 0, renewedMs: Number.NEGATIVE_INFINITY }],
  eventsIn: () => events,
  keyOf: (role, { token, renewedMs }) => `${role} ${token} ${renewedMs}`,
};

const lockstep = new Lockstep<LockRequestState, LockRequestEvent, StepEffects, LockRequestState>(
  { boot: (image) => ({ ...image }), copy: (state) => ({ ...state }) },
  { start, step: (live, event, effects) => step(live as never, event, effects) },
);

const edges = () => explore(model, { isBeyond: () => false, statesIn: () => 1000 });

describe('the generated code of a lock request', () => {
  it('behaves like the chart in every state, for every event', () => {
    expect(compareEdges(lockstep, edges())).toBeNull();
  });

  it('behaves like the chart on the @xstate/test paths, which cover every transition', ({ task }) => {
    const coverage = replayPaths(model, lockstep);

    reportCoverage(task.meta, { name: 'lock-request', transitions: transitionsOf(table), coverage });
    expect(coverage.complaints([])).toEqual([]);
  });
});

describe('on every path, a request', () => {
  const walks = fc.array(fc.nat({ max: 10_000 }), { minLength: 2, maxLength: 30 });

  function onEveryPath(
    check: (orders: readonly EffectCall[], edges: readonly Edge<LockRequestState>[]) => void,
  ) {
    fc.assert(
      fc.property(walks, (picks) => {
        const walk = [...walkOf(model, picks)];
        check(
          walk.flatMap(({ after }) => after.trace),
          walk,
        );
      }),
      { numRuns: 2000 },
    );
  }

  it('gives the application exactly one result', () => {
    onEveryPath((orders, walk) => {
      const results = orders.filter(({ type }) => type === 'settle');
      const last = walk.at(-1)?.after.role ?? '';

      expect(results.length).toBe(['ended', 'withdrawn'].includes(last) ? 1 : 0);
    });
  });

  it('leaves the queue before it ends, if it may have been enqueued', () => {
    onEveryPath((orders, walk) => {
      const last = walk.at(-1)?.after;
      if (last?.role !== 'ended') return;
      const queue = orders.map(({ type }) => type).filter((type) => /Queue$/.test(type));
      const request = last.at?.context as LockRequestState | undefined;
      const end = walk.find(({ after }) => after.role === 'ended');
      const mayBeInQueue = (request?.token ?? 0) > 0 || end?.event.type === 'QueueUnanswered';

      expect(queue.at(-1)).toBe(mayBeInQueue ? 'leaveQueue' : 'joinQueue');
    });
  });

  it('aborts a job that has lost its lock before the job can report success', () => {
    onEveryPath((orders) => {
      const types = orders.filter(({ type }) => ['startJob', 'abortJob', 'settle'].includes(type));
      const abort = types.findIndex(({ type }) => type === 'abortJob');
      if (abort === -1) return;

      expect(types[abort - 1]?.type).toBe('startJob');
      expect(types.slice(abort + 1).map(({ given }) => given[0])).not.toContain('done');
    });
  });
});
