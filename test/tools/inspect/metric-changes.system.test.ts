/** The view "Health" counts what happened between two readings of metrics. */

import { expect, it } from 'vitest';
import { estimateP99Ms } from '../../../runtime/base/histogram.ts';
import { bucketsOf, increase, joinedBuckets } from '../../../tools/inspect/health/metric-changes.ts';
import { metricsIn } from '../../../tools/lib/members/metrics-text.ts';

const calls = (put: number, range: number) =>
  metricsIn([`calls{method="Put"} ${put}`, `calls{method="Range"} ${range}`].join('\n'));

function timesWith(counts: readonly [number, number, number]) {
  const [fast, slow, all] = counts;
  return metricsIn(
    [`t_bucket{le="0.01"} ${fast}`, `t_bucket{le="0.1"} ${slow}`, `t_bucket{le="+Inf"} ${all}`].join('\n'),
  );
}

it('adds the series that are wanted', () => {
  const readings = { before: calls(5, 100), after: calls(8, 200) };

  expect(increase(readings, 'calls', ({ method }) => method === 'Put')).toBe(3);
  expect(increase(readings, 'calls')).toBe(103);
});

it('counts from 0 after a restart of the server', () => {
  expect(increase({ before: calls(500, 0), after: calls(8, 0) }, 'calls')).toBe(8);
});

it('finds the time within which 99 of 100 calls of all servers were answered', () => {
  const first = bucketsOf({ before: timesWith([10, 10, 10]), after: timesWith([110, 110, 110]) }, 't');
  const second = bucketsOf({ before: undefined, after: timesWith([0, 100, 100]) }, 't');

  expect(estimateP99Ms(first)).toBeCloseTo(9.9);
  expect(estimateP99Ms(joinedBuckets([first, second]))).toBeCloseTo(98.2);
  expect(
    estimateP99Ms(bucketsOf({ before: timesWith([1, 1, 1]), after: timesWith([1, 1, 1]) }, 't')),
  ).toBeNull();
});
