/** Liveness while a minority stays down. */

import { expect, it } from 'vitest';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { Run } from '../../../../tools/verification/search/cluster-run.ts';
import { nameOfServer, serverTimers } from '../../../../tools/verification/search/cluster-settings.ts';
import { explainLivenessViolation } from '../../../../tools/verification/search/explain-liveness.ts';
import { livenessViolationOf } from '../../../../tools/verification/search/fair-run.ts';
import { checkFailures, checkLiveness, type Finding } from '../../../../tools/verification/search/finding.ts';
import { takePhase } from '../../../../tools/verification/search/phases.ts';
import { recordRun } from '../../../../tools/verification/search/record-run.ts';
import { drawDeepMix, drawRound } from '../../../../tools/verification/search/rounds.ts';
import { RunEffects } from '../../../../tools/verification/search/run-effects.ts';
import { leads } from '../../../../tools/verification/search/safety-checker.ts';
import { search } from '../../../../tools/verification/search/search.ts';

it('finds and explains a stall that needs a server to stay down', () => {
  // With three voters, n2 and n3 cannot elect each other.
  const core: ServerCore = {
    start: generatedCore.start,
    step: (server, event, effects) => {
      const isAmongThem =
        event.type === 'PreVoteRequest' && ![server.id, event.from].includes(nameOfServer(0));
      const hasThreeVoters = server.configuration.voters.join() === 'n1,n2,n3';
      if (!(isAmongThem && hasThreeVoters)) generatedCore.step(server, event, effects);
    },
  };

  const finding = search({ core, seed: 1, phasesAfterFinding: 0, mayContinue: (phases) => phases < 5_000 })
    .finding as Finding;

  expect(finding.violation.seen).toContain('although all servers but n1 run');
  expect(finding.actions.at(-1)).toEqual({ kind: 'outage', server: 0 });
  expect(recordRun(finding, core).lines.join()).toContain('crashes, and stays down');
  expect(explainLivenessViolation(finding, { core, effects: new RunEffects() })).toContain('n1: down');
});

it('the unedited protocol survives the crash of any two servers, in any state', () => {
  const random = new SeededRandom(1);
  for (let runs = 0; runs < 300; runs += 1) {
    const run = Run.start(drawRound(random).settings, { core: generatedCore, effects: new RunEffects() });
    const mix = drawDeepMix(random, []);
    const drawServer = () => random.below(run.servers.length);
    for (let phases = 0; phases < 20; phases += 1) {
      takePhase(run, random, mix);
      expect(checkFailures(run, [drawServer(), drawServer()])).toBeNull();
    }
  }
});

/** The exception in docs/guarantees.md. */
it('a learner that a deposed leader has promoted can block elections until a voter returns', () => {
  const [n1, n2, n3, n4] = [0, 1, 2, 3] as const;
  const { settings } = drawRound(new SeededRandom(1));
  const members = { size: 4, voters: 3, firstVoter: n1, hasLearners: true, learnersBecomeVoters: false };
  const flowLimits = { ...settings.limits.flowLimits, hasExpressConnection: false };
  const run = Run.start(
    {
      ...settings,
      ...members,
      limits: { ...settings.limits, flowLimits, leaseLimits: null, priorities: [] },
    },
    { core: generatedCore, effects: new RunEffects() },
  );
  const exchange = (type: string, from: number, to: number) => {
    run.take({ kind: 'arrival', server: to, from: nameOfServer(from), type: `${type}Request`, nth: 0 });
    run.take({ kind: 'arrival', server: from, from: nameOfServer(to), type: `${type}Response`, nth: 0 });
  };
  const elect = (server: number) => {
    run.take({ kind: 'event', server, event: { type: 'ElectionRequested' } });
    exchange('RequestVote', server, n3);
    exchange('AppendEntries', server, n4);
  };
  elect(n2);
  exchange('AppendEntries', n2, n1);
  run.take({ kind: 'timer', server: n2, timer: serverTimers.indexOf('minimumElectionTimeout') });
  elect(n1);
  const changes = [{ kind: 'promote', id: nameOfServer(n4), address: '' }] as const;
  run.take({ kind: 'event', server: n2, event: { type: 'ReconfigurationRequested', token: 0, changes } });
  run.take({ kind: 'loss' });
  const without = run.copy();
  without.take({ kind: 'outage', server: n1 });

  expect(livenessViolationOf(without)).toBeNull();
  expect(without.servers.slice(n2).filter(({ live }) => leads(live))).toEqual([]);
  expect(checkLiveness(run)).toBeNull();
});
