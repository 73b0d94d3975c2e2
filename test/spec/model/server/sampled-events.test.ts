/** Events that the path tests do not list are generated from their types. */

import { expect, test } from 'vitest';
import { type BootImage, bootServerState } from '../../../../spec/boot.ts';
import type { NodeId, Term } from '../../../../spec/vocabulary.ts';
import { BranchCoverage } from '../../../../tools/paths/branch-coverage.ts';
import { completed } from '../../../../tools/paths/server/event-draft.ts';
import { mainGraphs } from '../../../../tools/paths/server/graphs.ts';
import { bootImages } from '../../../../tools/paths/server/images.ts';
import { type ServerGraph, typesFor, withSamples } from '../../../../tools/paths/server/sampled-events.ts';
import { serverTransitions } from '../../../../tools/paths/server/server-model.ts';
import { edgesOf } from '../compare-steps.ts';

const from = 'n2' as NodeId;
/** Term 1, with one entry. */
const state = bootServerState(bootImages(3)[1] as BootImage);

function missingIn({ model, bounds }: ServerGraph): readonly string[] {
  const coverage = new BranchCoverage(serverTransitions);
  for (const { after } of edgesOf({ model, bounds: { ...bounds, statesIn: () => 10 } }))
    coverage.record(after.trace);
  return coverage.missing.map(({ name }) => name);
}

test('a transition that a graph does not take is taken with samples of its event', () => {
  const graph = mainGraphs.find(({ name }) => name === 'applications') as ServerGraph;
  const isTransfer = (name: string) => name.startsWith('leader.supported TransferRequested');

  const before = missingIn(graph).filter(isTransfer);
  const after = missingIn(withSamples(graph, typesFor(['TransferRequested']))).filter(isTransfer);

  expect(before.length).toBeGreaterThan(0);
  expect(after.length).toBeLessThan(before.length);
});

test('missing fields of an event are filled in', () => {
  const draft = { type: 'RequestVoteRequest', from, candidateId: from, term: 3 as Term } as const;

  const [request] = completed([draft], state);

  expect(request).toEqual({
    ...draft,
    lastLogIndex: 1,
    lastLogTerm: 1,
    mayDisruptLeader: true,
    isByOperator: true,
  });
});

test('a malformed message is dropped', () => {
  const vote = { type: 'RequestVoteResponse', from, voteGranted: true } as const;

  const events = completed(
    [
      { ...vote, term: 0 as Term },
      { ...vote, term: 1 as Term },
    ],
    state,
  );

  expect(events).toEqual([{ ...vote, term: 1 }]);
});
