/** Shows that a fault is found in each pair of a state and an event, and what the report proposes. */

import { expect, test } from 'vitest';
import { delays } from '../../../generated/delays.ts';
import { connect } from '../../../generated/server/connect.ts';
import type { Server, StepEffects } from '../../../generated/server/role.ts';
import { GuardCoverage } from '../../../tools/paths/guard-coverage.ts';
import { delayDifference } from '../../../tools/paths/lockstep.ts';
import { server } from '../../../tools/paths/machines.ts';
import { tryAllPairs } from '../../../tools/paths/pair-coverage.ts';
import { pairLines } from '../../../tools/paths/report.ts';
import { pathToTarget } from '../../../tools/paths/server/path-to-target.ts';
import {
  generatedServer,
  type ServerSubject,
  serverBounds,
  serverLockstep,
  serverModel,
  serverTransitions,
} from '../../../tools/paths/server/server-model.ts';
import type { TestedChart } from '../../../tools/paths/survey.ts';
import type { Transition } from '../../../tools/paths/transitions.ts';
import { followerTable, serverTable } from '../../../tools/trace/server-chart.ts';
import { edgesOf } from './compare-steps.ts';

const [ownChart, childChart] = server.charts as [TestedChart, TestedChart];
const toLeader = pathToTarget('probe.paused') ?? { steps: [] };

function pairsOfLeader(chart: TestedChart, faults: Partial<ServerSubject> = {}) {
  const lockstep = serverLockstep({ ...generatedServer, ...faults });
  return tryAllPairs({ ...server, lockstep }, chart, [{ steps: toLeader.steps.slice(-1) }]);
}

test('generated code that drops an event is found, although the chart only ignores that event', () => {
  const step: ServerSubject['step'] = (live, event, effects) => {
    if (event.type !== 'PeerGone') generatedServer.step(live, event, effects);
  };

  const { difference } = pairsOfLeader(ownChart, { step });

  expect(difference).toMatch(/^leader\S+ × PeerGone: effect 1: took\(\d+\) in the chart, nothing/);
});

test('a child that keeps the parent of an earlier step is found', () => {
  let first: object | undefined;

  const { difference } = pairsOfLeader(childChart, {
    connect: (live, effects: StepEffects) => {
      first ??= connect(live as Server, effects);
      return first;
    },
  });

  expect(difference).toMatch(/^leader\S+ × ChildCommand: /);
});

test('the report names the pairs of a state that no path reaches, and the transient states', () => {
  const [summary, ...missing] = pairLines(pairsOfLeader(childChart));

  expect(summary).toMatch(/^\d+ of \d+ pairs of a state and an event are tried. Transient: probe.asking/);
  expect(missing).toContain('never: replicate.full HeartbeatDue');
  expect(missing.filter((line) => line.includes('probe.paused'))).toEqual([]);
});

test('a wrong delay is reported with its chart and its timer', () => {
  const wrong = { ...delays, followerProgress: { ...delays.followerProgress, probeRetry: 999 } };

  const difference = delayDifference(followerTable.machine, wrong);

  expect(difference).toMatch(/^delays.followerProgress.probeRetry: \d+ in the chart, 999 in generated code/);
});

/** The proposal for the transition, after a small graph that has only the events that `isOffered` accepts. */
function proposalFor(name: string, isOffered: (event: { type: string; voteGranted?: boolean }) => boolean) {
  const guards = new GuardCoverage(serverTable);
  const whole = serverModel(3);
  const eventsIn: typeof whole.eventsIn = (role, state) => whole.eventsIn(role, state).filter(isOffered);
  const graph = { model: { ...whole, eventsIn }, bounds: serverBounds(2, 2, 1) };
  edgesOf(graph, (snapshot, event) => guards.observe(snapshot, event, 'small'));
  return guards.proposalFor(serverTransitions.find((one) => one.name === name) as Transition);
}

const countsVote = 'candidate RequestVoteResponse [termIsCurrent && voteIsGranted]';

test('for a transition whose guard never holds, the report proposes a change to the nearest event', () => {
  const proposal = proposalFor(countsVote, ({ voteGranted }) => voteGranted !== true);

  expect(proposal).toMatch(/^Add to the graph "small", in candidate\S+: \{ type: 'RequestVoteResponse', /);
  expect(proposal).toMatch(/voteGranted: false.*\}, changed so that voteIsGranted holds.$/);
});

test('for a transition behind a guard that always holds, the report proposes to make that guard fail', () => {
  const proposal = proposalFor(
    'follower ElectionRequested [else]',
    ({ type }) => type === 'ElectionRequested',
  );

  expect(proposal).toMatch(/: \{ type: 'ElectionRequested' \}, changed so that \w+ fails.$/);
});

test('for a transition whose event never occurs, the report proposes that event with its guard', () => {
  const proposal = proposalFor(countsVote, ({ type }) => type !== 'RequestVoteResponse');

  expect(proposal).toBe(
    'Add events that lead to RequestVoteResponse in candidate, such that termIsCurrent && voteIsGranted.',
  );
});
