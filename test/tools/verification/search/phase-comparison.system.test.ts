/** The comparison of the core with the one from before an edit. */

import { expect, it } from 'vitest';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { slowDisk } from '../../../../tools/verification/search/actions.ts';
import { Run } from '../../../../tools/verification/search/cluster-run.ts';
import { isAsBefore, PhaseComparison } from '../../../../tools/verification/search/phase-comparison.ts';
import { drawRound } from '../../../../tools/verification/search/rounds.ts';
import { RunEffects } from '../../../../tools/verification/search/run-effects.ts';
import { search } from '../../../../tools/verification/search/search.ts';

const compareWith = (core: ServerCore) =>
  search({ core, oldCore: generatedCore, seed: 1, mayContinue: (phases) => phases < 1000 }).comparison;

it('the same core takes the same steps', () => {
  const comparison = compareWith(generatedCore);

  expect(comparison?.differences).toBe(0);
  expect(comparison?.steps).toBeGreaterThan(500);
});

it('steps with other effects are found', () => {
  const comparison = compareWith({
    start: generatedCore.start,
    step: (server, event, effects) => {
      generatedCore.step(server, event, effects);
      if (event.type === 'ClientProposal') effects.cancelTimer('electionTimeout');
    },
  });

  expect(comparison?.differences).toBeGreaterThan(0);
});

it('each difference is found, although later steps hide it or earlier ones differ too', () => {
  const countsOwnVoteEarly: ServerCore = {
    start: generatedCore.start,
    step: (server, event, effects) => {
      generatedCore.step(server, event, effects);
      if (event.type === 'ElectionRequested') server.votesGranted.add(server.id);
    },
  };
  const context = { core: countsOwnVoteEarly, effects: new RunEffects() };
  const { settings } = drawRound(new SeededRandom(1, 'comparison'));
  const before = Run.start({ ...settings, size: 2, voters: 2 }, context);
  const after = before.copy();
  after.take({ kind: 'event', server: 0, event: { type: 'ElectionRequested' }, slowness: slowDisk });
  after.take({ kind: 'crash', server: 0, keptCount: 0, keepsSnapshot: false });
  after.take({ kind: 'event', server: 1, event: { type: 'ElectionRequested' }, slowness: slowDisk });

  const found = new PhaseComparison(generatedCore, countsOwnVoteEarly).divergences(before, after);

  const request = { event: { type: 'ElectionRequested' } };
  expect(found.map(({ run }) => run.lastAction?.action)).toMatchObject([request, request]);
});

it('a new field alone makes no difference', () => {
  const old = { term: 1, entries: [{ index: 1 }], known: new Map([['n1', { index: 1 }]]) };

  expect(isAsBefore(old, { ...old, isHint: true })).toBe(true);
  expect(isAsBefore(old, { ...old, entries: [{ index: 1, isNew: true }] })).toBe(true);
  expect(isAsBefore(old, { ...old, entries: [] })).toBe(false);
  expect(isAsBefore(old, { ...old, known: new Map([['n1', { index: 2 }]]) })).toBe(false);
});
