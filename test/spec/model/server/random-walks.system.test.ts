/** Random walks of chart and generated code. A failing walk is shrunk, and printed with a replay command. */

import { expect, test } from 'vitest';
import { mainGraphs, otherClusters } from '../../../../tools/paths/server/graphs.ts';
import type { ServerGraph } from '../../../../tools/paths/server/sampled-events.ts';
import {
  generatedServer,
  type ServerSubject,
  serverLockstep,
  serverModel,
} from '../../../../tools/paths/server/server-model.ts';
import { byTier } from '../../../setup/tier.ts';
import { compareWalk } from '../compare-steps.ts';
import { drawWalks, findFailingWalk, type Picks, planFrom, type WalkPlan, walkOf } from '../random-walk.ts';
import { breakStep } from './planted-faults.ts';
import { isRoutine } from './routine-events.ts';

const usual = {
  seed: 20140520,
  walkCount: 90,
  stepCount: 60,
  command: 'npx vitest run test/spec/model/server/random-walks.system.test.ts',
};

function compareWith(subject: ServerSubject, model: ServerGraph['model']) {
  return (picks: Picks) => compareWalk(serverLockstep(subject), [...walkOf(model, picks, isRoutine)]);
}

test.each([...mainGraphs, ...otherClusters])(
  'generated code and chart agree on random walks: $name',
  ({ model }) => {
    const plan = planFrom(process.env, {
      ...usual,
      walkCount: byTier({ system: 25, long: usual.walkCount }),
    });

    const failure = findFailingWalk(plan, compareWith(generatedServer, model));

    expect(failure, failure ?? '').toBeNull();
  },
);

test('random walks reach leaders with committed entries, and longer logs than the graphs', () => {
  const isDeep = (picks: Picks) =>
    [...walkOf(serverModel(3), picks, isRoutine)].some(({ after }) => {
      const { commitIndex, log } = after.at?.context ?? {};
      return after.role === 'leader.supported.heartbeat' && commitIndex > 0 && log.length > 4;
    });

  const walks = drawWalks({ ...usual, path: undefined, walkCount: 2000 });

  expect(walks.some(isDeep)).toBe(true);
});

test('a failing random walk is shrunk, and the report ends with a replay command', () => {
  const plan: WalkPlan = { ...usual, path: undefined };
  const silent = breakStep((effects) => effects.filter((effect) => effect.type !== 'answer'));
  const compare = compareWith(silent, serverModel(3));

  const failure = findFailingWalk(plan, compare);

  expect(failure).toMatch(
    /× ClientProposal: effect \d+: answer\(.*\) in the chart, nothing in generated code/,
  );
  const [, seed, path] = /replay {4}WALK_SEED=(\S+) WALK_PATH=(\S+) npx vitest run/.exec(failure ?? '') ?? [];
  const again = findFailingWalk(planFrom({ WALK_SEED: seed, WALK_PATH: path }, plan), compare);
  expect(again?.split('\n')[0]).toBe(failure?.split('\n')[0]);
  expect(failure).toMatch(/picks \[\d+(,\d+){1,3}\]/);
});
