/** What the page says about a step: its causes, the attempts with both sides of each guard, and the rules. */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { branches } from '../../../generated/server/branches.ts';
import { Playground } from '../../../tools/inspect/playground/playground.ts';
import { edgeLabel, roleOutline } from '../../../tools/inspect/protocol/role-outline.ts';
import { RunHistory } from '../../../tools/inspect/run/run-history.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';
import { type Attempt, attemptsIn, ranked } from '../../../tools/inspect/why/attempts.ts';
import { Explainer } from '../../../tools/inspect/why/explainer.ts';
import { pathTo, relatedSteps } from '../../../tools/inspect/why/path.ts';
import { rulesIn } from '../../../tools/inspect/why/rule-source.ts';
import { twoSides } from '../../../tools/inspect/why/two-sides.ts';

/** n1 has led and is killed. n2 and n3 have given up on it when n3 asks for votes. */
const commands = [
  'cluster n1 n2 n3',
  'elect n1',
  'settle',
  'crash n1',
  'timeout n2 minimumElectionTimeout',
  'timeout n3 minimumElectionTimeout',
  'timeout n3 electionTimeout',
  'settle',
];

function played(script: readonly string[]) {
  const timeline = new Timeline();
  const playground = new Playground({ onMoment: (message) => timeline.take(message) });
  for (const command of script) playground.perform(command);
  const run = new RunHistory(timeline);
  run.update();
  const momentOf = (text: string) => {
    const moment = run.find(text).at(-1);
    if (moment === undefined) throw new Error(`Nothing is called "${text}".`);
    return moment;
  };
  return { timeline, run, explainer: new Explainer(timeline), momentOf };
}

describe('the path of causes', () => {
  test('leads from a new leader back to the crash of the old one', () => {
    const { timeline, run, explainer, momentOf } = played(commands);

    const path = pathTo(timeline, explainer, momentOf('n3 leads term 2'));

    const words = path.map((moment) => run.eventAt(moment)?.text ?? '');
    expect(words.slice(0, 3)).toEqual(['n3 leads term 2', 'n2 votes for n3', 'n3 asks for votes in term 2']);
    expect(words.at(-1)).toBe('n1 is killed');
    expect(path).toEqual([...path].sort((one, other) => other - one));
  });

  test('ends at the client that began it', () => {
    const { timeline, run, explainer, momentOf } = played([
      'cluster n1 n2 n3',
      'elect n1',
      'settle',
      'propose n1 "x=1"',
      'settle',
    ]);

    const path = pathTo(timeline, explainer, momentOf('x=1 is committed'));

    expect(run.eventAt(path.at(-1) ?? -1)?.text).toBe('n1 gets x=1 from a client');
  });

  test('has links to the other servers that got the same message', () => {
    const { timeline, explainer, momentOf } = played(['cluster n1 n2 n3', 'elect n1', 'settle']);
    const path = pathTo(timeline, explainer, momentOf('n2 votes for n1'));

    expect(relatedSteps(timeline, path)).toEqual([
      { server: 'n3', moment: momentOf('n3 votes for n1'), isRejection: false },
    ]);
  });
});

