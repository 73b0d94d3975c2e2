/** The path test of a chart whose whole graph is small enough to explore. */

import { expect } from 'vitest';
import { BranchCoverage } from '../../tools/paths/branch-coverage.ts';
import { derivePaths } from '../../tools/paths/derive-paths.ts';
import type { Lockstep } from '../../tools/paths/lockstep.ts';
import { ShortestPaths } from '../../tools/paths/shortest-paths.ts';
import { explore, type Model } from '../../tools/paths/state-graph.ts';
import { beforeBoot } from '../../tools/paths/traced-chart.ts';
import { transitionsOf } from '../../tools/paths/transitions.ts';
import { walkerOf } from './compare-steps.ts';

/** Compares chart and generated code on the `@xstate/test` paths. Returns what these paths cover. */
export function replayPaths<State extends object, Event, Effects extends object>(
  model: Model<State, State>,
  lockstep: Lockstep<State, Event, Effects, State>,
): BranchCoverage {
  const shortest = new ShortestPaths<State>();
  for (const edge of explore(model, { isBeyond: () => false, statesIn: () => 1000 })) shortest.record(edge);
  const coverage = new BranchCoverage(transitionsOf(model.table));
  for (const path of derivePaths(model, shortest.paths)) {
    const compare = walkerOf(lockstep);
    let before = beforeBoot;
    const take = ({ event, state }: (typeof path.steps)[number]) => {
      expect(compare({ before, event, after: state })).toBeNull();
      coverage.record(state.trace);
      before = state;
    };
    path.testSync({ events: Object.fromEntries(path.steps.map(({ event }) => [event.type, take])) });
  }
  return coverage;
}
