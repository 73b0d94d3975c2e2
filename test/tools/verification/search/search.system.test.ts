/** The search for violations in random runs, with faults that are planted into the core. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { LogIndex } from '../../../../generated/vocabulary.ts';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import { actions } from '../../../../spec/proof/model.ts';
import { isLeader } from '../../../../spec/properties/cluster-view.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { Run } from '../../../../tools/verification/search/cluster-run.ts';
import { nameOfServer } from '../../../../tools/verification/search/cluster-settings.ts';
import { type Finding, findingIn, LIVENESS, repeat } from '../../../../tools/verification/search/finding.ts';
import { deliver } from '../../../../tools/verification/search/phases.ts';
import { recordRun } from '../../../../tools/verification/search/record-run.ts';
import { drawRound } from '../../../../tools/verification/search/rounds.ts';
import { RunEffects } from '../../../../tools/verification/search/run-effects.ts';
import { search } from '../../../../tools/verification/search/search.ts';
import {
  allCharts,
  chartOf,
  searchedBranches,
} from '../../../../tools/verification/search/searched-branches.ts';
import { withFault } from '../explore/faulty-core.ts';

const searchWith = (core: ServerCore, phases = 5_000) =>
  search({ core, seed: 1, mayContinue: (taken) => taken < phases });

describe('in random runs of small clusters', () => {
  it('the unedited protocol breaks nothing, takes every action of the model, and serves many reads', () => {
    const names = Object.keys(actions) as (keyof typeof actions)[];
    const spies = new Map(names.map((name) => [name, vi.spyOn(actions, name)]));
    onTestFinished(() => void vi.restoreAllMocks());
    const countOf = (name: keyof typeof actions) => spies.get(name)?.mock.calls.length ?? 0;

    const { finding, brokenInvariants, phases } = searchWith(generatedCore);

    expect(finding).toBeNull();
    expect(brokenInvariants).toEqual([]);
    expect(phases).toBeGreaterThanOrEqual(5_000);
    expect(names.filter((name) => countOf(name) === 0)).toEqual([]);
    expect(countOf('serveRead') + countOf('serveLeasedRead')).toBeGreaterThan(phases / 10);
  });

  it.each(allCharts)('counts how often it takes the edited transitions of the %s chart', (chart) => {
    const edited = searchedBranches.filter((branch) => chartOf(branch) === chart);

    const { affectedCount } = search({
      core: generatedCore,
      seed: 1,
      charts: [chart],
      affectedBranches: new Set(edited.map(({ number }) => number)),
      mayContinue: (phases) => phases < 10,
    });

    expect(affectedCount).toBeGreaterThan(0);
  });

  it('a follower that commits its whole log violates safety (§5.3)', () => {
    const commitsAll = withFault(
      () => undefined,
      (server, event) => {
        if (event.type === 'AppendEntriesRequest' && !isLeader({ running: true, role: server.role }))
          server.commitIndex = (server.logStart.index + server.log.length) as LogIndex;
      },
    );

    const { finding } = searchWith(commitsAll);

    expect(finding?.violation.id).toMatch(/^(I9|I4|I15|halt)$/);
  });

  it('a server that forgets its vote leads to two leaders in a term (§5.2)', () => {
    const forgetsItsVote = withFault((server, event) => {
      if (event.type === 'RequestVoteRequest' && event.term === server.currentTerm) server.votedFor = null;
    });

    const { finding } = searchWith(forgetsItsVote);

    expect(finding?.violation.id).toMatch(/^(I1|halt)$/);
  });

  it('servers that never grant a vote violate liveness (§5.2)', () => {
    const core: ServerCore = {
      start: generatedCore.start,
      step: (server, event, effects) => {
        if (event.type !== 'RequestVoteRequest') generatedCore.step(server, event, effects);
      },
    };

    const { finding } = searchWith(core, 1_000);

    expect(finding?.violation).toMatchObject({ id: 'standstill' });
  });

  it('the trace of a stall ends, although a leader reconnects to a follower that has crashed', () => {
    const context = { core: generatedCore, effects: new RunEffects() };
    const { settings } = drawRound(new SeededRandom(1));
    const run = Run.start({ ...settings, size: 3, voters: 3, clockRates: [1, 1, 1] }, context);
    run.take({ kind: 'event', server: 0, event: { type: 'ElectionRequested' } });
    while (run.messages.length > 0) deliver(run, 0);
    run.take({ kind: 'crash', server: 1, keptCount: 0, keepsSnapshot: false });
    let reconnections = 0;
    const core = withFault((_server, { type }) => {
      if (type === 'PeerUnreachable' && ++reconnections > 1) throw new Error('It reconnects again.');
    });

    recordRun(
      findingIn(run, 'liveness', { id: LIVENESS, name: '', server: nameOfServer(0), seen: '' }),
      core,
    );

    expect(reconnections).toBe(1);
  });

  it('a broken internal invariant is reported even if safety holds (thesis §9.6)', () => {
    const restartsItsTimer: ServerCore = {
      start: generatedCore.start,
      step: (server, event, effects) => {
        generatedCore.step(server, event, effects);
        if (event.type === 'PreVoteRequest' && server.role.startsWith('follower.silent'))
          effects.startTimer('electionTimeout');
      },
    };

    const { finding, brokenInvariants } = searchWith(restartsItsTimer, 2_000);

    expect(finding).toBeNull();
    expect(brokenInvariants.map(({ violation }) => violation.id)).toEqual(['I18']);
  });

  it('a found run is as short as leaving out events can make it', () => {
    const throwsWhenItLeads = withFault((server, event) => {
      if (event.type === 'ClientProposal' && isLeader({ running: true, role: server.role }))
        throw new Error('planted');
    });

    const { finding } = searchWith(throwsWhenItLeads);

    expect(finding?.violation).toMatchObject({ id: 'halt', seen: 'The core threw: planted' });
    const found = finding as Finding;
    const context = { core: throwsWhenItLeads, effects: new RunEffects() };
    for (const place of found.actions.keys()) {
      const fewer = { ...found, actions: found.actions.toSpliced(place, 1) };
      expect(repeat(fewer, context)).toBeNull();
    }
  });
});
