/** A request for a lock, which has a time limit like the lease of a leader (§6.4.1 of the thesis). */

import { describe, expect, test } from 'vitest';
import type { StepEffects } from '../../../generated/lock-request/role.ts';
import { start, step } from '../../../generated/lock-request/step.ts';
import type { LockRequestEvent } from '../../../spec/locks.ts';
import {
  renewalIsStale,
  renewalsAreUnconfirmed,
  requestHasExpired,
  requestHasTurn,
} from '../../../spec/rules/locks.ts';
import { safety } from './safety-tag.ts';

/** The request is certain for 800 of these 1200 ms: its clock may be slow, that of the servers fast. */
const ttlMs = 1200;
const clockDrift = 0.2;

class RequestUnderTest {
  /** 'startJob 7', 'settle done': in their order. */
  readonly orders: string[] = [];
  readonly #effects: StepEffects = {
    joinQueue: () => void this.orders.push('joinQueue'),
    leaveQueue: (token) => void this.orders.push(`leaveQueue ${token}`),
    startJob: (token) => void this.orders.push(`startJob ${token}`),
    abortJob: () => void this.orders.push('abortJob'),
    settle: (outcome) => void this.orders.push(`settle ${outcome}`),
    startTimer() {},
    cancelTimer() {},
    took() {},
  };
  readonly #request = start({ ttlMs, clockDrift, token: 0, renewedMs: 0 }, this.#effects);

  get role(): string {
    return this.#request.role;
  }

  /** The orders of these events. */
  step(...events: readonly LockRequestEvent[]): readonly string[] {
    this.orders.splice(0);
    for (const event of events) step(this.#request, event, this.#effects);
    return this.orders;
  }
}

const queued = (token: number, sentMs: number): LockRequestEvent => ({
  type: 'RequestQueued',
  token,
  sentMs,
});
const turn = (atMs: number): LockRequestEvent => ({ type: 'TurnReached', atMs });
const renewed = (sentMs: number): LockRequestEvent => ({ type: 'RequestRenewed', sentMs });
const refused: LockRequestEvent = { type: 'RequestRefused' };
const expired: LockRequestEvent = { type: 'RequestExpired' };
const timeEnded: LockRequestEvent = { type: 'LockTimeEnded' };
const withdrawn: LockRequestEvent = { type: 'RequestWithdrawn' };
const jobEnded: LockRequestEvent = { type: 'JobEnded' };

function requestAfter(...events: readonly LockRequestEvent[]): RequestUnderTest {
  const request = new RequestUnderTest();
  request.step(...events);
  return request;
}

const holder = () => requestAfter(queued(7, 100), turn(100));

describe('a request for a lock', () => {
  test('joins the queue at once (§6.3)', () => {
    expect(new RequestUnderTest().orders).toEqual(['joinQueue']);
  });

  test('gets the lock when it is the oldest one, with its token (§6.4.1)', safety, () => {
    expect(requestAfter().step(queued(7, 100))).toEqual([]);
    expect(requestAfter(queued(7, 100)).step(turn(100))).toEqual(['startJob 7']);
  });

  test('starts no job when its last renewal is too old (§6.4.1)', safety, () => {
    expect(requestAfter(queued(7, 100)).step(turn(900))).toEqual([]);
    expect(requestAfter(queued(7, 100), renewed(500)).step(turn(1300))).toEqual([]);
  });

  test('starts its job until just before that, or when a later renewal is confirmed (§6.4.1)', () => {
    expect(requestAfter(queued(7, 100)).step(turn(899))).toEqual(['startJob 7']);
    const request = requestAfter(queued(7, 100));

    expect(request.step(turn(900))).toEqual([]);
    expect(request.step(renewed(500), turn(900))).toEqual(['startJob 7']);
  });

  test('counts from the latest renewal, in whatever order the answers arrive (§6.4.1)', () => {
    expect(requestAfter(queued(7, 100), renewed(500), renewed(300)).step(turn(1299))).toEqual(['startJob 7']);
  });

  test('joins the queue again when it has expired there (§6.3)', safety, () => {
    const request = requestAfter(queued(7, 100));

    expect(request.step(expired)).toEqual(['joinQueue']);
    expect(request.step(turn(100))).toEqual([]);
    expect(request.step(queued(9, 2000), turn(2000))).toEqual(['startJob 9']);
  });

  test('ends when the cluster refuses it (§6.3)', safety, () => {
    const request = requestAfter();

    expect(request.step(refused)).toEqual(['settle refused']);
    expect(request.role).toBe('ended');
  });

  test('leaves the queue when the program gives up (§6.3)', () => {
    expect(requestAfter(queued(7, 100)).step(withdrawn)).toEqual(['leaveQueue 7', 'settle withdrawn']);
  });

  test('leaves the queue also if it is added after the program has given up (§6.3)', () => {
    const request = requestAfter();

    expect(request.step(withdrawn)).toEqual(['settle withdrawn']);
    expect(request.step(queued(7, 100))).toEqual(['leaveQueue 7']);
    expect(request.role).toBe('ended');
    expect(requestAfter(withdrawn, refused).role).toBe('ended');
  });
});

