import { expect, it } from 'vitest';
import { Timeline } from '../../../../tools/inspect/timeline/timeline.ts';
import { MergedTraces } from '../../../../tools/inspect/traces/merged-traces.ts';
import { takeBatch } from '../../../../tools/inspect/traces/trace-batch.ts';
import { Explainer } from '../../../../tools/inspect/why/explainer.ts';
import { pathTo } from '../../../../tools/inspect/why/path.ts';
import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { system } from '../../../../tools/kit/checker/index.ts';
import { traceOfExploration } from '../../../../tools/kit/checker/trace-of-run.ts';
import { careless, lock } from './lock-system.ts';

it('the inspector opens the run to a violation, with all actors, messages and states', async () => {
  const given = system({ ...lock, actors: { ...lock.actors, server: careless } });
  const lines = traceOfExploration(given, exploreSystem(given, { maxStates: 100_000 }));

  const traces = await MergedTraces.open([new File([lines.join('\n')], 'unsafe.ndjson')]);
  const timeline = new Timeline();
  takeBatch(timeline, traces.next(1000));

  const moments = Array.from({ length: timeline.last + 1 }, (_, number) => timeline.moment(number));
  expect(timeline.actorsAt(timeline.last).map(({ name }) => name)).toEqual(['ann', 'bob', 'eve', 'server']);
  expect(moments).toHaveLength(10);
  expect(moments[8]).toMatchObject({ actor: 'server', from: 'ann', event: { type: 'Write', token: 1 } });
  expect(timeline.snapshotAt('server', 8)).toMatchObject({ value: 'lent', context: { written: 1 } });
  expect(timeline.violations).toEqual([9]);
  // The causal chain: Ann writes because she was granted the lock that she requested.
  expect(pathTo(timeline, new Explainer(timeline), 8)).toEqual([8, 5, 2, 0]);
  expect(timeline.snapshotAt('server', 8)?.taken).toEqual([' Write 0']);
});
