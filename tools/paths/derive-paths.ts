/** Derives the `@xstate/test` paths of a model. */

import { TestModel } from '@xstate/test';
import { ChartOracle } from '../lib/chart/chart-oracle.ts';
import { show } from './first-difference.ts';
import type { Path } from './shortest-paths.ts';
import type { Model } from './state-graph.ts';
import { tracedLogic } from './traced-chart.ts';
import { keysTaken } from './transitions.ts';

/**
 * Converts `found` to test paths, omitting any that is a prefix of another. `path.testSync` executes a path
 * step by step.
 */
export function derivePaths<State, Image>(
  { machine, table }: Pick<Model<State, Image>, 'machine' | 'table'>,
  found: readonly Path<Image>[],
) {
  const model = new TestModel(tracedLogic<Image>(new ChartOracle(machine, table.numberOf)), {
    serializeState: ({ role }) => role,
    serializeEvent: (event) => show(event),
  });
  return model.getPaths(() => [...found]);
}

export type TestPath<Image> = ReturnType<typeof derivePaths<unknown, Image>>[number];

/** For each transition, the shortest path prefix that takes it. */
export function shortestPrefixes<Image>(
  paths: readonly Pick<Path<Image>, 'steps'>[],
): ReadonlyMap<string, Pick<Path<Image>, 'steps'>> {
  const shortest = new Map<string, Pick<Path<Image>, 'steps'>>();
  for (const { steps } of paths) {
    for (const [position, { state }] of steps.entries()) {
      for (const key of keysTaken(state.trace)) {
        if (position + 1 < (shortest.get(key)?.steps.length ?? Number.POSITIVE_INFINITY))
          shortest.set(key, { steps: steps.slice(0, position + 1) });
      }
    }
  }
  return shortest;
}
