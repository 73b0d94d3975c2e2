/** Answers to questions about something that does not happen. The guards of the chart decide. */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { Playground } from '../../../tools/inspect/playground/playground.ts';
import { RunHistory } from '../../../tools/inspect/run/run-history.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';
import { Explainer } from '../../../tools/inspect/why/explainer.ts';
import type { Answer, Question } from '../../../tools/inspect/why/questions/question.ts';
import { parseScript } from '../../../tools/verification/scenario/script-lines.ts';

const scenario = (name: string) =>
  readFileSync(new URL(`../../spec/scenarios/${name}.scenario.txt`, import.meta.url), 'utf8');

/** Plays a script up to the sentence that begins like this. Without a sentence, it plays the whole script. */
function playedUntil(script: string, sentence?: string) {
  const timeline = new Timeline();
  const playground = new Playground({ onMoment: (message) => timeline.take(message) });
  const end = sentence === undefined ? script.length : script.indexOf(`\n# ${sentence}`);
  if (end === -1) throw new Error(`The scenario has no sentence that begins with "${sentence}".`);
  const before = script.slice(0, end);
  for (const line of parseScript(before, 'a.scenario.txt'))
    if (line.kind === 'command') playground.perform(line.text);
  const run = new RunHistory(timeline);
  run.update();
  const explainer = new Explainer(timeline);
  const ask = (question: Question) => explainer.answerTo(question, timeline.last, run);
  const askForClient = () => {
    const { server = '', arrivedIn = -1 } = run.requests.at(-1) ?? {};
    return ask({ kind: 'client', server, arrivedIn });
  };
  return { ask, askForClient };
}

const rowsOf = ({ servers }: Answer) =>
  servers.map(({ server, counts, text }) => `${counts ? '✓' : '✕'} ${server} ${text}`);

describe('why an entry is not committed', () => {
  const a = { kind: 'entry', index: 2, term: 1, text: 'a' } as const;

  test('of an old term: copies do not count (§5.4.2, Figure 8)', () => {
    const { ask } = playedUntil(scenario('figure-8'), 'S1 is killed');

    const answer = ask(a);

    expect(answer.text).toBe(
      '3 of 5 servers have it, but it is from term 1: S1 commits only entries of its own term 3 by counting replicas.',
    );
    expect(answer.more).toContain('The later entry no-op is from term 3, and 2 of 5 servers have it.');
    expect(answer.rule).toBe('majorityHoldsNewEntry');
    expect(rowsOf(answer)).toEqual([
      '✓ S1 has it',
      '✓ S2 has it',
      '✓ S3 has it',
      '✕ S4 does not have it yet',
      '✕ S5 does not have it: it is down',
    ]);
  });

  test('of the own term: too few servers have it (§5.3)', () => {
    const { ask } = playedUntil('cluster n1 n2 n3\nelect n1\nsettle\npropose n1 "x"\nsaved n1');

    const answer = ask({ ...a, text: 'x' });

    expect(answer.text).toBe('1 of 3 servers has it; 2 are needed.');
    expect(rowsOf(answer)).toEqual(['✓ n1 has it', '✕ n2 does not have it yet', '✕ n3 does not have it yet']);
  });

  test('because the leader has not heard of a copy yet', () => {
    const { ask } = playedUntil(
      [
        'cluster n1 n2 n3',
        'elect n1',
        'settle',
        'propose n1 "x"',
        'saved n1',
        'deliver n1->n2 AppendEntriesRequest',
        'saved n2',
      ].join('\n'),
    );

    expect(rowsOf(ask({ ...a, text: 'x' }))).toContain('✓ n2 has it, but n1 does not know that yet');
  });

  test('during a change of members: both majorities are needed (§6)', () => {
    const { ask } = playedUntil(
      [
        'cluster n1 n2 n3',
        'elect n1',
        'settle',
        'add n4',
        'partition n1 n4 | n2 n3',
        'reconfigure n1 addVoter n4, remove n3',
        'settle',
      ].join('\n'),
    );

    const answer = ask({ kind: 'entry', index: 2, term: 1, text: 'entry 2' });

    expect(answer.text).toBe('1 of 3 old and 2 of 3 new servers have it; 2 old and 2 new ones are needed.');
  });

  test('if the leader does not have it', () => {
    const { ask } = playedUntil(
      [
        'cluster n1 n2 n3',
        'elect n1',
        'settle',
        'propose n1 "x"',
        'saved n1',
        'crash n1',
        'elect n2',
        ...[
          'saved n2',
          'deliver n2->n3 RequestVoteRequest',
          'saved n3',
          'deliver n3->n2 RequestVoteResponse',
        ],
      ].join('\n'),
    );

    const answer = ask({ ...a, text: 'x' });

    expect(answer.text).toBe(
      'n2 leads, but does not have it. Only a leader that has an entry can commit it.',
    );
    expect(answer.more).toBe('n2 has another entry at index 2, which can replace this one.');
  });

  test('if another one is committed in its place', () => {
    const { ask } = playedUntil(scenario('figure-8'), 'S1 returns');

    expect(ask(a).text).toBe('Another entry is committed at index 2, so this one never will be.');
  });

  test('and says so if it is committed', () => {
    const { ask } = playedUntil('cluster n1 n2 n3\nelect n1\nsettle\npropose n1 "x"\nsettle');

    expect(ask({ ...a, text: 'x' }).text).toBe('It is committed: n1 knows it.');
  });
});