describe('the holder of a lock', () => {
  test('frees it when the job has ended (§6.4.1)', () => {
    const request = holder();

    expect(request.step(jobEnded)).toEqual(['leaveQueue 7', 'settle done']);
    expect(request.role).toBe('ended');
  });

  test('stays the holder while renewals are confirmed, and starts the job once (§6.4.1)', safety, () => {
    expect(holder().step(renewed(700), turn(1400), queued(8, 1400), refused, withdrawn)).toEqual([]);
  });

  test.each([timeEnded, expired])(
    'tells its job when another process may have the lock: $type',
    safety,
    (event) => {
      const request = holder();

      expect(request.step(event)).toEqual(['abortJob']);
      expect(request.step(timeEnded, expired, renewed(900), turn(900))).toEqual([]);
      expect(request.step(jobEnded)).toEqual(['leaveQueue 7', 'settle lost']);
      expect(request.role).toBe('ended');
    },
  );
});

test(
  'a request may be stale at its server when no renewal was confirmed for the time limit (§6.4.1)',
  safety,
  () => {
    const request = { ttlMs, clockDrift, token: 7, renewedMs: 100 };

    expect(renewalsAreUnconfirmed(request, 1299)).toBe(false);
    expect(renewalsAreUnconfirmed(request, 1300)).toBe(true);
  },
);

test('a job waits for a renewal if the last one is older than half the time limit at its turn (§6.4.1)', () => {
  const request = { ttlMs, clockDrift, token: 7, renewedMs: 100 };

  expect(renewalIsStale(request, 700)).toBe(false);
  expect(renewalIsStale(request, 701)).toBe(true);
});

test(
  'a server removes a request when its whole time has passed since it learned of a renewal (§6.4.1)',
  safety,
  () => {
    const request = { ttlMs, renewalSeenMs: 100 };

    expect(requestHasExpired(request, 1299)).toBe(false);
    expect(requestHasExpired(request, 1300)).toBe(true);
  },
);

test.each([
  ['exclusive', null, true],
  ['shared', null, true],
  ['shared', { mode: 'shared', hasTurn: true }, true],
  ['shared', { mode: 'shared', hasTurn: false }, false],
  ['shared', { mode: 'exclusive', hasTurn: true }, false],
  ['shared', { mode: 'exclusive', hasTurn: false }, false],
  ['exclusive', { mode: 'shared', hasTurn: true }, false],
  ['exclusive', { mode: 'exclusive', hasTurn: true }, false],
] as const)(
  'a request in %s mode behind %j has its turn: %s (§6.4.1)',
  safety,
  (mode, previous, expected) => {
    expect(requestHasTurn(mode, previous)).toBe(expected);
  },
);
