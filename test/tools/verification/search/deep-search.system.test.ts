/** The deep search finds a few bugs. The long tier has those that need long or several searches. */

import { afterAll, expect, it } from 'vitest';
import { generatedCore } from '../../../../runtime/raft/server-core.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { type Action, listActions } from '../../../../tools/verification/search/actions.ts';
import { Run } from '../../../../tools/verification/search/cluster-run.ts';
import { takeEndgame } from '../../../../tools/verification/search/endgames.ts';
import {
  checkLiveness,
  checkQuiescence,
  findingOf,
  severityOf,
} from '../../../../tools/verification/search/finding.ts';
import { takePhase } from '../../../../tools/verification/search/phases.ts';
import { drawDeepMix, drawRound } from '../../../../tools/verification/search/rounds.ts';
import { RunEffects } from '../../../../tools/verification/search/run-effects.ts';
import { brokenLemmaRank } from '../../../../tools/verification/search/violation-distance.ts';
import { plantedBug } from '../../../../tools/verification/verify/self-check/planted-edits.ts';
import { EditPlanter } from '../../../../tools/verification/verify/self-check/search-edit.ts';

/** The length of one search of `verify --deep`. */
const PHASES = 100_000;

const planter = new EditPlanter();
afterAll(() => planter.close());

/** Otherwise the search would spend most of its time on ordinary states. */
it('no state of the unedited protocol looks close to a violation, or stalls when it quiesces', () => {
  const random = new SeededRandom(1);
  for (let runs = 0; runs < 300; runs += 1) {
    const run = Run.start(drawRound(random).settings, { core: generatedCore, effects: new RunEffects() });
    const mix = drawDeepMix(random, []);
    for (let phases = 0; phases < 20; phases += 1) {
      takePhase(run, random, mix);
      expect([brokenLemmaRank(run), checkQuiescence(run)]).toEqual([0, null]);
    }
  }
});

it('finds a read that misses an entry which only a follower has applied (thesis §6.4)', async () => {
  const searchEdit = await planter.plant(
    plantedBug({
      id: 'read-skips-slow-disk',
      name: 'a read does not wait for the disk of the leader',
      why: 'The followers may have shown the entry to clients.',
      path: 'spec/rules/reads.ts',
      from: 'Math.max(state.commitIndex, noopIndex)',
      to: 'Math.max(Math.min(state.commitIndex, state.durableIndex), noopIndex)',
    }),
  );

  const { finding } = searchEdit({ seed: 1, isDeep: true, mayContinue: (phases) => phases < PHASES });

  expect(finding?.violation.id).toBe('I15');
});

it('no endgame harms the unedited protocol, whichever run it repeats', () => {
  const random = new SeededRandom(1);
  const earlier: Action[][] = [[]];
  for (let runs = 0; runs < 150; runs += 1) {
    const run = Run.start(drawRound(random).settings, { core: generatedCore, effects: new RunEffects() });
    const mix = drawDeepMix(random, []);
    for (let phases = 0; phases < 5; phases += 1) {
      takePhase(run, random, mix);
      const actions = listActions(run.lastAction);
      earlier.push(actions.slice(0, random.below(actions.length + 1)));
      takeEndgame(run, random, mix, random.pick(earlier.slice(-10)));
    }
    expect(findingOf(run) ?? checkLiveness(run)).toBeNull();
  }
});

it('a finding of the locks is passed on at once, and does not hide two leaders in a term', async () => {
  const changes = [
    {
      path: 'spec/rules/locks.ts',
      from: 'nowMs - renewalSeenMs >= ttlMs',
      to: 'renewalSeenMs - nowMs >= ttlMs',
    },
    {
      path: 'spec/rules/elections.ts',
      from: 'state.votedFor === event.candidateId',
      to: 'event.candidateId !== state.id',
    },
  ];
  const searchEdit = await planter.plant(plantedBug({ id: 'two-bugs', name: 'two bugs', why: '', changes }));
  const early: string[] = [];

  const { finding } = searchEdit(
    {
      seed: 1,
      isDeep: true,
      onFinding: (one) => early.push(`${one.kind} ${severityOf(one)}`),
      mayContinue: (phases) => phases < PHASES,
    },
    false,
  );

  expect(early).toContain('model liveness');
  expect(finding).toMatchObject({ kind: 'cluster', severity: 'safety' });
});
