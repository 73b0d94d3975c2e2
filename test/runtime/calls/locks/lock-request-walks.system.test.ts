/** What the lock request chart guarantees on every path. */

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { LockRequestState } from '../../../../spec/locks.ts';
import type { EffectCall } from '../../../../tools/lib/chart/effect-call.ts';
import type { Edge } from '../../../../tools/paths/lockstep.ts';
import { lockRequest } from '../../../../tools/paths/machines.ts';
import type { Graph, Model } from '../../../../tools/paths/state-graph.ts';
import { walkOf } from '../../../spec/model/random-walk.ts';

const sampled = (lockRequest.graphs[0] as Graph<LockRequestState, LockRequestState>).model;

/** The cluster never issues the token 0, which stands for none. */
const model: Model<LockRequestState, LockRequestState> = {
  ...sampled,
  eventsIn: (role, state) => sampled.eventsIn(role, state).filter((one) => Reflect.get(one, 'token') !== 0),
};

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
    let endedCount = 0;
    onEveryPath((orders, walk) => {
      const last = walk.at(-1)?.after;
      if (last?.role !== 'ended') return;
      endedCount += 1;
      const queue = orders.map(({ type }) => type).filter((type) => /Queue$/.test(type));
      const request = last.at?.context as LockRequestState | undefined;
      const end = walk.find(({ after }) => after.role === 'ended');
      const mayBeInQueue = (request?.token ?? 0) > 0 || end?.event.type === 'QueueUnanswered';

      expect(queue.at(-1)).toBe(mayBeInQueue ? 'leaveQueue' : 'joinQueue');
    });

    expect(endedCount).toBeGreaterThan(0);
  });

  it('aborts a job that has lost its lock before the job can report success', () => {
    let abortCount = 0;
    onEveryPath((orders) => {
      const types = orders.filter(({ type }) => ['startJob', 'abortJob', 'settle'].includes(type));
      const abort = types.findIndex(({ type }) => type === 'abortJob');
      if (abort === -1) return;
      abortCount += 1;

      expect(types[abort - 1]?.type).toBe('startJob');
      expect(types.slice(abort + 1).map(({ given }) => given[0])).not.toContain('done');
    });

    expect(abortCount).toBeGreaterThan(0);
  });
});
