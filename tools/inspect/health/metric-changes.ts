/** Computes deltas between two scrapes of a server's metrics. */

import type { HistogramBuckets } from '../../../runtime/base/histogram.ts';
import type { Metrics } from '../../lib/members/metrics-text.ts';

type Labels = Readonly<Record<string, string>>;

interface Readings {
  readonly before: Metrics | undefined;
  readonly after: Metrics;
}

/** The increase of each series that the filter accepts. A decrease is a counter reset after a restart. */
function changes(
  { before, after }: Readings,
  name: string,
  accepts: (labels: Labels) => boolean,
): readonly { readonly labels: Labels; readonly change: number }[] {
  const accepted = (metrics: Metrics | undefined) =>
    (metrics?.get(name) ?? []).filter(({ labels }) => accepts(labels));
  const earlier = new Map(accepted(before).map(({ labels, value }) => [JSON.stringify(labels), value]));
  return accepted(after).map(({ labels, value }) => {
    const from = earlier.get(JSON.stringify(labels)) ?? 0;
    return { labels, change: value >= from ? value - from : value };
  });
}

/** The increase of a counter, over all series that the filter accepts. */
export function increase(
  readings: Readings,
  name: string,
  accepts: (labels: Labels) => boolean = () => true,
): number {
  return changes(readings, name, accepts).reduce((sum, { change }) => sum + change, 0);
}

/** The increases of the buckets of a histogram. */
export function bucketsOf(
  readings: Readings,
  name: string,
  accepts: (labels: Labels) => boolean = () => true,
): HistogramBuckets {
  const all = changes(readings, `${name}_bucket`, accepts);
  return joinedBuckets(
    all.map(({ labels: { le }, change }) => new Map([[le === '+Inf' ? Infinity : Number(le), change]])),
  );
}

export function joinedBuckets(all: readonly HistogramBuckets[]): HistogramBuckets {
  const joined = new Map<number, number>();
  for (const buckets of all)
    for (const [bound, count] of buckets) joined.set(bound, (joined.get(bound) ?? 0) + count);
  return joined;
}
