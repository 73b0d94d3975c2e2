/** Shows that the comparison finds each kind of fault. */

import { describe, expect, test } from 'vitest';
import { BranchTable } from '../../../../tools/lib/chart/branch-table.ts';
import type { EffectCall } from '../../../../tools/lib/chart/effect-call.ts';
import { BranchCoverage } from '../../../../tools/paths/branch-coverage.ts';
import { GuardCoverage } from '../../../../tools/paths/guard-coverage.ts';
import {
  generatedServer,
  type ServerSubject,
  serverBounds,
  serverLockstep,
  serverModel,
  serverTransitions,
} from '../../../../tools/paths/server/server-model.ts';
import { transitionsOf } from '../../../../tools/paths/transitions.ts';
import { serverTable } from '../../../../tools/trace/server-chart.ts';
import { compareEdges, compareWalk, edgesOf } from '../compare-steps.ts';
import { breakStart, breakStep, exchanged, withoutFirst } from './planted-faults.ts';

const graphOfThree = (...bounds: Parameters<typeof serverBounds>) => ({
  model: serverModel(3),
  bounds: serverBounds(...bounds),
});

/** Changes the state, but no effect. */
function breakState(
  change: (live: Parameters<ServerSubject['step']>[0] & { role: string }) => void,
): ServerSubject {
  return breakStep((effects, live) => {
    change(live);
    return effects;
  });
}

/** Changes prevLogIndex in a sent message. */
function withOtherPrevLogIndex(effect: EffectCall): EffectCall {
  const [to, message] = effect.given as [unknown, { readonly prevLogIndex?: number }];
  if (effect.type !== 'send' || message.prevLogIndex !== 1) return effect;
  return { type: effect.type, given: [to, { ...message, prevLogIndex: 0 }] };
}

/** The number of the branch by which a follower becomes a pre-candidate. */
const stands =
  serverTable.branches.filter(({ state, on }) => state === 'follower' && on === 'after electionTimeout')[1]
    ?.number ?? -1;

const differs = ' in the chart, .* in generated code';

