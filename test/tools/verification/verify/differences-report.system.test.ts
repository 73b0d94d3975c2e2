import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type {
  Difference,
  ScenarioDifference,
} from '../../../../tools/verification/verify/differences/difference.ts';
import {
  ALL_DIFFERENCES,
  reportDifferences,
} from '../../../../tools/verification/verify/differences/format-differences.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'raftchart-differences-'));
});
afterEach(() => rmSync(root, { recursive: true }));

const path = 'test/spec/paper/commitment.test.ts';

function broken(testName: string, before: string, after: string): Difference {
  return { kind: 'test', path, line: 1, testName, changes: [{ name: 'commitIndex', before, after }] };
}

function scenario(name: string, leader: string, commits: string): Difference {
  const settled = (effects: string) =>
    `# A commit\ncluster ${leader} B\nsettle\n    ${leader} gets from B AppendEntriesResponse\n${effects}    end`;
  const files = { path: `test/spec/scenarios/${name}.scenario.txt`, title: `A commit in ${name}` };
  return { kind: 'scenario', ...files, before: settled(''), after: settled(`    ${leader}: ${commits}\n`) };
}

test('no differences give an empty report', () => {
  expect(reportDifferences(root, [])).toBe('');
});

test('tests with the same change are shown together, and scenarios with the same first change', () => {
  const differences = [
    broken('four voters need three copies (§5.3)', '0', '1'),
    scenario('first', 'n1', 'commit 1'),
    scenario('second', 'A', 'commit 4'),
    broken('six voters need four copies (§5.3)', '0', '1'),
  ];

  const report = reportDifferences(root, differences);

  expect(report.split('\n')).toEqual([
    'Now failing: 2 tests (expected → actual)',
    '  four voters need three copies (§5.3)',
    '  six voters need four copies (§5.3)',
    '      commitIndex: 0 → 1',
    '',
    'Changed transcripts: 2 scenarios (- before, + after)',
    '  A commit in first (first.scenario.txt)',
    '      settle',
    '          n1 gets from B AppendEntriesResponse',
    '    +     n1: commit 1',
    '      The same first change in 1 more scenario: second',
  ]);
});

test('a changed expectation and a dropped input are shown, although they follow a common first change', () => {
  const alike = scenario('second', 'A', 'commit 4') as ScenarioDifference;
  const before = `${alike.before}\ntimeout B electionTimeout\nexpect B follower`;
  const after = `${alike.after}\nexpect B leader`;

  const report = reportDifferences(root, [scenario('first', 'n1', 'commit 1'), { ...alike, before, after }]);

  expect(report.split('\n').slice(0, 5)).toEqual([
    'Changed expectations or inputs: 1 scenario (- before, + after)',
    '  second.scenario.txt',
    '    - timeout B electionTimeout',
    '    - expect B follower',
    '    + expect B leader',
  ]);
});

test('a report has at most 40 lines, and a file has all differences', () => {
  const tests = Array.from({ length: 60 }, (_, index) => broken(`test ${index}`, '0', `${index + 1}`));

  const report = reportDifferences(root, [...tests, scenario('first', 'n1', 'commit 1')]).split('\n');

  expect(report.length).toBeLessThanOrEqual(40);
  expect(report).toContain('Changed transcripts: 1 scenario (- before, + after)');
  expect(report.at(-1)).toBe(`All differences: ${ALL_DIFFERENCES}`);
  expect(readFileSync(join(root, ALL_DIFFERENCES), 'utf8')).toContain('test 59');
});

test('a long text is cut around its difference', () => {
  const text = (word: string) =>
    `${'The server halts. '.repeat(12)}It is ${word}. ${'Restart it. '.repeat(12)}`;

  const report = reportDifferences(root, [broken('a halt is explained', text('safe'), text('late'))]);

  expect(report).toMatch(/: … \S.* It is safe\. Restart .* … → … \S.* It is late\. Restart /);
});
