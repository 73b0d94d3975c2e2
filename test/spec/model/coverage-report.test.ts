/** `npm run paths`: the coverage as text and as a page. */

import { expect, test } from 'vitest';
import { BranchCoverage } from '../../../tools/paths/branch-coverage.ts';
import { coveragePage } from '../../../tools/paths/page/coverage-page.ts';
import { coverageRows, reportOf } from '../../../tools/paths/report.ts';
import type { Transition } from '../../../tools/paths/transitions.ts';

function transition(number: number, on: string, more: Partial<Transition> = {}): Transition {
  const names = { name: `door ${on}`, key: String(number), child: '' };
  const branch = { number, state: 'door', on, guard: null, target: null, reenter: false, actions: [] };
  return { ...names, ...branch, looksAgain: false, why: '', citation: '', ...more };
}

const transitions = [
  transition(0, 'Opened', {
    name: 'door Opened [isClosed]',
    guard: 'isClosed',
    target: 'open',
    citation: '§1',
  }),
  transition(1, 'Locked'),
  transition(2, 'Burnt'),
];

function rowsAfter(takenCount: number) {
  const coverage = new BranchCoverage(transitions);
  for (let count = 0; count < takenCount; count += 1) coverage.record([{ type: 'took', given: [0] }]);
  return coverageRows(transitions, coverage, [{ title: 'door Burnt', reason: 'the door is of steel' }]);
}

test('the report has the number of edges for each transition, and why others are never taken', () => {
  const report = reportOf(rowsAfter(1200));

  expect(report.split('\n')).toEqual([
    '   edges  transition',
    '',
    '   1,200  door Opened [isClosed] → open (§1)',
    '   never  door Locked',
    '   never  door Burnt: the door is of steel',
    '',
    '1 of 3 transitions are taken, 1 are impossible, 1 are possible but never taken.',
  ]);
});

test('the page escapes every string, and links the diagram to the transition with the fewest edges', () => {
  const [opened, locked, burnt] = rowsAfter(1);
  if (opened === undefined || locked === undefined || burnt === undefined)
    throw new Error('There are three.');
  const step = { event: 'n1: <b>Opened</b>', state: '"open" & \'shut\'' };
  const rows = [{ ...opened, steps: [step], link: 'http://127.0.0.1:1/#trace=a' }];
  const picture = '<svg><g data-branch="0 1"><text>Opened</text></g><g data-branch="7"></g></svg>';

  const page = coveragePage([
    {
      name: 'door',
      rows: [...rows, { ...locked, steps: [], link: null }, { ...burnt, steps: [], link: null }],
      picture,
    },
  ]);

  expect(page).toContain('n1: &#60;b&#62;Opened&#60;/b&#62;');
  expect(page).toContain('&#34;open&#34; &#38; &#39;shut&#39;');
  expect(page).not.toContain('<b>');
  expect(page).toContain(
    '<a href="#transition-1" class="never"><g data-branch="0 1"><text>Opened</text></g></a>',
  );
  expect(page).toContain('It is impossible: the door is of steel.');
});