const faults: readonly (readonly [string, ServerSubject, RegExp])[] = [
  [
    'an effect that is missing',
    breakStep((effects) => withoutFirst(effects, 'saveTermAndVote')),
    new RegExp(`^follower.silent × \\w+: effect \\d+: saveTermAndVote\\(.*\\)${differs}`),
  ],
  [
    'an effect that is duplicated',
    breakStep((effects) =>
      effects.flatMap((effect) => (effect.type === 'answer' ? [effect, effect] : [effect])),
    ),
    /^follower.silent × ClientProposal: effect 3: nothing in the chart, answer\(.*\)/,
  ],
  [
    'a vote that is sent before it is saved',
    breakStep((effects) => exchanged(effects, 'saveTermAndVote', 'send')),
    /^follower.silent × \w+: effect \d+: saveTermAndVote\(.*\) in the chart, send\(/,
  ],
  [
    'a timer that is not started',
    breakStep((effects) => withoutFirst(effects, 'startTimer')),
    new RegExp(`^follower.silent × \\w+: effect \\d+: startTimer\\("electionTimeout"\\)${differs}`),
  ],
  [
    'a timer that is not stopped',
    breakStep((effects) => withoutFirst(effects, 'cancelTimer')),
    new RegExp(`^follower.silent × \\w+: effect \\d+: cancelTimer\\("\\w+"\\)${differs}`),
  ],
  [
    'a timer that is not started at the boot',
    breakStart((effects) => withoutFirst(effects, 'startTimer')),
    new RegExp(`^before boot × Booted: effect 1: startTimer\\("electionTimeout"\\)${differs}`),
  ],
  [
    'a branch with a wrong number',
    breakStep((effects) =>
      effects.map((effect) => (effect.given[0] === stands ? { ...effect, given: [stands + 1] } : effect)),
    ),
    new RegExp(
      `^follower.silent × after electionTimeout: effect 1: took\\(${stands}\\) in the chart, took\\(${stands + 1}\\) in generated code`,
    ),
  ],
  [
    'a wrong role',
    breakState((live) => {
      if (live.role === 'follower.hearing') live.role = 'follower.silent';
    }),
    /^follower.silent × AppendEntriesRequest: role: follower.hearing in the chart, follower.silent in generated code/,
  ],
  [
    'a field of the state that is wrong',
    breakState((live) => live.votesGranted.delete(live.id)),
    /^follower.silent × after electionTimeout: state.votesGranted: \["n1"\] in the chart, \[\] in generated code/,
  ],
  [
    'a wrong field in a message',
    breakStep((effects) => effects.map(withOtherPrevLogIndex)),
    new RegExp(`^\\S+ × \\w+: effect \\d+: send\\(.*"prevLogIndex":1.*\\)${differs}`),
  ],
  [
    'an exception',
    breakStep(() => {
      throw new RangeError('too far');
    }),
    /^follower.silent × \w+: generated code throws RangeError: too far/,
  ],
];

describe('the comparison of generated code and chart', () => {
  test.each(faults)('reports %s with state, event and location', (_, subject, report) => {
    const difference = compareEdges(serverLockstep(subject), graphOfThree(2, 2, 30));

    expect(difference).toMatch(report);
    expect(difference).toMatch(/\n {2}event {5}\{.*\n {2}state {5}.*\n {2}chart {5}to /);
  });

  test('finds hidden state on a walk, although no single edge shows it', () => {
    let stepCount = 0;
    const remembering: ServerSubject = {
      start: (state, effects) => {
        stepCount = 0;
        return generatedServer.start(state, effects);
      },
      step: (live, event, effects) => {
        stepCount += 1;
        if (stepCount < 2) generatedServer.step(live, event, effects);
      },
    };
    const [boot, first, second] = walkOfThree();

    const difference = compareWalk(serverLockstep(remembering), [boot, first, second]);

    expect(difference).toMatch(
      /^preCandidate × after electionTimeout: .*[\s\S]*walk {6}Booted → follower.silent, after/,
    );
  });
});

function walkOfThree() {
  const edges = edgesOf(graphOfThree(1, 1, 1));
  const next = (role: string, to: string) =>
    edges.find(
      ({ before, after, event }) =>
        before.role === role && after.role === to && /after|Boot/.test(event.type),
    );
  const boot = edges[0];
  const first = edges.find(
    ({ before, after }) => before.at === boot?.after.at && after.role === 'preCandidate',
  );
  const second = next('preCandidate', 'preCandidate');
  if (boot === undefined || first === undefined || second === undefined)
    throw new Error('The graph is too small.');
  return [boot, { ...first }, { ...second, before: first.after }] as const;
}

describe('the coverage report', () => {
  test('names a transition that was never taken', () => {
    const coverage = new BranchCoverage(serverTransitions);

    for (const { after } of edgesOf(graphOfThree(2, 2, 0.5))) coverage.record(after.trace);

    expect(coverage.complaints([])).toContain('never: leader always [majorityHoldsNewEntry]');
  });

  test('names a transition that was taken although it is declared impossible', () => {
    const coverage = new BranchCoverage(serverTransitions);

    for (const { after } of edgesOf(graphOfThree(2, 2, 1))) coverage.record(after.trace);

    const title = 'preCandidate ElectionRequested [else]';
    const problems = coverage.complaints([{ title, reason: 'its own pre-vote is a majority' }]);
    expect(problems).toContain(`happened: ${title}, although its own pre-vote is a majority`);
  });

  test('names an exception for a transition that the chart does not have', () => {
    const coverage = new BranchCoverage(serverTransitions);

    const problems = coverage.complaints([{ title: 'leader Coup', reason: 'not part of Raft' }]);

    expect(problems).toContain('declared impossible, but not in the chart: leader Coup');
  });

  test('names a transition that the generated table lacks', () => {
    const { machine } = serverModel(3);
    const table = new BranchTable(machine, []);
    const coverage = new BranchCoverage(transitionsOf(table));

    for (const { after } of edgesOf({ model: { ...serverModel(3), table }, bounds: serverBounds(1, 1, 1) }))
      coverage.record(after.trace);

    expect(coverage.complaints([]).join()).toContain('not in the generated table: a branch of the chart');
  });

  test('names a condition that was never decisive', () => {
    const guards = new GuardCoverage(serverTable);
    const graph = graphOfThree(2, 2, 2);
    const statesIn = (role: string) => (role.startsWith('candidate') ? 0 : 2);

    edgesOf({ ...graph, bounds: { ...graph.bounds, statesIn } }, guards.observe);

    expect(guards.problems([])).toContain(
      'never: voteIsGranted fails and decides candidate RequestVoteResponse [termIsCurrent && voteIsGranted]',
    );
  });
});
