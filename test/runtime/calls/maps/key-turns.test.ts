/** Fairness among processes that contend for one key. */

import { beforeEach, expect, it } from 'vitest';
import { KeyTurns } from '../../../../runtime/member/key-turns.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';

const key = 'map/1/a/n' as ByteString;
const [fast, slow, other] = [1, 2, 3] as const;

let clock: VirtualClock;
let turns: KeyTurns;
let value: number;

beforeEach(() => {
  clock = new VirtualClock();
  turns = new KeyTurns(clock);
  value = 0;
});

/** The process changes the key, and these others fail because of it. */
function win(session: number, ...losers: readonly number[]): void {
  turns.observe({ key, session, expected: value, succeeded: true });
  for (const loser of losers) turns.observe({ key, session: loser, expected: value, succeeded: false });
  value += 1;
  clock.advance(10);
}

/** Whether the process may change the key after this time. */
async function mayChange(session: number, afterMs = 0): Promise<boolean> {
  let isReady = false;
  void turns.turn(key, session).then(() => {
    isReady = true;
  });
  clock.advance(afterMs);
  for (let turn = 0; turn < 5; turn += 1) await Promise.resolve();
  return isReady;
}

it('gives priority to a process that has failed twice, however often another one succeeds', async () => {
  win(fast, slow);
  const afterOne = await mayChange(fast);
  win(fast, slow);

  const allowed = [afterOne, await mayChange(fast), await mayChange(slow), await mayChange(other)];
  win(slow);

  expect([...allowed, await mayChange(fast)]).toEqual([true, false, true, true, true]);
});

it('gives priority to the process that has waited longest', async () => {
  win(fast, slow, other);
  win(fast, slow, other);
  win(slow, other);

  expect([await mayChange(fast), await mayChange(slow), await mayChange(other)]).toEqual([
    false,
    false,
    true,
  ]);
});

it('does not wait for a process that has stopped', async () => {
  win(fast, slow);
  win(fast, slow);

  expect([await mayChange(fast, 5), await mayChange(fast, 1000), await mayChange(fast)]).toEqual([
    false,
    true,
    true,
  ]);
});

it('does not wait for a process that expects a value which it has not read', async () => {
  for (let count = 0; count < 5; count += 1) {
    win(fast);
    turns.observe({ key, session: slow, expected: -1, succeeded: false });
  }

  expect(await mayChange(fast)).toBe(true);
});

it('does not wait for a process that tries only occasionally', async () => {
  for (let count = 0; count < 5; count += 1) {
    clock.advance(3000);
    win(fast, slow);
  }

  expect(await mayChange(fast)).toBe(true);
});

it('unblocks all processes when the node stops', async () => {
  win(fast, slow);
  win(fast, slow);
  const waiting = turns.turn(key, fast);

  turns.stop();

  await expect(waiting).resolves.toBeUndefined();
});
