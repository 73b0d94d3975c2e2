import { expect, it } from 'vitest';
import { NoLeaderError } from '../../../runtime/base/errors.ts';
import { keyOfText } from '../../../runtime/calls/store-keys.ts';
import type { Clock } from '../../../runtime/raft/clock/clock.ts';
import { PendingWrites } from '../../../runtime/raft/requests/pending-writes.ts';
import { deletion, ifEqual } from '../../../runtime/store/build-requests.ts';
import { WriteOrder } from '../../../runtime/tables/write-order.ts';

/** Returns a compare-and-set of one key. Its commands get these responses, in order. */
function comparer(responses: (boolean | Error)[]) {
  const order = new WriteOrder({ nowMs: () => 0 } as Clock, new PendingWrites());
  const key = keyOfText('key');
  const send = async () => {
    const response = responses.shift() ?? new Error('One command too many.');
    if (response instanceof Error) throw response;
    return response;
  };
  return (expected: number) =>
    new Promise((resolve, reject) => {
      const operation = ifEqual(key, Uint8Array.of(expected), deletion(key));
      order.add([key], { operation, abort: undefined, send, resolve, reject });
    });
}

it('sends no compare-and-set that expects the same value as one that has just failed', async () => {
  const compare = comparer([true, false, true]);

  expect(await Promise.all([1, 1, 1, 1, 2].map(compare))).toEqual([true, false, false, false, true]);
});

it('refuses the writes that have waited through an outage, but sends a retry', async () => {
  const compare = comparer([new NoLeaderError('No leader.'), true]);

  const first = compare(0).catch(() => 'failed');
  const retried = compare(1).catch(() => compare(1));
  const others = [2, 3, 4].map((expected) => compare(expected).catch(({ outcome }) => outcome));

  expect(await Promise.all([first, retried, ...others])).toEqual([
    'failed',
    true,
    ...others.map(() => 'refused'),
  ]);
});