describe('the attempts of a step', () => {
  test('have the values of both sides, and do not reject a transition that is taken later', () => {
    const { explainer, momentOf } = played(commands);

    const explanation = explainer.explanationOf(momentOf('n2 votes for n3'));

    expect(typeof explanation).toBe('object');
    const attempts = attemptsIn(explanation as Exclude<typeof explanation, string>);
    expect(attempts).toMatchObject([
      { isTaken: true, branch: { actions: ['adoptTerm'] }, conditions: [{ name: 'termIsNewer' }] },
      {
        isTaken: true,
        branch: { actions: ['grantVote'] },
        conditions: [
          { name: 'termIsCurrent', event: '2', server: '2' },
          { name: 'voteIsFree', event: '', server: 'voted for none' },
          { name: 'logIsUpToDate', event: '1 in term 1', server: '1 in term 1' },
        ],
      },
    ]);
  });

  test.each([
    [['event.voteGranted=true'], 'voteIsGranted', 'yes', ''],
    [['state.diskIsFull=false'], 'diskHasRoom', '', 'disk is full: no'],
    [['state.votesGranted={n2, n1}', 'state.configuration.voters=[n1, n2, n3]'], '', '', 'n1, n2: 2 of 3'],
    [['event.uptimeMs=21952.392', 'state.leaseWish=no'], '', 'uptime 22 s', 'not been asked for a lease'],
    [['event.index=3', 'event.term=2', 'state.durableIndex=1'], '', 'index 3; term 2', 'durable index 1'],
    [['state.followers.has(n3)=false'], '', '', 'no follower n3'],
    [['state.refusals.has(n3)=false'], '', '', 'no n3 in refusals'],
    [['state.refusals.get(n2)=3'], '', '', 'refusals of n2 3'],
    [['state.silenceMs.get(n2)=21952.392'], '', '', 'silence of n2 22 s'],
    [['state.campaignBar={ reason: awaitsFounders, peers: [n3] }'], '', '', 'awaits founders: n3'],
    [['state.lostTerms=3'], '', '', 'lost terms 3'],
  ])('name a value only if the guard does not: %j', (reads, guard, event, server) => {
    const values = reads.map((read) => {
      const [path = '', value = ''] = read.split('=');
      return { path, value };
    });

    expect(twoSides(values, guard)).toEqual({ event, server });
  });
});

describe('the order of the attempts', () => {
  const rankedAt = (text: string, script: readonly string[] = commands) => {
    const { explainer, momentOf } = played(script);
    const explanation = explainer.explanationOf(momentOf(text));
    return ranked(attemptsIn(explanation as Exclude<typeof explanation, string>));
  };
  const namesIn = (attempts: readonly Attempt[]) =>
    attempts.map(({ conditions }) => conditions.map(({ name }) => name).join(' '));

  test('begins with the change of the role', () => {
    const { shown } = rankedAt('n3 leads term 2');

    expect(namesIn(shown)).toEqual(['majorityGranted', 'termIsCurrent voteIsGranted']);
  });

  test('begins with the vote, and not with the newer term', () => {
    const { shown, others } = rankedAt('n2 votes for n3');

    expect(namesIn(shown)).toEqual(['termIsCurrent voteIsFree logIsUpToDate', 'termIsNewer']);
    expect(others).toEqual([]);
  });

  test('begins with the guard that failed, if the step refuses something', () => {
    const { shown } = rankedAt('n3 refuses its vote', [
      ...[
        'cluster n1 n2 n3',
        'elect n1',
        'settle',
        'cut n1->n2',
        'propose n1 "x=1"',
        'settle',
        'mend n1->n2',
      ],
      'crash n1',
      'elect n2',
      'settle',
    ]);

    expect(shown[0]).toMatchObject({ isTaken: false, conditions: [{ name: 'logIsUpToDate', holds: false }] });
  });
});

describe('the outline of the roles', () => {
  test('has the transitions of the generated table, and their reasons', () => {
    const { roles, edges } = roleOutline(branches);

    expect(roles).toEqual(['follower', 'preCandidate', 'candidate', 'leader']);
    expect(edges.map((edge) => `${edge.from} → ${edge.to}: ${edgeLabel(edge)}`)).toEqual(
      expect.arrayContaining([
        'follower → preCandidate: election timeout',
        'candidate → leader: a majority voted for it',
        'leader → follower: term is newer',
      ]),
    );
  });

  test('follows an edited specification', () => {
    const edited = branches.filter(
      ({ state, target }) => !state.startsWith('follower') || target !== 'preCandidate',
    );

    const { edges } = roleOutline(edited);

    expect(edges.some(({ from, to }) => from === 'follower' && to === 'preCandidate')).toBe(false);
  });
});

describe('the source of the rules', () => {
  test('is found by name, with its file and citation', () => {
    const path = 'spec/rules/elections.ts';
    const text = readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');

    const rule = rulesIn({ [`../../${path}`]: text }).get('voteIsFree');

    expect(rule).toMatchObject({ file: path, citation: '§5.2' });
    expect(rule?.text).toMatch(/^\/\*\*.*export function voteIsFree\(.*\n\}$/s);
  });
});