describe('why there is no leader', () => {
  test('after a split vote: each candidate lacks votes, and refusals have reasons (§5.2)', () => {
    const { ask } = playedUntil(scenario('split-vote'), 'Election timeouts are');

    const answer = ask({ kind: 'noLeader' });

    expect(answer.text).toBe('n1 has 2 of 4 votes; 3 are needed.');
    expect(answer.more).toBe('n2 has 2 of 4 votes; 3 are needed.');
    expect(rowsOf(answer)).toEqual([
      '✓ n1 votes for itself',
      '✕ n2 refuses its vote: it has voted for itself',
      '✓ n3 votes for it',
      '✕ n4 refuses its vote: it has voted for n2',
    ]);
    expect(answer.servers.at(-1)?.moment).not.toBeNull();
  });

  test('for a candidate that is cut off', () => {
    const { ask } = playedUntil('cluster n1 n2 n3\npartition n1 | n2 n3\nelect n1\nsettle');

    expect(rowsOf(ask({ kind: 'candidate', server: 'n1' }))).toEqual([
      '✓ n1 votes for itself',
      '✕ n2 is cut off from n1',
      '✕ n3 is cut off from n1',
    ]);
  });

  test('during a change of members: both majorities must vote for it (§6)', () => {
    const { ask } = playedUntil(scenario('joint-leader-crash'), 'With the vote of n3');

    expect(ask({ kind: 'noLeader' }).text).toBe(
      'n2 has 1 of 3 old and 2 of 3 new votes; 2 old and 2 new ones are needed.',
    );
  });

  test('while the founders wait for one of them', () => {
    const barred = (id: string) => `event ${id} CampaignBarred {"reason":"awaitsFounders","peers":["n3"]}`;
    const { ask } = playedUntil(['cluster n1 n2 n3', 'crash n3', barred('n1'), barred('n2')].join('\n'));

    const answer = ask({ kind: 'noLeader' });

    const waits = 'may not campaign: it has not met all founders, and waits for n3';
    expect(answer.text).toBe(`n1 ${waits}.`);
    expect(rowsOf(answer)).toEqual([`✕ n1 ${waits}`, `✕ n2 ${waits}`, '✕ n3 is down']);
  });

  test('if too few servers run', () => {
    const { ask } = playedUntil('cluster n1 n2 n3\nelect n1\nsettle\ncrash n1\ncrash n2');

    expect(ask({ kind: 'noLeader' }).text).toBe('Only 1 of 3 servers can vote; a leader needs 2 votes.');
  });
});

describe('why a client gets no answer', () => {
  test('from a leader in a minority (§5.3)', () => {
    const { askForClient } = playedUntil(scenario('leader-in-minority'), 'C, D and E');

    const answer = askForClient();

    expect(answer.text).toBe('A responds when x=2 is committed. 2 of 5 servers have it; 3 are needed.');
    expect(rowsOf(answer).at(-1)).toBe('✕ E does not have it: it is cut off from A');
  });

  test('to a read that no majority confirms (thesis §6.4)', () => {
    const { askForClient } = playedUntil(
      'cluster n1 n2 n3\nelect n1\nsettle\npartition n1 | n2 n3\nread n1\nsettle',
    );

    const answer = askForClient();

    expect(answer.text).toContain('1 of 3 servers has; 2 are needed.');
    expect(answer.rule).toBe('oldestReadIsReady');
  });
});
